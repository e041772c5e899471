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

// occurrences are those of one term in a field.
type occurrences struct {
	index.TokenFreq
	location  index.TokenLocation
	locations [1]*index.TokenLocation
	last      int // position
}

func (o *occurrences) add(position int) {
	if o.last == 0 {
		o.location.Position = position
		o.locations[0] = &o.location
		o.Locations = o.locations[:]
	} else {
		o.location.ArrayPositions = append(o.location.ArrayPositions, uint64(position-o.last))
	}
	o.last = position
	o.SetFrequency(o.Frequency() + 1)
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
	found := make(map[string]*occurrences, f.expected)
	var free []occurrences // allocated together
	for term := range f.terms {
		o := found[term]
		if o == nil {
			if len(free) == 0 {
				free = make([]occurrences, min(len(found)+1, 64))
			}
			o, free = &free[0], free[1:]
			o.Term = []byte(term)
			found[term] = o
		}
		f.length++
		if f.options.IncludeTermVectors() {
			o.add(f.length)
		}
	}
	f.frequencies = make(index.TokenFrequencies, len(found))
	for term, o := range found {
		f.frequencies[term] = &o.TokenFreq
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
