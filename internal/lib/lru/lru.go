// Package lru keeps the most recently used values up to a total cost.
//
// It is not a store: a value may be gone at any time. A [Cache] may be used
// from several goroutines; it starts none.
package lru

import (
	"container/list"
	"iter"
	"sync"
)

// Cache is a least-recently-used cache bounded by the sum of its values' costs. Make one with [New].
//
// It has functions in place of methods, because Go compiles the methods of a generic type again in each package that
// can reach the type through fields. These are compiled only where New is called.
type Cache[K comparable, V any] struct {
	// Get returns the value of key and marks it as used.
	Get func(key K) (value V, ok bool)
	// Put stores a value of the given cost. A value that costs more than a quarter of the limit is not kept.
	Put func(key K, value V, cost int)
	// Delete takes key out of the cache.
	Delete func(key K)
	// Clear takes all values out of the cache.
	Clear func()
	// Cost returns the number of values and what they cost together.
	Cost func() (values, cost int)
	// All yields the values in no order, with the cache locked, and marks none as used.
	All func() iter.Seq2[K, V]
}

// cache implements the functions of a [Cache].
type cache[K comparable, V any] struct {
	mu      sync.Mutex // guards all below
	limit   int
	cost    int
	entries map[K]*list.Element
	order   *list.List // front: used last; holds *entry[K, V]
	evicted func(K, V) // called with mu held
}

type entry[K comparable, V any] struct {
	key   K
	value V
	cost  int
}

// New returns a cache that holds values of at most limit cost together. If
// evicted is not nil it is called for each value that leaves the cache, with
// the cache locked.
//
// Inlining it would carry the methods on to the callers of its callers.
//
//go:noinline
func New[K comparable, V any](limit int, evicted func(K, V)) *Cache[K, V] {
	c := &cache[K, V]{limit: limit, entries: map[K]*list.Element{}, order: list.New(), evicted: evicted}
	return &Cache[K, V]{Get: c.Get, Put: c.Put, Delete: c.Delete, Clear: c.Clear, Cost: c.Cost, All: c.All}
}

func (c *cache[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.entries[key]
	if !ok {
		return value, false
	}
	c.order.MoveToFront(e)
	return e.Value.(*entry[K, V]).value, true
}

func (c *cache[K, V]) Put(key K, value V, cost int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, ok := c.entries[key]; ok {
		c.remove(old)
	}
	if cost > c.limit/4 {
		return
	}
	c.entries[key] = c.order.PushFront(&entry[K, V]{key, value, cost})
	c.cost += cost
	for c.cost > c.limit {
		c.remove(c.order.Back())
	}
}

func (c *cache[K, V]) Delete(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, ok := c.entries[key]; ok {
		c.remove(e)
	}
}

func (c *cache[K, V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.order.Len() > 0 {
		c.remove(c.order.Back())
	}
}

func (c *cache[K, V]) Cost() (values, cost int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.entries), c.cost
}

func (c *cache[K, V]) remove(e *list.Element) {
	old := e.Value.(*entry[K, V])
	c.order.Remove(e)
	delete(c.entries, old.key)
	c.cost -= old.cost
	if c.evicted != nil {
		c.evicted(old.key, old.value)
	}
}

func (c *cache[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		c.mu.Lock()
		defer c.mu.Unlock()
		for key, e := range c.entries {
			if !yield(key, e.Value.(*entry[K, V]).value) {
				return
			}
		}
	}
}
