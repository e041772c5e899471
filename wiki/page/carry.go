package page

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// CarryEdits moves edits that were made on a page while another node renamed it to the new name. They
// are merged there, or stay beside its text as a conflict. Edits that cannot follow their page stay as a conflict
// under the old name: they never become part of another page that has taken it. Only edits of the node self are
// carried: two nodes that carry one new line may double it. If that has overruled a resolution of the node self, the
// renamed page becomes a conflict. It returns [storage.ErrHeadsMoved] if a save came between.
func (s *Service) CarryEdits(ctx context.Context, name Name, self storage.NodeID) error {
	p, err := s.Page(ctx, name)
	if err != nil || len(p.Heads) > MaxShown {
		return err
	}
	if !p.Live && len(p.Heads) > 1 {
		return s.defendResolutions(ctx, p, self)
	}
	present, late, err := s.sortHeads(p)
	if err != nil || len(late) == 0 {
		return err
	}
	rest, err := s.viewOf(ctx, present)
	if err != nil || rest.Conflict {
		return err
	}
	heads, err := automerge.ReadHeads(s.store, p.Heads)
	if err != nil {
		return err
	}
	for _, left := range late {
		edits := heads.WithoutEchoes(left.Heads)
		if len(edits) == 0 { // the renamed page has all that they hold, and MergeHeads clears them away
			continue
		}
		edited, err := s.viewOf(ctx, edits)
		if err != nil {
			return err
		}
		if edited.Latest.Log.Node != self || s.erasures.Check(left.Heads...) != nil {
			continue
		}
		drafts, summary, err := s.placeLateEdits(ctx, p, left.Missed, edited)
		if err != nil {
			return err
		}
		if len(drafts) == 0 {
			continue
		}
		cleared := Edit{Name: name, Delete: !rest.Live, Author: edited.Latest.Author.Name, Summary: summary}
		clearing := s.draftOf(&cleared, rest.Text, p.View, false).draft
		editkind.Mark(&clearing, editkind.Carry)
		clearing.Parents = sortedSet(slices.Concat(present, left.Heads))
		clearing.CheckHeads = drafts[0].Path != clearing.Path // else that draft has checked them, and added one
		_, err = s.store.Save(ctx, append(drafts, clearing)...)
		return err
	}
	return nil
}

// sortHeads tells the heads that show what stands under a name from those that have missed their page's rename.
func (s *Service) sortHeads(p *Page) (present []storage.Hash, late []lineage.LateEdits, err error) {
	if len(p.Heads) < 2 {
		return p.Heads, nil, nil
	}
	common, err := ancestry.BestCommon(s.store, p.Heads[:1], p.Heads[1:])
	if err != nil {
		return nil, nil, err
	}
	if len(p.Heads) == 2 && len(common) == 1 {
		quiet, err := s.caches().lineage.OnlyEditedSince(p.Heads, []storage.Hash{common[0].Hash})
		if err != nil || quiet {
			return p.Heads, nil, err
		}
	}
	return s.caches().lineage.SplitHeads(p.Name.Path(), p.Heads)
}

// placeLateEdits returns the commits that put some edits of p where they belong, and the summary of the commit that
// then clears them away. There are none if the edits can stay as they are.
func (s *Service) placeLateEdits(ctx context.Context, p *Page, missed *lineage.Rename, edited *View) ([]storage.Draft, string, error) {
	var names []Name
	if missed != nil {
		place, err := s.follow(missed.Arrival)
		if err != nil {
			return nil, "", err
		}
		names = place.settled
	}
	if slices.Contains(names, p.Name) || edited.Omitted() > 0 {
		return nil, "", nil
	}
	if len(names) > 0 {
		allowed, err := s.mayCarryTo(edited.Heads, names[0])
		if err != nil {
			return nil, "", err
		}
		if allowed {
			drafts, err := s.carriedDrafts(ctx, p, missed, edited, names[0])
			return drafts, s.carriedSummary(p.Name, names[0]), err
		}
	}
	if !p.Merged {
		return nil, "", nil
	}
	// The merge rules know only names, and have mixed the edits into the page that took this one.
	drafts := conflictingDrafts(p.Name, edited)
	drafts[0].IfHeads, drafts[0].CheckHeads = p.Heads, true
	return drafts, "set apart an edit of the page that had this name before", nil
}

// carriedDrafts returns the commits that bring edits from old to their renamed page; none if that is deleted.
func (s *Service) carriedDrafts(ctx context.Context, old *Page, r *lineage.Rename, edited *View, to Name) ([]storage.Draft, error) {
	p, err := s.Page(ctx, to)
	if err != nil {
		return nil, err
	}
	present, _, err := s.sortHeads(p) // edits of an earlier page of that name may wait to be carried, too
	if err != nil {
		return nil, err
	}
	target, err := s.viewOf(ctx, present)
	if err != nil || !target.Live {
		return nil, err
	}
	late, shared, err := s.lateChanges(r, edited, present)
	if err != nil {
		return nil, err
	}
	if edited.Conflict || target.Conflict || shared {
		return conflictingDrafts(to, edited), nil
	}
	arrived, err := s.arrivedEdits(old, r)
	if err != nil {
		return nil, err
	}
	merged, err := mergeByBlocks(ctx, historyOf(s.store),
		source{text: edited.Text, heads: edited.Heads}, source{text: target.Text, heads: arrived})
	if err != nil {
		return nil, err
	}
	text := []byte(merged.Text())
	if !merged.Clean() || CheckText(text) != nil {
		return conflictingDrafts(to, edited), nil
	}
	parents := present[:min(len(present), storage.MaxParents)]
	if warnings := merged.Warnings(); len(warnings) > 0 {
		s.log.Warn("check the merge of an edit that has missed a rename", "page", string(to), "warnings", warnings)
		if isBaseOfHeads(s.store, r.Arrival, to, merged.Texts.Base, present) { // nobody can be asked, so readers get a merge to check
			text, parents = edited.Text, []storage.Hash{r.Arrival.Hash}
		}
	}
	d := copyOf(edited.Latest, to, text)
	if len(late) > 0 {
		markCopy(&d, edited.Latest, late)
	}
	d.Parents = parents
	d.IfHeads, d.CheckHeads = p.Heads, true
	return []storage.Draft{d}, nil
}

// arrivedEdits returns the commits under the old name of a renamed page whose changes the new name has: those from
// before the rename, and those carried since. A late edit may be built on the latter, and must not repeat them.
func (s *Service) arrivedEdits(old *Page, r *lineage.Rename) ([]storage.Hash, error) {
	present, _, err := s.sortHeads(old)
	if err != nil {
		return nil, err
	}
	since, err := ancestry.Between(s.store, present, []storage.Hash{r.Deletion.Hash}, maxSinceBase)
	if err != nil {
		return nil, err
	}
	arrived := slices.Clone(r.Deletion.Parents)
	for _, c := range since {
		if c.Committer.Email == string(editkind.Carry) {
			arrived = append(arrived, c.Hash)
		}
	}
	return arrived, nil
}

// isBaseOfHeads reports whether a new child of a commit would merge with the heads of a page over this text.
func isBaseOfHeads(g Graph, c *storage.Commit, name Name, base string, heads []storage.Hash) bool {
	if c.Path != name.Path() || slices.Contains(heads, c.Hash) {
		return false
	}
	text, err := textOf(g, c)
	return err == nil && string(text) == base
}

// conflictingDrafts returns the versions of a view as commits without ancestors, which conflict with every other.
func conflictingDrafts(to Name, edited *View) (drafts []storage.Draft) {
	if edited.Clean() {
		return []storage.Draft{apartCopyOf(edited.Latest, to, edited.Text)}
	}
	for _, v := range edited.Versions {
		drafts = append(drafts, apartCopyOf(v.Commit, to, v.Text))
	}
	return drafts
}

// apartCopyOf is copyOf for a version that must not be merged, even if it equals the first revision of the page.
func apartCopyOf(by *storage.Commit, to Name, text []byte) storage.Draft {
	d := copyOf(by, to, text)
	editkind.MarkApart(&d, by)
	return d
}

// copyOf returns a text under a name, in the name of whoever made a commit.
func copyOf(by *storage.Commit, to Name, text []byte) storage.Draft {
	d := storage.Draft{Kind: storage.KindPage, Path: to.Path(), Content: text, Author: by.Author, Message: by.Message}
	editkind.MarkCopy(&d, by)
	if coedit.IsMarked(by) {
		markCopy(&d, by, coedit.MarkOf(by).Changes)
	}
	return d
}
