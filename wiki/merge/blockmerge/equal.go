package blockmerge

// linkLastCopies saves a line that the base has twice, and of which each side has removed another copy.
func (m *merger) linkLastCopies() {
	onlyInA := map[pathID]*block{}
	isInBoth := map[pathID]bool{}
	for _, o := range m.blocks[base] {
		if a := o.in(sideA); a != nil && o.in(sideB) == nil {
			onlyInA[o.path] = o
		}
	}
	for _, o := range m.blocks[base] {
		if onlyInA[o.path] != nil && o.in(sideA) != nil && o.in(sideB) != nil {
			isInBoth[o.path] = true
		}
	}
	isRelinked := false
	for _, o := range m.blocks[base] {
		b, other := o.in(sideB), onlyInA[o.path]
		if b == nil || other == nil || isInBoth[o.path] || !o.isEntry() || o.parent != other.parent || o.intro != other.intro {
			continue
		}
		b.detach()
		b.link(other, b.score)
		isInBoth[o.path], isRelinked = true, true
	}
	if isRelinked {
		m.matcherOf(sideB).findMoves()
	}
}

// linkEqualAdditions takes what both sides have added below one parent for one addition, wherever it stands there,
// as far as the options ask for that.
func (m *merger) linkEqualAdditions() {
	added := map[pathID][]*block{}
	for _, a := range m.blocks[sideA] {
		if a.isNew() && (m.isSet || m.itemsOnce && a.isEntry() || m.dropped[a.text]) {
			added[a.path] = append(added[a.path], a)
		}
	}
	if !m.isSet {
		for _, o := range m.blocks[base] {
			delete(added, o.path)
		}
	}
	for _, b := range m.blocks[sideB] {
		if equal := added[b.path]; b.isNew() && len(equal) > 0 && inSameList(b, equal[0]) {
			b.link(equal[0], exact)
			added[b.path] = equal[1:]
		}
	}
}
