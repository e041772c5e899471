package blockmerge

// checkAdditions finds text that was added to something which the other side has removed, replaced or moved.
func (m *merger) checkAdditions(s side) {
	isGone := func(b *block) bool { return !b.isNew() && b.in(s.other()) == nil }
	hasSurvivor := map[*block]bool{} // only the heading or label is gone
	for _, b := range m.blocks[s] {
		if other := b.in(s.other()); isGone(b.parent) && b.stays && other != nil && other.stays {
			hasSurvivor[b.parent] = true
		}
	}
	for _, b := range m.blocks[s] {
		if b.node.holder != b || b.node.contested || !m.spend(1) {
			continue
		}
		h, parent := b.hunks[s], b.parent.in(s.other())
		switch {
		case b.isNew() && b.in(s.other()) == nil && m.dropped[b.text]:
			m.report(Disputed, b, false)
			b.node.contested = true
		case isGone(b.parent) && !hasSurvivor[b.parent] && !(b.kind == plain && isMarkup(b.content)):
			isRewritten := len(m.replacements(b.parent.in(base), s.other())) > 0
			m.report(AddedToRemoved, b, !isRewritten && b.parent.kind != plain && b.parent.level != boldLevel)
			m.contestRemoval(b)
		case b.intro != nil && b.intro == h.before.intro && isGone(b.intro) && isGone(h.before) && (isGone(h.after) || h.after.intro != b.intro):
			m.report(AddedToRemoved, b, false) // it would join another list
			m.contestUnmatched(m.blocks[s][b.intro.at:h.after.at], s.other())
		case isGone(h.before) && isGone(h.after) && !b.isEntry() && b.kind != heading && !b.parent.isNew():
			m.report(AddedToRemoved, b, false)
			for _, part := range append([]*block{h.before, h.after}, h.new...) {
				m.contestRemoval(part)
			}
		case m.isLeftBehind(b):
			m.report(Misplaced, b, false)
			b.node.contested = true
			m.contestHunks(h.before.in(base))
			m.contestHunks(h.after.in(base))
		case parent != nil && !parent.isNew() && parent.text != b.parent.text && !m.isSure(parent):
			m.report(Ambiguous, b.parent, false)
			b.node.contested, parent.node.contested = true, true
		}
	}
}

// isLeftBehind reports whether the other side has moved the surroundings of an addition elsewhere, in one piece: both
// its neighbors, or its whole list. It may be a step of those, or belong where it is.
func (m *merger) isLeftBehind(b *block) bool {
	h, other := b.hunks[b.side], b.side.other()
	hasLeft := func(neighbor *block) bool {
		return neighbor != nil && neighbor.parent == b.parent && neighbor.stays && neighbor.in(other) != nil && neighbor.in(other).hasLeft()
	}
	wentTogether := func(x, y *block) bool { return hasLeft(x) && hasLeft(y) && y.in(other).elder == x.in(other) }
	before, after := h.before, h.after
	for before.depth > b.depth {
		before = before.parent
	}
	if b.kind == heading || !hasLeft(before) && !hasLeft(after) {
		return false
	}
	if m.continuesParagraph(b) {
		return wentTogether(before.elder, before) && !m.continuesParagraph(after) && !m.continuesParagraph(before.in(other).elder)
	}
	if wentTogether(before, after) || b.kind != item {
		return wentTogether(before, after)
	}
	moved := 0
	m.spend(b.parent.end - b.parent.at)
	for _, x := range m.blocks[b.side][b.parent.at+1 : b.parent.end] {
		if x.kind != item || x.parent != b.parent || x.intro != b.intro || x.isNew() {
			continue
		}
		if !hasLeft(x) {
			return false
		}
		moved++
	}
	return moved > 1
}
