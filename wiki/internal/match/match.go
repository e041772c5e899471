// Package match finds renames where only deletions and creations are known: in git pushes and synced folders.
//
// Equal content goes before similar text. Among equals, the path decides: the most words in common at its end, then at
// its beginning. A tie is no rename, because a wrong guess gives a page the history, comments and guests of another.
package match

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/internal/similar"
)

const (
	// maxCompared is how many bytes of text a Matcher compares. Each pair of texts counts pairCost more.
	maxCompared = 32 << 20
	pairCost    = 512
	// maxGroup bounds the pairs that are ranked against one another.
	maxGroup = 1 << 18
)

// File is a page or attachment that is gone, or new.
type File struct {
	Path string
	Sum  string                 // equal for equal contents
	Text func() ([]byte, error) // nil: only an equal content matches
}

// pair is a possible rename.
type pair struct {
	from, to          string
	score             float64 // see scoreOf
	ending, beginning int     // words that the paths share
	letters           int     // bytes that they share at the end, which may be chance
}

func pairOf(from, to string, score float64) pair {
	p := pair{from: from, to: to, score: score}
	a, b := "/"+from, "/"+to
	shorter := min(len(a), len(b))
	for i := 1; i <= shorter && a[len(a)-i] == b[len(b)-i]; i++ {
		p.letters++
		p.ending += strings.Count(separators, a[len(a)-i:][:1])
	}
	for i := 0; i < shorter && a[i] == b[i]; i++ {
		p.beginning += strings.Count(separators, a[i:][:1])
	}
	return p
}

// separators end the words of a path.
const separators = "/ -_."

// rank puts the likelier rename first.
func rank(a, b pair) int {
	return cmp.Or(cmp.Compare(b.score, a.score), b.ending-a.ending, b.beginning-a.beginning)
}

// Closer reports whether a path is more like a than like b.
func Closer(path, a, b string) bool { return rank(pairOf(path, a, 0), pairOf(path, b, 0)) < 0 }

// Sort puts those paths first from which a file has most likely moved, for callers that cannot look at all. In a tie the
// shorter one is first, since what lay deeper in a renamed folder still does.
func Sort(paths []string, to string) {
	pairs := make([]pair, len(paths))
	for i, from := range paths {
		pairs[i] = pairOf(from, to, 0)
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(rank(a, b), len(a.from)-len(b.from), cmp.Compare(a.from, b.from))
	})
	for i, p := range pairs {
		paths[i] = p.from
	}
}

// Origins returns the path of which one file is the renamed version, or several in a tie, the longest common ending first.
func Origins(gone []File, created File) (paths []string, err error) {
	var m Matcher
	pairs, err := m.appendPairs(nil, gone, created)
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Or(rank(a, b), b.letters-a.letters) })
	for _, p := range best(pairs) {
		paths = append(paths, p.from)
	}
	return paths, err
}

// best returns the first of some sorted pairs, and those that tie with it.
func best(pairs []pair) []pair {
	n := 0
	for n < len(pairs) && rank(pairs[0], pairs[n]) == 0 {
		n++
	}
	return pairs[:n]
}

// Matcher pairs whole sets of files. All its calls share one budget for comparing texts.
type Matcher struct {
	compared int
	origins  map[string]string
	taken    map[string]bool // paths that are paired, or tied
}

// Pair returns the old paths by the new ones. Each occurs once.
//
// Comparing all with all would be too much for a large folder. So files whose paths end in the same segments meet first,
// in small groups, and only the rest meets the others.
func (m *Matcher) Pair(gone, created []File) (map[string]string, error) {
	m.origins, m.taken = make(map[string]string), make(map[string]bool)
	for _, round := range []round{{true, 3}, {true, 2}, {true, 1}, {true, 0}, {false, 1}, {false, 0}} {
		sources, targets := m.group(gone, round), m.group(created, round)
		for _, f := range created { // in order, so that the budget ends at the same file on each node
			key := round.key(f)
			if err := m.pairGroup(sources[key], targets[key], round); err != nil {
				return nil, err
			}
			delete(targets, key)
		}
	}
	return m.origins, nil
}

// round says what the files of a group have in common.
type round struct {
	equal    bool // their content
	segments int  // at the end of their paths
}

func (r round) key(f File) string {
	segments := strings.Split(f.Path, "/")
	ending := strings.Join(segments[max(len(segments)-r.segments, 0):], "/")
	if r.equal {
		return f.Sum + ending
	}
	return ending
}

func (m *Matcher) group(files []File, r round) map[string][]File {
	groups := make(map[string][]File)
	for _, f := range files {
		if key := r.key(f); !m.taken[f.Path] {
			groups[key] = append(groups[key], f)
		}
	}
	return groups
}

// pairGroup takes the likeliest pairs first. It takes none if it cannot compare all, since the best may be among the rest.
func (m *Matcher) pairGroup(gone, created []File, r round) (err error) {
	if len(gone) > maxGroup/max(len(created), 1) {
		return nil
	}
	var pairs []pair
	for _, to := range created {
		for i := range gone {
			if !r.equal && m.compared > maxCompared {
				return nil
			}
			if pairs, err = m.appendPairs(pairs, gone[i:i+1], to); err != nil {
				return err
			}
		}
	}
	slices.SortFunc(pairs, rank)
	for len(pairs) > 0 {
		equals := best(pairs)
		pairs = pairs[len(equals):]
		m.take(equals)
	}
	return nil
}

// take accepts those among equally likely pairs that do not compete for a file.
func (m *Matcher) take(equals []pair) {
	equals = slices.DeleteFunc(equals, func(p pair) bool { return m.taken[p.from] || m.taken[p.to] })
	uses := make(map[string]int)
	for _, p := range equals {
		uses[p.from]++
		uses[p.to]++
	}
	for _, p := range equals {
		m.taken[p.from], m.taken[p.to] = true, true
		if uses[p.from] == 1 && uses[p.to] == 1 {
			m.origins[p.to] = p.from
		}
	}
}

// appendPairs appends the possible renames that lead to one file.
func (m *Matcher) appendPairs(pairs []pair, gone []File, to File) ([]pair, error) {
	for _, from := range gone {
		score, err := m.scoreOf(from, to)
		if err != nil {
			return nil, err
		}
		if score >= similar.Threshold {
			pairs = append(pairs, pairOf(from.Path, to.Path, score))
		}
	}
	return pairs, nil
}

// scoreOf returns the share of common words, or 2 for equal contents: the same words in another order are less.
func (m *Matcher) scoreOf(from, to File) (float64, error) {
	if from.Sum == to.Sum {
		return 2, nil
	}
	if from.Text == nil || to.Text == nil {
		return 0, nil
	}
	before, err := from.Text()
	if err != nil {
		return 0, err
	}
	after, err := to.Text()
	m.compared += len(before) + len(after) + pairCost
	return similar.Score(string(before), string(after)), err
}
