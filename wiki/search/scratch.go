package search

import "slices"

// scratch holds the arrays of a query, which have a place for each document. Later queries use them again: they
// would be most of a query's garbage.
type scratch struct {
	size      int
	frequency scores      // all zero between calls of addField
	touched   []int32     // the documents with a frequency
	spare     []scores    // all zero
	exact     []exactness // for the current part
	tallies   []tally
	hits      []hit
}

// takeScratch returns arrays for so many documents. Put them into x.scratches after a query that has ended in order.
func (x *core) takeScratch(size int) *scratch {
	s, _ := x.scratches.Get().(*scratch)
	if s == nil {
		s = &scratch{}
	}
	s.size = size
	s.frequency = resized(s.frequency, size)
	s.exact = slices.Grow(s.exact[:0], size)[:size] // each part clears it
	return s
}

// resized returns an array of zeros with another length. All of its capacity must be zero.
func resized[S ~[]E, E any](zeros S, size int) S { return slices.Grow(zeros[:0], size)[:size] }

// newScores returns a zero for each document.
func (s *scratch) newScores() scores {
	if len(s.spare) == 0 {
		return make(scores, s.size)
	}
	last := s.spare[len(s.spare)-1]
	s.spare = s.spare[:len(s.spare)-1]
	return resized(last, s.size)
}

// release lets newScores use scores again.
func (s *scratch) release(used scores) {
	clear(used)
	s.spare = append(s.spare, used)
}

// newTallies returns an empty tally for each document, in place of the last ones.
func (s *scratch) newTallies() []tally {
	clear(s.tallies)
	s.tallies = resized(s.tallies, s.size)
	return s.tallies
}
