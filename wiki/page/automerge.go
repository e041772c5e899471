package page

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
)

// MergeHeads commits the merge by blocks on the heads of a page, if readers now get a conflict or a wrong text, and
// that merge has no doubt. It returns the new commit, or nil if the page needs none or needs a person.
//
// Errors: [storage.ErrHeadsMoved] if a save came between, and others of storage.
func (s *Service) MergeHeads(ctx context.Context, name Name) (*storage.Commit, error) {
	if err := s.checkWrite(string(name)); err != nil {
		return nil, err
	}
	p, err := s.Page(ctx, name)
	if err != nil {
		return nil, err
	}
	result, err := s.automaticMergeOf(ctx, p)
	if err != nil || result == nil {
		return nil, err
	}
	draft := result.Draft(s.whole, name.Path(), p.Heads, MaxAuthor)
	wasErased, err := s.erasures.Recognises(draft.Kind, draft.Path, draft.Content)
	if err != nil || wasErased || CheckText(draft.Content) != nil {
		return nil, err
	}
	commits, err := s.whole.Save(ctx, draft) // a caller's store would make the caller its author
	if err != nil {
		return nil, fmt.Errorf("save the merge of %q: %w", name, err)
	}
	return commits[0], nil
}

// automaticMergeOf returns what MergeHeads should commit for p, or nil.
func (s *Service) automaticMergeOf(ctx context.Context, p *Page) (*automerge.Result, error) {
	if len(p.Heads) < 2 || len(p.Heads) > min(MaxShown, storage.MaxParents) || p.Omitted() > 0 {
		return nil, nil
	}
	_, late, err := s.byName.sortHeads(p)
	if err != nil || p.Clean() && len(p.Warnings) == 0 && len(late) == 0 {
		return nil, err
	}
	select {
	case s.viewing <- struct{}{}:
		defer func() { <-s.viewing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	heads, err := automerge.ReadHeads(s.whole, p.Heads)
	if err != nil {
		return nil, err
	}
	for _, left := range late {
		if len(heads.WithoutEchoes(left.Heads)) > 0 { // they belong to another page; see CarryEdits
			return nil, nil
		}
	}
	return automerge.Merge(ctx, historyOf(s.whole), heads, automerge.Shown{Text: string(p.Text), Conflict: p.Conflict})
}

// mergeBeside completes saved, the result of an edit that now stands beside other heads. It merges them at once, so that
// the editor hears only of the warnings that readers get. After an error the edit is still saved, and the page shows them.
func (s *Service) mergeBeside(ctx context.Context, saved *Saved) {
	_, mergeErr := s.MergeHeads(ctx, saved.Name)
	p, err := s.Page(ctx, saved.Name)
	if err == nil {
		saved.Warnings = p.Warnings
	}
	if err := errors.Join(mergeErr, err); err != nil {
		s.log.Debug("merge an edit with newer ones", "page", string(saved.Name), "err", err)
	}
}
