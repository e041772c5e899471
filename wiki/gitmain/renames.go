package gitmain

import (
	"cmp"
	"path"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/internal/similar"
)

const (
	// maxCompared is how many bytes of a push are compared to find pages that were renamed and edited at once.
	// Each pair of texts counts pairCost more.
	maxCompared = 32 << 20
	pairCost    = 512
)

// renameFinder finds the renames in the commits of one push.
//
// Leaders of different releases may each save a part of a push, and know what is saved by commit and path. So
// a rename with an edit only orders and links two edits. It never adds or drops one.
type renameFinder struct {
	change   *gitrepo.Change
	compared int // see maxCompared
}

// withRenames finds pages whose text went to a new page in the same commit. Their deletions then follow the new
// pages directly, so the old addresses lead there.
func (f *renameFinder) withRenames(commit []edit) ([]edit, error) {
	linkEqual(commit)
	byLastSegment := func(e *edit) string { return path.Base(e.path) }
	if err := f.linkSimilar(commit, byLastSegment); err != nil {
		return nil, err
	}
	if err := f.linkSimilar(commit, func(*edit) string { return "" }); err != nil {
		return nil, err
	}
	moved := origins(commit)
	deletions := make(map[string]edit)
	for _, e := range commit {
		if moved[e.path] {
			deletions[e.path] = e
		}
	}
	sorted := make([]edit, 0, len(commit))
	for _, e := range commit {
		if !moved[e.path] {
			sorted = append(sorted, e)
		}
		if e.from != "" {
			sorted = append(sorted, deletions[e.from])
		}
	}
	return sorted, nil
}

// origins returns the paths from which edits rename pages.
func origins(edits []edit) map[string]bool {
	paths := make(map[string]bool)
	for _, e := range edits {
		if e.from != "" {
			paths[e.from] = true
		}
	}
	return paths
}

func (e *edit) creates() bool { return e.before.IsZero() && !e.blob.IsZero() }

// linkEqual sets the origin of each new page that has the whole text of a deleted one.
func linkEqual(commit []edit) {
	gone := make(map[storage.Hash]string) // paths by their text before
	for _, e := range commit {
		if e.blob.IsZero() {
			gone[e.before] = e.path
		}
	}
	for i := range commit {
		if e := &commit[i]; e.creates() {
			e.from = gone[e.blob]
			delete(gone, e.blob)
		}
	}
}

// likeness tells how much a created page resembles a deleted one.
type likeness struct {
	deleted, created *edit
	score            float64
}

// linkSimilar sets the origin of the remaining new pages that resemble a deleted one of the same group, the
// closest pair first. It sets none if it cannot compare all pairs.
func (f *renameFinder) linkSimilar(commit []edit, groupOf func(*edit) string) error {
	moved := origins(commit)
	gone := make(map[string][]*edit)
	for i := range commit {
		if e := &commit[i]; e.blob.IsZero() && !e.before.IsZero() && !e.passing && !moved[e.path] {
			gone[groupOf(e)] = append(gone[groupOf(e)], e)
		}
	}
	var pairs []likeness
	for i := range commit {
		created := &commit[i]
		if !created.creates() || created.from != "" {
			continue
		}
		for _, deleted := range gone[groupOf(created)] {
			if f.compared > maxCompared {
				return nil
			}
			score, err := f.score(deleted, created)
			if err != nil {
				return err
			}
			if score >= similar.Threshold {
				pairs = append(pairs, likeness{deleted, created, score})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b likeness) int { return cmp.Compare(b.score, a.score) })
	for _, pair := range pairs {
		if pair.created.from == "" && !moved[pair.deleted.path] {
			pair.created.from = pair.deleted.path
			moved[pair.deleted.path] = true
		}
	}
	return nil
}

func (f *renameFinder) score(deleted, created *edit) (float64, error) {
	before, err := f.change.Content(deleted.before)
	if err != nil {
		return 0, err
	}
	after, err := f.change.Content(created.blob)
	if err != nil {
		return 0, err
	}
	f.compared += len(before) + len(after) + pairCost
	return similar.Score(string(before), string(after)), nil
}
