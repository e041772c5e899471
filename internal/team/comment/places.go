package comment

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
)

// places knows the present names of the pages that comments were written on. A rename deletes the old name, so
// it asks the wiki only about names that were ever deleted. It is not safe for concurrent use.
type places struct {
	store   *storage.Store
	wiki    Wiki
	unwatch func()
	names   uint64                             // of the wiki, when present was last checked
	present map[string]map[storage.Hash]string // by the page and commit of an anchor

	mu      sync.Mutex      // taken inside the store's saves, and guards the next two
	vacated map[string]bool // the names in present that were ever deleted, and all deleted since the start
	grown   bool
}

func openPlaces(store *storage.Store, wiki Wiki) *places {
	p := &places{store: store, wiki: wiki, present: map[string]map[storage.Hash]string{}, vacated: map[string]bool{}}
	p.unwatch = store.Watch(func(commits []storage.Committed) {
		for _, c := range commits {
			if name, isPage := strings.CutSuffix(c.Path, storage.PageSuffix); isPage && c.Kind == storage.KindDelete {
				p.vacate(name)
			}
		}
	})
	return p
}

func (p *places) vacate(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.vacated[name], p.grown = true, true
}

func (p *places) isVacated(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.vacated[name]
}

// locate returns the present name of the page of an anchor, as of the last call of moved.
func (p *places) locate(a anchor) (string, error) {
	if p.present[a.Page] == nil {
		history, err := p.store.Revisions(a.Page + storage.PageSuffix)
		if err != nil {
			return "", err
		}
		if slices.ContainsFunc(history, func(r storage.Revision) bool { return r.Kind == storage.KindDelete }) {
			p.vacate(a.Page)
		}
		p.present[a.Page] = map[storage.Hash]string{}
	}
	name, known := p.present[a.Page][a.Commit]
	switch {
	case known:
	case p.isVacated(a.Page):
		name = p.wiki.Locate(a.Page, a.Commit)
	default:
		name = a.Page
	}
	p.present[a.Page][a.Commit] = name
	return name, nil
}

// moved returns the names that anchors have left since the last call.
func (p *places) moved() (left map[string]bool) {
	names := p.wiki.Names()
	var doubtful []string
	p.mu.Lock()
	if p.grown || names != p.names {
		doubtful = slices.Collect(maps.Keys(p.vacated))
	}
	p.grown, p.names = false, names
	p.mu.Unlock()
	left = map[string]bool{}
	for _, page := range doubtful {
		for commit, old := range p.present[page] {
			now := p.wiki.Locate(page, commit)
			if now != old {
				p.present[page][commit], left[old] = now, true
			}
		}
	}
	return left
}
