package page

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
)

// An edit that has missed a rename waits at the old name, in conflict with the rename, until its own node carries it.
// Whoever resolves that conflict makes a further such edit, which is then this node's to carry.

// maxCarries is how often a save tries to carry its edit, while others change the renamed page.
const maxCarries = 3

// WaitsFor returns the new name of a page whose old name p has nothing but edits that will follow it there. A save
// on all heads of p goes to that name, if the caller may write it. For any other page it returns "".
func (s *Service) WaitsFor(p *Page) (Name, error) {
	to, _, err := s.byName.waitingEdits(p)
	return to, err
}

// waitingEdits is WaitsFor, and also returns the heads that wait.
func (s *Service) waitingEdits(p *Page) (Name, []storage.Hash, error) {
	i := slices.IndexFunc(p.Versions, func(v Version) bool { return v.Deleted })
	if i < 0 || p.Omitted() > 0 || len(p.Heads) > MaxShown {
		return "", nil, nil
	}
	present, late, err := s.sortHeads(p)
	if errors.Is(err, storage.ErrHeadsMoved) || errors.Is(err, storage.ErrNotFound) { // p is outdated, or its history is not here
		return "", nil, nil
	}
	if err != nil || len(late) != 1 || late[0].Missed == nil || !slices.Equal(present, p.Versions[i].Heads) {
		return "", nil, err
	}
	edits := late[0].Heads
	place, err := s.follow(late[0].Missed.Arrival)
	if err != nil || place.hidden || len(place.settled) == 0 || slices.Contains(place.settled, p.Name) {
		return "", nil, err
	}
	allowed, err := s.mayCarryTo(edits, place.settled[0])
	if err != nil || !allowed || s.erasures.Check(edits...) != nil {
		return "", nil, err
	}
	return place.settled[0], edits, nil
}

// redirectResolution changes a commit on all heads that would bring a renamed page back under its old name. It then
// follows only the edits that wait there.
func (s *Service) redirectResolution(e *Edit, p *plannedCommit) error {
	to, edits, err := s.byName.waitingEdits(&Page{Name: e.Name, View: p.on})
	if err != nil || to == "" || s.checkWrite(string(to)) != nil {
		return err
	}
	if e.Mode == OnTop { // its sender may never have read the page, and may mean to begin another
		const warning = "%[1]s was renamed to %[2]s, and an edit waited at the old name, so this text goes to %[2]s; " +
			"if you meant a new page, revert %[2]s and save again"
		p.saved.Warnings = append(p.saved.Warnings, fmt.Sprintf(warning, e.Name, to))
	}
	p.follows, p.draft.Parents = to, edits
	p.saved.Heads = slices.DeleteFunc(slices.Clone(p.on.Heads), func(h storage.Hash) bool { return slices.Contains(edits, h) })
	return nil
}

// carrySaved carries a commit of redirectResolution, and makes saved the result at the new name. After an error the
// edit is still saved, and waits as before.
func (s *Service) carrySaved(ctx context.Context, saved *Saved, text []byte, to Name) error {
	whole := new(*s) // a caller's store would make the caller the author of what it sets apart
	whole.store, whole.byName, whole.filtered = s.whole, whole, false
	err := storage.ErrHeadsMoved
	for try := 0; try < maxCarries && errors.Is(err, storage.ErrHeadsMoved); try++ {
		err = whole.CarryEdits(ctx, saved.Name, saved.Commit.Log.Node)
	}
	if err != nil {
		return err
	}
	left, err := s.store.Heads(saved.Name.Path())
	if err != nil || slices.Contains(hashes(left), saved.Commit.Hash) {
		return err
	}
	p, err := s.Page(ctx, to)
	if err != nil || p.Latest == nil {
		return err
	}
	saved.Name, saved.Commit, saved.Heads, saved.Merged = to, p.Latest, p.Heads, p.Clean() && !bytes.Equal(p.Text, text)
	saved.Warnings = append(saved.Warnings, p.Warnings...)
	if p.Conflict {
		saved.Warnings = append(saved.Warnings, "the edit has followed a rename, and is one version of a conflict under the new name")
	}
	return nil
}
