package togethersim

import (
	"context"
	"crypto/sha1"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// history is all commits of a run, parents first.
type history struct {
	salt    uint64
	commits []*storage.Commit
	index   map[storage.Hash]int
	texts   [][]byte
	// dropsMarks switches the guard off: merges see ordinary commits.
	dropsMarks bool
}

// store is the commits of one page that one node has.
type store struct {
	page.WholeStore // sessions need only the methods below
	all             *history
	has             map[storage.Hash]bool
	heads           []storage.Head
	erased          storage.ErasedSet // stays empty
}

func (s *store) Commit(h storage.Hash) (*storage.Commit, error) {
	if !s.has[h] {
		return nil, storage.ErrNotFound
	}
	return s.all.commits[s.all.index[h]], nil
}

func (s *store) Revision(h storage.Hash) (storage.Revision, error) {
	c, err := s.Commit(h)
	return storage.Revision{Commit: c, Arrival: uint64(s.all.index[h] + 1)}, err
}

func (s *store) Content(h storage.Hash) ([]byte, error) {
	if !s.has[h] {
		return nil, storage.ErrNotFound
	}
	return s.all.texts[s.all.index[h]], nil
}

func (s *store) Heads(string) ([]storage.Head, error) { return s.heads, nil }

func (s *store) Save(_ context.Context, drafts ...storage.Draft) ([]*storage.Commit, error) {
	d := drafts[0]
	c := &storage.Commit{Kind: d.Kind, Path: d.Path, Parents: d.Parents, Author: d.Author, Message: d.Message, Generation: 1}
	if !s.all.dropsMarks {
		c.Committer.Email = d.CommitterEmail
	}
	for _, h := range d.Parents {
		parent, err := s.Commit(h)
		if err != nil {
			return nil, err
		}
		c.Generation = max(c.Generation, parent.Generation+1)
	}
	c.Hash = sha1.Sum(fmt.Appendf(nil, "%d %d", s.all.salt, len(s.all.commits)))
	s.all.index[c.Hash] = len(s.all.commits)
	s.all.commits = append(s.all.commits, c)
	s.all.texts = append(s.all.texts, d.Content)
	s.receive(c.Hash)
	return []*storage.Commit{c}, nil
}

// receive adds commits with their ancestors.
func (s *store) receive(hashes ...storage.Hash) {
	for _, h := range hashes {
		if s.has[h] {
			continue
		}
		at := s.all.index[h]
		c := s.all.commits[at]
		s.receive(c.Parents...)
		s.has[h] = true
		sum := storage.ContentSum(c.Kind, c.Path, s.all.texts[at])
		head := storage.Head{Hash: h, Kind: c.Kind, Generation: c.Generation, Arrival: uint64(at + 1), Sum: [8]byte(sum[:8])}
		s.heads = slices.DeleteFunc(slices.Clone(s.heads), func(old storage.Head) bool { return slices.Contains(c.Parents, old.Hash) })
		s.heads = append(s.heads, head)
		slices.SortFunc(s.heads, func(a, b storage.Head) int { return a.Hash.Compare(b.Hash) })
	}
}

func (s *store) headHashes() (hashes []storage.Hash) {
	for _, head := range s.heads {
		hashes = append(hashes, head.Hash)
	}
	return hashes
}

func (s *store) Erased() *storage.ErasedSet { return &s.erased }

func (*store) Reissued(h storage.Hash) storage.Hash { return h }
