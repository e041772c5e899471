package page

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/worddiff"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// maxUnited is how many versions [Unite] takes.
const maxUnited = 24

// Unite returns a text with all that the versions of a conflict have added, if people have written one of them
// together. Otherwise it returns "", and so it does if that text would have two replacements of one word, or words
// in the wrong line. The result depends only on the heads.
func Unite(ctx context.Context, g Graph, v *View) (string, error) {
	text, steps, err := unite(ctx, g, v)
	for _, step := range steps {
		if distorts, err := worddiff.UnionDistorts(ctx, step); distorts || err != nil {
			return "", err
		}
	}
	return text, err
}

// unite is [Unite] for a writer who has asked for the union, and will see it. It returns its steps too.
func unite(ctx context.Context, g Graph, v *View) (string, []worddiff.UnionTexts, error) {
	lacksText := slices.ContainsFunc(v.Versions, func(x Version) bool { return x.Deleted || x.Commit.Erased })
	if !v.Conflict || lacksText || v.Omitted() > 0 || len(v.Versions) > maxUnited {
		return "", nil, nil
	}
	versions, err := withoutEarlierStates(g, v.Versions)
	if err != nil {
		return "", nil, err
	}
	text, heads := string(versions[0].Text), slices.Clone(versions[0].Heads)
	var steps []worddiff.UnionTexts
	isOfSession := len(versions) < len(v.Versions)
	for _, next := range versions[1:] {
		fork, err := ancestry.ForkOf(g, heads, next.Heads)
		if err != nil {
			return "", nil, err
		}
		isOfSession = isOfSession || slices.ContainsFunc(slices.Concat(fork.OnlyA, fork.OnlyB), coedit.IsMarked)
		step := worddiff.UnionTexts{B: string(next.Text)}
		if step.Base, step.Share, err = lastSharedText(ctx, g, fork); err != nil {
			return "", nil, err
		}
		steps = append(steps, step)
		heads = append(heads, next.Heads...)
	}
	if !isOfSession {
		return "", nil, nil
	}
	for i := range steps {
		steps[i].A = text
		if text, err = worddiff.Union(ctx, steps[i]); err != nil || len(text) > MaxText {
			return "", nil, err
		}
	}
	return text, steps, nil
}

// withoutEarlierStates drops the versions that another one continues, as a rescued draft does its host's last save.
// United in between, they could let a third version come into the middle of a sentence.
func withoutEarlierStates(g Graph, all []Version) ([]Version, error) {
	kept := slices.Clone(all)
	for i := len(kept) - 1; i >= 0; i-- {
		for j, other := range kept {
			if i == j {
				continue
			}
			fork, err := ancestry.ForkOf(g, kept[i].Heads, other.Heads)
			if err != nil {
				return nil, err
			}
			if len(fork.Bases) > 0 && ancestry.AddsNothing(fork.OnlyA, coedit.ChangesOf(fork.OnlyB)) {
				kept = slices.Delete(kept, i, i+1)
				break
			}
		}
	}
	return kept, nil
}

// lastSharedText returns the latest text whose changes both sides have, such as the one that a node has saved when it
// took a session over. It reports whether they may share more than that.
func lastSharedText(ctx context.Context, g Graph, f ancestry.Fork) (text string, shareMore bool, err error) {
	heldByA, ownOfA := splitCovered(f.OnlyA, coedit.ChangesOf(f.OnlyB))
	heldByB, ownOfB := splitCovered(f.OnlyB, coedit.ChangesOf(f.OnlyA))
	shared := ancestry.Tips(slices.Concat(f.Bases, heldByA, heldByB))
	if len(shared) == 0 {
		return "", true, nil
	}
	hashes := make([]storage.Hash, len(shared))
	for i, c := range shared {
		hashes[i] = c.Hash
	}
	view, err := ViewOf(ctx, g, hashes)
	if err != nil {
		return "", false, err
	}
	shareMore = len(shared) > 1 || coedit.ChangesOf(ownOfA).Overlaps(coedit.ChangesOf(ownOfB))
	if view.Latest == nil || view.Latest.Erased || !view.Live {
		return "", true, nil
	}
	return string(view.Text), shareMore, nil
}

// splitCovered divides the commits of one side, children first, into those that add nothing to the other side, and the rest.
func splitCovered(commits []*storage.Commit, other coedit.Changes) (covered, own []*storage.Commit) {
	isOwn := map[storage.Hash]bool{}
	for _, c := range slices.Backward(commits) {
		followsOwn := slices.ContainsFunc(c.Parents, func(p storage.Hash) bool { return isOwn[p] })
		if followsOwn || !ancestry.IsCovered(c, other) {
			isOwn[c.Hash] = true
			own = append(own, c)
		} else {
			covered = append(covered, c)
		}
	}
	return covered, own
}
