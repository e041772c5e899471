package blockmerge

import (
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/merge/mdline"
)

// Whoever adds or removes a step numbers the rest anew. That is no change of those steps, so a merge gives them their
// old numbers back, and numbers the result when it writes it.

// numberedList is the numbering of one list in one text.
type numberedList struct {
	// countsUp says that its numbers are 1, 2, 3 and so on. Any others may mean something, as days or years do.
	countsUp bool
}

// numberOf returns the number of an item as it is written, or "".
func (x syntax) numberOf(b *block) string {
	if b.kind != item || x.isCode {
		return ""
	}
	bare, _ := x.bare(firstLine(b.text))
	return mdline.ItemNumber(bare)
}

// withNumber returns the text of an item with another number. Any other text stays as it is.
func (x syntax) withNumber(text, number string) string {
	bare, _ := x.bare(firstLine(text))
	if old := mdline.ItemNumber(bare); old != "" {
		return strings.Replace(text, old, number, 1)
	}
	return text
}

// setNumbersAside gives each item that both sides only count the number that it has in the base.
func (m *merger) setNumbersAside() {
	blocks := slices.Concat(m.blocks[:]...)
	for _, b := range blocks {
		m.readNumber(b)
	}
	for _, b := range blocks {
		if old := b.in(base); old != nil && old.list != nil && b.node.isCounted() {
			b.text = m.syntax.withNumber(b.text, strconv.Itoa(old.number))
		}
	}
}

// readNumber sets the number and the list of b, if it is a numbered item. Its elder siblings must have theirs.
func (m *merger) readNumber(b *block) {
	written := m.syntax.numberOf(b)
	if written == "" || written[0] == '0' {
		return
	}
	b.number, _ = strconv.Atoi(written) // one that is too large does not count up
	b.list = &numberedList{countsUp: b.number == 1}
	if b.elder != nil && b.elder.list != nil {
		b.list = b.elder.list
		b.list.countsUp = b.list.countsUp && b.number == b.elder.number+1
	}
}

// isCounted reports whether each side that has the block has it in a list that counts up.
func (n *node) isCounted() bool {
	return !slices.ContainsFunc(n.in[:base], func(b *block) bool { return b != nil && (b.list == nil || !b.list.countsUp) })
}

// numberer numbers the items of a result, from its top down.
type numberer struct {
	*merger
	favored side
	open    []openList // the outermost first
}

// openList is a numbered list that the next block may continue.
type openList struct{ level, last int }

// text returns the merged text of the next block, with its number.
//
// A list that counts up on both sides does so in the result. But it is left alone in a conflict, whose versions would
// otherwise differ in every later line, and where one more digit would push the item's words past those of its children.
func (r *numberer) text(b *block) string {
	text := b.node.text(r.favored)
	counted := r.closeLists(b.level) + 1
	written := r.versionWithNumber(b.node)
	if written == nil || written.list == nil {
		return text
	}
	number := written.number
	if b.node.isCounted() {
		losesChildren := len(strconv.Itoa(counted)) > len(strconv.Itoa(number)) && slices.ContainsFunc(b.node.in[:], hasChildren)
		if len(r.findings) == 0 && !losesChildren {
			number = counted
		}
		text = r.syntax.withNumber(text, strconv.Itoa(number))
	}
	r.open = append(r.open, openList{b.level, number})
	return text
}

// closeLists ends the lists at a level and below it. It returns the last number of the one at that level, or 0.
func (r *numberer) closeLists(level int) (last int) {
	for n := len(r.open); n > 0 && r.open[n-1].level+1 >= level; n-- { // one stray space makes no sublist
		if r.open[n-1].level <= level+1 {
			last = r.open[n-1].last
		}
		r.open = r.open[:n-1]
	}
	return last
}

// versionWithNumber returns the version of a block whose number counts.
func (r *numberer) versionWithNumber(n *node) *block {
	a, b, old := n.in[sideA], n.in[sideB], n.in[base]
	switch {
	case n.contested:
		return n.in[r.favored]
	case a == nil, b != nil && old != nil && a.number == old.number:
		return b
	}
	return a
}

func hasChildren(b *block) bool { return b != nil && b.end > b.at+1 }
