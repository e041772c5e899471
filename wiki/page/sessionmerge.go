package page

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/merge/worddiff"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// This file merges the texts of people who write together, and tells the kinds of their conflicts apart.

func (p sessionPages) Merge(ctx context.Context, base, own, shared string) ([]coedit.Section, error) {
	if err := cmp.Or(CheckText([]byte(base)), CheckText([]byte(own)), CheckText([]byte(shared))); err != nil {
		return nil, err
	}
	select {
	case p.s.merging <- struct{}{}:
		defer func() { <-p.s.merging }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for a merge: %w", ctx.Err())
	}
	result, err := mergeOrAsk(ctx, base, own, shared)
	if err != nil {
		return nil, err
	}
	sections := make([]coedit.Section, len(result.Sections))
	for i, s := range result.Sections {
		sections[i] = coedit.Section{Text: s.Text, Conflict: s.Conflict, Own: s.A, Shared: s.B}
	}
	return sections, nil
}

// mergeOrAsk is the merge of saves, with conflicts where that is in doubt. A session has no place for a warning, so if
// the conflicts do not cover a doubt, each difference of the sides is one.
func mergeOrAsk(ctx context.Context, base, own, shared string) (merge.Result, error) {
	merged, err := blockmerge.Merge(ctx, base, own, shared)
	if err != nil || merged.Clean() && len(merged.Warnings()) == 0 {
		return merged.Result, err
	}
	choices, err := merged.Propose(ctx)
	if err != nil || !choices.Clean() && !hidesDoubt(merged.Texts, choices) {
		return choices, err
	}
	return merge.Two(ctx, own, shared)
}

// hidesDoubt reports whether taking one side in all conflicts changes the meaning, as a row does that lacks a new column.
func hidesDoubt(merged mergecheck.Merge, choices merge.Result) bool {
	var own, shared strings.Builder
	for _, s := range choices.Sections {
		own.WriteString(s.Text + s.A)
		shared.WriteString(s.Text + s.B)
	}
	withOwn, withShared := merged, merged
	withOwn.Result, withShared.Result = own.String(), shared.String()
	return mergecheck.ChangesMeaning(withOwn) || mergecheck.ChangesMeaning(withShared)
}

// conflictOfDraft returns the kind of the conflict between a draft and its page.
func (p sessionPages) conflictOfDraft(ctx context.Context, d coedit.Draft, now standing) error {
	view, err := p.s.viewOf(ctx, now.heads)
	if err != nil {
		return err
	}
	if view.Conflict {
		return p.conflictOfVersions(ctx, view)
	}
	if len(view.Warnings) > 0 {
		return coedit.ErrClash
	}
	base, err := p.s.viewOf(ctx, d.Base)
	if err != nil {
		return err
	}
	return cmp.Or(checkAdditions(ctx, worddiff.UnionTexts{Base: string(base.Text), A: d.Text, B: string(view.Text)}), coedit.ErrConflict)
}

// conflictOfVersions returns the kind of a page's conflict.
func (p sessionPages) conflictOfVersions(ctx context.Context, v *View) error {
	if len(v.Versions) > maxUnited {
		return coedit.ErrClash
	}
	versions, err := withoutEarlierStates(p.s.store, v.Versions)
	if err != nil {
		return err
	}
	for i, a := range versions {
		for _, b := range versions[:i] {
			if err := p.checkVersions(ctx, a, b); err != nil {
				return err
			}
		}
	}
	return coedit.ErrConflict
}

func (p sessionPages) checkVersions(ctx context.Context, a, b Version) error {
	fork, err := ancestry.ForkOf(p.s.store, a.Heads, b.Heads)
	if err != nil {
		return err
	}
	base, _, err := lastSharedText(ctx, p.s.store, fork)
	if err != nil {
		return err
	}
	return checkAdditions(ctx, worddiff.UnionTexts{Base: base, A: string(a.Text), B: string(b.Text)})
}

// checkAdditions returns [coedit.ErrClash] unless keeping what both sides have added resolves their conflict.
func checkAdditions(ctx context.Context, texts worddiff.UnionTexts) error {
	clashes, err := worddiff.UnionClashes(ctx, texts)
	if clashes {
		return coedit.ErrClash
	}
	return err
}
