package catalog

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Backlink is a page that links to another one.
type Backlink struct {
	Name    page.Name `json:"path"`
	Title   string    `json:"title"`
	Context string    `json:"context"` // the text around the first link, without markup
}

// Backlinks lists the pages that link to a page or file, which may be missing. They are
// ordered by name, after a cursor. An empty next is the end.
func (c *Catalog) Backlinks(ctx context.Context, name, after string, limit int) (all []Backlink, next string, err error) {
	c.lookUpLinksTo(name)
	c.mu.RLock()
	linked := c.linkers(name)
	at, found := slices.BinarySearchFunc(linked, &entry{name: after}, nameOrder)
	if found {
		at++
	}
	if linked = linked[at:]; len(linked) > limit {
		linked, next = linked[:limit], linked[limit-1].name
	}
	numbers, links := make([]int, len(linked)), make([]link, len(linked))
	for i, e := range linked {
		at, _ := slices.BinarySearchFunc(e.leads, name, func(l lead, name string) int { return strings.Compare(l.to, name) })
		numbers[i] = e.leads[at].link
		if numbers[i] < len(e.links) { // otherwise it has just been edited
			links[i] = e.links[numbers[i]]
		}
		all = append(all, Backlink{Name: page.Name(e.name), Title: e.title})
	}
	c.mu.RUnlock()
	for i := range all {
		if all[i].Context, err = c.contextOf(ctx, all[i].Name, numbers[i], links[i]); err != nil {
			return nil, "", err
		}
	}
	return all, next, nil
}

// lookUpLinksTo looks up the stale links that can lead to a name. After a start, when all links are stale, it does
// only a slice of them, so that no reader waits for long. Some may then be missing.
func (c *Catalog) lookUpLinksTo(name string) {
	if !c.loading.Load() {
		c.lookUpStale()
		return
	}
	c.followRules()
	var linking []*entry
	c.mu.RLock()
	target := cmp.Or(c.byName[name], bareEntry(name))
	for _, key := range keysOf(target) {
		linking = append(linking, c.linking[key]...)
	}
	c.mu.RUnlock()
	c.whole.lookUpSlice(linking, urgentLinks)
}

// keysOf returns the last parts of the names and the title of a page or file, in lower case.
func keysOf(e *entry) []string {
	keys := []string{lastPart(strings.ToLower(e.name))}
	if slices.ContainsFunc(indexNames, func(index string) bool { return strings.EqualFold(index, keys[0]) }) {
		keys = append(keys, lastPart(strings.ToLower(page.Name(e.name).Folder())), ".", "..")
	}
	for _, alias := range e.aliases {
		keys = append(keys, lastPart(strings.ToLower(alias)))
	}
	if e.hasOwnTitle() {
		keys = append(keys, lastPart(foldTitle(e.title)))
	}
	return keys
}

// candidates returns copies of the readable pages with a link that can mean one of the targets.
func (c *Catalog) candidates(targets ...*entry) (all []*entry) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	keys, seen := make(map[string]bool), make(map[*entry]bool)
	for _, target := range targets {
		for _, key := range keysOf(target) {
			keys[key] = true
		}
	}
	for key := range keys {
		for _, e := range c.linking[key] {
			if !seen[e] && c.reads.Has(e.name) {
				seen[e] = true
				all = append(all, new(*e))
			}
		}
	}
	return all
}

// linkKeys returns the last parts of the names that a link can mean, in lower case, with and
// without the ending of a file. Each "#" can belong to the name or begin a heading.
func linkKeys(l markdown.Reference) []string {
	return fillLinkKeys(make([]string, 0, 8), l) // this is inlined, so most lists stay on the stack
}

func fillLinkKeys(keys []string, l markdown.Reference) []string {
	if !l.Wiki {
		target := path.Base(strings.ToLower(l.Target))
		return slices.Compact(append(keys, target, markdown.TrimMDSuffix(target)))
	}
	for _, written := range [...]string{l.Target, l.Label} {
		target, limit := strings.ToLower(written), len(keys)+maxLinkKeys
		for at := len(target); at > 0 && len(keys) < limit; at = strings.LastIndexByte(target[:at], '#') {
			name := strings.Trim(target[:at], " /")
			key := lastPart(name)
			keys = append(keys, asNamespace(name), key, markdown.TrimMDSuffix(key), withHyphens(key))
		}
	}
	return slices.Compact(keys)
}

// maxLinkKeys bounds the keys of a link with many "#".
const maxLinkKeys = 16
