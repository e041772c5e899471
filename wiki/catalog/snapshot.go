package catalog

import (
	"os"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/snapshot"
	"github.com/erwik/erwik/wiki/page"
)

// A new snapshot is due when minUnsaved pages, and one in unsavedShare, were parsed since the last one.
// So a small wiki has none, and what a snapshot costs for each edit does not grow with the wiki.
const (
	minUnsaved   = 200
	unsavedShare = 20
)

// SaveSnapshot writes a snapshot if one is due.
func (c *Catalog) SaveSnapshot() error {
	c.saving.Lock()
	defer c.saving.Unlock()
	pages, unsaved := c.dueForSnapshot()
	if len(pages) == 0 {
		return nil
	}
	err := c.Snapshot.Write(func(yield func(*snapshot.Entry) bool) {
		for _, e := range pages {
			if kept := c.toKeep(e); kept != nil && !yield(kept) {
				return
			}
		}
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsaved -= unsaved // also after an error, so that a full disk costs no more work than an empty one
	return err
}

// DropSnapshot removes the snapshot. The next one has nothing of what is erased now.
func (c *Catalog) DropSnapshot() error {
	if c.Snapshot == nil {
		return nil
	}
	c.saving.Lock()
	defer c.saving.Unlock()
	c.mu.Lock()
	c.unsaved = c.ordered.Len()
	c.mu.Unlock()
	return os.RemoveAll(c.Snapshot.Dir)
}

func (c *Catalog) isErased(h storage.Hash) bool { return c.pages.Erasures().Now().Has(h) }

// dueForSnapshot returns all pages if a snapshot is due, and how many the last one lacks.
func (c *Catalog) dueForSnapshot() (pages []*entry, unsaved int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.Snapshot == nil || !c.IsLoaded() || c.unsaved < max(minUnsaved, c.ordered.Len()/unsavedShare) {
		return nil, 0
	}
	c.ordered.Ascend(func(e *entry) bool {
		pages = append(pages, e)
		return true
	})
	return pages, c.unsaved
}

// mayKeep reports whether a page belongs into a snapshot.
func (c *Catalog) mayKeep(p *page.Page) bool {
	isMark := p.Latest != nil && p.Latest.Erased
	return c.Snapshot != nil && !p.File && len(p.Heads) == 1 && !isMark && !c.Snapshot.Omits(p.Text)
}

// toKeep returns an entry as a snapshot keeps it, or nil.
func (c *Catalog) toKeep(e *entry) *snapshot.Entry {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e.head.IsZero() || c.isErased(e.head) {
		return nil
	}
	kept := &snapshot.Entry{Name: e.name, Head: e.head, Title: e.title, Aliases: e.aliases, Tags: e.tags, EscapedBars: e.bars}
	kept.Weight, kept.HasWeight = e.weight.value, e.weight.isSet
	kept.Properties, kept.Tables = e.properties, e.tables
	if e.tasks != nil {
		kept.Tasks = e.tasks.Tasks
	}
	kept.Links = make([]snapshot.Link, len(e.links))
	for i, l := range e.links {
		r := l.reference()
		kept.Links[i] = snapshot.Link{Target: r.Target, Label: r.Label, Wiki: l.wiki, Embed: l.embed, Start: l.start, Context: l.context}
	}
	return kept
}

// restored is the reverse of toKeep.
func restored(kept *snapshot.Entry) *entry {
	e := newEntry(page.Name(kept.Name))
	e.head, e.title, e.aliases, e.tags = kept.Head, kept.Title, kept.Aliases, kept.Tags
	e.weight = weight{kept.Weight, kept.HasWeight}
	e.bars, e.properties, e.tables = kept.EscapedBars, kept.Properties, kept.Tables
	if len(kept.Tasks) > 0 {
		e.tasks = &PageTasks{kept.Name, kept.Head, kept.Tasks}
	}
	e.links = make([]link, len(kept.Links))
	for i, l := range kept.Links {
		e.links[i] = link{l.Target + l.Label, int32(len(l.Target)), l.Start, l.Context, l.Wiki, l.Embed}
	}
	return e
}
