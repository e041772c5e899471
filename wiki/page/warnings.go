package page

import (
	"context"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
)

// WithWarnings lists the pages whose heads merge with [View.Warnings], as [Service.Conflicts] does.
func (s *Service) WithWarnings(ctx context.Context, after string, limit int) (pages []*Page, next string, err error) {
	return collect(after, limit, s.store.Diverged, func(p storage.PathHeads) (*Page, bool, error) {
		name, isPage := NameOfPath(p.Path)
		if !isPage {
			return nil, false, nil
		}
		page, err := s.PageAt(ctx, name, p.Heads)
		return page, err == nil && len(page.Warnings) > 0, err
	})
}

// accepts reports whether an edit that changes nothing still needs a commit: its author has seen the warnings of
// the merged heads, and stands by the text.
func (e *Edit) accepts(cur *View) bool {
	return len(cur.Warnings) > 0 && e.Mode == Merge && sameSet(cur.Heads, e.Base)
}

// warningConflict returns the *[ConflictError] of an edit that merges with warnings, or ctx's error.
func warningConflict(ctx context.Context, e *Edit, cur *View, m blockmerge.Result, warnings []string) error {
	proposal, err := m.Propose(ctx)
	if err != nil {
		return err
	}
	marker := merge.MarkerSize(m.Texts.A, m.Texts.B)
	marked := Marked{Text: proposal.WithMarkers("yours", "current", marker)}
	if !proposal.Clean() {
		marked.Marker = marker
	}
	return &ConflictError{Name: e.Name, Base: []byte(m.Texts.Base), Current: cur, Yours: e.Text, Marked: marked, Warnings: warnings}
}
