package catalog

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// index finds pages and files by what links call them.
type index struct {
	byName map[string]*entry
	byEnd  map[string][]*entry // by the last part of the name, and by the last two, in lower case
	// byFold goes by the name in lower case. It and the keys of two parts only narrow down entries with the same last part,
	// so both may lack an entry that has no namesake.
	byFold  map[string][]*entry
	byAlias map[string][]*entry // by the alias in lower case
	byTitle map[string][]*entry // by foldTitle, unless the title is the name
	// indexPages counts the names and aliases of pages that stand for a folder, by that folder's last part in lower case.
	indexPages map[string]int
}

func newIndex() index {
	return index{
		byName: make(map[string]*entry), byFold: make(map[string][]*entry),
		byEnd: make(map[string][]*entry), byAlias: make(map[string][]*entry), byTitle: make(map[string][]*entry),
		indexPages: make(map[string]int),
	}
}

func (x index) add(e *entry) {
	x.byName[e.name] = e
	e.folded = strings.ToLower(e.name)
	e.depth = int32(strings.Count(e.name, "/"))
	last := lastPart(e.folded)
	namesakes := x.byEnd[last]
	if len(namesakes) == 1 {
		x.addNamesake(namesakes[0])
	}
	if len(namesakes) > 0 {
		x.addNamesake(e)
	}
	insert(x.byEnd, last, e, compare)
	for _, alias := range e.aliases {
		insert(x.byAlias, strings.ToLower(alias), e, compare)
		x.countIndexPage(strings.ToLower(alias), 1)
	}
	x.countIndexPage(e.folded, 1)
	x.addTitle(e)
}

// addNamesake enters the longer keys of an entry that shares the last part of its name.
func (x index) addNamesake(e *entry) {
	insert(x.byFold, e.folded, e, compare)
	if e.depth > 1 { // otherwise they are the whole name, which byFold has
		insert(x.byEnd, lastTwoParts(e.folded), e, compare)
	}
}

// named returns the entries whose name in lower case is root and folded, and those that end in the last two parts of folded.
func (x index) named(root, folded string) (whole, ending []*entry) {
	end := lastTwoParts(folded)
	namesakes := x.byEnd[lastPart(end)]
	if len(namesakes) > 1 {
		return x.byFold[root+folded], x.byEnd[end]
	}
	for _, e := range namesakes {
		if rest, isBelow := strings.CutPrefix(e.folded, root); isBelow && rest == folded {
			whole = namesakes
		}
		if end == lastPart(end) || e.depth > 1 && end == lastTwoParts(e.folded) {
			ending = namesakes
		}
	}
	return whole, ending
}

func (x index) remove(e *entry) {
	delete(x.byName, e.name)
	drop(x.byFold, e.folded, e, compare)
	drop(x.byEnd, lastPart(e.folded), e, compare)
	drop(x.byEnd, lastTwoParts(e.folded), e, compare)
	for _, alias := range e.aliases {
		drop(x.byAlias, strings.ToLower(alias), e, compare)
		x.countIndexPage(strings.ToLower(alias), -1)
	}
	x.countIndexPage(e.folded, -1)
	x.removeTitle(e)
}

// countIndexPage adds n to indexPages if a name in lower case stands for a folder.
func (x index) countIndexPage(folded string, n int) {
	folder, name, _ := strings.Cut(lastTwoParts(folded), "/")
	if !slices.Contains(foldedIndexNames, name) {
		return
	}
	x.indexPages[folder] += n
	if x.indexPages[folder] == 0 {
		delete(x.indexPages, folder)
	}
}

// maxSameEnd is how many pages with the same end of the name a link is compared
// with, in each folder around its page.
const maxSameEnd = 1000

// How a name fits the target of a link, the best first.
const (
	otherCapitals = iota
	sameEnd
	sameAlias
)

// exists implements finder.
func (x index) exists(name string) bool { return x.byName[name] != nil }

// find implements finder.
func (x index) find(q lookup) (name string, ok bool) {
	if m := x.best(q, nil); m.entry != nil {
		return m.name, true
	}
	return "", false
}

// lookup is the target of a link that is no exact name.
type lookup struct {
	target  string
	file    bool
	byTitle bool   // only titles fit
	folder  string // of the linking page
	within  *authz.Scope
	admits  func(name string) bool // nil admits all
}

// match is a page or file that fits a lookup.
type match struct {
	*entry
	fit    int
	shared string // the folders that it shares with the linking page, each with its slash
}

// before reports whether a link prefers m to another match.
func (m match) before(other match) bool {
	return cmp.Or(m.fit-other.fit, len(other.shared)-len(m.shared), compare(m.entry, other.entry)) < 0
}

// best returns what a target means; its entry is nil if nothing fits. Hidden names do not count.
func (x index) best(q lookup, hidden map[string]bool) match {
	folded, root := strings.ToLower(q.target), ""
	if q.file {
		root = page.FilesFolder
	}
	end := lastTwoParts(folded)
	var lists [sameAlias + 1][]*entry
	if q.byTitle {
		lists[sameAlias] = x.byTitle[folded]
	} else {
		lists[otherCapitals], lists[sameEnd] = x.named(root, folded)
		lists[sameAlias] = x.byAlias[folded]
	}
	for fit, list := range lists {
		fits := func(e *entry) bool {
			return !hidden[e.name] && q.within.Has(e.name) && (q.admits == nil || q.admits(e.name)) && (fit == otherCapitals ||
				e.isFile() == q.file && (fit == sameAlias || end == folded || endsWithParts(e.folded, folded)))
		}
		for folder := q.folder; len(list) > 0; folder = page.Name(folder).Folder() {
			prefix := root + strings.TrimPrefix(folder+"/", "/")
			if e := firstBelow(list, prefix, fits); e != nil {
				return match{e, fit, e.name[len(root):len(prefix)]} // a part of the name needs no allocation
			}
			if folder == "" {
				break
			}
		}
	}
	return match{}
}

// firstBelow returns the first fitting entry with a prefix. The list is ordered by compare, so such
// entries are adjacent at each depth.
func firstBelow(list []*entry, prefix string, fits func(*entry) bool) *entry {
	for left := maxSameEnd; len(list) > 0; {
		depth := list[0].depth
		level := list[:sort.Search(len(list), func(i int) bool { return list[i].depth > depth })]
		for _, e := range level[sort.Search(len(level), func(i int) bool { return level[i].name >= prefix }):] {
			if left--; left < 0 || !strings.HasPrefix(e.name, prefix) {
				break
			}
			if fits(e) {
				return e
			}
		}
		list = list[len(level):]
	}
	return nil
}

// rival returns a page that fits a lookup and is as near as the best one, or "". A page right in the
// shared folder has none.
func (x index) rival(q lookup) string {
	best := x.best(q, nil)
	if best.entry == nil || x.exists(q.target) && q.within.Has(q.target) || strings.EqualFold(best.name, best.shared+q.target) {
		return ""
	}
	if next := x.best(q, map[string]bool{best.name: true}); next.entry != nil && next.fit == best.fit && next.shared == best.shared {
		return next.name
	}
	return ""
}

// compare orders pages with the same short name: fewest folders first, then by bytes.
func compare(a, b *entry) int {
	if a.depth != b.depth {
		return cmp.Compare(a.depth, b.depth)
	}
	return strings.Compare(a.name, b.name)
}

func nameOrder(a, b *entry) int { return strings.Compare(a.name, b.name) }

// ordering compares two entries of a sorted list.
type ordering func(a, b *entry) int

// with adds an entry to a sorted list, unless it is there.
func with(list []*entry, e *entry, order ordering) []*entry {
	if len(list) > 0 && list[len(list)-1] == e {
		return list
	}
	if len(list) == 0 || order(list[len(list)-1], e) < 0 { // at a start, pages come in order
		return append(list, e)
	}
	at, found := slices.BinarySearchFunc(list, e, order)
	if found {
		return list
	}
	return slices.Insert(list, at, e)
}

func insert(index map[string][]*entry, key string, e *entry, order ordering) {
	list := index[key]
	if longer := with(list, e, order); len(longer) > len(list) {
		index[key] = longer
	}
}

// without takes an entry out of a sorted list, if it is there.
func without(list []*entry, e *entry, order ordering) []*entry {
	at, found := slices.BinarySearchFunc(list, e, order)
	if !found {
		return list
	}
	return slices.Delete(list, at, at+1)
}

func drop(index map[string][]*entry, key string, e *entry, order ordering) {
	if list := without(index[key], e, order); len(list) > 0 {
		index[key] = list
	} else {
		delete(index, key)
	}
}

func lastPart(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// lastTwoParts returns a name with only its innermost folder.
func lastTwoParts(name string) string {
	folder := name[:max(0, strings.LastIndexByte(name, '/'))]
	return name[strings.LastIndexByte(folder, '/')+1:]
}

// endsWithParts reports whether a name is end below some folder.
func endsWithParts(name, end string) bool {
	folder, found := strings.CutSuffix(name, end)
	return found && strings.HasSuffix(folder, "/")
}
