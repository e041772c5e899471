package comment

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// index finds comments by the present names of their pages. It is rebuilt on demand.
type index struct {
	mu       sync.Mutex
	byPage   map[string][]comment // replaced, never changed
	outdated bool
	total    int
	names    uint64
	located  map[anchor]string // valid for names
	changed  map[string]bool   // pages with new comments, until TakeChanged
}

func (b *Board) current() (byPage map[string][]comment, total int, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-b.comments.Changed():
		b.outdated = true
	default:
	}
	if names := b.wiki.Names(); names != b.names || b.located == nil {
		b.names, b.located, b.outdated = names, map[anchor]string{}, true
	}
	if b.outdated {
		err = b.rebuild()
	}
	return b.byPage, b.total, err
}

func (b *Board) rebuild() error {
	all, err := b.comments.All()
	if err != nil {
		return err
	}
	byPage := map[string][]comment{}
	for _, r := range all {
		page, known := b.located[r.Value.anchor]
		if !known {
			page = b.wiki.Locate(r.Value.Page, r.Value.Commit)
			b.located[r.Value.anchor] = page
		}
		byPage[page] = append(byPage[page], r.Value)
	}
	for page, comments := range byPage {
		slices.SortStableFunc(comments, func(a, b comment) int { return cmp.Or(a.Depth-b.Depth, a.Time.Compare(b.Time)) })
		if b.byPage != nil && len(comments) != len(b.byPage[page]) {
			b.changed[page] = true
		}
	}
	b.byPage, b.total, b.outdated = byPage, len(all), false
	return nil
}

// TakeChanged returns the pages that have got comments since the last call.
func (b *Board) TakeChanged() []string {
	_, _, _ = b.current() // the next request reports an error
	b.mu.Lock()
	defer b.mu.Unlock()
	defer clear(b.changed)
	return slices.Collect(maps.Keys(b.changed))
}
