package blockmerge

import (
	"slices"
	"strings"
)

// pathID is equal for blocks that have the same text, and whose ancestors have too.
type pathID int32

// pathTable numbers the blocks of several versions of a page alike. The zero value is ready to use.
type pathTable struct{ known map[step]pathID }

type step struct {
	parent pathID
	text   string
}

func (p *pathTable) of(parent pathID, text string) pathID {
	path := p.known[step{parent, text}]
	if path == 0 {
		path = pathID(len(p.known) + 1)
		p.known[step{parent, text}] = path
	}
	return path
}

// cut is [syntax.cut] with paths.
func (p *pathTable) cut(x syntax, text string) []*block {
	blocks := x.cut(withLineEnd(text))
	if p.known == nil {
		p.known = make(map[step]pathID, len(blocks))
	}
	for _, b := range blocks {
		b.path = p.of(b.parent.path, b.text)
	}
	return blocks
}

// outline returns the blocks of a text, with those of containers in their place.
func (p *pathTable) outline(x syntax, text string, within pathID) (all []*block) {
	for _, b := range p.cut(x, text) {
		if b.text == "" {
			b.path = within
			continue
		}
		parts, isContainer := x.open(b)
		switch {
		case isContainer:
			b.path = p.of(b.parent.path, parts.first+parts.last)
			all = append(all, p.outline(parts.syntax, parts.body, b.path)...)
			if b.kind == quotation { // only blank lines tell one from two
				continue
			}
		case b.kind == plain && isMarkup(b.content):
			b.path = p.of(within, b.text)
		case x.numberOf(b) != "": // readers see a list counted from its first number
			b.path = p.of(b.parent.path, x.withNumber(b.text, "1"))
		case b.kind == row: // padding makes no difference
			b.path = p.of(b.parent.path, strings.Join(strings.Fields(b.text), " "))
		default:
			b.path = p.of(b.parent.path, b.text)
		}
		all = append(all, b)
	}
	return all
}

// difference reports the first block by which a text differs from the right one. Blank lines and the order of siblings
// make no difference.
func difference(text, right string) (_ Finding, differs bool) {
	if text == right {
		return Finding{}, false
	}
	var p pathTable
	got, want := p.outline(syntax{}, text, 0), p.outline(syntax{}, right, 0)
	if b := firstSurplus(got, want); b != nil {
		return Finding{Cause: Unwritten, Text: b.text}, true
	}
	if b := firstSurplus(want, got); b != nil {
		return Finding{Cause: Missing, Text: b.text}, true
	}
	return Finding{}, false
}

// hasSamePlaces reports whether two texts differ only in the order of added lines at one place. Their blank lines there
// must be as many.
func hasSamePlaces(x, y string, added []string) bool {
	isAdded := map[string]bool{"\n": true}
	for line := range strings.Lines(strings.Join(added, "")) {
		isAdded[line] = true
	}
	sortedAtEachPlace := func(text string) []string {
		lines, start := append(slices.Collect(strings.Lines(withLineEnd(text))), ""), 0
		for i, line := range lines {
			if !isAdded[line] {
				slices.Sort(lines[start:i])
				start = i + 1
			}
		}
		return lines
	}
	return slices.Equal(sortedAtEachPlace(x), sortedAtEachPlace(y))
}

// inheritsError reports whether one of some later texts still has a block that a wrong merge has added to the right
// text, or lacks one that it has lost. Further copies of a block count only if asked for.
func inheritsError(wrong, right string, later [2]string, countsCopies bool) bool {
	var p pathTable
	counts := map[pathID][4]int{}
	for i, text := range []string{wrong, right, later[0], later[1]} {
		for _, b := range p.outline(syntax{}, text, 0) {
			n := counts[b.path]
			n[i]++
			counts[b.path] = n
		}
	}
	for _, n := range counts {
		hasSurplus := n[0] > n[1] && max(n[2], n[3]) > n[1] && (countsCopies || n[1] == 0)
		if hasSurplus || n[0] < n[1] && min(n[2], n[3]) < n[1] && (countsCopies || n[0] == 0) {
			return true
		}
	}
	return false
}

// regrouping reports the first paragraph or code of a text whose lines, in any order, are not together in the right one.
// The block before code counts as its part, since it says what the code is for.
func regrouping(text, right string) (_ Finding, differs bool) {
	var p pathTable
	groupsOf := func(text string) (groups []*block) {
		blocks := p.cut(syntax{}, text)
		for _, lines := range paragraphsOf(blocks) {
			groups = append(groups, &block{text: joined(lines), content: lines[0].content})
		}
		for i, b := range blocks {
			if b.kind == fenced {
				groups = append(groups, &block{text: blocks[i-1].text + b.text, content: b.content})
			}
		}
		for _, g := range groups {
			g.path = p.of(0, strings.TrimSpace(strings.Join(slices.Sorted(strings.Lines(g.text)), "")))
		}
		return groups
	}
	if b := firstSurplus(groupsOf(text), groupsOf(right)); b != nil {
		return Finding{Cause: Unwritten, Text: b.text}, true
	}
	return Finding{}, false
}

// firstSurplus prefers a block with words to mere markup.
func firstSurplus(blocks, allowed []*block) (surplus *block) {
	left := make(map[pathID]int, len(allowed))
	for _, b := range allowed {
		left[b.path]++
	}
	for _, b := range blocks {
		left[b.path]--
		if left[b.path] < 0 && (surplus == nil || isMarkup(surplus.content)) {
			surplus = b
		}
	}
	return surplus
}
