package page

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// A save on all heads ends a conflict. A program may do that unawares: it reads the text, which is only one version,
// and saves it with the heads as its base. So a save that lacks a version's changes needs [Edit.EndsConflict].

// maxCompared is how many versions of one conflict are compared with a save. The others count as dropped.
const maxCompared = 8

// guardVersions returns the commit to save for a plan, which drops no version of a conflict unless the edit says so.
// An edit with the mode [Beside] then follows only the version that readers see. Any other gets a *[ConflictError].
func (s *Service) guardVersions(ctx context.Context, e *Edit, p *plannedCommit) (*plannedCommit, error) {
	dropped, err := s.droppedBy(p)
	if err != nil || len(dropped) == 0 {
		return p, err
	}
	if e.EndsConflict {
		p.saved.Warnings = slices.Insert(p.saved.Warnings, 0, "this save has ended a conflict, and lacks "+strings.Join(dropped, ", and ")+"; the history has all")
		return p, nil
	}
	onShown := *e
	onShown.Base = shownHeads(p.on)
	unseen := slices.DeleteFunc(slices.Clone(p.on.Heads), func(h storage.Hash) bool { return slices.Contains(onShown.Base, h) })
	if e.Mode == Beside {
		return s.draftBeside(&onShown, p.on, unseen), nil
	}
	err = s.newConflict(ctx, &onShown, p.on, p.on, unseen)
	if conflict, ok := errors.AsType[*ConflictError](err); ok {
		conflict.Drops = dropped
	}
	return nil, err
}

// shownHeads returns the heads of the version whose text readers of a conflict see.
func shownHeads(conflict *View) []storage.Hash {
	for _, v := range conflict.Versions {
		if !v.Deleted {
			return v.Heads
		}
	}
	return nil
}

// droppedBy names the changes that a commit lacks, if it ends a conflict.
func (s *Service) droppedBy(p *plannedCommit) (dropped []string, err error) {
	if p.saved.Unchanged || !p.on.Conflict || p.draft.Kind != storage.KindPage || !p.joinsAll() {
		return nil, nil
	}
	saved := lineSet(p.draft.Content)
	versions := p.on.Versions[:min(len(p.on.Versions), maxCompared)]
	for _, v := range versions {
		if v.Deleted || v.Commit.Erased {
			continue
		}
		base, err := s.baseLines(v, p.on.Heads)
		if err != nil {
			return nil, err
		}
		if dropsChanges(base, lineSet(v.Text), saved) {
			dropped = append(dropped, fmt.Sprintf("changes of version %.10s by %s", v.Commit.Hash.String(), v.Commit.Author.Name))
		}
	}
	if more := p.on.Distinct - len(versions); more > 0 {
		dropped = append(dropped, fmt.Sprintf("perhaps those of %d more versions, which were not compared", more))
	}
	return dropped, nil
}

// baseLines returns the lines of the revisions at which a version has parted from the other heads.
func (s *Service) baseLines(v Version, heads []storage.Hash) (map[string]bool, error) {
	others := slices.DeleteFunc(slices.Clone(heads), func(h storage.Hash) bool { return slices.Contains(v.Heads, h) })
	bases, err := ancestry.BestCommon(s.byName.store, v.Heads, others)
	if err != nil && !errors.Is(err, storage.ErrNotFound) { // without a base, each line counts as a change
		return nil, err
	}
	var texts [][]byte
	for _, c := range bases[:min(len(bases), maxBases)] {
		text, err := textOf(s.byName.store, c)
		if err != nil {
			return nil, err
		}
		if !c.Erased {
			texts = append(texts, text)
		}
	}
	return lineSet(texts...), nil
}

// dropsChanges reports whether a saved text lacks a line that a version has written, or has one that it has removed.
func dropsChanges(base, version, saved map[string]bool) bool {
	for line := range version {
		if !base[line] && !saved[line] {
			return true
		}
	}
	for line := range base {
		if !version[line] && saved[line] {
			return true
		}
	}
	return false
}

// lineSet returns the lines of some texts that are not blank, without the space around them.
func lineSet(texts ...[]byte) map[string]bool {
	set := map[string]bool{}
	for _, text := range texts {
		for line := range strings.Lines(string(text)) {
			set[strings.TrimSpace(line)] = true
		}
	}
	delete(set, "")
	return set
}
