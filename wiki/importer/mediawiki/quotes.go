package mediawiki

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// quotes matches apostrophes that format: two for slanted text, three for bold, and five for both.
var quotes = lazyregexp.New(`''+`)

// quoteRun is a run of apostrophes, and the text since the previous one.
type quoteRun struct {
	before string
	length int // 2, 3 or 5
}

// formats replaces the apostrophes that format a line by tokens. Formats end with their line.
func (c *conversion) formats(line string) string {
	runs, rest := quoteRuns(line)
	if len(runs) == 0 {
		return line
	}
	var b strings.Builder
	open := "" // the names of elements, the outer one first
	for i, run := range runs {
		var next string
		switch {
		case run.length == 2:
			next = toggle(open, "i")
		case run.length == 3:
			next = toggle(open, "b")
		case i+1 < len(runs) && runs[i+1].length == 3: // what ends first lies within
			next = toggle(toggle(open, "i"), "b")
		default:
			next = toggle(toggle(open, "b"), "i")
		}
		b.WriteString(run.before + c.d.Inline(transition(open, next), ""))
		open = next
	}
	return b.String() + rest + c.d.Inline(transition(open, ""), "")
}

func toggle(open, name string) string {
	if strings.Contains(open, name) {
		return strings.ReplaceAll(open, name, "")
	}
	return open + name
}

// transition returns the tags that lead from some open elements to others.
func transition(from, to string) (tags string) {
	for !strings.HasPrefix(to, from) {
		tags += "</" + from[len(from)-1:] + ">"
		from = from[:len(from)-1]
	}
	for _, name := range to[len(from):] {
		tags += "<" + string(name) + ">"
	}
	return tags
}

// quoteRuns splits a line. As in MediaWiki, the first apostrophes of a run are text if it is too long, or if
// otherwise both formats would stay open.
func quoteRuns(line string) (runs []quoteRun, rest string) {
	at := 0
	slanted, bold := false, false
	for _, found := range quotes.FindAllStringIndex(line, -1) {
		length := min(found[1]-found[0], 5)
		if length == 4 {
			length = 3
		}
		runs = append(runs, quoteRun{line[at : found[1]-length], length})
		at = found[1]
		slanted = slanted != (length != 3)
		bold = bold != (length != 2)
	}
	if slanted && bold {
		splitApostrophe(runs)
	}
	return runs, line[at:]
}

// beforeApostrophe matches the text that one follows, the most likely first: a single letter, a word, anything.
var beforeApostrophe = []*lazyregexp.Regexp{lazyregexp.New(` \S$`), lazyregexp.New(`\S$`), lazyregexp.New(``)}

func splitApostrophe(runs []quoteRun) {
	for _, before := range beforeApostrophe {
		at := slices.IndexFunc(runs, func(r quoteRun) bool { return r.length == 3 && before.MatchString(r.before) })
		if at >= 0 {
			runs[at] = quoteRun{runs[at].before + "'", 2}
			return
		}
	}
}
