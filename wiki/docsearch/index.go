package docsearch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/wiki/search"
)

// This file opens, changes and drops the index. Its callers hold Service.writing.

// openIndex is the index, with what it has.
type openIndex struct {
	filesearch.Index
	keys     map[string]bool // guarded by Service.writing
	isBroken atomic.Bool
}

// indexDir returns the folder of the index. Its files keep the words of documents that have left it, so no index may
// outlast an erasure. The name has the tag of the erasures, and so also reveals those that another release has made.
func (s *Service) indexDir() string {
	return filepath.Join(s.cfg.Dir, "index", fmt.Sprint(doctext.Version, s.erasures))
}

// dropOtherIndexes closes the index, and removes all that do not lie at indexDir.
func (s *Service) dropOtherIndexes() error {
	s.abandonIndex()
	parent, own := filepath.Split(s.indexDir())
	return removeAllBut(parent, func(name string) bool { return name == own })
}

// abandonIndex closes an index whose files are about to be removed.
func (s *Service) abandonIndex() {
	s.list.reopenAll()
	if index := s.index.Swap(nil); index != nil {
		_ = index.Close() // nothing of it is needed
	}
}

// resumeIndex drops an index that is broken, and opens one that the last run has left.
func (s *Service) resumeIndex(ctx context.Context) error {
	if index := s.index.Load(); index != nil {
		if !index.isBroken.Load() {
			return nil
		}
		s.abandonIndex()
		return os.RemoveAll(s.indexDir())
	}
	if _, err := os.Stat(s.indexDir()); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if len(s.list.contents()) == 0 {
		return os.RemoveAll(s.indexDir())
	}
	return s.openIndex(ctx)
}

// openIndex opens or begins the index, and settles the documents that it has.
func (s *Service) openIndex(ctx context.Context) error {
	opened, err := search.OpenAttachments(s.indexDir(), s.cfg.Logger)
	if err != nil {
		return err
	}
	keys, err := opened.Keys(ctx)
	if err != nil {
		return errors.Join(err, opened.Close())
	}
	index := &openIndex{Index: opened, keys: make(map[string]bool, len(keys))}
	s.index.Store(index)
	for _, key := range keys {
		index.keys[key] = true
		if d := s.list.withKey(key); d != nil {
			s.settleIndexed(d)
		}
	}
	return s.pruneIndex()
}

// settleIndexed settles d, which the index has. If the shelf has lost its text, it stays due, and is read again.
func (s *Service) settleIndexed(d *document) {
	if read, err := s.shelf.open(d.content); err == nil {
		s.list.settle(d, read.summary)
		read.close()
	}
}

// pruneIndex removes the versions that are no longer current.
func (s *Service) pruneIndex() error {
	index := s.index.Load()
	if index == nil {
		return nil
	}
	var former []string
	for key := range index.keys {
		if s.list.withKey(key) == nil {
			former = append(former, key)
			delete(index.keys, key)
		}
	}
	if len(former) == 0 {
		return nil
	}
	return index.apply(nil, former)
}

// addToIndex begins the index with its first documents.
func (s *Service) addToIndex(ctx context.Context, batch []filesearch.Document) error {
	if len(batch) == 0 {
		return nil
	}
	if s.index.Load() == nil {
		if err := s.openIndex(ctx); err != nil {
			return err
		}
	}
	index := s.index.Load()
	for _, d := range batch {
		index.keys[d.Key] = true
	}
	return index.apply(batch, nil)
}

func (x *openIndex) apply(add []filesearch.Document, remove []string) error {
	err := x.Apply(add, remove)
	if err != nil {
		x.isBroken.Store(true)
	}
	return err
}
