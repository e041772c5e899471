package mergecheck

import (
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/wiki/internal/worddiff"
)

// surplusWords finds what a crossed merge has doubled or brought back. If two nodes unite the same insertions in
// different orders, these look moved, and the merge rules keep a moved line at its new place whatever the other side did.
func (m Merge) surplusWords() []finding {
	if !m.Crossed {
		return nil
	}
	base, a, b, result := wordCounts(m.Base), wordCounts(m.A), wordCounts(m.B), wordCounts(m.Result)
	isDoubled := func(word string) bool {
		return result[word] > max(a[word], b[word], a[word]+b[word]-base[word])
	}
	isBack := func(word string) bool {
		return result[word] > 0 && min(a[word], b[word]) == 0 && max(a[word], b[word]) <= base[word]
	}
	var found []finding
	if line := lineWith(m.Result, isDoubled); line != "" {
		found = append(found, finding{warning: "nodes have merged edits in different orders, and words of this line stand twice: " + quote(line)})
	}
	if line := lineWith(m.Result, isBack); line != "" {
		found = append(found, finding{warning: "nodes have merged edits in different orders, and removed words are back in this line: " + quote(line)})
	}
	return found
}

func wordCounts(text string) map[string]int {
	counts := map[string]int{}
	for _, token := range worddiff.Split(text) {
		if strings.ContainsFunc(token, unicode.IsLetter) {
			counts[token]++
		}
	}
	return counts
}

// lineWith returns the line that has the most such words, or "".
func lineWith(text string, isWanted func(word string) bool) string {
	best, most := "", 0
	for line := range strings.Lines(text) {
		words := slices.DeleteFunc(worddiff.Split(line), func(word string) bool { return !isWanted(word) })
		if len(words) > most {
			best, most = line, len(words)
		}
	}
	return best
}
