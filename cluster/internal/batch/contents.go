package batch

import (
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
)

// Cache holds recent contents of a pull, to which its deltas apply.
type Cache struct {
	cache *lru.Cache[storage.Hash, []byte]
}

// maxContents bounds the bytes of contents of one pull.
const maxContents = 32 << 20

// NewCache returns an empty cache.
func NewCache() *Cache { return &Cache{lru.New[storage.Hash, []byte](maxContents, nil)} }

// Get is a [ContentOf].
func (c *Cache) Get(h storage.Hash) ([]byte, bool) { return c.cache.Get(h) }

// Add keeps the content of a commit, and drops the oldest ones if necessary.
func (c *Cache) Add(r storage.Record) {
	if _, twice := c.cache.Get(r.Hash); !twice && !r.Erased {
		c.cache.Put(r.Hash, r.Content, len(r.Content)+200)
	}
}

// DropParents makes room, since few commits have a second child. The store must have the parents.
func (c *Cache) DropParents(records ...storage.Record) {
	for _, r := range records {
		for _, parent := range r.Parents {
			c.cache.Delete(parent)
		}
	}
}
