// Package match finds renames where only deletions and creations are known: in git pushes and synced folders.
//
// Equal content goes before similar text. Among equals, the path decides: the most words in common at its end, then at
// its beginning, then clearly more letters. A rename within a folder competes with that: see [Matcher.Pair].
// A tie is no rename, because a wrong guess gives a page the history, comments and guests of another.
package match

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/merge/similar"
)

const (
	// maxCompared is how many bytes of text a Matcher compares. Each pair of texts counts pairCost more.
	maxCompared = 32 << 20
	pairCost    = 512
	// maxGroup bounds the pairs that are ranked against one another.
	maxGroup = 1 << 18
	// clearLead is how many more bytes two paths must share than others, since a few may be chance.
	clearLead = 3
	// equalScore is for equal contents: the same words in another order are less.
	equalScore = 2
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
	suffix            int     // bytes that they share at the end
	letters           int     // bytes that they share at both ends, whatever the capitals
}

func pairOf(from, to string, score float64) pair {
	p := pair{from: from, to: to, score: score}
	a, b := "/"+from, "/"+to
	shorter := min(len(a), len(b))
	for i := 1; i <= shorter && a[len(a)-i] == b[len(b)-i]; i++ {
		p.suffix++
		p.ending += strings.Count(separators, a[len(a)-i:][:1])
	}
	for i := 0; i < shorter && a[i] == b[i]; i++ {
		p.beginning += strings.Count(separators, a[i:][:1])
	}
	const small = 0x20 // the bit that Latin capitals lack; Unicode's tables would differ between compilers
	for i := 1; i <= shorter && a[len(a)-i]|small == b[len(b)-i]|small; i++ {
		p.letters++
	}
	for i := 0; i < shorter && a[i]|small == b[i]|small; i++ {
		p.letters++
	}
	return p
}

func (p pair) keepsFolder() bool { return path.Dir(p.from) == path.Dir(p.to) }

// isPlain reports whether a pair keeps the folder or the last segment, as most renames do.
func (p pair) isPlain() bool {
	return p.from != "" && (p.keepsFolder() || path.Base(p.from) == path.Base(p.to))
}

// rivals reports whether a pair is a rename within a folder that competes with one of a higher rank.
func (p pair) rivals(other pair) bool {
	return p.score == other.score && p.beginning > other.beginning && p.keepsFolder()
}

// separators end the words of a path.
const separators = "/ -_."

// rank puts the likelier rename first.
func rank(a, b pair) int {
	return cmp.Or(cmp.Compare(b.score, a.score), b.ending-a.ending, b.beginning-a.beginning)
}

// rankInFolder is rank for renames that change the end of a name.
func rankInFolder(a, b pair) int {
	return cmp.Or(cmp.Compare(b.score, a.score), b.beginning-a.beginning, b.ending-a.ending)
}

// Closer reports whether a path is more like a than like b, by its name or by its folder.
func Closer(from, a, b string) bool {
	p, q := pairOf(from, a, 0), pairOf(from, b, 0)
	if rank(p, q) == 0 {
		return p.letters >= q.letters+clearLead
	}
	return rank(p, q) < 0 || p.rivals(q)
}

// Sort puts those paths first from which a file has most likely moved, for callers that cannot look at all. In a tie the
// shorter one is first, since what lay deeper in a renamed folder still does.
func Sort(paths []string, to string) {
	pairs := make([]pair, len(paths))
	for i, from := range paths {
		pairs[i] = pairOf(from, to, 0)
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(rank(a, b), b.letters-a.letters, len(a.from)-len(b.from), cmp.Compare(a.from, b.from))
	})
	for i, p := range pairs {
		paths[i] = p.from
	}
}

// Origins returns the path of which one file is the renamed version, or several if only the other new files can tell.
func Origins(gone []File, created File) (paths []string, err error) {
	pairs, err := new(Matcher).appendPairs(nil, gone, created)
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Or(rank(a, b), b.suffix-a.suffix) })
	for _, p := range pairs {
		if rank(p, pairs[0]) == 0 || p.rivals(pairs[0]) {
			paths = append(paths, p.from)
		}
	}
	return paths, err
}

// Sources returns the paths from which the text of a file may have come. Of those with the likest text, these are the
// preferred one, then all with the longest common ending.
func Sources(gone []File, created File, preferred string) (paths []string, err error) {
	pairs, err := new(Matcher).appendPairs(nil, gone, created)
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Or(cmp.Compare(b.score, a.score), b.suffix-a.suffix) })
	for _, p := range pairs {
		if p.score < pairs[0].score {
			break
		}
		if p.from == preferred {
			paths = slices.Insert(paths, 0, p.from)
		} else if p.suffix == pairs[0].suffix {
			paths = append(paths, p.from)
		}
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
	linked   map[string]string // leads from each file that has a candidate to the root of those that compete with it
}

// reading is one way to pair all files.
type reading struct {
	rank   func(a, b pair) int
	pairs  map[string]pair    // by both paths
	scores map[string]float64 // of the paths that are paired, or tied
	floor  map[string]float64 // the scores of an earlier reading, with which a less similar text cannot compete
}

// Pair returns the old paths by the new ones. Each occurs once.
//
// It pairs all files by their names, and again within their folders. Where the two readings differ, the one wins that
// explains all competing files. If both do, or neither, it is a tie.
//
// Comparing all with all would be too much for a large folder. So files whose paths end in the same segments meet first,
// in small groups, and only the rest meets the others.
func (m *Matcher) Pair(gone, created []File) (map[string]string, error) {
	m.linked = make(map[string]string)
	byName := &reading{rank: rank}
	if err := m.read(byName, gone, created, []round{{true, 3}, {true, 2}, {true, 1}, {true, 0}, {false, 1}, {false, 0}}); err != nil {
		return nil, err
	}
	byFolder := &reading{rank: rankInFolder, floor: byName.scores}
	if err := m.read(byFolder, gone, created, []round{{true, sameFolder}, {false, sameFolder}}); err != nil {
		return nil, err
	}
	return m.choose(byName, byFolder), nil
}

// HadCandidate reports whether the last call of Pair found a partner for a file, if only in a tie.
func (m *Matcher) HadCandidate(file string) bool { return m.linked[file] != "" }

// choose decides between the readings, for each set of competing files.
func (m *Matcher) choose(byName, byFolder *reading) map[string]string {
	disputed, nameFails, folderFails := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for file := range m.linked {
		set := m.root(file)
		p, found := byFolder.pairs[file]
		disputed[set] = disputed[set] || found && p != byName.pairs[file]
		nameFails[set] = nameFails[set] || !byName.pairs[file].isPlain()
		folderFails[set] = folderFails[set] || !found
	}
	origins := make(map[string]string)
	for file := range m.linked {
		set := m.root(file)
		p := byName.pairs[file]
		if nameFails[set] && !folderFails[set] {
			p = byFolder.pairs[file]
		}
		isTie := disputed[set] && nameFails[set] == folderFails[set] && p != byFolder.pairs[file]
		if p.to == file && !isTie {
			origins[file] = p.from
		}
	}
	return origins
}

// root returns the file that stands for all that compete with one, as in a union-find.
func (m *Matcher) root(file string) string {
	m.linked[file] = cmp.Or(m.linked[file], file)
	for m.linked[file] != file {
		m.linked[file] = m.linked[m.linked[file]]
		file = m.linked[file]
	}
	return file
}

func (m *Matcher) read(into *reading, gone, created []File, rounds []round) error {
	into.pairs, into.scores = make(map[string]pair), make(map[string]float64)
	for _, round := range rounds {
		sources, targets := into.group(gone, round), into.group(created, round)
		for _, f := range created { // in order, so that the budget ends at the same file on each node
			key := round.key(f)
			if err := m.pairGroup(into, sources[key], targets[key], round); err != nil {
				return err
			}
			delete(targets, key)
		}
	}
	return nil
}

// round says what the files of a group have in common.
type round struct {
	equal    bool // their content
	segments int  // at the end of their paths, or sameFolder
}

const sameFolder = -1

func (r round) key(f File) string {
	shared := path.Dir(f.Path)
	if r.segments != sameFolder {
		segments := strings.Split(f.Path, "/")
		shared = strings.Join(segments[max(len(segments)-r.segments, 0):], "/")
	}
	if r.equal {
		return f.Sum + shared
	}
	return shared
}

func (r *reading) group(files []File, by round) map[string][]File {
	groups := make(map[string][]File)
	for _, f := range files {
		if key := by.key(f); r.scores[f.Path] == 0 && (by.equal || r.floor[f.Path] < equalScore) {
			groups[key] = append(groups[key], f)
		}
	}
	return groups
}

// isOpen reports whether a file may still get a partner of some score.
func (r *reading) isOpen(file string, score float64) bool {
	return r.scores[file] == 0 && score >= r.floor[file]
}

// pairGroup takes the likeliest pairs first. It takes none if it cannot compare all, since the best may be among the rest.
func (m *Matcher) pairGroup(into *reading, gone, created []File, r round) (err error) {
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
	slices.SortFunc(pairs, into.rank)
	for len(pairs) > 0 {
		equals := best(pairs)
		pairs = pairs[len(equals):]
		m.take(into, equals)
	}
	return nil
}

// take accepts those among equally likely pairs that do not compete for a file.
func (m *Matcher) take(into *reading, equals []pair) {
	equals = slices.DeleteFunc(equals, func(p pair) bool { return !into.isOpen(p.from, p.score) || !into.isOpen(p.to, p.score) })
	most := make(map[string]int) // letters
	for _, p := range equals {
		into.scores[p.from], into.scores[p.to] = p.score, p.score
		m.linked[m.root(p.from)] = m.root(p.to)
		most[p.from] = max(most[p.from], p.letters)
		most[p.to] = max(most[p.to], p.letters)
	}
	equals = slices.DeleteFunc(equals, func(p pair) bool { return p.letters+clearLead <= max(most[p.from], most[p.to]) })
	uses := make(map[string]int)
	for _, p := range equals {
		uses[p.from]++
		uses[p.to]++
	}
	for _, p := range equals {
		if uses[p.from] == 1 && uses[p.to] == 1 {
			into.pairs[p.from], into.pairs[p.to] = p, p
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

// scoreOf returns the share of common words, or equalScore.
func (m *Matcher) scoreOf(from, to File) (float64, error) {
	if from.Sum == to.Sum {
		return equalScore, nil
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
