package page

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
)

// A name can hold several pages in turn: one is renamed, and another is created in its place. This file
// finds the page that an edit was made on.

// maxLineage bounds the revisions that are searched for a rename.
const maxLineage = 1000

// rename is the two commits of a move.
type rename struct{ deletion, arrival *storage.Commit }

// renameSince returns the first rename that the heads know and base does not, or nil.
func (s *Service) renameSince(heads, base []storage.Hash) (first *rename, err error) {
	floor := uint64(0)
	for _, h := range base {
		c, err := s.store.Commit(h)
		if err != nil {
			return nil, fmt.Errorf("read base %s: %w", h, err)
		}
		floor = max(floor, c.Generation)
	}
	seen := map[storage.Hash]bool{}
	for queue := slices.Clone(heads); len(queue) > 0 && len(seen) < maxLineage; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		c, err := s.store.Commit(queue[0])
		if err != nil {
			return nil, fmt.Errorf("read commit %s: %w", queue[0], err)
		}
		if c.Generation <= floor {
			continue
		}
		queue = append(queue, c.Parents...)
		arrival, err := s.arrivalOf(c)
		if err != nil {
			return nil, err
		}
		if arrival != nil && (first == nil || c.Generation < first.deletion.Generation) {
			first = &rename{c, arrival}
		}
	}
	return first, nil
}

// destination returns the name that a page has after a rename and all later ones, or "".
func (s *Service) destination(r *rename) (Name, error) {
	for range maxMoves {
		heads, err := s.store.Heads(r.arrival.Path)
		if err != nil {
			return "", fmt.Errorf("read heads of %q: %w", r.arrival.Path, err)
		}
		next, err := s.renameSince(hashes(heads), []storage.Hash{r.arrival.Hash})
		if err != nil || next == nil {
			name, _ := NameOfPath(r.arrival.Path)
			return name, err
		}
		r = next
	}
	return "", nil
}

// followLineage directs an edit to the page that its editor opened, if that was renamed and another
// page has taken its name. It reports whether it did.
func (s *Service) followLineage(e *Edit, heads []storage.Hash) (bool, error) {
	if e.Delete || e.Beside || e.oldPath != "" {
		return false, nil
	}
	r, err := s.renameSince(heads, e.Base)
	if err != nil || r == nil {
		return false, err
	}
	to, err := s.destination(r)
	if err != nil || to == "" || to == e.Name {
		return false, err
	}
	e.oldPath, e.Name = e.Name.Path(), to
	return true, nil
}

// CarryEdits moves edits that were made on a page while another node renamed it to the new name. They
// are merged there, or stay beside its text as a conflict. Only edits of the node self are carried, so
// that nodes do not repeat one another. It returns [storage.ErrHeadsMoved] if a save came between.
func (s *Service) CarryEdits(ctx context.Context, name Name, self storage.NodeID) error {
	p, err := s.Page(ctx, name)
	if err != nil || len(p.Heads) < 2 || len(p.Heads) > MaxShown {
		return err
	}
	var strays, others []storage.Hash
	var r *rename
	for _, h := range p.Heads {
		missed, err := s.missedRename(h, p.Heads)
		if err != nil {
			return err
		}
		if missed != nil && (r == nil || r.deletion.Hash == missed.deletion.Hash) {
			r, strays = missed, append(strays, h)
		} else {
			others = append(others, h)
		}
	}
	if r == nil {
		return nil
	}
	edited, err := s.viewOf(ctx, strays)
	if err != nil || edited.Latest.Log.Node != self {
		return err
	}
	rest, err := s.viewOf(ctx, others)
	if err != nil || rest.Conflict {
		return err
	}
	to, err := s.destination(r)
	if err != nil || to == "" || to == name {
		return err
	}
	drafts, err := s.carriedDrafts(ctx, r, edited, to)
	if err != nil || len(drafts) == 0 {
		return err
	}
	cleared := Edit{Name: name, Delete: !rest.Live, Author: edited.Latest.Author.Name, Summary: "carried an edit to " + string(to)}
	_, err = s.store.Save(ctx, append(drafts, s.draftOf(&cleared, rest.Text, p.View, false).draft)...)
	return err
}

// missedRename returns the rename that a head does not know, if the head is an edit of the renamed page.
func (s *Service) missedRename(head storage.Hash, heads []storage.Hash) (*rename, error) {
	own := []storage.Hash{head}
	if c, err := s.store.Commit(head); err != nil || c.Kind != storage.KindPage {
		return nil, err
	}
	for _, other := range heads {
		common, err := bestCommonAncestors(s.store, own, []storage.Hash{other})
		if err != nil {
			return nil, err
		}
		if other == head || len(common) == 0 || common[0].Kind != storage.KindPage {
			continue
		}
		base := []storage.Hash{common[0].Hash}
		theirs, err := s.renameSince([]storage.Hash{other}, base)
		if err != nil {
			return nil, err
		}
		if theirs != nil {
			if ours, err := s.renameSince(own, base); err != nil || ours == nil {
				return theirs, err
			}
		}
	}
	return nil, nil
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

// sampledPages is how many former pages of a folder are asked where they went.
const sampledPages = 100

// FolderMovedTo returns the new name of a folder that has no pages left, or "" unless those that
// moved went to one folder. Pages that left it earlier are outvoted.
func (s *Service) FolderMovedTo(folder Name) (Name, error) {
	former, err := s.store.Paths(string(folder)+"/", "", sampledPages)
	votes, moved := map[Name]int{}, 0
	for _, p := range former {
		if old, ok := NameOfPath(p.Path); ok {
			if to, ok := strings.CutSuffix(string(s.RenamedTo(old)), string(old[len(folder):])); ok {
				votes[Name(to)]++
				moved++
			}
		}
	}
	for to, count := range votes {
		if 2*count > moved {
			return to, err
		}
	}
	return "", err
}

// Unrelated reports whether two revisions of a page or file were created independently.
func (s *Service) Unrelated(a, b storage.Hash) (bool, error) {
	common, err := bestCommonAncestors(s.store, []storage.Hash{a}, []storage.Hash{b})
	return !slices.ContainsFunc(common, func(c *storage.Commit) bool { return c.Kind != storage.KindDelete }), err
}

// Locate returns the present name of the page that had a name at a revision, even if another page has taken
// that name since. If the revision is unknown here, only the name is followed.
func (s *Service) Locate(name Name, revision storage.Hash) Name {
	if heads, err := s.store.Heads(name.Path()); err == nil && !sameSet(hashes(heads), []storage.Hash{revision}) {
		if r, err := s.renameSince(hashes(heads), []storage.Hash{revision}); err == nil && r != nil {
			if to, err := s.destination(r); err == nil && s.IsLive(to) {
				return to
			}
		}
	}
	return cmp.Or(s.RenamedTo(name), name)
}
