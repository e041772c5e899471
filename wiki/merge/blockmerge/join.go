package blockmerge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/merge/mdline"
)

// join returns what both sides have put between two blocks that stay. As in version 1, an addition that the other
// contains stands once, and so does what both begin with.
func (m *merger) join(a, b []*block) (all []*block) {
	if len(a) == 0 || contains(b, a) {
		return b
	}
	if len(b) == 0 || contains(a, b) {
		return a
	}
	for len(a) > 0 && len(b) > 0 {
		if a[0].text == b[0].text && a[0].isNew() && b[0].isNew() && !m.opensCode(a[0]) {
			all, a, b = append(all, a[0]), a[1:], b[1:]
			continue
		}
		x, y := firstRun(a), firstRun(b)
		if !m.spend(len(x) + len(y)) {
			break
		}
		if m.compareRuns(x, y) <= 0 {
			all, a = append(all, x...), a[len(x):]
		} else {
			all, b = append(all, y...), b[len(y):]
		}
	}
	return slices.Concat(all, a, b)
}

// opensCode reports whether a line of code begins something that each addition needs for itself.
func (m *merger) opensCode(b *block) bool {
	return m.syntax.isCode && (mdline.OpeningFence(b.content) != "" || strings.HasPrefix(b.content, "[[") || strings.TrimRight(b.content, "{[(") != b.content)
}

// contains reports whether some blocks are all new, and stand in the same order and below the same parent in others.
func contains(whole, part []*block) bool {
	if len(part) == 0 || slices.ContainsFunc(part, (*block).isMoved) {
		return len(part) == 0
	}
	lead := leadOf(part)
	hasLead := slices.ContainsFunc(whole, func(b *block) bool { return hasLines(b.text, lead.text) && isSame(b.parent, lead.parent) })
	return hasLead && hasLines(joined(whole), joined(part))
}

func joined(blocks []*block) string {
	var text strings.Builder
	for _, b := range blocks {
		text.WriteString(b.text)
	}
	return text.String()
}

// firstRun returns the first blocks that must stay together: those that continue one parent at one place.
func firstRun(blocks []*block) []*block {
	lead := leadOf(blocks)
	for i, b := range blocks {
		isOutside := b.at > lead.at && compareDepth(lead, b) < 0
		if !isOutside && placeOf(b) == placeOf(blocks[0]) {
			continue
		}
		for isOutside && blocks[i-1].at > lead.at && blocks[i-1].kind == plain && isMarkup(blocks[i-1].content) {
			i--
		}
		return blocks[:i]
	}
	return blocks
}

// leadOf returns the first block, or the heading whose rule or anchor that is.
func leadOf(blocks []*block) *block {
	for _, b := range blocks {
		if b.kind == heading {
			return b
		}
		if b.kind != plain || !isMarkup(b.content) {
			break
		}
	}
	return blocks[0]
}

// compareDepth puts the deeper block first. Otherwise it would come below the other one.
func compareDepth(x, y *block) int {
	if x.kind == heading || y.kind == heading {
		return y.level - x.level
	}
	depthInSection := func(b *block) (depth int) {
		for ; b.kind != heading; b = b.parent {
			depth++
		}
		return depth
	}
	return depthInSection(y) - depthInSection(x)
}

// compareRuns orders the runs of two sides. One without a blank line before it continues the text above, and one
// without a blank line behind it belongs to the text below.
func (m *merger) compareRuns(x, y []*block) int {
	first := func(holds func(run []*block) bool) int {
		switch {
		case holds(x) == holds(y):
			return 0
		case holds(x):
			return -1
		}
		return 1
	}
	mayCutList := x[0].kind != y[0].kind && !slices.ContainsFunc(slices.Concat(x, y), func(b *block) bool { return b.kind == heading })
	return cmp.Or(
		first(func(run []*block) bool { return run[0].kind == frontMatter }),
		first(func(run []*block) bool { return !mayCutList || !m.beginsList(run) }),
		compareDepth(leadOf(x), leadOf(y)),
		first(func(run []*block) bool { return !m.adopts(run) }),
		placeOf(x[0])-placeOf(y[0]),
		first(func(run []*block) bool { return run[0].gap == "" }),
		first(func(run []*block) bool { return m.after(run[len(run)-1]).gap != "" }),
		strings.Compare(x[0].text, y[0].text),
	)
}

// beginsList reports whether a run is the new first items of the old list below it.
func (m *merger) beginsList(run []*block) bool {
	first, next := run[0], m.after(run[len(run)-1])
	return first.kind == item && first.elder == first.intro && next.kind == item && next.stays && inSameList(first, next)
}

// adopts reports whether a run has the new parent of the old text below it.
func (m *merger) adopts(run []*block) bool {
	next := m.after(run[len(run)-1])
	return next.stays && next.parent.kind != plain && next.parent.at >= run[0].at
}
