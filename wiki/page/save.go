package page

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// maxTries bounds the repeated merges of an edit while others save the same page.
const maxTries = 1000

// Save saves an edit. If the page has newer edits than e.Base, Save merges them. If
// that fails, it saves nothing and returns a *[ConflictError]. An edit that changes
// nothing makes no commit.
//
// Errors: *[EditError], *[ConflictError], [ErrUnknownBase], [ErrNoPage] (for a delete),
// [ErrBusy], and those of storage.
func (s *Service) Save(ctx context.Context, e Edit) (Saved, error) {
	var saved Saved
	err := s.withPlan(ctx, &e, func(p *plannedCommit) error {
		p, err := s.guardVersions(ctx, &e, p)
		if err != nil {
			return err
		}
		if p.saved.Unchanged {
			saved = p.saved
			return nil
		}
		editkind.Mark(&p.draft, p.kind(cmp.Or(e.Kind, editkind.Edit)))
		isLate := len(e.Base) > 0 && !sameSet(p.draft.IfHeads, e.Base) // it belongs to a page that was there
		if p.saved.Created && !isLate {
			if err := s.admit(ctx, p.draft, e.Along); err != nil {
				return err
			}
		}
		wasErased, err := s.erasures.Recognises(p.draft.Kind, p.draft.Path, p.draft.Content)
		if err != nil {
			return fmt.Errorf("save %q: %w", e.Name, err)
		}
		commits, err := s.store.Save(ctx, p.draft)
		if err != nil {
			return fmt.Errorf("save %q: %w", e.Name, err)
		}
		saved = p.saved
		saved.Commit, saved.WasErased = commits[0], wasErased
		saved.Heads = append(saved.Heads, commits[0].Hash)
		slices.SortFunc(saved.Heads, storage.Hash.Compare)
		if p.follows != "" {
			if err := s.carrySaved(ctx, &saved, p.draft.Content, p.follows); err != nil {
				s.log.Debug("carry an edit to its renamed page", "page", string(e.Name), "err", err)
			}
		} else if e.Mode == Beside && len(saved.Heads) > 1 {
			s.mergeBeside(ctx, &saved)
		}
		return nil
	})
	return saved, err
}

// Rebase returns the edit that has the effect of e, and whose base is the page as it is now: Name follows
// renames, and Text includes the newer edits. It saves nothing. Its errors are those of [Service.Save].
func (s *Service) Rebase(ctx context.Context, e Edit) (Edit, error) {
	rebased := e
	err := s.withPlan(ctx, &e, func(p *plannedCommit) error {
		rebased.Name = e.Name
		if !p.saved.Unchanged {
			rebased.Text, rebased.Base = p.draft.Content, p.draft.IfHeads
			return nil
		}
		view, err := s.viewOf(ctx, p.saved.Heads)
		if err != nil {
			return fmt.Errorf("read page %q: %w", e.Name, err)
		}
		rebased.Text, rebased.Base = view.Text, p.saved.Heads
		return nil
	})
	return rebased, err
}

// withPlan plans the commit of an edit, and calls use with it. It plans again if use reports that the heads have moved.
func (s *Service) withPlan(ctx context.Context, e *Edit, use func(*plannedCommit) error) error {
	if err := cmp.Or(e.check(), s.checkWriteOfEdit(e)); err != nil {
		return err
	}
	hasSlot := false // released after use, or another edit would be merged on the same heads
	defer func() {
		if hasSlot {
			<-s.merging
		}
	}()
	for range maxTries {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("save %q: %w", e.Name, err)
		}
		heads, err := s.store.Heads(e.Name.Path())
		if err != nil {
			return fmt.Errorf("read heads of %q: %w", e.Name, err)
		}
		p, err := s.planCommit(ctx, e, heads, hasSlot)
		if errors.Is(err, errMustMerge) {
			select {
			case s.merging <- struct{}{}:
				hasSlot = true
				continue // try again with the current heads
			case <-ctx.Done():
				err = fmt.Errorf("save %q: wait for a merge: %w", e.Name, ctx.Err())
			}
		}
		if err == nil {
			p.saved.Name = e.Name
			err = use(p)
		}
		if !errors.Is(err, storage.ErrHeadsMoved) {
			return err
		}
	}
	return fmt.Errorf("save %q: %w", e.Name, ErrBusy)
}

// errMustMerge: the edit must be merged, which needs a slot.
var errMustMerge = errors.New("the edit must be merged")

// plannedCommit is the commit that an edit makes on top of some heads.
type plannedCommit struct {
	draft storage.Draft
	saved Saved // all but the new commit
	on    *View // what readers see before it
	// follows is the new name of a renamed page to which the commit must be carried, or "".
	follows Name
}

// kind returns the mark of the commit, whose caller has asked for one.
func (p *plannedCommit) kind(asked editkind.Kind) editkind.Kind {
	switch {
	case asked == editkind.KeptApart && p.joinsAll():
		return editkind.Edit
	case asked == editkind.Edit && !p.joinsAll() && len(p.draft.Parents) == 0:
		return editkind.KeptApart // the page has begun already, and a return to its first text is a change
	}
	return asked
}

// joinsAll reports whether the commit leaves no other version beside it.
func (p *plannedCommit) joinsAll() bool { return len(p.saved.Heads) == 0 || p.follows != "" }

// planCommit plans the commit of an edit on a page with these heads. It returns ErrHeadsMoved
// if it had to wait, because the heads may have changed. If the edit must be merged and
// the caller has no slot for a merge, it returns errMustMerge.
func (s *Service) planCommit(ctx context.Context, e *Edit, heads []storage.Head, hasSlot bool) (*plannedCommit, error) {
	set := hashes(heads)
	var sum [32]byte
	if !e.Delete {
		sum = storage.ContentSum(storage.KindPage, e.Name.Path(), e.Text)
	}
	cur, same, err := s.viewForEdit(ctx, e, sum, heads, set)
	if err != nil {
		return nil, fmt.Errorf("read page %q: %w", e.Name, err)
	}
	if e.Allow != nil {
		_, starter := s.starter(e.Name)
		if err := e.Allow(set, cur.Live || starter && len(set) == 0); err != nil {
			return nil, err
		}
	}
	outdated := e.Mode != OnTop && len(e.Base) > 0 && !sameSet(set, e.Base)
	if outdated {
		if err := s.followPage(e, cur); err != nil {
			return nil, err
		}
	}
	if same && !e.lost && !e.accepts(cur) {
		return s.unchanged(cur)
	}
	if e.Apart && cur.Live && !e.lost { // versions without a common ancestor conflict on every node
		baseless := *e
		baseless.Base = nil
		return s.draftBeside(&baseless, cur, set), nil
	}
	if e.Delete && !cur.Live {
		return nil, fmt.Errorf("delete %q: %w", e.Name, ErrNoPage)
	}
	newer := set
	switch {
	case outdated:
		if err := s.findBase(ctx, e); err != nil {
			return nil, err
		}
		if e.Mode == Merge {
			s.skipRepeat(e, set)
		}
		if newer, err = ancestry.NotAncestors(s.byName.store, set, e.Base); err != nil {
			return nil, err
		}
	case e.Mode == OnTop || !cur.Live || sameSet(set, e.Base):
		newer = nil
	}
	e.onErased = outdated && !e.Delete && s.hasErasedBase(e, set)
	if len(newer) == 0 && !e.onErased {
		p := s.draftOf(e, e.Text, cur, false)
		p.draft.Sum = sum
		if cur.Conflict && !e.Delete && e.oldPath == "" {
			return p, s.redirectResolution(e, p)
		}
		return p, nil
	}
	if e.Mode == Beside && e.oldPath == "" && !e.outOfSight && !e.onErased {
		return s.draftBeside(e, cur, newer), nil
	}
	if !hasSlot {
		return nil, errMustMerge
	}
	if cur, err = s.viewWithin(ctx, set); err != nil {
		return nil, fmt.Errorf("read page %q: %w", e.Name, err)
	}
	result, err := s.mergeEdit(ctx, e, cur, newer)
	if err != nil {
		return nil, err
	}
	// The commit ends the notice of heads that merge with warnings, which this editor has not seen.
	warnings := mergecheck.Add(result.Warnings(), cur.Warnings...)
	if e.Ask && len(warnings) > 0 {
		return nil, warningConflict(ctx, e, cur, result, warnings)
	}
	merged := *e
	merged.Text = []byte(result.Text())
	if err := CheckText(merged.Text); err != nil {
		return nil, err
	}
	p := s.draftOf(e, merged.Text, cur, e.oldPath == "" || !bytes.Equal(merged.Text, e.Text))
	if showsSame(&merged, cur) {
		if p, err = s.unchanged(cur); err != nil {
			return nil, err
		}
		p.saved.Merged = true
	}
	p.saved.SameLine, p.saved.Warnings = result.SameLine, warnings
	return p, nil
}

// viewForEdit returns the parts of the view that an edit needs, and whether readers see
// e's text already, whose sum the caller knows. For a single head it reads no commit: Latest is nil, and so is Text
// unless it equals e's text. So most saves cost one read of the heads.
func (s *Service) viewForEdit(ctx context.Context, e *Edit, sum [32]byte, heads []storage.Head, set []storage.Hash) (v *View, same bool, err error) {
	if len(heads) == 0 {
		return &View{}, false, nil
	}
	if len(heads) > 1 || heads[0].Kind != storage.KindPage {
		if v, err = s.viewOf(ctx, set); err != nil {
			return nil, false, err
		}
		return v, showsSame(e, v), nil
	}
	v = &View{Heads: set, Live: true, Distinct: 1}
	if e.Delete || [8]byte(sum[:8]) != heads[0].Sum || s.isErased(heads[0].Hash) {
		return v, false, nil
	}
	if v.Text, err = s.store.Content(heads[0].Hash); err != nil {
		return nil, false, fmt.Errorf("read text of head %s: %w", heads[0].Hash, err)
	}
	return v, showsSame(e, v), nil
}

// showsSame reports whether readers of v, which is complete, see e's text.
func showsSame(e *Edit, v *View) bool {
	return !e.Delete && v.Live && !v.Conflict && bytes.Equal(e.Text, v.Text)
}

// unchanged plans no commit: readers of cur see the text already.
func (s *Service) unchanged(cur *View) (*plannedCommit, error) {
	latest := cur.Latest
	if latest == nil {
		var err error
		if latest, err = s.store.Commit(cur.Heads[0]); err != nil {
			return nil, fmt.Errorf("read head %s: %w", cur.Heads[0], err)
		}
	}
	return &plannedCommit{saved: Saved{Commit: latest, Heads: cur.Heads, Unchanged: true}}, nil
}

// sameSet reports whether base names exactly the heads.
func sameSet(heads, base []storage.Hash) bool {
	if len(heads) == 1 && len(base) == 1 {
		return heads[0] == base[0]
	}
	return slices.Equal(heads, sortedSet(base))
}

// draftOf plans a commit on top of all heads of cur.
func (s *Service) draftOf(e *Edit, text []byte, cur *View, merged bool) *plannedCommit {
	kind := storage.KindPage
	if e.Delete {
		kind, text = storage.KindDelete, nil
	}
	parents := cur.Heads
	var left []storage.Hash
	if len(parents) > storage.MaxParents {
		parents, left = parents[:storage.MaxParents], slices.Clone(parents[storage.MaxParents:])
	}
	return &plannedCommit{
		draft: storage.Draft{
			Kind: kind, Path: e.Name.Path(), Content: text,
			Parents: parents, IfHeads: cur.Heads, CheckHeads: true,
			Author: s.author(e.Author), Message: e.Summary,
		},
		saved: Saved{Heads: left, Created: !cur.Live, Merged: merged},
		on:    cur,
	}
}

// draftBeside plans a commit that follows only the base of e. The heads in newer stay.
func (s *Service) draftBeside(e *Edit, cur *View, newer []storage.Hash) *plannedCommit {
	p := s.draftOf(e, e.Text, cur, false)
	p.draft.Parents = sortedSet(e.Base)
	p.draft.Parents = p.draft.Parents[:min(len(p.draft.Parents), storage.MaxParents)]
	p.saved.Heads = slices.Clone(newer)
	return p
}

func (s *Service) author(name string) storage.Ident {
	return storage.Ident{Name: name, Time: s.clock().Unix()}
}

// findBase fetches the base of e if this node lacks it. It then returns ErrHeadsMoved,
// because the heads may have changed while it waited.
func (s *Service) findBase(ctx context.Context, e *Edit) error {
	missing, err := s.missingBase(e.Base, e.Name.Path(), e.oldPath)
	if err != nil || len(missing) == 0 {
		return err
	}
	if s.fetch != nil {
		wait, cancel := context.WithTimeout(ctx, fetchTime)
		err = s.fetch.Fetch(wait, missing)
		cancel()
		if err != nil {
			s.log.Debug("base not found at other nodes", "page", string(e.Name), "err", err)
		}
		if missing, err = s.missingBase(e.Base, e.Name.Path(), e.oldPath); err != nil {
			return err
		}
		if len(missing) == 0 {
			return storage.ErrHeadsMoved
		}
	}
	return fmt.Errorf("save %q on %s: %w", e.Name, missing[0], ErrUnknownBase)
}

// missingBase returns the commits of base that this node lacks, or that belong to other
// paths.
func (s *Service) missingBase(base []storage.Hash, paths ...string) ([]storage.Hash, error) {
	var missing []storage.Hash
	for _, h := range base {
		c, err := s.byName.store.Commit(h)
		switch {
		case errors.Is(err, storage.ErrNotFound), err == nil && !slices.Contains(paths, c.Path):
			missing = append(missing, h)
		case err != nil:
			return nil, fmt.Errorf("read base %s: %w", h, err)
		}
	}
	return missing, nil
}

// mergeEdit merges e with the heads that its base does not know; the caller has a
// place for it. Side A of the merge is the text of e.
func (s *Service) mergeEdit(ctx context.Context, e *Edit, cur *View, newer []storage.Hash) (result blockmerge.Result, err error) {
	base := &View{}
	if slices.ContainsFunc(e.Base, s.isLeftBehind) { // a merge would tell what the base says
		baseless := *e
		baseless.Base, baseless.outOfSight = nil, !e.Delete
		return result, s.newConflict(ctx, &baseless, base, cur, newer)
	}
	if e.onErased {
		return result, s.newConflict(ctx, e, base, cur, newer)
	}
	if len(e.Base) > 0 {
		if base, err = s.viewWithin(ctx, sortedSet(e.Base)); err != nil {
			return result, fmt.Errorf("read base of the edit of %q: %w", e.Name, err)
		}
	}
	if len(e.Base) == 0 { // the editor may have seen a text that comes with the program
		base.Text, base.Live = s.starter(e.Name)
	}
	if e.Delete || e.lost || !cur.Live || !base.Live || s.erasures.Check(newer...) != nil {
		return result, s.newConflict(ctx, e, base, cur, newer)
	}
	if base.Clean() && cur.Clean() {
		result, err = blockmerge.Merge(ctx, string(base.Text), string(e.Text), string(cur.Text))
	} else {
		result, err = s.mergeNewer(ctx, e, newer)
	}
	if err == nil && !result.Clean() {
		err = s.newConflict(ctx, e, base, cur, newer)
	}
	if conflict, ok := errors.AsType[*ConflictError](err); ok {
		conflict.Clashes = blockmerge.Describe(result.Clashes)
	}
	return result, err
}

// mergeNewer merges e with the newer heads alone, because its editor saw a conflict, or
// the newer heads made one.
func (s *Service) mergeNewer(ctx context.Context, e *Edit, newer []storage.Hash) (result blockmerge.Result, err error) {
	theirs, err := s.viewWithin(ctx, newer)
	if err != nil {
		return result, fmt.Errorf("read newer heads of %q: %w", e.Name, err)
	}
	if !theirs.Live || !theirs.Clean() {
		result.Conflicts = 1
		return result, nil
	}
	return mergeByBlocks(ctx, historyOf(s.byName.store), source{text: e.Text, heads: e.Base}, source{text: theirs.Text, heads: newer})
}
