package comment

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
)

// entry is a comment with the present names of its page: none if that is deleted, and several after concurrent
// renames. It never changes.
type entry struct {
	comment
	key   string
	pages []string
}

// filed is an entry under one of those names.
type filed struct {
	*entry
	page string
}

func byTime(a, b *filed) int {
	return cmp.Or(a.Time.Compare(b.Time), strings.Compare(a.key, b.key), strings.Compare(a.page, b.page))
}

func byArrival(a, b *filed) int { return cmp.Or(cmp.Compare(a.arrival, b.arrival), byTime(a, b)) }

func byDepth(a, b *filed) int { return cmp.Or(cmp.Compare(a.Depth, b.Depth), byTime(a, b)) }

// index finds comments by page, folder and user, so that no request reads all of them.
type index struct {
	byKey map[string]*entry
	byRef map[pageref.Ref]map[string]*entry // and by key
	pages map[string]*pageIndex
	// The comments that are not deleted, in the order of byArrival: below each folder, and concerning each user.
	byFolder, byUser map[string][]*filed
}

type pageIndex struct {
	threads map[string][]*filed // in the order of byDepth
	shown   map[string]int      // the threads with comments that are not deleted → how many
	all     int
	live    int // without deleted ones
}

func newIndex() index {
	return index{
		byKey: map[string]*entry{}, byRef: map[pageref.Ref]map[string]*entry{}, pages: map[string]*pageIndex{},
		byFolder: map[string][]*filed{}, byUser: map[string][]*filed{},
	}
}

// page returns an empty index for a page without comments.
func (x index) page(name string) *pageIndex {
	if p := x.pages[name]; p != nil {
		return p
	}
	return &pageIndex{threads: map[string][]*filed{}, shown: map[string]int{}}
}

func (x index) add(c *entry) {
	x.byKey[c.key] = c
	if x.byRef[c.Ref] == nil {
		x.byRef[c.Ref] = map[string]*entry{}
	}
	x.byRef[c.Ref][c.key] = c
	for _, page := range c.pages {
		x.change(&filed{c, page}, 1)
	}
}

func (x index) remove(c *entry) {
	delete(x.byKey, c.key)
	delete(x.byRef[c.Ref], c.key)
	if len(x.byRef[c.Ref]) == 0 {
		delete(x.byRef, c.Ref)
	}
	for _, page := range c.pages {
		x.change(&filed{c, page}, -1)
	}
}

// change adds a comment to its lists if by is 1, and removes it if by is -1.
func (x index) change(c *filed, by int) {
	edit := func(lists map[string][]*filed, key string, order func(a, b *filed) int) {
		at, _ := slices.BinarySearchFunc(lists[key], c, order)
		switch {
		case by > 0:
			lists[key] = slices.Insert(lists[key], at, c)
		case len(lists[key]) > 1:
			lists[key] = slices.Delete(lists[key], at, at+1)
		default:
			delete(lists, key)
		}
	}
	p := x.page(c.page)
	edit(p.threads, c.Thread, byDepth)
	p.all += by
	x.pages[c.page] = p
	if p.all == 0 {
		delete(x.pages, c.page)
	}
	if c.Text == "" {
		return
	}
	p.live += by
	p.shown[c.Thread] += by
	if p.shown[c.Thread] == 0 {
		delete(p.shown, c.Thread)
	}
	for folder := range authz.Folders(c.page) {
		edit(x.byFolder, folder, byArrival)
	}
	for _, user := range distinct(slices.Concat(c.Mentioned, c.Answered, c.Authors)) {
		edit(x.byUser, user, byArrival)
	}
}

// read calls use with the current index, which use must not keep.
func (b *Board) read(use func(index)) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.update(); err != nil {
		b.feed.Restart()
		return err
	}
	use(b.index)
	return nil
}

// update files the comments that have changed, and those whose pages have moved. The caller holds mu.
func (b *Board) update() error {
	changes, err := b.feed.Next()
	if err != nil {
		return err
	}
	expired := b.places.Expire()
	before, first := b.index, b.index.byKey == nil
	if changes.All {
		b.index = newIndex()
	}
	due := map[string]*comment{} // nil if it is gone
	for _, ref := range expired {
		for key, c := range b.index.byRef[ref] {
			due[key] = &c.comment
		}
	}
	for _, now := range changes.Records() {
		due[now.Key] = new(merged(now))
		due[now.Key].arrival = b.comments.Arrived(now.Key).First
		if now.Deleted {
			due[now.Key] = nil
		}
	}
	counts, err := b.refile(due)
	if err != nil || first {
		return err
	}
	if changes.All {
		for name := range counts {
			counts[name] = before.page(name).all
		}
	} else {
		for _, now := range changes.Records() { // edits and deletions change no count
			if c := b.index.byKey[now.Key]; c != nil {
				for _, name := range c.pages {
					b.changed[name] = true
				}
			}
		}
	}
	for name, count := range counts {
		if b.index.page(name).all != count {
			b.changed[name] = true
		}
	}
	return nil
}

// refile returns the pages that it has filed comments under, with how many they had before.
func (b *Board) refile(due map[string]*comment) (counts map[string]int, err error) {
	counts = map[string]int{}
	var fresh []*entry
	for key, c := range due {
		if c == nil {
			continue
		}
		place, err := b.places.Locate(c.Ref)
		if err != nil {
			return nil, err
		}
		fresh = append(fresh, &entry{*c, key, place.Names})
		for _, page := range place.Names {
			counts[page] = b.index.page(page).all
		}
	}
	for key := range due {
		if old := b.index.byKey[key]; old != nil {
			b.index.remove(old)
		}
	}
	slices.SortFunc(fresh, func(a, b *entry) int { return cmp.Compare(a.arrival, b.arrival) }) // so that most go to the ends of their lists
	for _, c := range fresh {
		b.index.add(c)
	}
	return counts, nil
}

// TakeChanged returns the pages whose comments have changed since the last call.
func (b *Board) TakeChanged() (pages []string) {
	_ = b.read(func(index) { // the next request reports an error
		b.noteResolutions()
		pages = slices.Collect(maps.Keys(b.changed))
		clear(b.changed)
	})
	return pages
}

// noteResolutions counts the pages as changed whose threads were resolved or opened again. The caller holds mu.
func (b *Board) noteResolutions() {
	changes, err := b.resolutions.Next()
	if err != nil || changes.All {
		return
	}
	for _, now := range changes.Records() {
		if first := b.index.byKey[now.Key]; first != nil {
			for _, name := range first.pages {
				b.changed[name] = true
			}
		}
	}
}

// PagesOf returns the present names of the page of a comment.
func (b *Board) PagesOf(id string) (pages []string, err error) {
	err = b.read(func(x index) {
		if c := x.byKey[id]; c != nil {
			pages = c.pages
		}
	})
	return pages, err
}

// Activities returns the newest comments that a query wants, under the present names of their pages, the newest
// first. It checks no rights.
func (b *Board) Activities(q api.ActivityQuery) ([]api.Activity, error) {
	var found []*filed
	err := b.read(func(x index) {
		found = newest(x.byUser[q.User], api.Moment{}, q)
		for folder, since := range q.Folders {
			found = append(found, newest(x.byFolder[folder], since, q)...)
		}
	})
	slices.SortFunc(found, func(a, b *filed) int { return byArrival(b, a) })
	found = slices.CompactFunc(found, func(a, b *filed) bool { return a.key == b.key })
	return api.Map(found[:min(len(found), q.Most)], func(c *filed) api.Activity { return c.activity(c.page) }), err
}

func newest(sorted []*filed, since api.Moment, q api.ActivityQuery) (found []*filed) {
	for _, c := range slices.Backward(sorted) {
		a := c.activity(c.page)
		if len(found) == q.Most || !a.IsSince(since) {
			break
		}
		if q.Wanted(a) {
			found = append(found, c)
		}
	}
	return found
}

// CountUnder returns how many comments a caller may read that lie, or were written, under a wanted name, and
// under no hidden one. It reads all.
func (b *Board) CountUnder(by authz.Principal, isWanted, isHidden func(name string) bool) (count int, err error) {
	err = b.read(func(x index) {
		for _, c := range x.byFolder[""] {
			names := append(c.names(), c.page)
			if by.CanRead(c.page) && c.isReadableBy(by) && slices.ContainsFunc(names, isWanted) && !slices.ContainsFunc(names, isHidden) {
				count++
			}
		}
	})
	return count, err
}
