package lineage

import (
	"fmt"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// maxLookBack is how many commits [Index.OnlyEditedSince] reads.
const maxLookBack = 256

// Store is what the index reads. It must hide nothing, because answers are shared between all callers.
type Store interface {
	ancestry.Commits
	ancestry.Revisions
	Heads(path string) ([]storage.Head, error)
}

// IndexConfig configures an [Index]. All fields are required.
type IndexConfig struct {
	Store      Store
	IsPage     func(path string) bool // renames to other paths are not followed
	CacheBytes int
	MaxRenames int // of one page, that are followed
}

// Index answers questions about the lineage of pages. The first one about a path reads its whole history, and later
// ones read the new commits. Its methods may be called concurrently.
type Index struct {
	cfg    IndexConfig
	tables *lru.Cache[string, *lockedTable] // by path
}

type lockedTable struct {
	mu sync.Mutex // guards the table, and its segments
	table
}

// NewIndex returns an index that has read nothing yet.
func NewIndex(cfg IndexConfig) *Index {
	return &Index{cfg: cfg, tables: lru.New[string, *lockedTable](cfg.CacheBytes, nil)}
}

// withTable calls use with the table of a path at its present heads. use must keep neither the table nor a segment,
// and must not call withTable.
func (x *Index) withTable(path string, use func(*table, []storage.Head)) error {
	t, cached := x.tables.Get(path)
	if !cached {
		t = &lockedTable{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	heads, err := x.cfg.Store.Heads(path)
	if err != nil {
		return fmt.Errorf("read heads of %q: %w", path, err)
	}
	if slices.ContainsFunc(t.missing, x.hasCommit) { // a repair has brought it back
		t.table = table{}
	}
	set := hashesOfHeads(heads)
	if !slices.Equal(set, t.heads) {
		err := t.advance(x.cfg.Store, set)
		if err != nil {
			t.table = table{}
			return fmt.Errorf("read history of %q: %w", path, err)
		}
		x.tables.Put(path, t, len(path)+t.size())
	}
	use(&t.table, heads)
	return nil
}

func (x *Index) hasCommit(h storage.Hash) bool {
	_, err := x.cfg.Store.Commit(h)
	return err == nil
}

func hashesOfHeads(heads []storage.Head) []storage.Hash {
	set := make([]storage.Hash, len(heads))
	for i, h := range heads {
		set[i] = h.Hash
	}
	return set
}

// OnlyEditedSince reports whether a short look back from some heads shows nothing but edits since older commits of
// the same path. Their page is then where it was, and a save need not read a long history to know it.
func (x *Index) OnlyEditedSince(heads, older []storage.Hash) (bool, error) {
	newer, err := ancestry.Since(x.cfg.Store, heads, older, maxLookBack)
	if err != nil || newer.Truncated || !newer.Descends {
		return false, err
	}
	for _, r := range newer.Revisions {
		if r.Kind == storage.KindDelete || r.From != nil {
			return false, nil
		}
	}
	return true, nil
}
