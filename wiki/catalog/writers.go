package catalog

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// This file keeps those who may not write a page from changing what it shows, by creating a name that it embeds.

// knownRules are the access rules by which embeds are looked up.
type knownRules struct {
	until   <-chan struct{} // see [scoped.Readers.Changed]
	writers authz.Writers   // nil without rules
}

// followRules returns the present writers, or the last known ones while the node cannot know them. After a change,
// it marks the pages as stale that this may concern. The caller does not hold the lock.
func (c *Catalog) followRules() authz.Writers {
	known, until := c.rules.Load(), c.Readers.Changed()
	if known.until == until {
		return known.writers
	}
	plan, err := c.Readers.Plan()
	if err != nil {
		return known.writers
	}
	present := &knownRules{until, plan.Writers()}
	c.mu.Lock()
	defer c.mu.Unlock()
	for e := range c.contested {
		c.stale[e] = true
	}
	if c.rules.Load().writers == nil && present.writers != nil { // nobody has looked for contests so far
		for _, e := range c.byName {
			if slices.ContainsFunc(e.links, func(l link) bool { return l.embed }) {
				c.stale[e] = true
			}
		}
	}
	c.hasStale.Store(true)
	c.rules.Store(present)
	return present.writers
}

// HasRules is asked by package markdown, like Narrow.
func (l *links) HasRules() bool { return l.writers != nil }

// Narrow returns the links by which an embed finds something that only writers of the page may write. It returns nil
// if the usual order holds.
func (l *links) Narrow(written string, find func(markdown.Links) string) markdown.Links {
	if !l.HasRules() {
		l.trace.Targets.AddRules()
		return nil
	}
	// A whole name is at risk, too: a file, or a page with "#" in its name, comes first if it only ends alike.
	isShort := !strings.Contains(written, "/")
	isWhole := func(name string) bool { return !isShort && bare(name) == strings.Trim(written, "/") }
	usual := find(l)
	if usual == "" || l.isBeside(usual) || isWhole(usual) {
		return nil
	}
	if find(l.among(func(name string) bool { return name != usual })) == "" {
		return nil
	}
	l.trace.Targets.AddRules()
	if l.onContest != nil {
		l.onContest()
	}
	if !l.writers.Widens(string(l.from), usual) {
		return nil
	}
	isSafe := func(name string) bool { return (isShort || isWhole(name)) && !l.writers.Widens(string(l.from), name) }
	if find(l.among(isSafe)) == "" {
		return nil
	}
	return l.among(func(name string) bool { return isSafe(name) || l.isBeside(name) })
}

// isBeside reports whether a page or file is in the folder of the linking page.
func (l *links) isBeside(name string) bool { return page.Name(bare(name)).Folder() == l.from.Folder() }

// bare returns a name as people write it.
func bare(name string) string { return strings.TrimPrefix(name, page.FilesFolder) }

// among returns links that find only some names.
func (l *links) among(admits func(name string) bool) *links {
	fewer := *l
	fewer.finder = subset{l.finder, admits}
	return &fewer
}

// subset is a finder that knows only some names.
type subset struct {
	all    finder
	admits func(name string) bool
}

// exists implements finder.
func (s subset) exists(name string) bool { return s.admits(name) && s.all.exists(name) }

// find implements finder.
func (s subset) find(q lookup) (name string, ok bool) {
	q.admits = s.admits
	return s.all.find(q)
}
