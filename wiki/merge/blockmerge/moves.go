package blockmerge

import "strings"

// hunk is what the base and a side have between two blocks that stay.
type hunk struct {
	old, new      []*block
	before, after *block // in the side
	isContested   bool   // all of old is
}

// findMoves decides which linked blocks stay: the heaviest chain that keeps its order. All others are in hunks.
func (t matcher) findMoves() {
	total := make([]int64, len(t.new)) // of the best chain that ends with a block
	previous := make([]int, len(t.new))
	best := make([]int, len(t.old)+1) // a Fenwick tree of those ends, by the place in the base
	for _, b := range t.new[1:] {
		b.stays = false
		if b.isNew() {
			continue
		}
		place := b.in(base).at
		for i := place; i > 0; i -= i & -i {
			if total[best[i]] > total[previous[b.at]] {
				previous[b.at] = best[i]
			}
		}
		total[b.at] = total[previous[b.at]] + int64(t.weightOf(b))
		for i := place + 1; i < len(best); i += i & -i {
			if total[b.at] > total[best[i]] {
				best[i] = b.at
			}
		}
	}
	t.new[0].stays = true
	for at := len(t.new) - 1; at > 0; at = previous[at] {
		t.new[at].stays = true
	}
	t.findHunks()
}

// weightOf makes items move past headings and other parents, not those past items.
func (t matcher) weightOf(b *block) int {
	if b.kind == heading || b.kind == tableHead {
		return maxBlocks
	}
	old := b.in(base)
	weight := max(b.end-b.at, old.end-old.at)
	if !b.isEntry() {
		weight += strings.Count(b.text, "\n")
	}
	return weight
}

func (t matcher) findHunks() {
	before := t.new[0]
	for _, after := range t.new[1:] {
		if !after.stays {
			continue
		}
		after.hunks[t.side], after.in(base).hunks[t.side] = nil, nil
		old, added := t.old[before.in(base).at+1:after.in(base).at], t.new[before.at+1:after.at]
		if len(old)+len(added) > 0 {
			h := &hunk{old: old, new: added, before: before, after: after}
			for _, b := range old {
				b.hunks[t.side] = h
			}
			for _, b := range added {
				b.hunks[t.side] = h
			}
		}
		before = after
	}
}

// hunksInOrder returns the hunks that have blocks of the side.
func (t matcher) hunksInOrder() (all []*hunk) {
	for _, b := range t.new {
		if h := b.hunks[t.side]; h != nil && h.new[0] == b {
			all = append(all, h)
		}
	}
	return all
}
