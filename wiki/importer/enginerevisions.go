package importer

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// IDPrefix returns what the IDs of all revisions of a page begin with.
func (e *engineSource) IDPrefix(name string) string { return e.pages[name].IDPrefix() }

// Continue makes the history of a page begin after the revision at which an earlier import has ended, or at its
// start if previous is empty. It reports whether it has changed the tip.
func (e *engineSource) Continue(tip *api.ImportItem, previous string) (changed bool, err error) {
	e.previous[tip.Path] = previous
	if previous == "" || previous == tip.Last {
		return false, nil
	}
	p := e.pages[tip.Path]
	all, err := e.wiki.Revisions(p)
	if err != nil {
		return false, err
	}
	tip.First = previous
	if len(p.After(previous, all)) == 0 { // the dump is older than the one before it
		tip.Last = previous
	}
	return true, nil
}

// SelectRevisions sets the inventory's history to the revisions of the wanted pages that the wiki lacks. They are
// converted while they are visited. It returns how many revisions of these pages the wiki has already.
func (e *engineSource) SelectRevisions(ctx context.Context, wanted map[string]bool) (skipped int, err error) {
	lacking := func(p *oldwiki.Page, all []oldwiki.Revision) []oldwiki.Revision {
		switch previous := e.previous[p.Name]; {
		case !wanted[p.Name]:
			return nil
		case previous != "":
			return p.After(previous, all)
		}
		return all
	}
	e.Inventory.History.Revisions = 0
	for name := range wanted {
		all, err := e.wiki.Revisions(e.pages[name])
		if err != nil {
			return 0, err
		}
		n := len(lacking(e.pages[name], all))
		e.Inventory.History.Revisions += n
		skipped += len(all) - n
	}
	e.Inventory.History.Each = func(visit func(api.ImportRevision) error) error {
		return e.converter.Each(ctx, lacking, func(c *oldwiki.Converted) error {
			if c.Refusal != nil {
				e.unconverted++
			}
			return visit(e.nextRevision(c))
		})
	}
	return skipped, nil
}

// Unconverted returns how many of the visited revisions were kept as their source.
func (e *engineSource) Unconverted() int { return e.unconverted }

// nextRevision returns the line for a revision that follows the previous one of its page.
func (e *engineSource) nextRevision(c *oldwiki.Converted) api.ImportRevision {
	name := c.Page.Name
	line := api.ImportRevision{Path: name, Text: c.Text, Time: c.Revision.Time, Source: c.Page.ID(c.Revision), Parents: []string{}}
	line.Author, line.Summary = e.byline(c.Revision)
	if previous := e.previous[name]; previous != "" {
		line.Parents = []string{previous}
	}
	e.previous[name] = line.Source
	return line
}
