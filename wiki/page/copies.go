package page

import (
	"errors"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// maxOriginals is among how many heads of earlier names the original of a version is looked for.
const maxOriginals = 256

// copies finds the revisions under a page's earlier names that its later commits repeat. It is not safe for concurrent use.
type copies struct {
	store   Store
	taken   []lineage.Taken
	carried map[storage.Hash][]storage.Hash // a copy → the edits that it has carried
	isCopy  map[storage.Hash]bool           // versions whose originals were found
}

func (s *Service) copiesIn(name Name) (*copies, error) {
	taken, err := s.caches().lineage.Taken(name.Path())
	all := &copies{store: s.store, taken: taken, carried: map[storage.Hash][]storage.Hash{}, isCopy: map[storage.Hash]bool{}}
	for _, t := range taken {
		all.carried[t.Copy] = append(all.carried[t.Copy], t.Head)
	}
	return all, err
}

// originalsOf returns the revisions that a commit repeats, if there are any.
func (all *copies) originalsOf(c *storage.Commit) ([]storage.Hash, error) {
	if edits := all.carried[c.Hash]; edits != nil || len(c.Parents) > 0 || editkind.IsBeginning(c) {
		return edits, nil
	}
	// Several versions are set apart at once, and each keeps the author and the time of its original.
	for _, t := range all.taken[:min(len(all.taken), maxOriginals)] {
		head, err := all.store.Commit(t.Head)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if head.Author == c.Author && head.Path != c.Path && !all.isCopy[head.Hash] {
			all.isCopy[c.Hash] = true
			return []storage.Hash{head.Hash}, nil
		}
	}
	return nil, nil
}
