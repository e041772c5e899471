package search

import (
	"html"
	"iter"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/textfragment"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Lengths in a snippet count a character that stands alone as 1, and any other word as wordWidth.
const (
	wordWidth   = 3
	widthBefore = 6 * wordWidth  // of the first found word
	widthShown  = 28 * wordWidth // in a snippet
	maxPlaces   = 64             // found words of a page, among which the best stretch is chosen
)

// marker finds the words of a query in the text of a result.
type marker struct {
	query
	marks    map[string]int   // folded words, with the number of their part
	runs     map[string][]run // by their first term
	initials [256]bool        // first bytes of both, as a text may spell them
	wanted   uint64           // a bit for each part or piece that a snippet should show
	inLonger bool             // words that contain a word of the query count
}

// run is a phrase, a hyphenated word, or characters that stand alone. Its terms are marked only together, since
// each also occurs in many other places.
type run struct {
	terms []string
	bit   uint64
}

func newMarker(q query, marks map[string]int, phrases ...run) marker {
	m := marker{query: q, marks: make(map[string]int, len(marks)), runs: map[string][]run{}}
	for word, part := range marks {
		if isSpaceless(word) {
			continue
		}
		m.marks[word] = part
		m.addInitial(word)
		if p := q.parts[part]; !p.filler && !p.not {
			m.wanted |= 1 << part
		}
	}
	for _, phrase := range phrases {
		m.addPhrase(phrase)
	}
	next := len(q.parts) // pieces take the free bits, and then share them
	for i, p := range q.parts {
		if p.not || p.filler || p.filter != "" {
			continue
		}
		m.addRun(p.terms, i)
		for _, piece := range p.pieces {
			m.addRun(piece.terms, next%maxQueryParts)
			next++
		}
	}
	return m
}

func (m *marker) addInitial(word string) {
	m.initials[word[0]], m.initials[word[0]&^' '] = true, true // with its capital
}

func (m *marker) addRun(terms []string, number int) {
	if len(terms) > 1 || slices.ContainsFunc(terms, isSpaceless) {
		m.addPhrase(run{terms, 1 << number})
	}
}

func (m *marker) addPhrase(r run) {
	m.runs[r.terms[0]] = append(m.runs[r.terms[0]], r)
	m.addInitial(r.terms[0])
	m.wanted |= r.bit
}

// markedWord is a word of a text.
type markedWord struct {
	span
	width  int
	parts  uint64 // the bits of the parts and pieces that begin here
	marked bool
}

// words yields the words of a text, with what they match.
func (m *marker) words(text string) iter.Seq[markedWord] {
	return func(yield func(markedWord) bool) {
		inRun := 0 // how many more words belong to a run
		for s := range words(text) {
			word := text[s.from:s.to]
			w := markedWord{span: s, width: wordWidth}
			if word[0] >= utf8.RuneSelf && isSpaceless(word) {
				w.width = 1
			}
			if m.inLonger || word[0] >= utf8.RuneSelf || m.initials[word[0]] {
				word = fold(word)
				w.parts = m.partOf(word)
				for _, r := range m.runs[word] {
					if beginsWith(text[s.from:], r.terms) {
						w.parts |= r.bit
						inRun = max(inRun, len(r.terms))
					}
				}
			}
			w.marked = w.parts != 0 || inRun > 0
			inRun--
			if !yield(w) {
				return
			}
		}
	}
}

// beginsWith reports whether the first words of a text are these terms.
func beginsWith(text string, terms []string) bool {
	for w := range words(text) {
		if fold(text[w.from:w.to]) != terms[0] {
			return false
		}
		terms = terms[1:]
		if len(terms) == 0 {
			return true
		}
	}
	return false
}

// partOf returns the bit of the part that a folded word matches, or 0.
func (m *marker) partOf(word string) uint64 {
	number, found := m.marks[word]
	if !found && m.inLonger && !isSpaceless(word) {
		number = slices.IndexFunc(m.parts, func(p part) bool {
			return p.isWord() && !p.filler && len(p.terms) == 1 && strings.Contains(word, p.terms[0])
		})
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
		at, start int // at: the width of the words before it
		parts     uint64
	}
	var near []place
	var starts [widthBefore + wordWidth]int // of the last words, by their width from the beginning
	end, most, places := 0, 0, 0
	for w := range m.words(text) {
		p := place{at: end, parts: w.parts & m.wanted}
		for range w.width {
			starts[end%len(starts)] = w.from
			end++
		}
		if p.parts == 0 {
			continue
		}
		if p.at > 2*widthBefore {
			p.start = starts[(p.at-widthBefore)%len(starts)]
		}
		near = slices.DeleteFunc(near, func(old place) bool { return p.at-old.at >= widthShown-2*widthBefore })
		near = append(near, p)
		var parts uint64
		for _, p := range near {
			parts |= p.parts
		}
		if count := bits.OnesCount64(parts); count > most {
			start, most = near[0].start, count
		}
		places += w.width
		if parts == m.wanted || places >= maxPlaces*wordWidth {
			break
		}
	}
	return start, most > 0
}

// excerpt returns what a result shows of a page, as HTML. That is a part of its text. A line of a diagram, a property or
// the address of a link takes its place only if nothing else explains why the page was found.
//
// address opens the page at that part, or at its top if the title has as much of the query: then the whole page is meant.
func (m marker) excerpt(name page.Name, s shown) (snippet, address string) {
	text, unseen, _ := strings.Cut(s.text, endOfWords)
	best, address := m.snippet(text), markdown.URL(string(name))
	if best.parts&^m.partsIn(name.Title(), s.title) != 0 {
		return best.html, textfragment.Append(address, text, best.first.from, best.first.to)
	}
	if best.found() || m.wanted == 0 || m.snippet(name.Title()+"\n"+s.title).found() {
		return best.html, address
	}
	snippet, most := best.html, 0
	for line := range strings.Lines(unseen) {
		other := m.snippet(line).html
		if marks := strings.Count(other, "<mark>"); marks > most {
			snippet, most = other, marks
		}
	}
	return snippet, address
}

// partsIn returns the bits of the parts and pieces that short texts have.
func (m *marker) partsIn(texts ...string) (parts uint64) {
	for _, text := range texts {
		for w := range m.words(text) {
			parts |= w.parts
		}
	}
	return parts
}

// stretch is a piece of a text that a result shows.
type stretch struct {
	html  string
	parts uint64 // the bits of the wanted parts and pieces that it has
	first span   // the first word with one of them, in the whole text
}

func (s stretch) found() bool { return s.parts != 0 }

// usualSnippet is enough bytes for most snippets, so that their buffer does not grow in steps.
const usualSnippet = 512

// snippet returns the best stretch of a text.
func (m marker) snippet(text string) (best stretch) {
	start, found := m.bestStart(text)
	if !found && m.wanted != 0 {
		m.inLonger = true
		start, _ = m.bestStart(text)
	}
	var b strings.Builder
	b.Grow(usualSnippet)
	if text = text[start:]; start > 0 {
		b.WriteString("… ")
	}
	shown, last, isOpen := 0, 0, false
	for w := range m.words(text) {
		shown += w.width
		if shown > widthShown {
			break
		}
		if !best.found() {
			best.first = span{start + w.from, start + w.to}
		}
		best.parts |= w.parts & m.wanted
		if isOpen && (!w.marked || w.from > last) {
			b.WriteString("</mark>")
			isOpen = false
		}
		b.WriteString(clipped(text[last:w.from]))
		if w.marked && !isOpen {
			b.WriteString("<mark>")
			isOpen = true
		}
		b.WriteString(clipped(text[w.from:w.to]))
		last = w.to
	}
	if isOpen {
		b.WriteString("</mark>")
	}
	if shown > widthShown {
		b.WriteString(" …")
	} else {
		b.WriteString(clipped(text[last:]))
	}
	best.html = strings.Join(strings.Fields(b.String()), " ")
	return best
}

// clipped returns the HTML of a word or of a gap between words, shortened if it is very long.
func clipped(text string) string {
	if len(text) > 2*maxWord {
		text = clip.To(text, 2*maxWord) + "…"
	}
	return html.EscapeString(text)
}
