package blockmerge

import "slices"

// verify reads a result as the next merge will. It doubts each block that has got into code, or below a parent that
// no side has given it. starts says where the blocks are in the text.
func (m *merger) verify(blocks []*block, text string, starts []int) {
	read := m.syntax.cut(text)
	if read == nil {
		m.spend(maxSteps)
		return
	}
	m.countWords(read)
	origins := make([]*block, len(read)) // the merged block in which each one begins
	origins[0] = blocks[0]
	offset, next := 0, 1
	for _, r := range read[1 : len(read)-1] {
		offset += len(r.gap)
		origins[r.at] = blocks[next-1]
		for ; starts[next] < offset+len(r.text); next++ {
			b := blocks[next]
			switch {
			case starts[next] <= offset:
				origins[r.at] = b
				if parent := origins[r.parent.at]; !m.mayStandBelow(b, parent) {
					m.doubtPlace(b, parent)
				}
			case r.kind == fenced && !origins[r.at].isFused:
				m.doubtPlace(b, origins[r.at])
			}
		}
		offset += len(r.text)
	}
}

func (m *merger) doubtPlace(b, parent *block) {
	m.report(Misplaced, b, false)
	for _, version := range slices.Concat(b.node.in[:base], parent.node.in[:base]) {
		if version == nil {
			continue
		}
		version.node.contested, version.parent.node.contested = true, true
		if version.stays || !m.spend(version.end-version.at) {
			continue
		}
		for _, below := range m.blocks[version.side][version.at:version.end] {
			below.node.contested = below.node.contested || !below.stays
		}
	}
}

func (m *merger) mayStandBelow(b, parent *block) bool {
	if parent.isFused || b.kind == plain && isMarkup(b.content) {
		return true
	}
	if parent.side == base && b.kind == heading && !b.isMoved() { // levels have changed, but nothing has moved
		return true
	}
	if b.side == base && b.parent.kind == plain && parent.kind == heading && (b.in(sideA).parent.kind == heading || b.in(sideB).parent.kind == heading) {
		return true // it has only lost its label
	}
	isReparented := func(x *block) bool { return x != nil && (x.isNew() || x.parent.node != x.in(base).parent.node) }
	for _, s := range bothSides() {
		version := b.in(s)
		if version == nil || !isReparented(version) && isReparented(b.in(s.other())) {
			continue
		}
		isEqualAddition := parent.isNew() && version.parent.isNew() && parent.text == version.parent.text
		if isSame(version.parent, parent) || isEqualAddition || version.parent.isFused || m.goesWithNeighbors(version, parent) {
			return true
		}
	}
	return false
}

// goesWithNeighbors reports whether the other side has given this parent to the text that b is part of. A new item, or
// a paragraph at the edge of that text, was written for the old heading, and may not fit the new one.
func (m *merger) goesWithNeighbors(b, parent *block) bool {
	h := b.hunks[b.side]
	if h == nil {
		return false
	}
	hasParent := func(neighbor *block) bool {
		for neighbor.depth > b.depth {
			neighbor = neighbor.parent
		}
		other := neighbor.in(b.side.other())
		return neighbor.parent == b.parent && other != nil && other.parent.node == parent.node && (other.stays || m.continuesParagraph(b))
	}
	before, after := hasParent(h.before), hasParent(h.after)
	isOnlyLabel := parent.kind == plain && parent.isNew() && b.parent.kind == heading || b.parent.kind == plain && parent.kind == heading
	isOnlyUntitled := b.parent.parent.node == parent.node && b.parent.elder == nil
	replacesText := len(h.old) > 0 && !b.isEntry()
	if b.kind == heading || m.continuesParagraph(b) || isOnlyLabel || isOnlyUntitled || replacesText {
		return before || after
	}
	return before && after && !b.isEntry()
}
