package ancestry

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

// graph holds commits whose hashes are single letters.
type graph map[storage.Hash]*storage.Commit

// parse reads commits such as "d:bc", which has the parents b and c. Parents come first.
func parse(commits string) graph {
	g := graph{}
	for commit := range strings.FieldsSeq(commits) {
		name, parents, _ := strings.Cut(commit, ":")
		c := &storage.Commit{Hash: hashes(name)[0], Parents: hashes(parents), Generation: 1}
		for _, parent := range c.Parents {
			c.Generation = max(c.Generation, g[parent].Generation+1)
		}
		g[c.Hash] = c
	}
	return g
}

func (g graph) Commit(h storage.Hash) (*storage.Commit, error) {
	if g[h] == nil {
		return nil, storage.ErrNotFound
	}
	return g[h], nil
}

func (g graph) Revision(h storage.Hash) (storage.Revision, error) {
	c, err := g.Commit(h)
	return storage.Revision{Commit: c}, err
}

func hashes(letters string) (all []storage.Hash) {
	for _, letter := range []byte(letters) {
		all = append(all, storage.Hash{letter})
	}
	return all
}

func letters(commits []*storage.Commit) (all string) {
	for _, c := range commits {
		all += string(c.Hash[:1])
	}
	return all
}

// crissCross has two merges of b and c, an edit f of one of them, and an unrelated commit z.
const crissCross = "a b:a c:a d:bc e:bc f:d z"

func TestBestCommon(t *testing.T) {
	for sides, want := range map[[2]string]string{{"b", "c"}: "a", {"f", "e"}: "bc", {"f", "d"}: "d", {"f", "z"}: ""} {
		common, err := BestCommon(parse(crissCross), hashes(sides[0]), hashes(sides[1]))
		if got := letters(common); err != nil || got != want {
			t.Errorf("%q have %q in common, want %q: %v", sides, got, want, err)
		}
	}
}

func TestNotAncestors(t *testing.T) {
	got, err := NotAncestors(parse(crissCross), hashes("aefz"), hashes("f"))
	if err != nil || !slices.Equal(got, hashes("ez")) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestSince(t *testing.T) {
	for _, c := range []struct {
		older               string
		limit               int
		want                string
		descends, truncated bool
	}{
		{"b", 10, "fdc", true, false},
		{"e", 10, "fd", false, false},
		{"", 2, "fd", true, true},
	} {
		newer, err := Since(parse(crissCross), hashes("f"), hashes(c.older), c.limit)
		var commits []*storage.Commit
		for _, r := range newer.Revisions {
			commits = append(commits, r.Commit)
		}
		if err != nil || letters(commits) != c.want || newer.Descends != c.descends || newer.Truncated != c.truncated {
			t.Errorf("since %q: %q, %+v, %v", c.older, letters(commits), newer, err)
		}
	}
}

func TestLostCommit(t *testing.T) {
	g := parse(crissCross)
	delete(g, storage.Hash{'c'})
	newer, err := Since(g, hashes("f"), nil, 10)
	if err != nil || !slices.Equal(newer.Missing, hashes("c")) {
		t.Errorf("Since misses %v: %v", newer.Missing, err)
	}
	_, err = Between(g, hashes("f"), nil, 10)
	if !errors.Is(err, storage.ErrNotFound) {
		t.Errorf("Between: %v", err)
	}
}
