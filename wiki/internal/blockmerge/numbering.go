package blockmerge

import (
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/internal/mdline"
)

// Whoever adds or removes a step numbers the rest anew. That is no change of those steps, so a merge gives them their
// old numbers back, and numbers the result when it writes it.

// numberedList is the numbering of one list in one text.
type numberedList struct {
	start    int
	countsUp bool // each number is one more than the last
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

// setNumbersAside notes how each text numbers its lists, and gives each matched item the number that it has in the base.
func (m *merger) setNumbersAside() {
	for _, s := range []side{base, sideA, sideB} {
		for _, b := range m.blocks[s] {
			written := m.syntax.numberOf(b)
			number, err := strconv.ParseInt(written, 10, 30)
			if err != nil || written != strconv.FormatInt(number, 10) { // such as "01"
				continue
			}
			b.number = int(number)
			b.list = &numberedList{start: b.number, countsUp: true}
			if b.elder != nil && b.elder.list != nil {
				b.list = b.elder.list
				b.list.countsUp = b.list.countsUp && b.number == b.elder.number+1
			}
			if old := b.in(base); old != nil && old.list != nil {
				b.text = m.syntax.withNumber(b.text, strconv.Itoa(old.number))
			}
		}
	}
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
	last, continues := r.closeLists(b.level)
	written := r.versionWithNumber(b.node)
	if written == nil || written.list == nil {
		return text
	}
	counted := written.list.start
	if continues {
		counted = last + 1
	}
	number := written.number
	losesChildren := len(strconv.Itoa(counted)) > len(strconv.Itoa(number)) && slices.ContainsFunc(b.node.in[:], hasChildren)
	if len(r.findings) == 0 && !slices.ContainsFunc(b.node.in[:base], isNumberedFreely) && !losesChildren {
		number = counted
	}
	r.open = append(r.open, openList{b.level, number})
	return r.syntax.withNumber(text, strconv.Itoa(number))
}

// closeLists ends the lists at a level and below it. It returns the last number of the outermost of them.
func (r *numberer) closeLists(level int) (last int, found bool) {
	for n := len(r.open); n > 0 && r.open[n-1].level+1 >= level; n-- { // one stray space makes no sublist
		last, found = r.open[n-1].last, r.open[n-1].level <= level+1
		r.open = r.open[:n-1]
	}
	return last, found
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

func isNumberedFreely(b *block) bool { return b != nil && b.list != nil && !b.list.countsUp }
