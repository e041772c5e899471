package page

import (
	"context"
	"slices"

	"github.com/erwik/erwik/storage"
)

// CarryEdits moves edits that were made on a page while another node renamed it to the new name. They
// are merged there, or stay beside its text as a conflict. Only edits of the node self are carried, so
// that nodes do not repeat one another. It returns [storage.ErrHeadsMoved] if a save came between.
func (s *Service) CarryEdits(ctx context.Context, name Name, self storage.NodeID) error {
	p, err := s.Page(ctx, name)
	if err != nil || len(p.Heads) < 2 || len(p.Heads) > MaxShown {
		return err
	}
	r, strays, others, err := s.strayEdits(p)
	if err != nil || r == nil {
		return err
	}
	edited, err := s.viewOf(ctx, strays)
	if err != nil || edited.Latest.Log.Node != self {
		return err
	}
	rest, err := s.viewOf(ctx, others)
	if err != nil || rest.Conflict {
		return err
	}
	place, err := s.follow(r.arrival)
	if err != nil || len(place.settled) == 0 || slices.Contains(place.settled, name) {
		return err
	}
	to := place.settled[0]
	if s.mayCross(name.Path(), to) != nil {
		return nil // nobody is there to confirm wider readers, so the edits stay as a conflict
	}
	drafts, err := s.carriedDrafts(ctx, r, edited, to)
	if err != nil || len(drafts) == 0 {
		return err
	}
	cleared := Edit{Name: name, Delete: !rest.Live, Author: edited.Latest.Author.Name, Summary: s.carriedSummary(name, to)}
	_, err = s.store.Save(ctx, append(drafts, s.draftOf(&cleared, rest.Text, p.View, false).draft)...)
	return err
}

// strayEdits finds a rename that some heads have missed, though they are edits of the renamed page. It returns
// those heads, and the others.
func (s *Service) strayEdits(p *Page) (missed *rename, strays, others []storage.Hash, err error) {
	common, err := bestCommonAncestors(s.store, p.Heads[:1], p.Heads[1:])
	if err != nil {
		return nil, nil, nil, err
	}
	if len(p.Heads) == 2 && len(common) == 1 {
		quiet, err := s.onlyEditedSince(p.Heads, []storage.Hash{common[0].Hash})
		if err != nil || quiet {
			return nil, nil, nil, err
		}
	}
	err = s.readTenants(p.Name.Path(), func(l *ledger, heads []storage.Head) {
		if !slices.Equal(hashes(heads), p.Heads) {
			return // the change feed brings the page again
		}
		for _, h := range heads {
			pages := l.of(h.Hash, h.Generation).pages
			moves := renames(pages)
			stays := slices.ContainsFunc(pages, (*tenant).stays)
			if h.Kind == storage.KindPage && !stays && len(moves) > 0 && (missed == nil || missed == moves[0]) {
				missed, strays = moves[0], append(strays, h.Hash)
			} else {
				others = append(others, h.Hash)
			}
		}
	})
	return missed, strays, others, err
}

// carriedDrafts returns the commits that bring edits to their renamed page; none if that is deleted.
func (s *Service) carriedDrafts(ctx context.Context, r *rename, edited *View, to Name) (drafts []storage.Draft, err error) {
	target, err := s.Page(ctx, to)
	if err != nil || !target.Live || edited.Omitted() > 0 {
		return nil, err
	}
	draft := func(by *storage.Commit, text []byte) storage.Draft {
		d := s.draftOf(&Edit{Name: to}, text, target.View, false).draft
		d.Author, d.Message = by.Author, by.Message
		d.CommitterEmail = by.Committer.Email // it may name the user who sent an import
		return d
	}
	versions := edited.Versions
	if edited.Clean() {
		merged, err := newMerger(ctx, s.store).mergeTwo(edited.Text, edited.Heads, target.Text, r.deletion.Parents)
		if err != nil {
			return nil, err
		}
		if target.Clean() && merged.Clean() && CheckText([]byte(merged.Text())) == nil {
			return []storage.Draft{draft(edited.Latest, []byte(merged.Text()))}, nil
		}
		versions = []Version{{Commit: edited.Latest, Text: edited.Text}}
	}
	for _, v := range versions {
		d := draft(v.Commit, v.Text)
		d.Parents, d.IfHeads, d.CheckHeads = nil, nil, false // a version without ancestors conflicts with every other
		drafts = append(drafts, d)
	}
	return drafts, nil
}
