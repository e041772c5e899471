package server

import (
	"slices"

	"github.com/erwik/erwik/storage"
)

// forks follows the last commits in the order of their arrival, and notices those that were made without knowledge
// of an earlier one. It reads nothing from the store. An erased commit leaves a gap, which looks like a fork.
type forks struct {
	commits map[storage.Hash]arrived
	order   []storage.Hash            // of commits, the oldest first
	heads   map[string][]storage.Hash // by path
}

type arrived struct {
	path       string
	isDeletion bool
	knows      uint64 // it is, or descends from, each commit of its page with a lower arrival
}

func newForks() forks {
	return forks{commits: map[storage.Hash]arrived{}, heads: map[string][]storage.Hash{}}
}

// add takes the next commit, and returns the Fork of its activity.
func (f *forks) add(r storage.Revision) (fork uint64) {
	before, rivals := r.Parents, f.heads[r.Path]
	if r.From != nil { // a rename can miss an edit under the old name
		before = append(slices.Clone(before), r.From.Commit)
		for _, head := range f.heads[r.From.Path] {
			if !f.commits[head].isDeletion && !slices.Contains(rivals, head) {
				rivals = append(rivals, head)
			}
		}
	}
	rivals = slices.DeleteFunc(rivals, func(head storage.Hash) bool {
		_, isRecent := f.commits[head]
		return !isRecent || slices.Contains(before, head)
	})
	knows := r.Arrival + 1
	if len(rivals) > 0 {
		fork = 1 // the first arrival
		for _, h := range before {
			fork = max(fork, f.commits[h].knows)
		}
		knows = fork
	}
	f.commits[r.Hash] = arrived{r.Path, r.Kind == storage.KindDelete, knows}
	f.heads[r.Path] = append(rivals, r.Hash)
	f.order = append(f.order, r.Hash)
	if len(f.order) > maxActivity {
		f.forgetOldest()
	}
	return fork
}

func (f *forks) forgetOldest() {
	oldest := f.order[0]
	path := f.commits[oldest].path
	f.order = f.order[1:]
	delete(f.commits, oldest)
	if heads := f.heads[path]; len(heads) > 0 && heads[len(heads)-1] == oldest { // the path has no later commit
		delete(f.heads, path)
	}
}
