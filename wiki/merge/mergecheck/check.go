// Package mergecheck looks at a clean merge for signs that it means something else than either side did. It never
// changes a merge: all nodes must compute the same text, whatever their release.
//
// Its findings depend only on the texts. Its work is linear in their size, apart from [maxComparisons].
package mergecheck

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/merge/mdline"
)

const (
	// MaxWarnings bounds the warnings of one page.
	MaxWarnings = 10
	// maxQuote is how many characters of the text a warning quotes.
	maxQuote = 60
)

// Merge is a clean three-way merge.
type Merge struct {
	Base, A, B string
	Result     string
}

// span is a range of bytes in a text.
type span struct{ from, to int }

// finding is a doubtful place of a result.
type finding struct {
	warning string
	// a and b are what the sides put there, if one of them should go. Otherwise they are empty.
	a, b span
	// lineA and lineB are the versions of a line to choose from, if the result has neither. Then a and b are that line.
	lineA, lineB string
}

// Warnings describes what is doubtful in a merge, each in a phrase for people.
func Warnings(m Merge) []string {
	var warnings []string
	for _, f := range m.findings() {
		warnings = Add(warnings, f.warning)
	}
	return warnings
}

// Add appends those warnings that a list lacks, as far as there is room.
func Add(list []string, warnings ...string) []string {
	for _, warning := range warnings {
		if len(list) < MaxWarnings && !slices.Contains(list, warning) {
			list = append(list, warning)
		}
	}
	return list
}

// ChangesMeaning reports whether a merge has a worse sign than two like additions, which are both kept.
func ChangesMeaning(m Merge) bool { return !m.isWritten() && len(m.distortions()) > 0 }

// isWritten reports whether somebody has written just the result.
func (m Merge) isWritten() bool { return m.Result == m.A || m.Result == m.B }

func (m Merge) findings() []finding {
	if m.isWritten() {
		return nil
	}
	return append(m.distortions(), m.repeatedInsertions()...)
}

func (m Merge) distortions() []finding {
	return slices.Concat(m.lostProperties(), m.doubleDefinitions(), m.brokenCitations(), m.misfitRows(), m.inventedNumbers())
}

// line is a line of a text, without its line break.
type line struct {
	span
	text   string
	inCode bool // it is a fence, or stands between two
}

// bare returns the line as package mdline takes it.
func (l line) bare() string { return strings.TrimSpace(strings.TrimLeft(l.text, " \t>")) }

func linesOf(text string) []line {
	lines := make([]line, 0, strings.Count(text, "\n")+1)
	at, fence := 0, ""
	for whole := range strings.Lines(text) {
		l := line{text: strings.TrimSuffix(whole, "\n"), inCode: fence != ""}
		l.span = span{at, at + len(l.text)}
		if fence == "" {
			fence = mdline.OpeningFence(l.bare())
			l.inCode = fence != ""
		} else if mdline.ClosesFence(l.bare(), fence) {
			fence = ""
		}
		lines = append(lines, l)
		at += len(whole)
	}
	return lines
}

// Quote returns the beginning of a text, on one line and in quotation marks.
func Quote(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if utf8.RuneCountInString(text) > maxQuote {
		text = string([]rune(text)[:maxQuote]) + "…"
	}
	return "“" + text + "”"
}
