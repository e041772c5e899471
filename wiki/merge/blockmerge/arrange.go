package blockmerge

// maxPasses bounds how often blocks of the two sides may in turn follow one another's moves.
const maxPasses = 4

// arrangement puts the blocks of a merge in order, in favor of one side.
type arrangement struct {
	*merger
	favored side
	// entries has the blocks that have their place. Equal additions share one.
	entries map[*node]*entry
}

// entry is a block of the result, which is a linked list.
type entry struct {
	*block
	next *entry
}

// arrange returns the blocks of the result, each as the text has it that gives its place.
func (m *merger) arrange(favored side) []*block {
	r := arrangement{merger: m, favored: favored, entries: map[*node]*entry{}}
	var placed [2][]*block
	var followers []*block
	for _, s := range bothSides() {
		own, following := r.placedBy(s)
		placed[s], followers = own, append(followers, following...)
	}
	blocks := make([]*block, 0, len(m.blocks[base]))
	for _, o := range m.blocks[base] {
		if r.holder(o) != o {
			continue
		}
		var here [2][]*block
		for s, rest := range placed {
			n := 0
			for n < len(rest) && placeOf(rest[n]) <= 2*o.at {
				n++
			}
			here[s], placed[s] = rest[:n], rest[n:]
		}
		blocks = append(append(blocks, m.join(here[sideA], here[sideB])...), o)
	}
	if len(followers) == 0 {
		return blocks
	}
	return r.withFollowers(blocks, followers)
}

// holder returns the version of a block whose place counts, or nil if the result lacks it.
func (r arrangement) holder(b *block) *block {
	if !b.node.contested {
		return b.node.holder
	}
	favorite := b.in(r.favored)
	if favorite != nil && favorite.stays {
		return b.in(base)
	}
	return favorite
}

// placeOf returns where a side has put a block: 2i is before block i of the base, and 2i+1 instead of it.
func placeOf(b *block) int {
	h := b.hunks[b.side]
	return 2*(h.before.in(base).at+1) + min(1, len(h.old))
}

// placedBy returns the blocks that a side has added or moved. The followers are those whose surroundings the other
// side has moved.
func (r arrangement) placedBy(s side) (own, followers []*block) {
	follows := map[*block]bool{}
	for _, b := range r.blocks[s] {
		switch {
		case r.holder(b) != b:
		case r.isPlacedByOther(b.parent) || follows[b.parent] || r.isInMovedText(b):
			follows[b] = true
			followers = append(followers, b)
		default:
			own = append(own, b)
		}
	}
	return own, followers
}

func (r arrangement) isPlacedByOther(b *block) bool {
	holder := r.holder(b)
	return holder != nil && holder.side == b.side.other()
}

// isInMovedText reports whether b was put into running text, or a list with its lead-in, that the other side has
// moved in one piece. Otherwise a new item stays in its list, wherever its neighbors go.
func (r arrangement) isInMovedText(b *block) bool {
	h := b.hunks[b.side]
	if b.intro != nil && r.isPlacedByOther(b.intro) && isSame(r.after(r.holder(b.intro)).intro, b.intro) {
		return !r.holder(b.intro).hasLeft()
	}
	if !r.isPlacedByOther(h.before) || b.parent != h.before.parent || b.kind == heading {
		return false
	}
	moved := r.holder(h.before)
	if r.isPlacedByOther(h.after) && r.after(moved).node == h.after.node {
		return !moved.hasLeft() || !b.isEntry() && r.continuesParagraph(b)
	}
	return !moved.hasLeft() && r.continuesParagraph(b) && !r.continuesParagraph(h.after) && !r.continuesParagraph(r.after(moved))
}

func (r arrangement) withFollowers(blocks, followers []*block) []*block {
	list := make([]entry, len(blocks))
	for i, b := range blocks {
		list[i].block = b
		r.entries[b.node] = &list[i]
		if i > 0 {
			list[i-1].next = &list[i]
		}
	}
	for pass := 1; len(followers) > 0; pass++ {
		var waiting []*block
		for _, b := range followers {
			switch anchor := r.anchorOf(b); {
			case anchor != nil:
				r.insert(b, anchor)
			case pass < maxPasses:
				waiting = append(waiting, b)
			default: // each side has moved one block below the other; verify reports it
				r.insert(b, &list[len(list)-2])
			}
		}
		followers = waiting
	}
	blocks = blocks[:0]
	for e := &list[0]; e != nil; e = e.next {
		blocks = append(blocks, e.block)
	}
	return blocks
}

// anchorOf returns the last sibling before a follower that is still with it, or else its parent.
func (r arrangement) anchorOf(b *block) *entry {
	parent := r.entries[b.parent.node]
	for elder := b.elder; elder != nil && r.spend(1); elder = elder.elder {
		e := r.entries[elder.node]
		if e != nil && (isSame(e.parent, b.parent) && parent != nil || r.isInMovedText(b)) {
			return e
		}
	}
	return parent
}

// insert puts a follower behind its anchor, and behind the blocks there that it must not take from their parent.
func (r arrangement) insert(b *block, anchor *entry) {
	isSibling := anchor.node != b.parent.node
	at := anchor
	for r.spend(1) && at.next.text != "" && (b.mayHold(at.next.block) || isSibling && anchor.mayHold(at.next.block)) {
		at = at.next
	}
	if next := at.next; b.isNew() && next.isNew() && next.side != b.side && next.text == b.text {
		r.entries[b.node] = next
		return
	}
	at.next = &entry{block: b, next: at.next}
	r.entries[b.node] = at.next
}
