package rules

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/erwik/erwik/access/directory"
)

// TestLevelsKeepWhatTheyCannotShow: for any rule, a form that adds one person changes nobody else's rights.
func TestLevelsKeepWhatTheyCannotShow(t *testing.T) {
	empty := &directory.State{}
	s := policy{empty, newCache(empty, true)}
	named := []string{"ann", "@dept", "@pay"}
	entries := append([]string{directory.Everyone, directory.Users}, named...)
	conditions := rapid.SliceOfN(rapid.SliceOfDistinct(rapid.SampledFrom(entries), rapid.ID), 0, 3)
	rightsOf := func(r directory.Rule, is []string) [2]bool {
		return [2]bool{r.Read.MetBy(is), r.Read.MetBy(is) && r.Write.MetBy(is)}
	}
	people := [][]string{s.standsFor(directory.Users)}
	for _, entry := range named {
		for _, is := range people {
			people = append(people, append(slices.Clone(is), entry))
		}
	}
	people = append(people, s.standsFor(directory.Everyone))
	rapid.Check(t, func(t *rapid.T) {
		before := directory.Rule{Read: conditions.Draw(t, "read"), Write: conditions.Draw(t, "write")}
		shown := s.editable(before)
		after := shown
		for _, entry := range entries {
			after = withLevel(after, entry, s.levelOf(shown, entry))
		}
		after = s.editable(withLevel(after, "ted", LevelWrite))
		for _, is := range people {
			if rightsOf(before, is) != rightsOf(after, is) {
				t.Fatalf("%v became %v, which differs for %v", before, after, is)
			}
		}
		if s.levelOf(after, "ted") != LevelWrite {
			t.Fatalf("ted cannot write in %v", after)
		}
	})
}
