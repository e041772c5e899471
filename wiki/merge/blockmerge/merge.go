package blockmerge

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// Cause says what is wrong or doubtful about a block.
type Cause int

// The causes of findings.
const (
	SameWords         Cause = iota + 1 // both sides have changed them
	RemovedAndChanged                  // by one side, and by the other
	RemovedAndMoved                    // likewise
	MovedTwice                         // to different parents or lists
	AddedToRemoved                     // its section, table or item is gone
	Rewritten                          // neither side has kept it, and they differ in what replaces it
	Ambiguous                          // one side has changed it, and the other may have replaced it
	Misplaced                          // it would get a parent that no side has given it
	Disputed                           // the sides differ in what they have made of an earlier merge
	Unwritten                          // version 1 has it where the merge by blocks has not
	Missing                            // version 1 lacks it
	TooLarge                           // a budget has run out; there is no block
)

// Finding is a block about which the sides clash, or may do so.
type Finding struct {
	Cause Cause
	Text  string
	// isDefinite tells a clash from a doubt.
	isDefinite bool
}

// Result is a merge to commit.
type Result struct {
	// Result has conflicts after a definite clash, and after a doubt about texts that conflict in version 1.
	merge.Result
	// Texts are the three that were merged, and the text of Result, which counts only if that is clean.
	Texts mergecheck.Merge
	// Doubts are set if a clean result is that of version 1, and may be wrong.
	Doubts []Finding
	// Clashes are set if only they make it a conflict. As two heads, the texts would be a merge to check.
	Clashes []Finding
	// Choices is Result with the doubtful places as conflicts, for a person who can be asked.
	Choices merge.Result
}

// Merge merges what a and b each changed in old. Every save, undo and import merges through it, or through
// [History.Two] if the base must first be found. Its only error is that of ctx.
func Merge(ctx context.Context, old, a, b string) (Result, error) {
	out, _, err := mergePage(ctx, [3]string{a, b, old}, options{})
	if errors.Is(err, ErrTooLarge) {
		byWords, err := merge.Three(ctx, old, a, b)
		return Unchecked(byWords, old, a, b), err
	}
	if err != nil {
		return Result{}, err
	}
	return out.result(ctx, old, a, b)
}

// result returns the outcome for three texts as a merge to commit.
func (out outcome) result(ctx context.Context, old, a, b string) (Result, error) {
	r, err := out.choose(ctx, old, a, b)
	r.Texts = mergecheck.Merge{Base: old, A: a, B: b, Result: r.Text()}
	return r, err
}

// choose decides between the outcome for three texts and their merge by version 1.
func (out outcome) choose(ctx context.Context, old, a, b string) (Result, error) {
	byWords, err := merge.Three(ctx, old, a, b)
	if err != nil {
		return Result{}, err
	}
	if len(out.findings) == 0 {
		text := out.texts[sideA]
		// Where it is as good, the text of version 1 gives additions the order that readers of two heads would see.
		if byWords.Clean() && (!out.isIntricate || hasSamePlaces(byWords.Text(), text, out.added)) {
			if _, differs := difference(byWords.Text(), text); !differs {
				text = byWords.Text()
			}
		}
		clean := merge.Result{Sections: []merge.Section{{Text: text}}, SameLine: out.sameLine}
		return Result{Result: clean, Choices: clean}, nil
	}

	if withLineEnd(out.texts[sideA]) != withLineEnd(out.texts[sideB]) {
		a, b = out.texts[sideA], out.texts[sideB]
	}
	choices, err := merge.Two(ctx, a, b)
	if err != nil {
		return Result{}, err
	}
	choices = choices.Widened(a, b)
	switch {
	case !byWords.Clean():
		return Result{Result: choices, Choices: choices}, nil
	case slices.ContainsFunc(out.findings, func(f Finding) bool { return f.isDefinite }):
		return Result{Result: choices, Clashes: out.findings, Choices: choices}, nil
	}
	return Result{Result: byWords, Doubts: out.findings, Choices: choices}, nil
}

// Unchecked returns byWords, the merge of three texts by version 1, as the result for texts or histories that are
// beyond the budget.
func Unchecked(byWords merge.Result, old, a, b string) Result {
	byWords = byWords.Widened(a, b)
	r := Result{Result: byWords, Choices: byWords, Texts: mergecheck.Merge{Base: old, A: a, B: b, Result: byWords.Text()}}
	if r.Clean() {
		r.Doubts = []Finding{{Cause: TooLarge}}
	}
	return r
}
