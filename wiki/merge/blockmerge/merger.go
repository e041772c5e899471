package blockmerge

import (
	"context"
	"strings"
)

const (
	// maxBlocks is how many blocks a text may have.
	maxBlocks = 100_000
	// maxSteps bounds the work of one merge that is not linear in its texts. A step is about one compared word.
	maxSteps = 50_000_000
	// maxQuotes is down to which depth quotations are cut into blocks.
	maxQuotes = 4
	// stepsOfPair is what a comparison of two blocks costs beyond their words.
	stepsOfPair = 50
	// bytesPerStep is how much text one step copies or searches.
	bytesPerStep = 16
)

// work is what a merge shares with those inside its containers.
type work struct {
	ctx      context.Context
	steps    int  // left; without any, the result is void
	sameLine bool // both sides have changed one line, and it has merged
	// isIntricate says that a side has moved lines, or added some beside a changed one. Version 1 may then take one
	// line for another, and so get their order wrong.
	isIntricate bool
	added       []string // the texts of new blocks
}

// spend takes steps from the budget, and reports whether the work may go on. The end of the context ends the budget.
func (w *work) spend(steps int) bool {
	const interval = 1 << 16
	if w.steps/interval != (w.steps-steps)/interval && w.ctx.Err() != nil {
		w.steps = 0
	}
	w.steps = max(0, w.steps-steps)
	return w.steps > 0
}

type options struct {
	syntax syntax
	// isSet says that a line which both sides add below one parent is one line.
	isSet bool
	// itemsOnce says so only of items and rows that the base has nowhere in their list, as a log would its "ok".
	itemsOnce bool
	// dropped has the lines that a merged base lacks, although one of its parts has them. They only look new.
	dropped map[string]bool
	// isBase asks only for a text in favor of the base, to serve as the base of another merge. It has no doubts.
	isBase bool
	// ancestors are then the texts of which the base was merged.
	ancestors []string
}

// outcome is a merge in favor of each side. Without findings, its texts are equal.
type outcome struct {
	texts    [3]string
	findings []Finding
	// These are those of the whole page's [work].
	sameLine, isIntricate bool
	added                 []string
}

// mergePage merges three texts within one budget. Errors: [ErrTooLarge], and that of ctx.
func mergePage(ctx context.Context, texts [3]string, o options) (out outcome, steps int, err error) {
	w := &work{ctx: ctx, steps: maxSteps}
	out = w.merge(texts, o)
	out.sameLine, out.isIntricate, out.added = w.sameLine, w.isIntricate, w.added
	if err = ctx.Err(); err == nil && w.steps <= 0 {
		err = ErrTooLarge
	}
	return out, maxSteps - w.steps, err
}

func agreed(text string) outcome { return outcome{texts: [3]string{text, text, text}} }

// merger merges the blocks of a page, or of one container.
type merger struct {
	*work
	options
	blocks   [3][]*block
	paths    pathTable
	words    vocabulary
	findings []Finding
}

func (m *merger) before(b *block) *block { return m.blocks[b.side][max(b.at-1, 0)] }

func (m *merger) after(b *block) *block {
	return m.blocks[b.side][min(b.at+1, len(m.blocks[b.side])-1)]
}

func (m *merger) report(cause Cause, b *block, isDefinite bool) {
	m.findings = append(m.findings, Finding{Cause: cause, Text: b.text, isDefinite: isDefinite})
}

// merge merges three texts, which are indexed by side.
func (w *work) merge(texts [3]string, o options) outcome {
	switch {
	case texts[sideA] == texts[sideB] || texts[sideB] == texts[base]:
		return agreed(texts[sideA])
	case texts[sideA] == texts[base]:
		return agreed(texts[sideB])
	case texts[sideA] > texts[sideB]: // the bytes decide which side is which
		out := w.merge([3]string{texts[sideB], texts[sideA], texts[base]}, o)
		out.texts[sideA], out.texts[sideB] = out.texts[sideB], out.texts[sideA]
		return out
	}
	m := &merger{work: w, options: o}
	if !m.cut(texts) {
		w.spend(maxSteps)
		return outcome{}
	}
	out := m.run()
	isOpen := func(s side) bool { return texts[s] != withLineEnd(texts[s]) }
	if isOpen(sideA) && isOpen(sideB) || !isOpen(base) && (isOpen(sideA) || isOpen(sideB)) {
		for s, text := range out.texts {
			out.texts[s] = strings.TrimSuffix(text, "\n")
		}
	}
	return out
}

// cut reports whether the texts have few enough blocks.
func (m *merger) cut(texts [3]string) bool {
	a, b := m.syntax.frontMatterOf(withLineEnd(texts[sideA])), m.syntax.frontMatterOf(withLineEnd(texts[sideB]))
	if a != "" && firstLine(a) == firstLine(b) && m.syntax.frontMatterOf(texts[base]) == "" {
		texts[base] = firstLine(a) + lastLine(a) + texts[base] // a page has only one, so both have added to that
	}
	for s, text := range texts {
		m.blocks[s] = m.paths.cut(m.syntax, text)
		if m.blocks[s] == nil {
			return false
		}
		for _, b := range m.blocks[s] {
			b.side = side(s)
			b.detach()
		}
	}
	m.words = vocabulary{base: m.blocks[base], known: map[string]word{}}
	return true
}

func (m *merger) run() outcome {
	m.match(sideA)
	m.match(sideB)
	m.linkLastCopies()
	m.fuseReflowed()
	m.linkEqualAdditions()
	m.setNumbersAside()
	m.decide()
	if m.isBase {
		text, _ := m.write(m.arrange(base), base)
		return agreed(text)
	}
	for _, s := range bothSides() {
		m.checkReflowed(s)
		m.checkAdditions(s)
	}
	if len(m.findings) == 0 {
		blocks := m.arrange(sideA)
		text, starts := m.write(blocks, sideA)
		m.verify(blocks, text, starts)
		if len(m.findings) == 0 {
			return agreed(text)
		}
	}
	m.contestRunningText()
	out := outcome{findings: m.findings}
	for _, s := range bothSides() {
		out.texts[s], _ = m.write(m.arrange(s), s)
	}
	return out
}
