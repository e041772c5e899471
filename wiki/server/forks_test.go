package server

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/storage"
)

// arrivals names each commit by the number of its arrival.
type arrivals struct {
	forks
	last uint64
}

func hashOfArrival(number uint64) storage.Hash { return storage.Hash{byte(number), byte(number >> 8)} }

func (a *arrivals) next(path string, parents ...uint64) (fork uint64) {
	a.last++
	commit := &storage.Commit{Hash: hashOfArrival(a.last), Path: path}
	for _, parent := range parents {
		commit.Parents = append(commit.Parents, hashOfArrival(parent))
	}
	return a.add(storage.Revision{Commit: commit, Arrival: a.last})
}

func TestForkLastsUntilItsMerge(t *testing.T) {
	a := arrivals{forks: newForks()}
	got := []uint64{a.next("A"), a.next("A", 1), a.next("A", 1), a.next("A", 3), a.next("A", 2), a.next("B"), a.next("A", 4, 5), a.next("A", 7)}
	if want := "[0 0 2 2 3 0 0 0]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestForksForgetOldCommits(t *testing.T) {
	a := arrivals{forks: newForks()}
	for i := range 2 * maxActivity {
		a.next(fmt.Sprint("Page", i))
	}
	if len(a.commits) != maxActivity || len(a.heads) != maxActivity {
		t.Errorf("%d commits and %d paths are kept, want %d", len(a.commits), len(a.heads), maxActivity)
	}
}
