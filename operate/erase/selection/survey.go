package selection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// MaxSurroundings is how many distinct ones a preview lists for a page or file. It counts the rest.
const MaxSurroundings = 100

// Survey is what a preview shows of the matches. Its maps go by path.
type Survey struct {
	Revisions, Comments map[string]*Tally
	Commented           map[string][]storage.Hash // the versions of comments that go
	LeftOut             map[string]bool
	// These also have what the options leave out, so that the admin can choose again.
	LongerWords Tally
	Binary      map[string]bool

	options pattern.Options
}

func newSurvey() Survey {
	return Survey{
		Revisions: map[string]*Tally{}, Comments: map[string]*Tally{}, Commented: map[string][]storage.Hash{},
		LeftOut: map[string]bool{}, Binary: map[string]bool{},
	}
}

// place is where a match stands.
type place struct {
	path                               string
	summary, binary, comment, excepted bool
}

func (s *Survey) note(at place, o pattern.Occurrence) {
	isWanted := !o.InWord || !s.options.WholeWords
	m := api.ErasedMatch{Surrounding: o.Surrounding, InWord: o.InWord}
	switch {
	case at.excepted:
	case at.binary && isWanted:
		s.Binary[at.path] = true
	case o.InWord && !at.binary:
		s.LongerWords.add(m)
	}
	if !isWanted || at.excepted || at.binary && s.options.SkipBinary {
		s.LeftOut[at.path] = true
		return
	}
	tallies := s.Revisions
	if at.comment {
		tallies = s.Comments
	}
	if tallies[at.path] == nil {
		tallies[at.path] = &Tally{}
	}
	m.InSummary = at.summary
	tallies[at.path].add(m)
}

// Tally counts surroundings. A nil one is empty.
type Tally struct {
	counts map[api.ErasedMatch]int
	more   int
}

func (t *Tally) add(m api.ErasedMatch) {
	switch {
	case t.counts == nil:
		t.counts = map[api.ErasedMatch]int{m: 1}
	case t.counts[m] > 0 || len(t.counts) < MaxSurroundings:
		t.counts[m]++
	default:
		t.more++
	}
}

// List returns the most frequent first, and the number of matches beyond [MaxSurroundings].
func (t *Tally) List() (all []api.ErasedMatch, more int) {
	if t == nil {
		return nil, 0
	}
	for m, count := range t.counts {
		m.Count = count
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b api.ErasedMatch) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Surrounding, b.Surrounding))
	})
	return all, t.more
}
