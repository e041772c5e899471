package page

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Somebody may resolve an edit that waits at an old name, while its own node carries it. The two copies share no
// commit, so their merge brings back what that person has changed or removed. The old name tells: it has two carries of
// one edit. The node that has resolved then sets its version apart, and joins those carries so that it acts only once.

// doubleCarry is an edit that another node has carried as it was, and this one with a resolution.
type doubleCarry struct {
	edits        []storage.Hash  // under the old name
	resolution   *storage.Commit // follows them there
	ours, theirs *storage.Commit // the copies under the new name
}

// defendResolutions makes a conflict of each renamed page in which a copy has overruled a resolution that the node self
// has made at its old name. All heads of old are deletions.
func (s *Service) defendResolutions(ctx context.Context, old *Page, self storage.NodeID) error {
	if len(old.Heads) > storage.MaxParents {
		return nil
	}
	for i := range old.Heads {
		doubles, err := s.doubleCarries(old.Heads[i:i+1], slices.Concat(old.Heads[:i], old.Heads[i+1:]), self)
		if errors.Is(err, storage.ErrNotFound) { // this node does not hold the new name, or has lost its history
			continue
		}
		if err != nil {
			return err
		}
		for _, d := range doubles {
			if done, err := s.defendResolution(ctx, old, d); done || err != nil {
				return err
			}
		}
	}
	return nil
}

// doubleCarries returns the edits that both sides have carried, and our side with a resolution by the node self.
func (s *Service) doubleCarries(theirSide, ourSide []storage.Hash, self storage.NodeID) (all []doubleCarry, err error) {
	fork, err := ancestry.ForkOf(s.store, theirSide, ourSide)
	if err != nil {
		return nil, err
	}
	var shared []storage.Hash
	for _, c := range fork.Bases {
		if c.Kind == storage.KindPage {
			shared = append(shared, c.Hash)
		}
	}
	for _, ours := range fork.OnlyB {
		if len(shared) == 0 || ours.Log.Node != self || editkind.Of(ours) != editkind.Carry {
			continue
		}
		resolution, err := s.resolutionOf(ours)
		if err != nil {
			return nil, err
		}
		if resolution == nil {
			continue
		}
		unseen, err := ancestry.NotAncestors(s.store, shared, []storage.Hash{resolution.Hash})
		if err != nil {
			return nil, err
		}
		d := doubleCarry{resolution: resolution}
		d.edits = slices.DeleteFunc(slices.Clone(shared), func(h storage.Hash) bool { return slices.Contains(unseen, h) })
		for _, theirs := range fork.OnlyA {
			if len(d.edits) == 0 || theirs.Log.Node == self || editkind.Of(theirs) != editkind.Carry {
				continue
			}
			// A carry follows its copy in the log.
			if d.ours, err = s.store.Commit(ours.Previous); err != nil {
				return nil, err
			}
			if d.theirs, err = s.store.Commit(theirs.Previous); err != nil {
				return nil, err
			}
			if d.ours.Path == d.theirs.Path && d.ours.Path != ours.Path && d.theirs.Kind == storage.KindPage {
				all = append(all, d)
			}
		}
	}
	return all, nil
}

// resolutionOf returns the edit that a carry of this node has cleared away, if it was saved here when the rename had
// arrived already. Otherwise it is just another late edit, and the result is nil.
func (s *Service) resolutionOf(carry *storage.Commit) (*storage.Commit, error) {
	var last storage.Revision
	renamed := false
	for _, h := range carry.Parents {
		r, err := s.store.Revision(h)
		if err != nil {
			return nil, err
		}
		renamed = renamed || r.Kind == storage.KindDelete
		if r.Arrival > last.Arrival {
			last = r
		}
	}
	if !renamed || last.Kind != storage.KindPage || last.Log.Node != carry.Log.Node {
		return nil, nil
	}
	return last.Commit, nil
}

// defendResolution sets a resolution apart if the other copy has overruled it, and reports whether it has saved anything.
func (s *Service) defendResolution(ctx context.Context, old *Page, d doubleCarry) (bool, error) {
	if s.erasures.Check(append([]storage.Hash{d.resolution.Hash, d.ours.Hash, d.theirs.Hash}, d.edits...)...) != nil {
		return false, nil
	}
	if overruled, err := s.isOverruled(ctx, d); err != nil || !overruled {
		return false, err
	}
	place, err := s.follow(d.ours)
	if err != nil || len(place.settled) == 0 || slices.Contains(place.settled, old.Name) {
		return false, err
	}
	to := place.settled[0]
	if allowed, err := s.mayCarryTo([]storage.Hash{d.ours.Hash}, to); err != nil || !allowed {
		return false, err
	}
	drafts, err := s.apartFromCopy(ctx, d, to)
	if err != nil {
		return false, err
	}
	cleared := Edit{Name: old.Name, Delete: true, Author: d.resolution.Author.Name, Summary: s.carriedSummary(old.Name, to)}
	joining := s.draftOf(&cleared, nil, old.View, false).draft
	editkind.Mark(&joining, editkind.Carry)
	_, err = s.store.Save(ctx, append(drafts, joining)...)
	return true, err
}

// isOverruled reports whether the two copies merge, by the rules or by blocks, to a text that lacks the resolution.
// It does not look at later edits, so its answer never changes.
func (s *Service) isOverruled(ctx context.Context, d doubleCarry) (bool, error) {
	ours, err := textOf(s.store, d.ours)
	if err != nil {
		return false, err
	}
	both, err := s.viewOf(ctx, sortedSet([]storage.Hash{d.ours.Hash, d.theirs.Hash}))
	if err != nil {
		return false, err
	}
	text := both.Text
	if both.Conflict {
		if len(both.Versions) != 2 {
			return false, nil
		}
		a, b := both.Versions[0], both.Versions[1]
		merged, err := mergeByBlocks(ctx, historyOf(s.store), source{text: a.Text, heads: a.Heads}, source{text: b.Text, heads: b.Heads})
		if err != nil || !merged.Clean() { // readers get the conflict as it is
			return false, err
		}
		text = []byte(merged.Text())
	}
	if bytes.Equal(text, ours) {
		return false, nil
	}
	return s.lacksResolution(ctx, d, text)
}

// lacksResolution reports whether what a resolution has changed in its edit would still change a text.
func (s *Service) lacksResolution(ctx context.Context, d doubleCarry, text []byte) (bool, error) {
	edited, err := s.viewOf(ctx, d.edits)
	if err != nil {
		return false, err
	}
	resolved, err := textOf(s.store, d.resolution)
	if err != nil || bytes.Equal(resolved, edited.Text) {
		return false, err
	}
	again, err := merge.Three(ctx, string(edited.Text), string(resolved), string(text))
	return err == nil && (!again.Clean() || again.Text() != string(text)), err
}

// apartFromCopy returns the commits that put this node's version of a page in conflict with what readers see now. There
// are none if somebody has mended or deleted the page already.
func (s *Service) apartFromCopy(ctx context.Context, d doubleCarry, to Name) (drafts []storage.Draft, err error) {
	p, err := s.Page(ctx, to)
	if err != nil || !p.Live || len(p.Heads) > storage.MaxParents || s.erasures.Check(p.Heads...) != nil {
		return nil, err
	}
	if p.Clean() {
		if lacks, err := s.lacksResolution(ctx, d, p.Text); err != nil || !lacks {
			return nil, err
		}
	}
	ours, err := s.lastWithoutCopy(d, p.Heads)
	if err != nil {
		return nil, err
	}
	text, err := textOf(s.store, ours)
	if err != nil || p.Clean() && bytes.Equal(text, p.Text) {
		return nil, err
	}
	apart := apartCopyOf(ours, to, text)
	if p.Merged && CheckText(p.Text) == nil { // else it would count as one version with the head that has its text, and merge
		shown := automerge.Result{Text: string(p.Text)}
		return []storage.Draft{shown.Draft(s.store, to.Path(), p.Heads, MaxAuthor), apart}, nil
	}
	apart.IfHeads, apart.CheckHeads = p.Heads, true
	return []storage.Draft{apart}, nil
}

// lastWithoutCopy returns a head that follows our copy but not theirs, and so has the later edits. If there is none, it
// returns our copy.
func (s *Service) lastWithoutCopy(d doubleCarry, heads []storage.Hash) (*storage.Commit, error) {
	for _, h := range heads {
		lacks, err := ancestry.NotAncestors(s.store, []storage.Hash{d.ours.Hash, d.theirs.Hash}, []storage.Hash{h})
		if err != nil {
			return nil, err
		}
		c, err := s.store.Commit(h)
		if err != nil || c.Kind == storage.KindPage && slices.Equal(lacks, []storage.Hash{d.theirs.Hash}) {
			return c, err
		}
	}
	return d.ours, nil
}
