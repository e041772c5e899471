package blockmerge

import (
	"context"

	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// Warnings describes what is doubtful in a clean result, each in a phrase for people.
func (r Result) Warnings() []string {
	return mergecheck.Add(Describe(r.Doubts), mergecheck.Warnings(r.Texts)...)
}

// Propose returns a better text than the result, for the author of side A to check. Labels of A that B has taken are
// renamed. Where one of two texts should go, there is a conflict. Its only error is that of ctx.
func (r Result) Propose(ctx context.Context) (merge.Result, error) {
	if !r.Choices.Clean() {
		return r.Choices, nil
	}
	if relabeled := mergecheck.Relabel(r.Texts); relabeled != r.Texts.A {
		again, err := Merge(ctx, r.Texts.Base, relabeled, r.Texts.B)
		if err != nil {
			return merge.Result{}, err
		}
		if again.Choices.Clean() {
			r = again
		}
	}
	return mergecheck.Choices(r.Texts), nil
}

// Describe returns the warnings for what the merge by blocks has found.
func Describe(findings []Finding) (warnings []string) {
	for _, f := range findings[:min(len(findings), mergecheck.MaxWarnings)] {
		warnings = mergecheck.Add(warnings, describe(f))
	}
	return warnings
}

func describe(f Finding) string {
	text := mergecheck.Quote(f.Text)
	switch f.Cause {
	case SameWords, Rewritten:
		return "both edits change the same words: " + text
	case RemovedAndChanged:
		return "one edit changes what the other removes or replaces: " + text
	case RemovedAndMoved:
		return "one edit moves what the other removes or replaces: " + text
	case MovedTwice:
		return "the edits move this to different places: " + text
	case AddedToRemoved:
		return "one edit adds this to a part that the other removes: " + text
	case Ambiguous:
		return "both edits change this line, and one may have replaced it by another: " + text
	case Misplaced:
		return "this may stand below the wrong heading or item: " + text
	case Disputed:
		return "the edits disagree about an earlier merge of this line: " + text
	case Unwritten:
		return "the merge has this line where the edits do not put it: " + text
	case Missing:
		return "the merge lacks this line: " + text
	}
	return "the page is too large to check that each change is in its line"
}
