package merge

import (
	"strings"
)

// The length of a conflict marker, in characters: git's, or more if a text has such
// lines itself.
const (
	minMarker = 7
	maxMarker = 40
)

// MarkerSize returns a length of conflict markers that no line of the texts looks like.
func MarkerSize(texts ...string) int {
	all := strings.Join(texts, "\n")
	size := minMarker
	for size < maxMarker && MarkerLine(all, size) > 0 {
		size++
	}
	return size
}

// MarkerLine returns the number of the first line, counted from 1, that is a conflict
// marker of this length, or 0.
func MarkerLine(text string, size int) int {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if len(line) < size || !strings.ContainsRune("<=>", rune(line[0])) {
			continue
		}
		rest := strings.TrimLeft(line, line[:1])
		if len(line)-len(rest) == size && (isBlank(rest) || rest[0] == ' ') {
			return number
		}
	}
	return 0
}

// WithMarkers returns the merge as one text in which each conflict stands between markers
// like git's, of this length.
func (r Result) WithMarkers(nameA, nameB string, size int) string {
	var b strings.Builder
	for _, c := range r.Sections {
		if c.Conflict {
			b.WriteString(strings.Repeat("<", size) + " " + nameA + "\n" + c.A)
			b.WriteString(strings.Repeat("=", size) + "\n" + c.B)
			b.WriteString(strings.Repeat(">", size) + " " + nameB + "\n")
		}
		b.WriteString(c.Text)
	}
	return b.String()
}
