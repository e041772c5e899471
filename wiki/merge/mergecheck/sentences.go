package mergecheck

import (
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// sentence is a sentence of a line, or what stands there in its place.
type sentence struct {
	span
	text string
	line span
	// stamp is the date or time with which its line begins, as in a log.
	stamp string
	// isItem means that it is in a list, a table or code, where lines are often alike.
	isItem bool
}

// itemStart has one anchor for all alternatives. With one for each, regexp would try every position of a line.
var itemStart = lazyregexp.New(`^([\s>]*([-*+]\s|\d+[.)]\s|[|` + "`" + `\[#]|!\[)|\t| {4})`)

var lineStamp = lazyregexp.New(`^[^\pL\d]*\d+[-/.:]\d+[-/.:\d T]*`)

func sentencesOf(text string) []sentence {
	lines := linesOf(text)
	all := make([]sentence, 0, len(lines))
	for _, l := range lines {
		isItem := l.inCode || itemStart.MatchString(l.text)
		stamp := lineStamp.FindString(l.text)
		for at := 0; at < len(l.text); {
			end := at + sentenceLength(l.text[at:])
			if words := strings.TrimSpace(l.text[at:end]); words != "" {
				all = append(all, sentence{span{l.from + at, l.from + end}, words, l.span, stamp, isItem})
			}
			at = len(l.text) - len(strings.TrimLeft(l.text[end:], " "))
		}
	}
	return all
}

// sentenceLength returns the length of the first sentence of a line. The number of an item is none.
func sentenceLength(text string) int {
	hasLetter := false
	for at, char := range text {
		end := at + utf8.RuneLen(char)
		switch char {
		case '。', '！', '？':
			return end
		case '.', '!', '?':
			if hasLetter && strings.HasPrefix(text[end:], " ") {
				return end
			}
		}
		hasLetter = hasLetter || unicode.IsLetter(char)
	}
	return len(text)
}

// wording is the words of a sentence, in lower case and sorted. In a script without spaces, each two
// neighboring characters stand for a word.
type wording struct {
	words []string
	size  float64 // in words; such a pair counts half
}

func wordingOf(text string) wording {
	var w wording
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !unicode.IsMark(r) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), isSeparator) {
		chars := []rune(word)
		if len(chars) < 3 || !slices.ContainsFunc(chars, isUnspaced) {
			w.words, w.size = append(w.words, word), w.size+1
			continue
		}
		for i := range len(chars) - 1 {
			w.words, w.size = append(w.words, string(chars[i:i+2])), w.size+0.5
		}
	}
	slices.Sort(w.words)
	return w
}

func isUnspaced(r rune) bool {
	return r > unicode.MaxLatin1 && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar)
}

// without counts the words that another wording lacks, and returns the last. It stops at one more than most.
func (w wording) without(other wording, most int) (count int, last string) {
	rest := other.words
	for _, word := range w.words {
		for len(rest) > 0 && rest[0] < word {
			rest = rest[1:]
		}
		if len(rest) > 0 && rest[0] == word {
			rest = rest[1:]
			continue
		}
		count, last = count+1, word
		if count > most {
			break
		}
	}
	return count, last
}

// likeness says when two sentences are versions of one.
type likeness struct {
	shortest float64 // words of a sentence that was extended or corrected
	growth   float64 // how many times as long it may have become
	reworded float64 // words of one in which words were replaced
	share    float64 // of those words, how many stay
}

func likenessOf(isItem bool) likeness {
	if isItem {
		return likeness{shortest: 4, growth: 1.3, reworded: 10, share: 0.9}
	}
	return likeness{shortest: 3, growth: 2, reworded: 6, share: 0.75}
}

func (l likeness) holds(a, b wording) bool {
	if len(a.words) > len(b.words) {
		a, b = b, a
	}
	if a.size < l.shortest || l.growth*float64(len(a.words)) < float64(len(b.words)) {
		return false
	}
	replaceable := 0
	if a.size >= l.reworded {
		replaceable = max(0, len(a.words)-int(math.Ceil(l.share*float64(len(a.words)+len(b.words))/2)))
	}
	own, wordA := a.without(b, max(1, replaceable))
	if own == 1 && replaceable == 0 && len(a.words) == len(b.words) {
		_, wordB := b.without(a, 1)
		return isTypo(wordA, wordB)
	}
	return own <= replaceable
}

// isTypo reports whether two longer words differ by one letter, or by the order of two.
func isTypo(a, b string) bool {
	x, y := []rune(a), []rune(b)
	if min(len(x), len(y)) < 4 || strings.ContainsFunc(a+b, unicode.IsNumber) {
		return false
	}
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	return len(x) <= 1 && len(y) <= 1 || len(x) == 2 && len(y) == 2 && x[0] == y[1] && x[1] == y[0]
}
