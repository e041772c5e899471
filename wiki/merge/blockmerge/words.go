package blockmerge

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/merge/worddiff"
)

// word is a run of letters and digits, whatever their case, or one character of Chinese or Japanese.
type word int32

// vocabulary numbers the words of one merge. It reads a block only when asked, since most merges change few.
type vocabulary struct {
	base   []*block
	known  map[string]word
	uses   []int32 // in how many blocks of the base each word is; see weight
	counts []int32 // all zero between calls
}

// of returns the words of a block in their order, and none for nil.
func (v *vocabulary) of(b *block) []word {
	if b == nil {
		return nil
	}
	if b.words != nil {
		return b.words
	}
	b.words = make([]word, 0, len(b.content)/5)
	start := 0
	for at := 0; at <= len(b.content); {
		r, size := utf8.DecodeRuneInString(b.content[at:])
		next := at + max(size, 1)
		isLetter := unicode.IsLetter(r) || unicode.IsDigit(r) || r >= utf8.RuneSelf && unicode.IsMark(r)
		if !isLetter || worddiff.IsUnspaced(r) {
			if start < at {
				b.words = append(b.words, v.number(b.content[start:at]))
			}
			if isLetter {
				b.words = append(b.words, v.number(b.content[at:next]))
			}
			start = next
		}
		at = next
	}
	return b.words
}

func (v *vocabulary) number(text string) word {
	text = strings.ToLower(text)
	w, isKnown := v.known[text]
	if !isKnown {
		w = word(len(v.known))
		v.known[text] = w
		v.counts = append(v.counts, 0)
	}
	return w
}

// rareWeight is the weight of a word that at most one block of the base has.
const rareWeight = 18

// weight says how well a word tells its block from the others.
func (v *vocabulary) weight(w word) int {
	if v.uses == nil {
		v.countUses()
	}
	if int(w) >= len(v.uses) || v.uses[w] < 2 {
		return rareWeight
	}
	return 1 + 3*(rareWeight-1)/(2+int(v.uses[w]))
}

func (v *vocabulary) countUses() {
	for _, b := range v.base {
		v.of(b)
	}
	v.uses = make([]int32, len(v.known))
	lastIn := make([]*block, len(v.known))
	for _, b := range v.base {
		for _, w := range b.words {
			if lastIn[w] != b {
				lastIn[w] = b
				v.uses[w]++
			}
		}
	}
}

func (v *vocabulary) weigh(words []word) (sum int) {
	for _, w := range words {
		sum += v.weight(w)
	}
	return sum
}

// without returns the words that remain when each of the others takes an equal one away.
func (v *vocabulary) without(words, others []word) []word {
	for _, w := range others {
		v.counts[w]++
	}
	rest := slices.DeleteFunc(slices.Clone(words), func(w word) bool {
		if v.counts[w] == 0 {
			return false
		}
		v.counts[w]--
		return true
	})
	for _, w := range others {
		v.counts[w] = 0
	}
	return rest
}

// onlyIn returns the words of b that it lacks in another text.
func (v *vocabulary) onlyIn(b *block, other side) []word {
	return v.without(v.of(b), v.of(b.in(other)))
}
