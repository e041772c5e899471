package mergecheck

import "strings"

// mayRepeat is a quick look at the changed lines alone. If it is false, no insertion is repeated. So most merges
// never cut whole pages into sentences.
func (m Merge) mayRepeat() bool {
	a := wordingsOf(sentencesOf(changedLines(m.Base, m.A)))
	b := wordingsOf(sentencesOf(changedLines(m.Base, m.B)))
	left := maxComparisons
	for _, x := range a {
		for _, y := range b {
			left -= 1 + len(x.words)
			if left < 0 || likenessOf(false).holds(x, y) { // it holds wherever that of items does
				return true
			}
		}
	}
	return false
}

// changedLines returns at least those lines of a side that the base lacks.
func changedLines(base, side string) string {
	base, side = withoutCommonEnds(base, side)
	old := lineSet(base)
	var changed strings.Builder
	for line := range strings.SplitSeq(side, "\n") {
		if !old[line] {
			changed.WriteString(line + "\n")
		}
	}
	return changed.String()
}

// withoutCommonEnds takes off the whole lines with which both texts begin and end.
func withoutCommonEnds(a, b string) (restA, restB string) {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	start := strings.LastIndexByte(a[:same], '\n') + 1
	a, b = a[start:], b[start:]
	same = 0
	for same < min(len(a), len(b)) && a[len(a)-1-same] == b[len(b)-1-same] {
		same++
	}
	_, end, _ := strings.Cut(a[len(a)-same:], "\n")
	return a[:len(a)-len(end)], b[:len(b)-len(end)]
}
