package pattern

import (
	"slices"
	"strings"
	"unicode"
)

const (
	mask = "•••"
	// maxContext is how many characters a surrounding has on each side.
	maxContext = 24
)

func isLetterOrDigit(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) }

// isUnspaced reports whether nothing shows where a word of a character's script ends. Korean has spaces, but attaches
// its particles to names.
func isUnspaced(r rune) bool {
	return r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan)
}

func continuesWord(r rune) bool { return isLetterOrDigit(r) && !isUnspaced(r) }

// isInWord reports whether a match begins or ends within a word.
func isInWord(content []byte, s span) bool {
	splitsWord := func(at int) bool {
		before, _ := lastCharacter(content[:at])
		after, _ := firstCharacter(content[at:])
		return continuesWord(before) && continuesWord(after)
	}
	return splitsWord(s.from) || splitsWord(s.to)
}

// Occurrence is a match as a preview shows it.
type Occurrence struct {
	// Surrounding is the longer word, or else has the nearest word of the line on each side. The text is masked.
	Surrounding string
	InWord      bool
}

// Occurrences visits all matches, whatever the options are.
func (p *Pattern) Occurrences(content []byte, visit func(Occurrence)) {
	p.With(Options{}).occurrencesIn(window{content: content, end: len(content)}, visit)
}

// occurrencesIn ends each surrounding at the adjacent matches, of which it would otherwise show a part.
func (p *Pattern) occurrencesIn(w window, visit func(Occurrence)) {
	all := slices.Collect(p.spans(w.content, 0))
	for i, s := range all {
		if s.from < w.begin || s.from >= w.end {
			continue
		}
		left, right := 0, len(w.content)
		if i > 0 {
			left = all[i-1].to
		}
		if i+1 < len(all) {
			right = all[i+1].from
		}
		inWord := isInWord(w.content, s)
		before := nearestWord(charactersBefore(w.content[left:s.from]), inWord)
		after := nearestWord(charactersAfter(w.content[s.to:right]), inWord)
		slices.Reverse(before)
		visit(Occurrence{Surrounding: strings.TrimSpace(string(before) + mask + string(after)), InWord: inWord})
	}
}

// charactersBefore returns the last one first.
func charactersBefore(b []byte) (all []rune) {
	for len(b) > 0 && len(all) < maxContext {
		r, size := lastCharacter(b)
		all = append(all, r)
		b = b[:len(b)-size]
	}
	return all
}

func charactersAfter(b []byte) (all []rune) {
	for len(b) > 0 && len(all) < maxContext {
		r, size := firstCharacter(b)
		all = append(all, r)
		b = b[size:]
	}
	return all
}

// nearestWord cuts the characters that lead away from a match behind their first word. In a script without spaces, that
// has two characters.
func nearestWord(characters []rune, begun bool) []rune {
	letters := 0
	for i, r := range characters {
		isLetter := isLetterOrDigit(r)
		if !unicode.IsGraphic(r) || begun && !isLetter || isUnspaced(r) && letters >= 2 {
			return characters[:i]
		}
		if isLetter {
			begun = true
			letters++
		}
	}
	return characters
}
