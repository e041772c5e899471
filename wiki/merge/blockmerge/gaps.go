package blockmerge

import "strings"

// write returns the text of some arranged blocks, and where each begins.
func (m *merger) write(blocks []*block, favored side) (text string, starts []int) {
	var out strings.Builder
	numbers := numberer{merger: m, favored: favored}
	starts = make([]int, len(blocks))
	for i := 1; i < len(blocks); i++ {
		out.WriteString(m.gapBetween(blocks[i-1], blocks[i]))
		starts[i] = out.Len()
		out.WriteString(numbers.text(blocks[i]))
	}
	return out.String(), starts
}

// gapBetween returns the blank lines between two neighbors of the result.
func (m *merger) gapBetween(p, q *block) string {
	areNeighbors := func(s side) bool {
		return q.text == "" || p.in(s) != nil && q.in(s) != nil && p.in(s).at+1 == q.in(s).at
	}
	inA, inB := areNeighbors(sideA), areNeighbors(sideB)
	switch {
	case inB && (!inA || !q.isNew() && q.in(sideA).gap == q.in(base).gap):
		return q.in(sideB).gap
	case inA:
		return q.in(sideA).gap
	case p.text == "":
		return ""
	}

	next := m.after(p)
	switch {
	case next.text == "" && q.at == 1:
		return p.gap
	case q.kind == row && (p.kind == row || p.kind == tableHead):
		return ""
	case p.kind == item && q.kind == item:
		return m.gapInList(p, q)
	case p.kind == q.kind && p.kind == plain && next.text != "" && q.at > 1 && p.side != base && q.side != base:
		return shorter(next.gap, q.gap)
	}
	return m.widestGap(p, q)
}

// gapInList keeps a tight list tight, and a loose one loose.
func (m *merger) gapInList(p, q *block) string {
	for _, b := range []*block{q, m.after(p), p, m.after(q)} {
		if b.kind == item && m.before(b).kind == item {
			return b.gap
		}
	}
	return ""
}

// widestGap keeps blocks apart that a blank line has separated, although the lines between them are gone.
func (m *merger) widestGap(p, q *block) string {
	gap := q.gap
	if next := m.after(p); next.text != "" {
		gap = longer(gap, next.gap)
	}
	for _, s := range bothSides() {
		from, to := p.in(s), q.in(s)
		if gap != "" || from == nil || to == nil || from.isMoved() || to.isMoved() {
			continue
		}
		for i := from.at + 1; i <= to.at && gap == "" && m.spend(1); i++ {
			gap = m.blocks[s][i].gap
		}
	}
	return gap
}

func longer(a, b string) string {
	if len(b) > len(a) {
		return b
	}
	return a
}

func shorter(a, b string) string {
	if len(b) < len(a) {
		return b
	}
	return a
}
