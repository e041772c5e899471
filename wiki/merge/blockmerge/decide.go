package blockmerge

// decide merges the presence, place and text of each block.
func (m *merger) decide() {
	for _, s := range bothSides() {
		for _, b := range m.blocks[s] {
			hasNewNeighbor := m.before(b).isNew() || m.after(b).isNew()
			m.isIntricate = m.isIntricate || b.isMoved() || b.isChanged() && hasNewNeighbor
			if b.isNew() && b.node.holder == nil {
				b.node.holder = b
				m.added = append(m.added, b.text)
			}
		}
	}
	for _, o := range m.blocks[base] {
		a, b := o.in(sideA), o.in(sideB)
		switch {
		case o.node.contested && o.kind == row && o.parent.node.contested && o.parent.kind == tableHead: // see contestTable
		case a == nil && b == nil:
			m.decideRemovedByBoth(o)
		case a == nil:
			m.decideRemoved(b)
		case b == nil:
			m.decideRemoved(a)
		default:
			m.decideKept(o, a, b)
		}
	}
}

func (m *merger) decideKept(o, a, b *block) {
	n := o.node
	n.holder = o
	if claimOf(b) > claimOf(a) {
		n.holder = b
	} else if !a.stays {
		n.holder = a
	}
	if a.isUntouched() || b.isUntouched() {
		if o.kind == row && a.text != b.text && a.parent.text != b.parent.text { // columns of equal cells may have moved
			m.mergeCells(n, true)
		}
		return
	}
	isSure := m.isSure(a) && m.isSure(b)
	if a.hasLeft() && b.hasLeft() && !inSameList(a, b) {
		m.report(MovedTwice, o, isSure && !isSame(a.parent, b.parent))
		n.contested = true
	}
	if !m.isBase && (m.undoesReordering(a, b) || m.undoesReordering(b, a)) {
		m.report(MovedTwice, o, false)
		m.contestHunks(o)
	}
	found := len(m.findings)
	if a.isChanged() && b.isChanged() && a.text != b.text && !m.mergeCells(n, isSure) {
		m.mergeText(n, isSure)
	}
	if m.isBase {
		return
	}
	isQuiet := len(m.findings) == found
	matters := a.text != b.text && (a.isChanged() || a.hasLeft()) && (b.isChanged() || b.hasLeft())
	isOnlySorted := o.isEntry() && (a.isMoved() || b.isMoved()) && !a.hasLeft() && !b.hasLeft() && !a.hasRival && !b.hasRival
	switch {
	case isOnlySorted && !isQuiet: // one question; with one for each place, an answer could double or lose the line
	case matters && !isSure:
		if isQuiet {
			m.report(Ambiguous, o, false)
		}
		n.contestWithText()
		m.contestLookalikes(a)
		m.contestLookalikes(b)
	case isQuiet && n.texts != nil && !o.isContainer() && o.kind != row && m.cutsOverlap(o, n.texts[sideA]):
		m.report(SameWords, o, false)
		n.contestWithText()
	}
}

// undoesReordering reports whether one side has moved a block away with a neighbor, whose order the other has changed.
func (m *merger) undoesReordering(gone, reordered *block) bool {
	if !gone.hasLeft() || claimOf(reordered) != movedInList {
		return false
	}
	for _, neighbor := range []*block{gone.elder, m.blocks[gone.side][gone.end]} {
		if neighbor == nil || !neighbor.hasLeft() {
			continue
		}
		if there := neighbor.in(reordered.side); there != nil && there.parent == reordered.parent && (there.at < reordered.at) != (neighbor.at < gone.at) {
			return true
		}
	}
	return false
}

// claim says how deliberately a side has placed a block. Of two equal claims, that of side A counts.
type claim int

const (
	notMoved claim = iota
	movedWithParent
	movedInList
	movedAway
)

func claimOf(b *block) claim {
	switch {
	case b.hasLeft():
		return movedAway
	case b.stays:
		return notMoved
	case b.parent.isMoved():
		return movedWithParent
	}
	return movedInList
}
