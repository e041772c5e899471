package storage

import (
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
)

// headsCache holds the heads of the paths that were used last, also of those without any. A save and each of its
// followers would otherwise read them from the database.
type headsCache struct {
	paths *lru.Cache[string, []Head]

	mu      sync.Mutex // orders the changes of paths
	version uint64     // odd while a batch is applied
}

func newHeadsCache() *headsCache {
	return &headsCache{paths: lru.New[string, []Head](budget.Heads, nil)}
}

// get returns the heads of a path, from the cache or from read. The caller may modify them.
func (c *headsCache) get(path string, read func(path string) ([]Head, error)) ([]Head, error) {
	if heads, found := c.paths.Get(path); found {
		return slices.Clone(heads), nil
	}
	c.mu.Lock()
	version := c.version
	c.mu.Unlock()
	heads, err := read(path)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if version == c.version && version%2 == 0 { // no batch has come between
		c.put(path, heads)
	}
	return heads, nil
}

func (c *headsCache) put(path string, heads []Head) {
	c.paths.Put(strings.Clone(path), slices.Clone(heads), 200+len(path)+64*len(heads))
}

// change calls write, which stores these heads. Meanwhile their readers ask the database. Calls must not overlap.
func (c *headsCache) change(heads map[string][]Head, write func() error) error {
	c.mu.Lock()
	c.version++
	for path := range heads {
		c.paths.Delete(path)
	}
	c.mu.Unlock()

	err := write()

	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	if err != nil {
		return err
	}
	for path, now := range heads {
		c.put(path, now)
	}
	return nil
}
