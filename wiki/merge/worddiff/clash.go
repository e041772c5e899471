package worddiff

import (
	"context"
	"slices"
	"strings"
	"unicode"
)

// UnionClashes reports whether the versions have done more than add to a line that both have changed. Their union could then
// have two replacements, as in "50 45 euros", or words in the wrong item. Its only error is that of ctx.
func UnionClashes(ctx context.Context, t UnionTexts) (bool, error) {
	return t.eitherEdit(ctx, edit.disturbs)
}

// UnionDistorts is narrower than [Clashes]: it reports whether the union does say what nobody wrote.
func UnionDistorts(ctx context.Context, t UnionTexts) (bool, error) {
	return t.eitherEdit(ctx, edit.contradicts)
}

func (t UnionTexts) eitherEdit(ctx context.Context, test func(e, other edit, base []string) bool) (bool, error) {
	base := Split(t.Base)
	a, err := editOf(ctx, base, t.A)
	if err != nil {
		return false, err
	}
	b, err := editOf(ctx, base, t.B)
	if err != nil {
		return false, err
	}
	return test(a, b, base) || test(b, a, base), nil
}

// disturbs reports whether the edit removes or moves a word of a line that another has changed. What both have replaced
// alike does not count.
func (e edit) disturbs(other edit, base []string) bool {
	isAdded := map[string]bool{}
	for _, token := range slices.Concat(e.added...) {
		isAdded[token] = true
	}
	var own, theirs []string    // the words in the place of the token
	var removes, isChanged bool // so far in the line
	for i, token := range base {
		own, theirs = e.inPlaceOf(i, own), other.inPlaceOf(i, theirs)
		if !e.keeps[i] && IsWord(token) && !continues(own, token) {
			isAlike := !other.keeps[i] && slices.Equal(own, theirs) && !isAdded[token]
			removes = removes || !isAlike
		}
		isChanged = isChanged || !other.keeps[i] || len(other.added[i])+len(other.added[i+1]) > 0
		if removes && isChanged {
			return true
		}
		if token == "\n" {
			removes, isChanged = false, false
		}
	}
	return false
}

// contradicts reports whether the edit replaces a word that another replaces differently, or moves away a line that the
// other has written in.
func (e edit) contradicts(other edit, base []string) bool {
	isAdded := map[string]bool{}
	for _, token := range slices.Concat(e.added...) {
		isAdded[token] = true
	}
	var own, theirs []string
	var words, moved int // so far in the line
	isExtended := false
	for i, token := range append(slices.Clip(base), "\n") {
		onLine, _, _ := strings.Cut(strings.Join(other.added[i], ""), "\n")
		isExtended = isExtended || words > 0 && IsWord(onLine)
		if token == "\n" && isExtended && moved == words {
			return true
		}
		if token == "\n" {
			words, moved, isExtended = 0, 0, false
		}
		own, theirs = e.inPlaceOf(i, own), other.inPlaceOf(i, theirs)
		if !strings.ContainsFunc(token, isLetterOrDigit) {
			continue
		}
		words++
		if !e.keeps[i] && isAdded[token] {
			moved++
		}
		bothReplace := !e.keeps[i] && !other.keeps[i] && len(own) > 0 && len(theirs) > 0
		if bothReplace && own[0] != theirs[0] && !continues(own, theirs[0]) && !continues(theirs, own[0]) {
			return true
		}
	}
	return false
}

// inPlaceOf returns the words that replace a token of the base, given those that replace the token before it.
func (e edit) inPlaceOf(i int, before []string) []string {
	if i > 0 && !e.keeps[i-1] {
		return before
	}
	return slices.DeleteFunc(slices.Clone(e.added[i]), func(token string) bool { return !IsWord(token) })
}

// continues reports whether some words only go on with one that was half typed. A longer figure is another figure.
func continues(words []string, word string) bool {
	return len(words) > 0 && strings.HasPrefix(words[0], word) && strings.ContainsFunc(word, unicode.IsLetter)
}
