package merge

import (
	"regexp"
	"strings"

	"github.com/erwik/erwik/wiki/merge/unicode15"
)

// join merges two additions of whole lines at one place. If one contains the other, it is
// the result. Otherwise the result has both, and their common first lines only once.
func join(a, b string) string {
	switch {
	case hasLines(b, a):
		return b
	case hasLines(a, b):
		return a
	}
	shared := sharedStart(a, b)
	start, a, b := a[:shared], a[shared:], b[shared:]
	if follows(a, b) {
		a, b = b, a
	}
	if isBlank(lastLine(a)) && isBlank(firstLine(b)) {
		b = b[lineSize(b):]
	} else if n := blankStart(b); n > 0 && n == blankStart(a) && isItem(lastLine(a)) && isItem(b[n:]) {
		b = b[n:] // one list, not two
	}
	return start + a + b
}

// follows reports whether a comes after b. An addition without a blank line at its start
// continues the text above, so it comes first. An addition without a blank line at its end
// continues the text below, so it comes last. In all other cases the bytes decide.
func follows(a, b string) bool {
	if x, y := isBlank(firstLine(a)), isBlank(firstLine(b)); x != y {
		return x
	}
	if x, y := isBlank(lastLine(a)), isBlank(lastLine(b)); x != y {
		return y
	}
	return a > b
}

// hasLines reports whether text contains part as whole lines.
func hasLines(text, part string) bool {
	return strings.HasPrefix(text, part) || strings.Contains(text, "\n"+part)
}

// sharedStart returns the length of the common first lines of a and b. It leaves out blank
// lines at their end, which belong to the text below, and an unfinished code block.
func sharedStart(a, b string) int {
	shared, code := 0, false
	for at := 0; at < len(a); {
		line := firstLine(a[at:])
		if !strings.HasPrefix(b[at:], line) {
			break
		}
		at += len(line)
		if mark := strings.TrimLeft(line, " >-*+"); strings.HasPrefix(mark, "```") || strings.HasPrefix(mark, "~~~") {
			code = !code
		}
		if !code && !isBlank(line) {
			shared = at
		}
	}
	return shared
}

// blankStart returns the length of the blank lines that text begins with.
func blankStart(text string) int {
	at := 0
	for at < len(text) && isBlank(firstLine(text[at:])) {
		at += lineSize(text[at:])
	}
	return at
}

func firstLine(text string) string { return text[:lineSize(text)] }

func lastLine(text string) string {
	return text[strings.LastIndexByte(strings.TrimSuffix(text, "\n"), '\n')+1:]
}

func isBlank(text string) bool { return strings.TrimLeftFunc(text, unicode15.IsSpace) == "" }

var item = regexp.MustCompile(`^[ \t]*([-*+]|\d+[.)])\s`)

// isItem reports whether a text begins with an item of a list.
func isItem(text string) bool { return item.MatchString(text) }
