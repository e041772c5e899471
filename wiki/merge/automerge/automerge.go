// Package automerge decides whether a node may join the heads of a page by itself, and with which text.
//
// The text of a set of heads follows the frozen merge rules, which go by lines and words. Where those conflict or err
// and the merge by blocks has no doubt, any node commits the better text on exactly those heads. That is an ordinary
// commit, so nodes need no leader, and no further rule to read it. docs/internals/merge.md has the rules.
//
// The package only reads commits. Package page saves its results.
package automerge

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// Shown is what the merge rules make of some heads.
type Shown struct {
	Text     string
	Conflict bool
}

// Result is what to commit on all heads.
type Result struct {
	Text    string
	Deletes bool
}

// Merge returns the commit that should follow heads, or nil if they must be left to a person. Call it only if readers
// are shown a conflict or a warning, or if an echo must go.
func Merge(ctx context.Context, history *blockmerge.History, heads Heads, shown Shown) (*Result, error) {
	result, err := merge(ctx, history, heads, shown)
	if errors.Is(err, blockmerge.ErrNoBase) || errors.Is(err, blockmerge.ErrTooLarge) {
		return nil, nil
	}
	return result, err
}

func merge(ctx context.Context, history *blockmerge.History, heads Heads, shown Shown) (*Result, error) {
	isText := func(h head) bool { return !h.deletes() }
	switch {
	case heads.followErasure:
		return nil, nil
	case !slices.ContainsFunc(heads.edits, isText):
		return &Result{Deletes: true}, nil
	case slices.ContainsFunc(heads.edits, head.deletes):
		return nil, nil
	}
	if corrects, err := echoCorrects(ctx, history, heads, shown); corrects || err != nil {
		return nil, err
	}
	versions := versionsOf(heads.edits)
	if len(versions) == 1 {
		return &Result{Text: versions[0].Text}, nil
	}
	if shown.Conflict && heads.areKeptApart {
		return nil, nil
	}

	steps, findings, err := history.Merge(ctx, versions)
	if err != nil || len(findings) > 0 || slices.ContainsFunc(steps, hasWarning) {
		return nil, err
	}
	if !shown.Conflict && len(heads.echoes) == 0 && len(blockmerge.Compare(shown.Text, steps)) == 0 {
		return nil, nil // the commit would only end a warning about this very text
	}
	return &Result{Text: steps[len(steps)-1].Result}, nil
}

func hasWarning(step blockmerge.Step) bool { return len(mergecheck.Warnings(step.Merge)) > 0 }

// echoCorrects reports whether somebody has built on a wrong text of the merge rules, while an echo has the right one.
// Readers then get the correction with a warning, and both would go with the echo.
func echoCorrects(ctx context.Context, history *blockmerge.History, heads Heads, shown Shown) (bool, error) {
	if shown.Conflict || len(heads.echoes) == 0 {
		return false, nil
	}
	findings, err := history.Check(ctx, versionsOf(slices.Concat(heads.edits, heads.echoes)), shown.Text)
	isDisputed := func(f blockmerge.Finding) bool { return f.Cause == blockmerge.Disputed }
	return slices.ContainsFunc(findings, isDisputed), err
}

// versionsOf makes one version of neighboring heads with equal texts.
func versionsOf(heads []head) (versions []blockmerge.Version) {
	for i, h := range heads {
		if i == 0 || h.text != heads[i-1].text {
			versions = append(versions, blockmerge.Version{Text: h.text})
		}
		last := &versions[len(versions)-1]
		last.Heads = append(last.Heads, h.Hash)
	}
	return versions
}
