package together

import (
	"context"
	"strings"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/together/changeset"
)

// This file merges what a tab has written apart from the others: changes that have waited, or a private draft. It stores
// nothing. The tab sends the result as a change, so the log needs no other kind of entry.

// merging has the text of a writer, the shared text, and the text that both continue.
type merging struct {
	Ticket string `json:"ticket"`
	Base   string `json:"base"`
	Own    string `json:"own"`
	Shared string `json:"shared"`
	// Choices has the text that the writer wants for each conflict, once they have been asked.
	Choices []string `json:"choices"`
}

// merged has either the conflicts, or the changes that lead from each side to the result.
type merged struct {
	Conflicts  []conflict    `json:"conflicts,omitempty"`
	FromOwn    changeset.Set `json:"from_own"`
	FromShared changeset.Set `json:"from_shared"`
}

type conflict struct {
	Own    string `json:"own"`
	Shared string `json:"shared"`
}

func (s *Service) takeMerge(c route.Call, q merging) (merged, error) {
	if _, err := s.ticketOf(c, q.Ticket); err != nil {
		return merged{}, err
	}
	return s.merge(c.Context(), q)
}

func (s *Service) merge(ctx context.Context, q merging) (m merged, err error) {
	sections, err := s.cfg.Pages.Merge(ctx, q.Base, q.Own, q.Shared)
	if err != nil {
		return m, err
	}
	text, conflicts := resolve(sections, q.Choices)
	if len(conflicts) > len(q.Choices) {
		return merged{Conflicts: conflicts}, nil
	}
	if m.FromOwn, err = s.diff(ctx, q.Own, text); err != nil {
		return m, err
	}
	m.FromShared, err = s.diff(ctx, q.Shared, text)
	return m, err
}

// resolve returns the text of a merge with some choices, and all its conflicts.
func resolve(sections []coedit.Section, choices []string) (text string, conflicts []conflict) {
	var b strings.Builder
	for _, section := range sections {
		if !section.Conflict {
			b.WriteString(section.Text)
			continue
		}
		if len(conflicts) < len(choices) {
			b.WriteString(choices[len(conflicts)])
		}
		conflicts = append(conflicts, conflict{Own: section.Own, Shared: section.Shared})
	}
	return b.String(), conflicts
}

func (s *Service) diff(ctx context.Context, old, new string) (changeset.Set, error) {
	changes, err := s.cfg.Pages.Diff(ctx, old, new)
	return changeset.Set(changes).Joined(), err
}
