package blockmerge

import "slices"

// Each version of a conflict must be a text that its side has written. So a finding contests more than its block: all
// that was removed, replaced or moved together with it.

// contestRewrite lets the favored side decide on all that one side has replaced together with a block.
func (m *merger) contestRewrite(old *block, s side) {
	added := m.replacements(old, s)
	if len(added) > 0 {
		m.contestUnmatched(slices.Concat(added, old.hunks[s].old), s)
	}
}

// contestUnmatched lets the favored side decide on those of some blocks that one side has added or removed, or may have.
func (m *merger) contestUnmatched(blocks []*block, s side) {
	if !m.spend(len(blocks)) {
		return
	}
	for _, b := range blocks {
		if b.isNew() || b.in(s) == nil || b.in(s).hasRival {
			b.node.contested = true
		}
	}
}

// contestRemoval lets the favored side decide on a block, with the whole section that the other side has removed.
func (m *merger) contestRemoval(kept *block) {
	if kept.node.contested {
		return
	}
	kept.node.contested = true
	if m.isBase {
		return
	}
	remover, top := kept.side.other(), kept
	for !top.parent.isNew() && top.parent.in(remover) == nil {
		top = top.parent
	}
	if !m.spend(top.end - top.at) {
		return
	}
	for _, b := range m.blocks[kept.side][top.at:top.end] {
		if b.in(remover) == nil || b.hasLeft() {
			b.node.contested = true
		}
	}
	if !top.isNew() && top.in(remover) == nil {
		m.contestRewrite(top.in(base), remover)
	}
}

// contestLookalikes allows for a wrong match: the block that b really is may be beside it, or at its old place.
func (m *merger) contestLookalikes(b *block) {
	if m.isSure(b) {
		return
	}
	if b.isMoved() {
		m.contestUnmatched(b.in(base).hunks[b.side].new, b.side)
		m.contestUnmatched(b.hunks[b.side].old, b.side)
	}
	for _, step := range []func(*block) *block{m.before, m.after} {
		for next := step(b); next.isChanged() && m.spend(1); next = step(next) {
			next.node.contestWithText()
		}
	}
}

// contestHunks contests what either side has removed or moved in one piece with a block of the base.
func (m *merger) contestHunks(old *block) {
	for _, h := range old.hunks {
		if h == nil || h.isContested {
			continue
		}
		h.isContested = true
		for _, b := range h.old {
			b.node.contested = true
		}
	}
}

// contestRunningText keeps paragraphs whole, and with their lists and code. Only items and rows stand for themselves.
func (m *merger) contestRunningText() {
	for _, old := range m.blocks[base] {
		if old.node.contested && !old.isEntry() {
			m.contestHunks(old)
		}
	}
}
