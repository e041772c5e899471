package catalog

import (
	"bytes"
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// linkIndex is the catalog as a [rename.LinkIndex].
type linkIndex struct{ *Catalog }

func (x linkIndex) AllLinkers(file string) (names []string) {
	x.readGraph()
	defer x.mu.RUnlock()
	for _, e := range x.linked[file] {
		names = append(names, e.name)
	}
	return names
}

func (x linkIndex) Preview(names map[string]string, planned *scoped.Plan) rename.Preview {
	before, after := x.beforeAndAfter(names)
	if planned != nil {
		after.writers = planned.Writers()
	}
	return preview{before, after}
}

func (x linkIndex) PreviewCopy(names map[string]string, planned *scoped.Plan) rename.Preview {
	before, after := x.beforeAndAfter(names)
	after.writers = planned.Writers()
	for _, original := range before.moved.byName {
		after.moved.add(new(*original))
	}
	return preview{before, after}
}

func (x linkIndex) PreviewNew(ctx context.Context, texts map[string][]byte, former map[string]string) (rename.Preview, error) {
	hidden := make(map[string]bool, len(texts))
	before, after := x.without(hidden), x.without(hidden)
	before.former = make(map[string]*entry, len(former))
	for name, text := range texts {
		e, err := x.plannedEntry(ctx, name, text)
		if err != nil {
			return nil, err
		}
		hidden[name] = true
		after.moved.add(e)
		if former[name] != "" {
			before.former[name] = e
		}
	}
	return preview{before, after}, nil
}

// plannedEntry returns the entry of a new page or file, with its name and its aliases.
func (c *Catalog) plannedEntry(ctx context.Context, name string, text []byte) (*entry, error) {
	e := bareEntry(name)
	if !bytes.Contains(text, []byte("alias")) { // most saves are spared the parser
		return e, nil
	}
	outline, err := c.markdown.Outline(ctx, text)
	if err != nil {
		return nil, err
	}
	e.aliases = outline.Properties.Aliases
	return e, nil
}

// MayBeLinked reports whether a link that the catalog has read can mean one of some new pages or files, which are given
// as for [rename.LinkIndex.PreviewNew].
func (c *Catalog) MayBeLinked(ctx context.Context, texts map[string][]byte) (bool, error) {
	planned := make([]*entry, 0, len(texts))
	for name, text := range texts {
		e, err := c.plannedEntry(ctx, name, text)
		if err != nil {
			return false, err
		}
		planned = append(planned, e)
	}
	return len(c.candidates(planned...)) > 0, nil
}

type preview struct{ before, after *moving }

func (p preview) Before(from page.Name) markdown.Links { return p.before.linksOf(from) }

func (p preview) After(from page.Name) markdown.Links { return p.after.linksOf(from) }

func (p preview) Redirected(from page.Name) markdown.Links {
	after := p.after.linksOf(from)
	after.redirects = p.before.moved.byName
	return after
}

func (p preview) MayWrite(name page.Name) bool { return p.before.writes.Has(string(name)) }

func (p preview) Candidates() iter.Seq2[page.Name, []markdown.Reference] {
	moved := slices.Collect(maps.Values(p.before.moved.byName))
	moved = slices.AppendSeq(moved, maps.Values(p.after.moved.byName))
	left := map[string]bool{} // links may name these folders
	for name := range p.before.moved.byName {
		for folder := page.Name(name).Folder(); folder != "" && !left[folder]; folder = page.Name(folder).Folder() {
			left[folder] = true
			moved = append(moved, bareEntry(folder))
		}
	}
	return func(yield func(page.Name, []markdown.Reference) bool) {
		for _, e := range p.before.candidates(moved...) {
			references := make([]markdown.Reference, len(e.links))
			for i, l := range e.links {
				references[i] = l.reference()
			}
			if !yield(page.Name(e.name), references) {
				return
			}
		}
	}
}

// moving is the catalog as it is before a move, or will be after it. It stays the same while
// the move is saved.
type moving struct {
	*Catalog
	moved   index             // what moves, under its old or its new names
	hidden  map[string]bool   // all old and new names
	former  map[string]*entry // the hidden names that count as leading on
	writers authz.Writers
}

// without returns the catalog as it would be without some names.
func (c *Catalog) without(hidden map[string]bool) *moving {
	return &moving{Catalog: c, moved: newIndex(), hidden: hidden, writers: c.followRules()}
}

// beforeAndAfter returns the catalog before and after a move from old names to new ones.
func (c *Catalog) beforeAndAfter(names map[string]string) (before, after *moving) {
	hidden := make(map[string]bool)
	before, after = c.without(hidden), c.without(hidden)
	c.mu.RLock()
	defer c.mu.RUnlock()
	for old, renamed := range names {
		hidden[old], hidden[renamed] = true, true
		e := *bareEntry(old)
		if known := c.byName[old]; known != nil {
			e.aliases = known.aliases
			if known.hasOwnTitle() {
				e.title = known.title
			}
		}
		before.moved.add(new(e))
		e.name = renamed
		after.moved.add(new(e))
	}
	return before, after
}

// exists implements finder.
func (m *moving) exists(name string) bool {
	if m.hidden[name] {
		return m.moved.exists(name)
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.index.exists(name) && m.reads.Has(name)
}

// find implements finder.
func (m *moving) find(q lookup) (name string, ok bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	found, moved := m.index.best(q, m.hidden), m.moved.best(q, nil)
	if found.entry == nil || moved.entry != nil && moved.before(found) {
		found = moved
	}
	if found.entry == nil {
		return "", false
	}
	return found.name, true
}

func (m *moving) linksOf(from page.Name) *links {
	return &links{finder: m, catalog: m.Catalog, from: from, writers: m.writers, redirects: m.former}
}
