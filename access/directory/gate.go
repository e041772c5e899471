package directory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// gate keeps rules ahead of content. Logs arrive in any order, but each from its beginning, so the rule that
// governs a write is copied into the same log first.
type gate struct{ *Directory }

func (g gate) BeforeVisible(commits []storage.Committed) { g.advance(&g.applied, commits) }

func (g gate) BeforeSave(ctx context.Context, drafts []storage.Draft) error {
	if !slices.ContainsFunc(drafts, func(d storage.Draft) bool { return d.Kind.Listed() || d.Kind == storage.KindPush }) {
		return nil
	}
	s, err := g.Current()
	if err != nil || len(s.rules) == 0 {
		return err
	}
	if err := g.retireVacated(ctx, s, drafts); err != nil {
		return err
	}
	var names []string
	for _, d := range drafts {
		if d.Kind == storage.KindPush { // its pack may hold any page
			names = slices.AppendSeq(names, maps.Keys(s.rules))
		}
		names = append(names, g.cfg.PageName(d.Path))
	}
	return g.CarryRules(ctx, names...)
}

// CarryRules copies the rules that govern pages or files, and their groups, into this node's current log,
// unless they are there. Saves of pages do it themselves. Call it before writing a record that quotes a page.
func (d *Directory) CarryRules(ctx context.Context, names ...string) error {
	s, err := d.Current()
	if err != nil {
		return err
	}
	done := map[string]bool{}
	for _, name := range names {
		for folder := range authz.Folders(name) {
			r, found := s.rules[folder]
			if found && !done[folder] {
				done[folder] = true
				if err := d.carryRule(ctx, s, folder); err != nil {
					return fmt.Errorf("copy an access rule: %w", err)
				}
			}
			if r.Own {
				break
			}
		}
	}
	return nil
}

func (d *Directory) carryRule(ctx context.Context, s *State, folder string) error {
	for _, id := range s.rules[folder].Entries() {
		if err := cmp.Or(tablesOf(d).groups.CopyToLog(ctx, id), tablesOf(d).removals.CopyToLog(ctx, id)); err != nil {
			return err
		}
	}
	return tablesOf(d).rules.CopyToLog(ctx, "/"+folder)
}
