package blockmerge

import (
	"slices"
	"strings"
)

// When a paragraph is split, joined or wrapped anew, its lines lose their identity. If the other side has worked
// there too, they become one block, whose words version 1 merges. This must stay narrow: across lines that do have an
// identity, that merge puts changes into the wrong one.

// minMovedPairs is how many pairs of words must have gone to another line, if no line break shows it.
const minMovedPairs = 3

// stretch is what the three texts have between two blocks that stay in both sides.
type stretch [3][]*block

// stretches returns what lies between the staying blocks of the base that pass a test, if all three texts have some.
func (m *merger) stretches(isBorder func(o *block) bool) (all []stretch) {
	before := m.blocks[base][0]
	for _, o := range m.blocks[base][1:] {
		if o.hunks != [2]*hunk{} || !isBorder(o) {
			continue
		}
		var st stretch
		for s := range st {
			st[s] = m.blocks[s][before.node.in[s].at+1 : o.node.in[s].at]
		}
		if !st.hasEmptyText() && st.isEditedBy(sideA) && st.isEditedBy(sideB) {
			all = append(all, st)
		}
		before = o
	}
	return all
}

func (st stretch) hasEmptyText() bool {
	return len(st[sideA]) == 0 || len(st[sideB]) == 0 || len(st[base]) == 0
}

func (st stretch) isEditedBy(s side) bool {
	return !slices.EqualFunc(st[s], st[base], func(x, y *block) bool { return x.text == y.text && x.gap == y.gap })
}

// sharedEdits returns what one side has replaced, and by what, wherever the other side has worked too.
func (m *merger) sharedEdits(s side) (all []stretch) {
	isTouchedByOther := func(o *block) bool {
		b := o.in(s.other())
		return !b.isUntouched() || b.gap != o.gap || !m.before(b).stays || !m.after(b).stays
	}
	before := m.blocks[s][0]
	for _, after := range m.blocks[s][1:] {
		if !after.isUntouched() {
			continue
		}
		var st stretch
		st[s], st[base] = m.blocks[s][before.at+1:after.at], m.blocks[base][before.in(base).at+1:after.in(base).at]
		if len(st[s]) > 0 && slices.ContainsFunc(st[base], isTouchedByOther) {
			all = append(all, st)
		}
		before = after
	}
	return all
}

// checkReflowed doubts the lines that a side has wrapped anew, if they could not become one block, and the other side
// has changed them or moved them by themselves.
func (m *merger) checkReflowed(s side) {
	isDisputed := func(o *block) bool {
		own, other := o.in(s), o.in(s.other())
		if !o.reflowed || other == nil {
			return o.reflowed && own != nil
		}
		return (own == nil || own.text != other.text) && (other.isChanged() || claimOf(other) > movedWithParent)
	}
	for _, st := range m.sharedEdits(s) {
		at := slices.IndexFunc(st[base], isDisputed)
		if at < 0 || !slices.ContainsFunc(st[s], isReflowed) {
			continue
		}
		m.report(Rewritten, st[base][at], false)
		for _, b := range slices.Concat(st[base], st[s]) {
			b.node.contestWithText()
		}
	}
}

// fuseReflowed makes one block of the lines between which words have moved.
func (m *merger) fuseReflowed() {
	isUntouched := func(o *block) bool { return o.in(sideA).isUntouched() && o.in(sideB).isUntouched() }
	for _, s := range bothSides() {
		for _, st := range m.sharedEdits(s) {
			m.markSplit(st[base], st[s])
			m.markSplit(st[s], st[base])
		}
	}
	fused := map[*block]*block{} // for the first of the lines; nil for the others
	for _, st := range m.stretches(func(o *block) bool { return isUntouched(o) || m.standsAlone(o) }) {
		if !slices.ContainsFunc(st[base], isReflowed) {
			continue
		}
		st[sideA], st[sideB] = m.withoutOuterAdditions(st[sideA]), m.withoutOuterAdditions(st[sideB])
		if !st.hasEmptyText() && st.isClosed() {
			st.fuse(fused)
		}
	}
	if len(fused) == 0 {
		return
	}
	for s, blocks := range m.blocks {
		var kept []*block
		for _, b := range blocks {
			if whole, isFused := fused[b]; !isFused {
				kept = append(kept, b)
			} else if whole != nil {
				kept = append(kept, whole)
			}
		}
		m.blocks[s] = nest(kept)
	}
	for _, s := range bothSides() {
		m.matcherOf(s).findHunks()
	}
}

func isReflowed(b *block) bool { return b != nil && b.reflowed }

// continuesParagraph reports whether b is a further line of a paragraph or item.
func (m *merger) continuesParagraph(b *block) bool {
	return b.kind == plain && b.gap == "" && (m.before(b).kind == plain || m.before(b).kind == item)
}

func (m *merger) standsAlone(o *block) bool {
	return !slices.ContainsFunc(o.node.in[:], isReflowed) && !m.continuesParagraph(o) && !m.continuesParagraph(m.after(o))
}

type wordPair [2]word

// innerPairs returns the pairs of neighboring words that a block has, and lacks in another text.
func (m *merger) innerPairs(b *block, other side) (pairs []wordPair) {
	if same := b.in(other); b.kind == row || same != nil && same.text == b.text {
		return nil
	}
	isKept := map[wordPair]bool{}
	for words := m.words.of(b.in(other)); len(words) > 1; words = words[1:] {
		isKept[wordPair(words)] = true
	}
	for words := m.words.of(b); len(words) > 1; words = words[1:] {
		if !isKept[wordPair(words)] {
			pairs = append(pairs, wordPair(words))
		}
	}
	return pairs
}

// markSplit marks the blocks of one text whose words are spread over several parts in another, and those parts.
func (m *merger) markSplit(wholes, parts []*block) {
	wholeSide, partSide := wholes[0].side, parts[0].side
	startsAt, standsIn := map[wordPair]*block{}, map[wordPair]*block{}
	for i, part := range parts {
		for _, p := range m.innerPairs(part, wholeSide) {
			standsIn[p] = part
		}
		if i == 0 || part.kind == row {
			continue
		}
		if above, words := m.words.of(parts[i-1]), m.words.of(part); len(above) > 0 && len(words) > 0 {
			startsAt[wordPair{above[len(above)-1], words[0]}] = part
		}
	}
	for _, whole := range wholes {
		var takers []*block
		lost := m.innerPairs(whole, partSide)
		for _, p := range lost {
			if part := startsAt[p]; part != nil {
				whole.reflowed, part.reflowed, m.before(part).reflowed = true, true, true
			}
			if part := standsIn[p]; part != nil && (whole.kind != item || part.kind != item) {
				takers = append(takers, part)
			}
		}
		hasShrunk := len(m.words.of(whole.in(partSide)))+minMovedPairs <= len(m.words.of(whole))
		if hasShrunk && len(takers) >= minMovedPairs && 2*len(takers) > len(lost) {
			for _, b := range append(takers, whole) {
				b.reflowed = true
			}
		}
	}
}

// withoutOuterAdditions leaves out the whole paragraphs and other blocks that a side has put before or behind.
func (m *merger) withoutOuterAdditions(blocks []*block) []*block {
	isInvolved := func(b *block) bool { return b.reflowed || b.stays }
	from := slices.IndexFunc(blocks, isInvolved)
	if from < 0 {
		return blocks
	}
	to := len(blocks)
	for !isInvolved(blocks[to-1]) {
		to--
	}
	belongs := func(b *block) bool { return b.isNew() && b.kind != heading && len(b.hunks[b.side].old) > 0 }
	for from > 0 && (m.continuesParagraph(blocks[from]) || belongs(blocks[from-1])) {
		from--
	}
	for to < len(blocks) && (m.continuesParagraph(blocks[to]) || belongs(blocks[to])) {
		to++
	}
	return blocks[from:to]
}

// isClosed reports whether no block has moved into the stretch, or out of it.
func (st stretch) isClosed() bool {
	for _, b := range slices.Concat(st[:]...) {
		for s, same := range b.node.in {
			if same != nil && (same.at < st[s][0].at || same.at >= st[s][0].at+len(st[s])) {
				return false
			}
		}
	}
	return true
}

func (st stretch) fuse(fused map[*block]*block) {
	n := &node{}
	for s, blocks := range st {
		var text strings.Builder
		for _, b := range blocks {
			text.WriteString(b.gap)
			text.WriteString(b.text)
			fused[b] = nil
		}
		first := blocks[0]
		whole := &block{gap: first.gap, side: first.side, level: first.level, path: first.path, node: n, score: exact, stays: true}
		whole.text = text.String()[len(first.gap):]
		whole.content, whole.isFused = strings.TrimSpace(whole.text), true
		if first.kind == item || first.kind == heading {
			whole.kind = first.kind
		}
		n.in[s], fused[first] = whole, whole
	}
}
