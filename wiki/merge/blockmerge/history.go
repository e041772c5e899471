package blockmerge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

const (
	// maxLevels is how many levels of bases are read. At the last, the first base stands for all.
	maxLevels = 4
	// maxHistoryBytes bounds the work of a [History]: the texts that it reads and merges, and its steps.
	maxHistoryBytes = 64 << 20
	// bytesOfCommit and bytesOfLine are what these count as.
	bytesOfCommit, bytesOfLine = 256, 16
)

var (
	// ErrNoBase says that what two sides have changed is unknown: they have no base, or it is erased, deleted or absent.
	ErrNoBase = errors.New("the versions have no base with a text")
	// ErrTooLarge says that a budget has run out.
	ErrTooLarge = errors.New("the versions are too large to be merged by blocks")
)

// Graph has the commits of a page.
type Graph interface {
	ancestry.Commits
	Content(storage.Hash) ([]byte, error)
}

// Version is a text with the commits that hold it, or on which it was written.
type Version struct {
	Text  string
	Heads []storage.Hash
}

// History merges versions of one page over their merged bases. All its calls share one budget, so each task needs
// its own. It is not safe for concurrent use.
type History struct {
	Graph Graph
	// Shown returns the text that readers see for several heads, unless these are in conflict.
	Shown func(ctx context.Context, heads []storage.Hash) (text string, isClean bool, err error)
	// ItemsOnce makes [History.Merge] keep one of two equal items that versions add to one list. Version 1 keeps both,
	// unless they are at the same place. Both may be meant, as with two steps "Reboot", so a person must see the result.
	ItemsOnce bool

	spent  int
	merged map[string]string // sets of bases
}

// Spent returns the work so far, in bytes.
func (h *History) Spent() int { return h.spent }

func (h *History) spend(bytes int) error {
	h.spent += bytes
	if h.spent > maxHistoryBytes {
		return ErrTooLarge
	}
	return nil
}

// Step is a clean merge of the versions so far with the next one.
type Step struct {
	mergecheck.Merge
	isIntricate bool
}

// Merge merges two or more versions one after the other. It ends at the first step that has findings. Its errors are
// those of [History.Two].
func (h *History) Merge(ctx context.Context, versions []Version) (steps []Step, _ []Finding, _ error) {
	text, heads := versions[0].Text, versions[0].Heads
	for _, next := range versions[1:] {
		old, out, err := h.step(ctx, Version{Text: text, Heads: heads}, next)
		if err != nil || len(out.findings) > 0 {
			return nil, out.findings, err
		}
		texts := mergecheck.Merge{Base: old, A: text, B: next.Text, Result: out.texts[sideA]}
		steps = append(steps, Step{Merge: texts, isIntricate: out.isIntricate})
		text, heads = out.texts[sideA], slices.Concat(heads, next.Heads)
	}
	return steps, nil, nil
}

// Check gives a second opinion on the text to which version 1 has merged some versions. It finds nothing if the
// two merges differ only in the order of siblings, and in blank lines.
func (h *History) Check(ctx context.Context, versions []Version, shown string) ([]Finding, error) {
	steps, findings, err := h.Merge(ctx, versions)
	switch {
	case errors.Is(err, ErrTooLarge):
		return []Finding{{Cause: TooLarge}}, nil
	case errors.Is(err, ErrNoBase): // an erasure has come between, and the page will be read again
		return nil, nil
	case err != nil || len(steps) == 0:
		return findings, err
	}
	return Compare(shown, steps), nil
}

// Compare finds what a text gets wrong, if the result of some steps is right. There must be at least one step.
func Compare(text string, steps []Step) []Finding {
	right := steps[len(steps)-1].Result
	f, differs := difference(text, right)
	if !differs && slices.ContainsFunc(steps, func(s Step) bool { return s.isIntricate }) {
		f, differs = regrouping(text, right)
	}
	if differs {
		return []Finding{f}
	}
	return nil
}

// Two is [Merge] over the base of two versions. Errors: [ErrNoBase], [ErrTooLarge], and those of ctx and the graph.
func (h *History) Two(ctx context.Context, a, b Version) (Result, error) {
	old, out, err := h.step(ctx, a, b)
	if err != nil {
		return Result{}, err
	}
	return out.result(ctx, old, a.Text, b.Text)
}

// step merges two versions. If their editors have seen a wrong merge of the bases, it is unknown whether one has
// corrected that, or the other has built on it. Then both readings must give the same.
func (h *History) step(ctx context.Context, a, b Version) (old string, out outcome, err error) {
	fork, bases, err := h.basesOf(a.Heads, b.Heads)
	if errors.Is(err, ErrNoBase) {
		bases, err = h.equalBeginning(fork)
	}
	if err != nil {
		return "", out, err
	}
	old, shown, err := h.baseTexts(ctx, fork, bases)
	if err != nil {
		return "", out, err
	}
	_, wasWrong := difference(shown, old)
	if wasWrong && !inheritsError(shown, old, [2]string{a.Text, b.Text}, !h.ItemsOnce) {
		shown, wasWrong = old, false
	}
	o := options{itemsOnce: h.ItemsOnce, dropped: droppedLines(bases, old)}
	out, err = h.three(ctx, [3]string{a.Text, b.Text, shown}, o)
	if err != nil || !wasWrong || len(out.findings) > 0 {
		return shown, out, err
	}
	second, err := h.three(ctx, [3]string{a.Text, b.Text, old}, o)
	if err != nil || len(second.findings) > 0 {
		return shown, second, err
	}
	if f, differs := difference(out.texts[sideA], second.texts[sideA]); differs {
		out = outcome{findings: []Finding{{Cause: Disputed, Text: f.Text}}, texts: [3]string{a.Text, b.Text}}
	}
	return shown, out, nil
}

// baseTexts returns the merge of the bases of two sides, and the text that their editors were shown for those.
func (h *History) baseTexts(ctx context.Context, fork ancestry.Fork, bases []Version) (merged, shown string, err error) {
	merged, err = h.mergeBases(ctx, bases, 1)
	heads := headsOf(bases)
	isOnBases := func(c *storage.Commit) bool { return slices.Equal(c.Parents, heads) && !api.IsAutomaticMerge(c) }
	wasShown := len(fork.OnlyA) == 0 || slices.ContainsFunc(slices.Concat(fork.OnlyA, fork.OnlyB), isOnBases)
	if err != nil || len(bases) == 1 || !wasShown {
		return merged, merged, err
	}
	shown, isClean, err := h.Shown(ctx, heads)
	if errors.Is(err, storage.ErrNotFound) || err == nil && !isClean {
		return merged, merged, nil
	}
	return merged, shown, err
}

// droppedLines returns the lines of some bases that their merge lacks.
func droppedLines(bases []Version, merged string) map[string]bool {
	if len(bases) == 1 {
		return nil
	}
	dropped := map[string]bool{}
	for _, v := range bases {
		for line := range strings.Lines(withLineEnd(v.Text)) {
			dropped[line] = true
		}
	}
	for line := range strings.Lines(withLineEnd(merged)) {
		delete(dropped, line)
	}
	return dropped
}

func headsOf(versions []Version) (heads []storage.Hash) {
	for _, v := range versions {
		heads = append(heads, v.Heads...)
	}
	return heads
}

func (h *History) basesOf(a, b []storage.Hash) (fork ancestry.Fork, bases []Version, err error) {
	fork, err = ancestry.ForkOf(h.Graph, a, b)
	if err != nil {
		return fork, nil, asNoBase(err)
	}
	h.spent += bytesOfCommit * (len(fork.OnlyA) + len(fork.OnlyB))
	for _, c := range fork.MergeBases() {
		if c.Kind != storage.KindPage || c.Erased { // an older base would bring removed text back
			return fork, nil, ErrNoBase
		}
		text, err := h.Graph.Content(c.Hash)
		if err != nil {
			return fork, nil, asNoBase(err)
		}
		if err := h.spend(len(text)); err != nil {
			return fork, nil, err
		}
		bases = append(bases, Version{Text: string(text), Heads: []storage.Hash{c.Hash}})
	}
	if len(bases) == 0 {
		return fork, nil, ErrNoBase
	}
	return fork, bases, nil
}

// asNoBase allows for a node that is still copying, and shows pages of others.
func asNoBase(err error) error {
	if errors.Is(err, storage.ErrNotFound) {
		return ErrNoBase
	}
	return fmt.Errorf("read the bases of a merge: %w", err)
}

// mergeBases returns one text for several bases, whatever their conflicts.
func (h *History) mergeBases(ctx context.Context, bases []Version, level int) (string, error) {
	if len(bases) == 1 || level == maxLevels {
		return bases[0].Text, nil
	}
	key := fmt.Sprint(headsOf(bases), level)
	if text, isKnown := h.merged[key]; isKnown {
		return text, nil
	}
	earlier, last := bases[:len(bases)-1], bases[len(bases)-1]
	text, err := h.mergeBases(ctx, earlier, level)
	if err != nil {
		return "", err
	}
	_, deeper, err := h.basesOf(headsOf(earlier), last.Heads)
	isUnknown := errors.Is(err, ErrNoBase)
	if isUnknown { // the descent ends with all that the bases have, or one erasure would keep a busy page in conflict
		deeper, err = []Version{{}}, nil
	}
	if err != nil {
		return "", err
	}
	old, err := h.mergeBases(ctx, deeper, level+1)
	if err != nil {
		return "", err
	}
	o := options{isBase: true, isSet: isUnknown || len(deeper) > 1}
	for _, v := range deeper {
		o.ancestors = append(o.ancestors, v.Text)
	}
	out, err := h.three(ctx, [3]string{text, last.Text, old}, o)
	if err != nil {
		return "", err
	}
	if h.merged == nil {
		h.merged = map[string]string{}
	}
	h.merged[key] = out.texts[base]
	return out.texts[base], nil
}

func (h *History) three(ctx context.Context, texts [3]string, o options) (outcome, error) {
	for _, text := range texts {
		if err := h.spend(len(text) + bytesOfLine*strings.Count(text, "\n")); err != nil {
			return outcome{}, err
		}
	}
	out, steps, err := mergePage(ctx, texts, o)
	if err != nil {
		return outcome{}, err
	}
	return out, h.spend(steps)
}
