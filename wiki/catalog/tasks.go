package catalog

import (
	"bytes"
	"cmp"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// PageTasks holds the open tasks of a page that may mention somebody. It never changes.
type PageTasks struct {
	Page   string
	Commit storage.Hash // by which the page is found after a rename
	Tasks  []markdown.Task
}

// tasksOf returns nil for a page without such tasks, and for a template, where a tick would show in each new page.
func tasksOf(p *page.Page, outline *markdown.Outline) *PageTasks {
	if p.Latest == nil || bytes.IndexByte(p.Text, '@') < 0 || page.IsTemplate(string(p.Name)) {
		return nil
	}
	tasks := assignedTasks(outline.Tasks())
	if len(tasks) == 0 {
		return nil
	}
	return &PageTasks{string(p.Name), cmp.Or(p.TextCommit(), p.Latest).Hash, tasks}
}

// Tasks returns the visible pages in whose open tasks a mention begins like one of the names, ordered by their
// names. The caller decides which tasks really mean these.
func (c *Catalog) Tasks(names []string) (found []*PageTasks) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, name := range c.assigned.Pages(names) {
		if e := c.byName[name]; !c.hides(e) {
			found = append(found, e.tasks)
		}
	}
	return found
}
