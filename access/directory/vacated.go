package directory

import (
	"context"
	"fmt"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// What was shared is a page, and not its name. But old addresses, revisions and comments stay under the name, and a
// rename must not take them from those readers. So the rule of a name that a move has left is first only marked as
// vacated. It is retired when the next page or file comes there.

// RetiredRules returns what becomes of the vacated rules at the next saves, by folder.
func (s *State) RetiredRules() map[string]Rule {
	retired := map[string]Rule{}
	for folder, r := range s.rules {
		if r.IsVacated && !r.Removed() {
			retired[folder] = r.Retired()
		}
	}
	return retired
}

// retireVacated retires the vacated rules under which drafts would save a page or file.
func (d *Directory) retireVacated(ctx context.Context, s *State, drafts []storage.Draft) error {
	done := map[string]bool{}
	for _, draft := range drafts {
		if draft.Kind != storage.KindPage && draft.Kind != storage.KindFile {
			continue
		}
		for folder := range authz.Folders(d.cfg.PageName(draft.Path)) {
			r := s.rules[folder]
			if !r.IsVacated || r.Removed() || done[folder] {
				continue
			}
			done[folder] = true
			why := audit.Note(authz.Identity{}, "limited the rule for %s to the readers of its folder, since the name is in use again", folder)
			if err := s.updateRule(ctx, "/"+folder, r.Retired(), why); err != nil {
				return fmt.Errorf("retire the rule for %s: %w", folder, err)
			}
		}
	}
	return nil
}
