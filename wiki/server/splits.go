package server

import (
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// splitCount is the set of pages that nodes have renamed differently.
type splitCount struct {
	mu    sync.RWMutex
	found map[page.Name]page.Split // by the old name, also while all new ones but one are deleted
}

// load finds those that there are at the start.
func (c *splitCount) load(pages *page.Service) error {
	for after := ""; ; {
		splits, next, err := pages.SplitsEver(after, page.MaxList)
		if err != nil {
			return err
		}
		for _, split := range splits {
			c.set(split.From, split)
		}
		if after = next; next == "" {
			return nil
		}
	}
}

// note looks again at those that the change of a page may concern.
func (c *splitCount) note(pages *page.Service, changed *page.Page) error {
	concerned := c.withName(changed.Name)
	if !changed.File && !changed.Live && len(changed.Heads) > 1 {
		concerned = append(concerned, changed.Name)
	}
	for _, old := range concerned {
		split, err := pages.SplitOf(old)
		if err != nil {
			return err
		}
		c.set(old, split)
	}
	return nil
}

// withName returns the old names of those that have or had a name.
func (c *splitCount) withName(name page.Name) (found []page.Name) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for old, split := range c.found {
		if old == name || slices.Contains(split.Names, name) || slices.Contains(split.Deleted, name) {
			found = append(found, old)
		}
	}
	return found
}

func (c *splitCount) set(old page.Name, split page.Split) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(split.Names)+len(split.Deleted) < 2 {
		delete(c.found, old)
		return
	}
	if c.found == nil {
		c.found = map[page.Name]page.Split{}
	}
	c.found[old] = split
}

// within counts those of which a reader may see the old name, and two new ones.
func (c *splitCount) within(scope *authz.Scope) (n int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for old, split := range c.found {
		visible := 0
		for _, name := range split.Names {
			if scope.Has(string(name)) {
				visible++
			}
		}
		if visible > 1 && scope.Has(string(old)) {
			n++
		}
	}
	return n
}
