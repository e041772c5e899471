package page

import (
	"context"
	"errors"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// The merge by blocks is no part of the merge rules. It makes the texts that are committed or offered to a person,
// and warnings. The text of a view, and whether it is a conflict, never depend on it.

func historyOf(g Graph) *blockmerge.History {
	return &blockmerge.History{Graph: g, Shown: func(ctx context.Context, heads []storage.Hash) (string, bool, error) {
		v, err := ViewOf(ctx, g, heads)
		if err != nil {
			return "", false, err
		}
		return string(v.Text), v.Clean(), nil
	}}
}

// mergeByBlocks merges two texts over the bases of their commits. Without one, it is a conflict that has no sections.
func mergeByBlocks(ctx context.Context, h *blockmerge.History, a, b source) (blockmerge.Result, error) {
	textA, textB := string(a.text), string(b.text)
	merged, err := h.Two(ctx, blockmerge.Version{Text: textA, Heads: a.heads}, blockmerge.Version{Text: textB, Heads: b.heads})
	if err == nil {
		return merged, nil
	}
	byWords, base := merge.Result{Conflicts: 1}, ""
	switch {
	case errors.Is(err, blockmerge.ErrNoBase):
		err = nil
	case errors.Is(err, blockmerge.ErrTooLarge):
		m := newMerger(ctx, h.Graph)
		m.onClean = func(step mergecheck.Merge) { base = step.Base }
		byWords, err = m.mergeTwo(a.text, a.heads, b.text, b.heads)
	}
	return blockmerge.Unchecked(byWords, base, textA, textB), err
}

// versionsOf returns the versions of a view, also if they merge.
func versionsOf(g Graph, v *View) ([]Version, error) {
	if !v.Merged {
		return v.Versions, nil
	}
	return (&View{Heads: v.Heads}).group(g)
}

// checkedViewOf is [ViewOf] with the second opinion of the merge by blocks among its warnings.
func checkedViewOf(ctx context.Context, g Graph, heads []storage.Hash) (*View, error) {
	v, err := ViewOf(ctx, g, heads)
	if err != nil || !v.Merged {
		return v, err
	}
	versions, err := versionsOf(g, v)
	if err != nil {
		return nil, err
	}
	texts := make([]blockmerge.Version, len(versions))
	for i, version := range versions {
		texts[i] = blockmerge.Version{Text: string(version.Text), Heads: version.Heads}
	}
	findings, err := historyOf(g).Check(ctx, texts, string(v.Text))
	if err != nil {
		return nil, err
	}
	v.Warnings = mergecheck.Add(v.Warnings, blockmerge.Describe(findings)...)
	return v, nil
}
