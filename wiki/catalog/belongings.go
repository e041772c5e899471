package catalog

import (
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/rename"
)

// Belongings returns what finds the files that the rules of their pages do not cover.
func (c *Catalog) Belongings() authz.Belongings { return c.belongingsFinder() }

func (c *Catalog) belongingsFinder() rename.BelongingsFinder {
	return rename.BelongingsFinder{Wiki: c.WithLinks(), Names: c.visibleNames}
}

// visibleNames returns the names of all pages and files that the caller may read.
func (c *Catalog) visibleNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	var names []string
	for name, e := range c.byName {
		if !c.hides(e) {
			names = append(names, name)
		}
	}
	return names
}
