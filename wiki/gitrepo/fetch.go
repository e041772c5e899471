package gitrepo

import (
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// Fetch describes the commits that a client wants and has.
type Fetch struct {
	Wants []format.Hash
	Haves []format.Hash // commits of this repository that the client has
	// Shallow are the client's commits without parents.
	Shallow []format.Hash
	// Depth, Since and Not limit the history that the client gets: in commits, by the time of the
	// committer in seconds, and to what these commits do not contain.
	Depth int
	Since int64
	Not   []format.Hash
	// Relative: Depth is counted from Shallow.
	Relative bool
	// Thin: the pack may have deltas against objects that the client has.
	Thin bool
}

// Deepens reports whether the request changes which commits are shallow.
func (f *Fetch) Deepens() bool { return f.Depth > 0 || f.Since > 0 || len(f.Not) > 0 }

// Cut is how a request changes the client's shallow commits.
type Cut struct {
	Added, Removed []format.Hash
	shallow        map[uint32]bool // all afterwards
}

// ErrNothingSelected means that a request excludes all wanted commits.
var ErrNothingSelected = errors.New("no commits selected for shallow requests")

// history is the state of the branch during one request. It needs no lock.
type history struct {
	*Repo
	commits []commit
}

func (r *Repo) history() history {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return history{r, r.commits}
}

// numbers turns hashes into the numbers of commits, and leaves out unknown ones.
func (h *history) numbers(hashes []format.Hash) (all []uint32) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	for _, x := range hashes {
		if n, found := h.Repo.numbers[x]; found && int(n) < len(h.commits) {
			all = append(all, n)
		}
	}
	return all
}

func (h *history) hashes(numbers []uint32) (all []format.Hash) {
	for _, n := range numbers {
		all = append(all, h.commits[n].hash)
	}
	return all
}

func set(numbers []uint32) map[uint32]bool {
	s := make(map[uint32]bool, len(numbers))
	for _, n := range numbers {
		s[n] = true
	}
	return s
}

// Follows reports whether a commit is the same as another, or comes after it.
func (r *Repo) Follows(commit, other format.Hash) bool {
	h := r.history()
	a, b := h.numbers([]format.Hash{commit}), h.numbers([]format.Hash{other})
	return len(a) == 1 && len(b) == 1 && reaches(h.commits, a[0], b)
}

// Follows is [Repo.Follows] within the change.
func (c *Change) Follows(commit, other format.Hash) bool {
	a, found := c.number(commit)
	b, both := c.number(other)
	return found && both && reaches(c.commits, a, []uint32{b})
}

// reaches reports whether one of others is a commit or its ancestor.
func reaches(commits []commit, n uint32, others []uint32) bool {
	if len(others) == 0 {
		return false
	}
	wanted, least, seen := set(others), slices.Min(others), make(map[uint32]bool)
	for todo := []uint32{n}; len(todo) > 0; {
		n := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if wanted[n] {
			return true
		}
		for _, p := range commits[n].parents {
			if p >= least && !seen[p] {
				seen[p] = true
				todo = append(todo, p)
			}
		}
	}
	return false
}

// Ready reports whether each wanted commit has an ancestor that the client has.
func (r *Repo) Ready(f *Fetch) bool {
	h := r.history()
	haves := h.numbers(f.Haves)
	for _, n := range h.numbers(f.Wants) {
		if !reaches(h.commits, n, haves) {
			return false
		}
	}
	return len(haves) > 0
}

// The marks of commits in a walk.
const (
	wanted = 1 << iota
	had
)

// walk visits the marked commits and their ancestors, children before parents. visit gets all marks
// of a commit, and returns those for its parents. The walk ends when no commit is only wanted.
func (h *history) walk(marks map[uint32]int, visit func(n uint32, mark int) int) {
	top, onlyWanted := uint32(0), 0
	for n, m := range marks {
		top = max(top, n)
		if m == wanted {
			onlyWanted++
		}
	}
	for n := int(top); onlyWanted > 0 && n >= 0; n-- {
		m := marks[uint32(n)]
		if m == 0 {
			continue
		}
		if m == wanted {
			onlyWanted--
		}
		if m = visit(uint32(n), m); m == 0 {
			continue
		}
		for _, p := range h.commits[n].parents {
			old := marks[p]
			marks[p] = old | m
			if old == 0 && m == wanted {
				onlyWanted++
			} else if old == wanted && m != wanted {
				onlyWanted--
			}
		}
	}
}

// Cut computes the shallow commits after a request.
func (r *Repo) Cut(f *Fetch) (Cut, error) {
	h := r.history()
	before, wants := set(h.numbers(f.Shallow)), h.numbers(f.Wants)
	if !f.Deepens() {
		return Cut{shallow: before}, nil
	}
	k := Cut{shallow: make(map[uint32]bool)}
	var inside map[uint32]bool
	if f.Depth > 0 {
		inside = h.inDepth(f, before, wants, k.shallow)
	} else {
		inside = h.since(f, wants)
		for n := range inside {
			if slices.ContainsFunc(h.commits[n].parents, func(p uint32) bool { return !inside[p] }) {
				k.shallow[n] = true
			}
		}
	}
	if len(inside) == 0 {
		return k, ErrNothingSelected
	}
	var added, removed []uint32
	for n := range k.shallow {
		if !before[n] {
			added = append(added, n)
		}
	}
	for n := range before {
		if inside[n] && !k.shallow[n] {
			removed = append(removed, n)
		} else {
			k.shallow[n] = true
		}
	}
	slices.Sort(added)
	slices.Sort(removed)
	k.Added, k.Removed = h.hashes(added), h.hashes(removed)
	return k, nil
}

// inDepth returns the commits within the wanted depth, and adds the last ones to shallow.
func (h *history) inDepth(f *Fetch, before map[uint32]bool, wants []uint32, shallow map[uint32]bool) map[uint32]bool {
	inside, level, depth := make(map[uint32]bool), wants, f.Depth
	if f.Relative && len(before) > 0 {
		level, depth = slices.Collect(maps.Keys(before)), depth+1
	}
	for d := 1; len(level) > 0; d++ {
		var next []uint32
		for _, n := range level {
			if inside[n] {
				continue
			}
			inside[n] = true
			if d == depth {
				shallow[n] = true
			} else {
				next = append(next, h.commits[n].parents...)
			}
		}
		level = next
	}
	return inside
}

// since returns the wanted commits after a time that f.Not does not contain.
func (h *history) since(f *Fetch, wants []uint32) map[uint32]bool {
	inside, marks := make(map[uint32]bool), make(map[uint32]int)
	for _, n := range wants {
		marks[n] |= wanted
	}
	for _, n := range h.numbers(f.Not) {
		marks[n] |= had
	}
	h.walk(marks, func(n uint32, m int) int {
		if m == wanted && h.commits[n].time >= f.Since {
			inside[n] = true
			return wanted
		}
		return m & had
	})
	return inside
}
