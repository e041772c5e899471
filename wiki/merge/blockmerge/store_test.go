package blockmerge_test

import (
	"crypto/sha1"
	"fmt"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// store is the history of one page in memory. It has what reading and rebasing need.
type store struct {
	page.WholeStore
	commits map[storage.Hash]*storage.Commit
	erased  storage.ErasedSet // stays empty
	texts   map[storage.Hash]string
	heads   []storage.Hash
}

func newStore() *store {
	return &store{commits: map[storage.Hash]*storage.Commit{}, texts: map[storage.Hash]string{}}
}

func (s *store) Commit(h storage.Hash) (*storage.Commit, error) {
	if s.commits[h] == nil {
		return nil, storage.ErrNotFound
	}
	return s.commits[h], nil
}

func (s *store) Content(h storage.Hash) ([]byte, error) { return []byte(s.texts[h]), nil }

func (s *store) Heads(string) (heads []storage.Head, _ error) {
	for _, h := range s.heads {
		heads = append(heads, storage.Head{Hash: h, Kind: storage.KindPage})
	}
	return heads, nil
}

func (s *store) add(text string, parents ...storage.Hash) storage.Hash {
	c := &storage.Commit{Kind: storage.KindPage, Path: "P.md", Parents: parents, Generation: 1}
	for _, p := range parents {
		c.Generation = max(c.Generation, s.commits[p].Generation+1)
	}
	c.Hash = sha1.Sum(fmt.Appendf(nil, "%d %s %v", len(s.commits), text, parents))
	s.commits[c.Hash], s.texts[c.Hash] = c, text
	return c.Hash
}

func (s *store) Revision(h storage.Hash) (storage.Revision, error) {
	c, err := s.Commit(h)
	return storage.Revision{Commit: c}, err
}

func (s *store) Erased() *storage.ErasedSet { return &s.erased }

func (*store) Reissued(h storage.Hash) storage.Hash { return h }
