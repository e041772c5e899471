package search

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api/filesearch"
)

// An attached document may have thousands of pages. So its excerpt is not sought in its text: the positions in the
// index tell which passage to read. For that, its field Shown has the number of words in each passage.

// foldPassages returns the fields Text and Shown of a document.
func foldPassages(passages []string) (foldedText string, lengths []byte) {
	all := []string{everyPage}
	for _, passage := range passages {
		terms := folded(passage)
		all = append(all, terms)
		count := uint64(0)
		for range strings.FieldsSeq(terms) {
			count++
		}
		lengths = binary.AppendUvarint(lengths, count)
	}
	return strings.Join(all, " "), lengths
}

// passageEnds returns the position of the last word in each passage of doc.
func (r *reader) passageEnds(doc int) (ends []uint64) {
	lengths := r.packedShown(doc)
	end := uint64(1) // the position of everyPage
	for {
		length, size := binary.Uvarint(lengths)
		if size <= 0 {
			return ends
		}
		end += length
		ends = append(ends, end)
		lengths = lengths[size:]
	}
}

// leaders matches the lines of dots in tables of contents and forms.
var leaders = regexp.MustCompile(`([._] ?){5,}…? ?`)

// matchOf returns the excerpt of doc that shows the most of what m marks.
func (r *reader) matchOf(doc int, m marker, from filesearch.Source) filesearch.Match {
	key, ends := r.names[doc], r.passageEnds(doc)
	number, isKnown := r.bestPassage(doc, m, ends)
	if !isKnown && m.wanted != 0 && !r.marksName(doc, m) {
		number = r.scanPassages(key, len(ends), m, from)
	}
	text := from.Passage(key, number)
	best := m.snippet(text)
	if isKnown && !best.found() && number+1 < len(ends) { // a phrase goes on in the next passage
		best = m.snippet(text + "\n" + from.Passage(key, number+1))
	}
	return filesearch.Match{Key: key, Passage: number, Snippet: leaders.ReplaceAllString(best.html, "… ")}
}

// evidence is what a passage has of a query.
type evidence struct {
	parts, typed uint64 // a bit for each part that it has in any form, and as it was typed
	count        int    // of all places, so that a chapter beats the table of contents
}

func (e evidence) compare(other evidence) int {
	return cmp.Or(
		cmp.Compare(bits.OnesCount64(e.parts), bits.OnesCount64(other.parts)),
		cmp.Compare(bits.OnesCount64(e.typed), bits.OnesCount64(other.typed)),
		cmp.Compare(e.count, other.count),
	)
}

// bestPassage returns the first passage of doc with the best evidence, and false if none has any.
func (r *reader) bestPassage(doc int, m marker, ends []uint64) (best int, found bool) {
	all := make([]evidence, len(ends))
	for _, wanted := range m.wantedRuns() {
		isTyped := slices.ContainsFunc(m.parts, func(p part) bool { return slices.Equal(p.terms, wanted.terms) })
		for _, last := range r.endsIn(doc, fieldText, wanted.terms) {
			first := last + 1 - uint64(len(wanted.terms))
			number, _ := slices.BinarySearch(ends, first)
			e := &all[number]
			e.parts |= wanted.bit
			e.count++
			if isTyped {
				e.typed |= wanted.bit
			}
		}
	}
	most := slices.MaxFunc(all, evidence.compare)
	return slices.Index(all, most), most.count > 0
}

// marksName reports whether the name of doc explains why it was found.
func (r *reader) marksName(doc int, m marker) bool {
	return slices.ContainsFunc(m.wantedRuns(), func(wanted run) bool { return len(r.endsIn(doc, fieldName, wanted.terms)) > 0 })
}

// scanPassages returns the first of count passages that has a word of the query inside a longer one, or 0. The index
// has no positions for those.
func (r *reader) scanPassages(key string, count int, m marker, from filesearch.Source) int {
	m.inLonger = true
	for number := 0; number < count && r.ok(r.ctx.Err()); number++ {
		if _, found := m.bestStart(from.Passage(key, number)); found {
			return number
		}
	}
	return 0
}

// wantedRuns returns the words and phrases that a snippet should show.
func (m *marker) wantedRuns() (all []run) {
	for word, part := range m.marks {
		if bit := uint64(1) << part; m.wanted&bit != 0 {
			all = append(all, run{[]string{word}, bit})
		}
	}
	for _, runs := range m.runs {
		all = append(all, runs...)
	}
	return all
}

// endsIn returns the positions in a field of doc at which terms end, one after the other. The next call overwrites them.
func (r *reader) endsIn(doc int, field string, terms []string) []uint64 {
	at, number := r.segmentOf(doc)
	dictionaries := r.dictionariesOf(field)
	cursors := r.cursorsFor(terms)
	if r.err != nil || !r.start(cursors, terms, dictionaries[at]) {
		return nil
	}
	for i := range cursors {
		c := &cursors[i]
		c.located = c.list.Iterator(true, true, true, c.located)
		p, err := c.located.Advance(number)
		if !r.ok(err) || p == nil || p.Number() != number {
			return nil
		}
		c.at = p
	}
	count := r.countPhrases(cursors)
	return r.ends[:count]
}
