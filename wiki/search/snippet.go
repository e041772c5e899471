package search

import (
	"html"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	wordsBefore = 6  // of the first found word
	wordsShown  = 28 // in a snippet
	maxPlaces   = 64 // found words of a page, among which the best stretch is chosen
)

// marker finds the words of a query in the text of a result.
type marker struct {
	query
	marks    map[string]int // folded words, with the number of their part
	initials [256]bool      // first bytes of those, as a text may spell them
	wanted   uint64         // a bit for each part that a snippet should show
	inLonger bool           // words that contain a word of the query count
}

func newMarker(q query, marks map[string]int) marker {
	m := marker{query: q, marks: marks}
	for word, part := range marks {
		m.initials[word[0]], m.initials[word[0]&^' '] = true, true // with its capital
		if p := q.parts[part]; !p.filler && !p.not {
			m.wanted |= 1 << part
		}
	}
	return m
}

// partOf returns the bit of the part that a word matches, or 0.
func (m *marker) partOf(word string) uint64 {
	if !m.inLonger && word[0] < utf8.RuneSelf && !m.initials[word[0]] {
		return 0
	}
	word = fold(word)
	number, found := m.marks[word]
	if !found && m.inLonger {
		number = slices.IndexFunc(m.parts, func(p part) bool { return p.isWord() && !p.filler && strings.Contains(word, p.terms[0]) })
		found = number >= 0
	}
	if !found || m.parts[number].filler {
		return 0
	}
	return 1 << number
}

// bestStart returns where the first stretch with the most parts of the query begins, in bytes.
func (m *marker) bestStart(text string) (start int, found bool) {
	type place struct {
		word, start int
		part        uint64
	}
	var near []place
	var starts [wordsBefore + 1]int // of the last words
	i, most, places := -1, 0, 0
	for w := range words(text) {
		i++
		starts[i%len(starts)] = w.from
		p := place{word: i, part: m.partOf(text[w.from:w.to]) & m.wanted}
		if p.part == 0 {
			continue
		}
		if i > 2*wordsBefore {
			p.start = starts[(i+1)%len(starts)]
		}
		near = append(slices.DeleteFunc(near, func(old place) bool { return i-old.word >= wordsShown-2*wordsBefore }), p)
		var parts uint64
		for _, p := range near {
			parts |= p.part
		}
		if count := bits.OnesCount64(parts); count > most {
			start, most = near[0].start, count
		}
		if places++; parts == m.wanted || places == maxPlaces {
			break
		}
	}
	return start, most > 0
}

// snippet returns the best stretch of a text as HTML.
func (m marker) snippet(text string) string {
	start, found := m.bestStart(text)
	if !found && m.wanted != 0 {
		m.inLonger = true
		start, _ = m.bestStart(text)
	}
	var b strings.Builder
	if text = text[start:]; start > 0 {
		b.WriteString("… ")
	}
	shown, last := 0, 0
	for w := range words(text) {
		if shown++; shown > wordsShown {
			b.WriteString(" …")
			last = len(text)
			break
		}
		word := clipped(text[w.from:w.to])
		if m.partOf(text[w.from:w.to]) != 0 {
			word = "<mark>" + word + "</mark>"
		}
		b.WriteString(clipped(text[last:w.from]) + word)
		last = w.to
	}
	b.WriteString(clipped(text[last:]))
	return strings.Join(strings.Fields(b.String()), " ")
}

// clipped returns the HTML of a word or of a gap between words, shortened if it is very long.
func clipped(text string) string {
	if len(text) > 2*maxWord {
		text = strings.ToValidUTF8(text[:2*maxWord], "") + "…"
	}
	return html.EscapeString(text)
}
