package proposal

import (
	"regexp"
	"slices"
	"strings"
)

var (
	headingStart    = regexp.MustCompile(`^(#{1,6})\s`)
	itemStart       = regexp.MustCompile(`^[ \t]*([-*+]|[0-9]+[.)])\s`)
	fenceStart      = regexp.MustCompile("^[ \t>*+0-9.)-]*(?:(```+)[^`]*|(~~~+).*\n|(\\$\\$)\\s*)$")
	definitionStart = regexp.MustCompile(`^\[[^\]]+\]:`)
)

// textLevel is the level of a line that is neither a heading nor indented.
const textLevel = 7

// lineID is equal for the same line in all revisions of a page. Zero stands for none.
type lineID int

// identity tells lines apart. The same words under two headings, or below two items, are two lines.
type identity struct {
	parent lineID
	name   string
	repeat int // how many such lines come before it
}

// lineIDs numbers the lines of one page.
type lineIDs map[identity]lineID

func (ids lineIDs) of(line identity) lineID {
	if ids[line] == 0 {
		ids[line] = lineID(len(ids) + 1)
	}
	return ids[line]
}

// line is a line that is not blank, or a whole fenced block, or the front matter.
type line struct {
	text   string
	gap    string // the blank lines before it
	name   string // the text, or the label of what a page can have only once
	level  int    // a line belongs to the last one with a lower level
	isItem bool

	group  lineID // shared with its repeats
	id     lineID
	parent lineID
	intro  lineID // the line before it, or before its list
}

func (l line) isHeading() bool { return l.level < textLevel }

// split cuts a text into lines, which have no IDs yet.
func split(text string) (lines []line) {
	rest := slices.Collect(strings.Lines(strings.TrimRight(text, "\n") + "\n"))
	if length := frontMatterLength(rest); length > 0 {
		lines = append(lines, line{text: strings.Join(rest[:length], ""), name: "front matter", level: textLevel})
		rest = rest[length:]
	}
	for {
		start := slices.IndexFunc(rest, func(s string) bool { return strings.TrimSpace(s) != "" })
		if start < 0 {
			return lines
		}
		end := start + blockLength(rest[start:])
		lines = append(lines, newLine(strings.Join(rest[:start], ""), strings.Join(rest[start:end], "")))
		rest = rest[end:]
	}
}

func newLine(gap, text string) line {
	indent := len(text) - len(strings.TrimLeft(text, " \t"))
	l := line{text: text, gap: gap, name: text, level: textLevel + indent, isItem: itemStart.MatchString(text)}
	if heading := headingStart.FindStringSubmatch(text); heading != nil {
		l.level = len(heading[1])
	}
	if label := definitionStart.FindString(text); label != "" {
		l.name = strings.ToLower(label)
	}
	return l
}

func frontMatterLength(lines []string) int {
	end := slices.Index(lines[1:], "---\n")
	if lines[0] != "---\n" || end < 0 {
		return 0
	}
	return end + 2
}

// blockLength returns the length of the fenced block with which the lines begin, or else 1.
func blockLength(lines []string) int {
	match := fenceStart.FindStringSubmatch(lines[0])
	if match == nil {
		return 1
	}
	fence := strings.Join(match[1:], "")
	for i := 1; i < len(lines); i++ {
		bare := strings.Trim(lines[i], " \t\n>")
		if len(bare) >= len(fence) && strings.Trim(bare, fence[:1]) == "" {
			return i + 1
		}
	}
	return len(lines)
}

// outline is a text whose lines have IDs.
type outline struct {
	lines []line
	index map[lineID]int // by id
	count map[lineID]int // by group
}

func (o *outline) has(id lineID) bool {
	_, found := o.index[id]
	return found
}

// outline numbers lines. A group that is in most keeps only that many lines; what belongs to a dropped line goes
// to the last one that is kept.
func (ids lineIDs) outline(lines []line, most map[lineID]int) *outline {
	o := &outline{index: map[lineID]int{}, count: map[lineID]int{}}
	open := []line{{}}
	var previous, beforeList lineID
	for _, l := range lines {
		for open[len(open)-1].level >= l.level {
			open = open[:len(open)-1]
		}
		parent := open[len(open)-1]
		l.parent = parent.id
		l.group = ids.of(identity{parent: parent.group, name: l.name})
		limit, isLimited := most[l.group]
		isKept := !isLimited || o.count[l.group] < limit
		if isKept {
			o.count[l.group]++
		}
		l.id = ids.of(identity{parent: parent.group, name: l.name, repeat: o.count[l.group] - 1})
		open = append(open, l)
		if !isKept {
			continue
		}
		switch {
		case l.isItem || l.level > textLevel:
			l.intro = beforeList
		case l.isHeading():
			beforeList = l.id
		default:
			l.intro = previous
			beforeList = l.id
		}
		previous = l.id
		o.index[l.id] = len(o.lines)
		o.lines = append(o.lines, l)
	}
	return o
}

// rearranges reports whether an edit has moved lines, or removed blank lines between them.
func rearranges(before, after *outline) bool {
	last := -1
	for i, l := range after.lines {
		if before.count[l.group] != 1 || after.count[l.group] != 1 {
			continue
		}
		at := before.index[l.id]
		if at < last {
			return true
		}
		followsSame := i > 0 && at > 0 && after.lines[i-1].id == before.lines[at-1].id
		if followsSame && len(l.gap) < len(before.lines[at].gap) {
			return true
		}
		last = at
	}
	return false
}
