package search

import (
	"iter"
	"strings"

	index "github.com/blevesearch/bleve_index_api"
	segment "github.com/blevesearch/scorch_segment_api/v2"
)

// field is an indexed field of a document, in place of bleve's text field. That one takes about eight bytes for each
// occurrence of a word. This one gives a word a single location: its first position, and as the location's list of
// numbers the distances to the later ones. [appendPositions] reads them.
type field struct {
	name     string
	options  index.FieldIndexingOptions
	terms    iter.Seq[string]
	expected int // about how many of them differ

	length      int // set by Analyze, like frequencies
	frequencies index.TokenFrequencies
}

// textField is a field whose words have counts and positions. The text is folded.
func textField(name, text string) *field {
	return &field{name: name, options: index.IndexField | index.IncludeTermVectors, terms: strings.FieldsSeq(text), expected: min(len(text)/12, 1000)}
}

// setField is a field that only has a term or lacks it.
func setField(name string, terms iter.Seq[string]) *field {
	return &field{name: name, options: index.IndexField | index.SkipFreqNorm, terms: terms}
}

// occurrences is the memory for one term of a field.
type occurrences struct {
	index.TokenFreq
	location  index.TokenLocation
	locations [1]*index.TokenLocation
	distances [2]uint64 // enough for most terms
}

// begin notes the first position of the term.
func (o *occurrences) begin(position int) {
	o.location = index.TokenLocation{Position: position, ArrayPositions: o.distances[:0], End: position}
	o.locations[0] = &o.location
	o.Locations = o.locations[:]
	o.SetFrequency(1)
}

// addPosition notes a further position of a term. Until Analyze ends, the location's End has the last one.
func addPosition(term *index.TokenFreq, position int) {
	l := term.Locations[0]
	l.ArrayPositions = append(l.ArrayPositions, uint64(position-l.End))
	l.End = position
	term.SetFrequency(term.Frequency() + 1)
}

// appendPositions appends the positions of a term in a text field, in rising order.
func appendPositions(positions []uint64, p segment.Posting) []uint64 {
	for _, location := range p.Locations() {
		position := location.Pos()
		positions = append(positions, position)
		for _, distance := range location.ArrayPositions() {
			position += distance
			positions = append(positions, position)
		}
	}
	return positions
}

// Analyze counts the terms. It and the following methods implement bleve's document.Field.
func (f *field) Analyze() {
	f.frequencies = make(index.TokenFrequencies, f.expected)
	hasPositions := f.options.IncludeTermVectors()
	var free []occurrences // allocated together
	for term := range f.terms {
		f.length++
		if known := f.frequencies[term]; known != nil {
			if hasPositions {
				addPosition(known, f.length)
			}
			continue
		}
		if len(free) == 0 {
			free = make([]occurrences, min(len(f.frequencies)+1, 64))
		}
		if hasPositions {
			free[0].begin(f.length)
		}
		f.frequencies[term] = &free[0].TokenFreq // bleve reads the term from the key
		free = free[1:]
	}
	for _, term := range f.frequencies {
		for _, l := range term.Locations {
			l.End = 0 // it would take room in the index
		}
	}
}

func (f *field) Name() string                                     { return f.name }
func (f *field) Options() index.FieldIndexingOptions              { return f.options }
func (f *field) AnalyzedLength() int                              { return f.length }
func (f *field) AnalyzedTokenFrequencies() index.TokenFrequencies { return f.frequencies }
func (f *field) EncodedFieldType() byte                           { return 't' }
func (f *field) ArrayPositions() []uint64                         { return nil }
func (f *field) Value() []byte                                    { return nil }
func (f *field) NumPlainTextBytes() uint64                        { return 0 }
func (f *field) Size() int                                        { return 0 }
