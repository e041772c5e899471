package search

import (
	"iter"

	segment "github.com/blevesearch/scorch_segment_api/v2"
	zap "github.com/blevesearch/zapx/v17"
)

// Postings are read from the segments directly. bleve's own reader opens all dictionaries again for
// each term, and copies each position.

// posting says how often a field of a document has a term or phrase.
type posting struct {
	doc           int
	count, length float32 // length: words of the field
}

// cursor walks the postings of a term in one segment. The next term reuses its buffers.
type cursor struct {
	list     segment.PostingsList
	iterator segment.PostingsIterator
	at       segment.Posting
	located  segment.PostingsIterator // of phrases: it decodes positions, so it visits only documents with all terms
}

// postings yields the visible documents that have terms one after the other. Loops over it must not nest.
func (r *reader) postings(field string, terms ...string) iter.Seq[posting] {
	return func(yield func(posting) bool) {
		if len(terms) == 0 || !r.ok(r.ctx.Err()) {
			return
		}
		cursors, segments, first := r.cursorsFor(terms), snapshotOf(r).Segments(), 0
		for i, dictionary := range r.dictionariesOf(field) {
			if r.start(cursors, terms, dictionary) {
				deleted := segments[i].Deleted()
				for p, count := r.next(cursors); p != nil; p, count = r.next(cursors) {
					if deleted != nil && deleted.Contains(uint32(p.Number())) {
						continue
					}
					doc := first + int(p.Number())
					if r.sees(doc) && !yield(posting{doc, float32(count), fieldLength(p)}) {
						return
					}
				}
			}
			first += int(segments[i].FullSize())
		}
	}
}

// cursorsFor returns a cursor for each of terms, in place of the last ones.
func (r *reader) cursorsFor(terms []string) []cursor {
	for len(r.cursors) < len(terms) {
		r.cursors = append(r.cursors, cursor{})
	}
	return r.cursors[:len(terms)]
}

// fieldLength returns the number of words in the field of a posting. Norm would take a square root for each.
func fieldLength(p segment.Posting) float32 {
	if usual, ok := p.(*zap.Posting); ok { // much cheaper than the assertion below, which serves older segments
		return float32(usual.NormUint64())
	}
	return float32(p.(interface{ NormUint64() uint64 }).NormUint64())
}

// dictionariesOf returns the dictionary of a field in each segment.
func (r *reader) dictionariesOf(field string) []segment.TermDictionary {
	if known, ok := r.dictionaries[field]; ok {
		return known
	}
	var all []segment.TermDictionary
	for _, s := range snapshotOf(r).Segments() {
		dictionary, err := s.Segment().Dictionary(field)
		if !r.ok(err) {
			return nil
		}
		all = append(all, dictionary)
	}
	r.dictionaries[field] = all
	return all
}

// start puts each cursor before the first posting of its term. It reports whether the segment has all terms.
// Deleted documents are included: to leave them out, the segment would copy each list, and walk both copies.
func (r *reader) start(cursors []cursor, terms []string, dictionary segment.TermDictionary) bool {
	isWord := len(terms) == 1
	for i, term := range terms {
		c := &cursors[i]
		r.term = append(r.term[:0], term...)
		list, err := dictionary.PostingsList(r.term, nil, c.list)
		if !r.ok(err) || list.Count() == 0 {
			return false
		}
		c.list, c.iterator, c.at = list, list.Iterator(isWord, isWord, false, c.iterator), nil
		if !isWord {
			c.located = list.Iterator(true, true, true, c.located)
		}
	}
	return true
}

// next returns the next document in which the terms of the cursors are adjacent, and how often; nil at the end.
func (r *reader) next(cursors []cursor) (segment.Posting, int) {
	for {
		p, err := cursors[0].iterator.Next()
		if !r.ok(err) || p == nil {
			return nil, 0
		}
		if len(cursors) == 1 {
			return p, int(p.Frequency())
		}
		if cursors[0].at = p; !r.align(cursors) || !r.locate(cursors) {
			return nil, 0
		}
		if count := r.countPhrases(cursors); count > 0 {
			return cursors[0].at, count
		}
	}
}

// align advances the cursors to the first document that all have, from that of the first cursor on.
func (r *reader) align(cursors []cursor) bool {
	doc := cursors[0].at.Number()
	for i, agreed := 1, 1; agreed < len(cursors); i = (i + 1) % len(cursors) {
		c := &cursors[i]
		if c.at == nil || c.at.Number() < doc {
			var err error
			if c.at, err = c.iterator.Advance(doc); !r.ok(err) || c.at == nil {
				return false
			}
		}
		if agreed++; c.at.Number() > doc {
			doc, agreed = c.at.Number(), 1
		}
	}
	return true
}

// locate gives aligned cursors the positions of their terms.
func (r *reader) locate(cursors []cursor) bool {
	for i := range cursors {
		c := &cursors[i]
		located, err := c.located.Advance(c.at.Number())
		if !r.ok(err) || located == nil {
			return false
		}
		c.at = located
	}
	return true
}

// countPhrases counts the places at which the terms of aligned cursors follow one another. It leaves their ends at
// the beginning of r.ends.
func (r *reader) countPhrases(cursors []cursor) int {
	r.ends = appendPositions(r.ends[:0], cursors[0].at)
	ends := r.ends // of the phrases so far
	for _, c := range cursors[1:] {
		r.positions = appendPositions(r.positions[:0], c.at)
		longer, rest := ends[:0], r.positions
		for _, end := range ends {
			for len(rest) > 0 && rest[0] <= end {
				rest = rest[1:]
			}
			if len(rest) > 0 && rest[0] == end+1 {
				longer = append(longer, end+1)
			}
		}
		ends = longer
	}
	return len(ends)
}
