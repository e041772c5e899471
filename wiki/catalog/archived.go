package catalog

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

// Archived returns [Catalog.IsArchived] for a search, or nil if the wiki has no such page. Then the search need not ask.
func (c *Catalog) Archived() func(name string) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.archived == 0 {
		return nil
	}
	return func(name string) bool { return c.IsArchived(page.Name(name)) }
}

// SuggestCurrentFirst is [Catalog.Suggest] with the archived pages last, and marked.
func (c *Catalog) SuggestCurrentFirst(query string, limit int) []api.Suggestion {
	return api.Map(c.suggest(query, limit, true), func(s Suggestion) api.Suggestion {
		return api.Suggestion{Path: string(s.Name), Title: s.Title, Link: s.Link, Archived: c.IsArchived(s.Name)}
	})
}
