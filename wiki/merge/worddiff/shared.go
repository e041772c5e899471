package worddiff

import (
	"context"
	"slices"
	"unicode"
	"unicode/utf8"
)

// From these weights on, equal words are no coincidence: four words with which two lines begin, or eight anywhere. A
// character of a script without spaces counts as half a word.
const certainAtStart, certainAnywhere = 8, 16

// certainAtSeam is the same for words with which one insertion ends and the other begins: two are enough.
const certainAtSeam = 4

// run is tokens that two insertions have in common, with their places in each.
type run struct{ a, b, length int }

// sharedRuns finds the text that was typed once, and has reached both insertions. In doubt it leaves a run out, so
// that its words are kept twice rather than lost.
func sharedRuns(ctx context.Context, a, b []string, beginsLine bool) ([]run, error) {
	kept, err := Align(ctx, a, b)
	if err != nil {
		return nil, err
	}
	var runs []run
	for inB, inA := range kept {
		last := len(runs) - 1
		switch {
		case inA < 0:
		case last >= 0 && runs[last].a+runs[last].length == inA && runs[last].b+runs[last].length == inB:
			runs[last].length++
		default:
			runs = append(runs, run{a: inA, b: inB, length: 1})
		}
	}
	matched := 0
	for _, r := range runs {
		matched += weightOf(a[r.a : r.a+r.length])
	}
	if matched == min(weightOf(a), weightOf(b)) { // one insertion has all words of the other
		return slices.DeleteFunc(runs, func(r run) bool { return weightOf(a[r.a:r.a+r.length]) == 0 }), nil
	}
	var shared []run
	for _, r := range runs {
		if r, isShared := r.withoutCoincidence(a, b, beginsLine); isShared {
			shared = append(shared, r)
		}
	}
	return shared, nil
}

// withoutCoincidence returns the part of a run that is taken for shared. It doubts only the parts of lines at its ends.
func (r run) withoutCoincidence(a, b []string, beginsLine bool) (run, bool) {
	if r.isSeam(a, b) && weightOf(a[r.a:r.a+r.length]) >= certainAtSeam {
		return r, true
	}
	continuesBase := r.a == 0 && r.b == 0 && !beginsLine
	startsLine := startsLineAt(a, r.a) && startsLineAt(b, r.b)
	firstLine := lineEnd(a[r.a : r.a+r.length])
	if !continuesBase && !startsLine && weightOf(a[r.a:r.a+firstLine]) < certainAnywhere {
		r = run{a: r.a + firstLine, b: r.b + firstLine, length: r.length - firstLine}
	}

	// Two new lines may begin alike, as all items of a list do.
	tokens, restOfA, restOfB := a[r.a:r.a+r.length], a[r.a+r.length:], b[r.b+r.length:]
	lastLine := len(tokens)
	for lastLine > 0 && tokens[lastLine-1] != "\n" {
		lastLine--
	}
	isNewLine := lastLine > 0 || startsLine
	endsLine := lineEnd(restOfA) == 0 || lineEnd(restOfB) == 0 || isCutWord(restOfA, restOfB)
	if isNewLine && !endsLine && weightOf(tokens[lastLine:]) < certainAtStart {
		r.length = max(0, lastLine-1)
	}
	return r, weightOf(tokens[:r.length]) > 0
}

// isSeam reports whether a run has the last words of one insertion, and the first of the other.
func (r run) isSeam(a, b []string) bool {
	isBlank := func(tokens []string) bool { return !slices.ContainsFunc(tokens, IsWord) }
	return isBlank(a[r.a+r.length:]) && isBlank(b[:r.b]) || isBlank(b[r.b+r.length:]) && isBlank(a[:r.a])
}

func isCutWord(a, b []string) bool {
	return len(a) > 0 && len(b) > 0 && (isUnfinished(a, b[0]) || isUnfinished(b, a[0]))
}

func startsLineAt(tokens []string, at int) bool { return at == 0 || tokens[at-1] == "\n" }

// weightOf ignores signs such as the dash of a list item.
func weightOf(tokens []string) (weight int) {
	for _, token := range tokens {
		first, _ := utf8.DecodeRuneInString(token)
		switch {
		case !slices.ContainsFunc([]rune(token), isLetterOrDigit):
		case IsUnspaced(first):
			weight++
		default:
			weight += 2
		}
	}
	return weight
}

func isLetterOrDigit(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
