package blockmerge

// decideRemoved decides on a block that only one side has kept. The removal wins over a new place in the same list,
// and over the removal of some words.
func (m *merger) decideRemoved(kept *block) {
	if kept.isUntouched() {
		return
	}
	old, remover := kept.in(base), kept.side.other()
	if kept.isMoved() && len(m.words.of(kept)) == 0 && (m.before(kept).isNew() || m.after(kept).isNew()) {
		kept.detach() // a rule or a bracket of new text, which only looks like the old one
		kept.node.holder = kept
		return
	}
	hasGained := len(m.words.onlyIn(kept, base)) > 0
	isShortened := kept.stays && !hasGained && isSubsequence(kept.text, old.text)
	isRewritten := len(m.replacements(old, remover)) > 0
	switch {
	case kept.hasLeft():
		m.report(RemovedAndMoved, kept, m.isSure(kept) && !isRewritten && !isSame(kept.parent, old.parent))
	case kept.isChanged() && (!isShortened || isRewritten):
		m.report(RemovedAndChanged, kept, m.isSure(kept) && !isRewritten && hasGained)
	case kept.isMoved() && (isRewritten && !m.isBase || !kept.isEntry() && m.before(kept).isNew()):
		m.report(RemovedAndMoved, kept, false)
	default:
		return
	}
	m.contestRemoval(kept)
}

func isSubsequence(part, text string) bool {
	for i := 0; i < len(text) && part != ""; i++ {
		if text[i] == part[0] {
			part = part[1:]
		}
	}
	return part == ""
}

// decideRemovedByBoth doubts the removal of a block if a side has written something of its own in its place.
func (m *merger) decideRemovedByBoth(old *block) {
	if m.isBase || old.node.contested {
		return
	}
	if old.hasRival { // of two equal lines, a side has moved one and removed the other
		m.report(RemovedAndMoved, old, false)
	}
	if before := m.before(old); before.node.in == [3]*block{base: before} && before.hunks == old.hunks && before.kind == old.kind {
		return // it has the same replacements
	}
	a, b := joined(m.replacements(old, sideA)), joined(m.replacements(old, sideB))
	m.spend((len(a) + len(b)) / bytesPerStep)
	if a == b || a != "" && b != "" && (hasLines(a, b) || hasLines(b, a)) {
		return
	}
	m.report(Rewritten, old, false)
	for _, s := range bothSides() {
		m.contestRewrite(old, s)
	}
}

// replacements returns the new blocks that a side has in place of one that it lacks.
func (m *merger) replacements(old *block, s side) (added []*block) {
	h := old.hunks[s]
	if !m.spend(len(h.new)) {
		return nil
	}
	for _, b := range h.new {
		if b.kind == heading && old.kind != heading && old.parent.in(s) != nil {
			break
		}
		if b.isNew() {
			added = append(added, b)
		}
	}
	return added
}
