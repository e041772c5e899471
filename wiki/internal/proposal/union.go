package proposal

import "strings"

// node is a line of a union, which is a tree so that each line stays below its heading or item.
type node struct {
	line
	firstChild, next *node
}

// union has the lines of several versions. Its root has the ID zero.
type union map[lineID]*node

// add puts in the lines that only this version has, each behind the line that it follows there.
func (u union) add(version *outline, work *budget) error {
	lastChild := map[lineID]*node{}
	for i, l := range version.lines {
		if known := u[l.id]; known != nil {
			if known.parent != l.parent {
				return errNone
			}
			if len(l.gap) > len(known.gap) {
				known.gap = l.gap
			}
			lastChild[l.parent] = known
			continue
		}
		place := &u[l.parent].firstChild
		if previous := lastChild[l.parent]; previous != nil {
			place = &previous.next
		}
		for *place != nil && goesBehind(version, i, (*place).line) {
			if err := work.spend(costOfLine); err != nil {
				return err
			}
			place = &(*place).next
		}
		*place = &node{line: l, next: *place}
		u[l.id] = *place
		lastChild[l.parent] = *place
	}
	return nil
}

// goesBehind reports whether line i of a version belongs behind another, so that it splits no list or section.
func goesBehind(version *outline, i int, other line) bool {
	l := version.lines[i]
	if l.isHeading() || other.isHeading() {
		return other.level > l.level
	}
	return other.gap == "" && version.index[other.id] <= i
}

// separateFirstLines keeps two paragraphs apart that each began a version, and so have no gap of their own.
func (u union) separateFirstLines(versions []*outline) {
	for _, version := range versions {
		if len(version.lines) < 2 {
			continue
		}
		first := u[version.lines[0].id]
		if first != u[0].firstChild && first.gap == "" && !first.isItem {
			first.gap = version.lines[1].gap
		}
	}
}

func (n *node) write(text *strings.Builder) {
	text.WriteString(n.gap)
	text.WriteString(n.text)
	for child := n.firstChild; child != nil; child = child.next {
		child.write(text)
	}
}

// unite returns a text with all lines of the versions.
func unite(versions []*outline, ids lineIDs, work *budget) (string, error) {
	u := union{0: {}}
	for _, version := range versions {
		if err := u.add(version, work); err != nil {
			return "", err
		}
	}
	u.separateFirstLines(versions)
	var text strings.Builder
	u[0].write(&text)

	// A line may have got into an open fence, or below another item.
	result := ids.outline(split(text.String()), nil)
	for id := range u {
		if id != 0 && !result.has(id) {
			return "", errNone
		}
	}
	return text.String(), nil
}
