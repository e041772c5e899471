// Package kv stores the state of services in buckets of keys.
//
// A key without a TTL is a record, which every node holds; of concurrent writes, the later one wins. If its value is
// large, the record names a blob. A key with a TTL lives in the memory of one node, and may be lost. Nothing here
// waits for a quorum, and so there is no compare-and-set.
package kv

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const maxKey = 512

// Store is safe for concurrent use.
type Store struct {
	store  *storage.Store
	blobs  *blob.Store
	names  *record.Table[struct{}]        // of the buckets
	quotas *record.Table[api.BucketQuota] // by bucket
	cache  *cache

	creating, pinning sync.Mutex

	mu      sync.Mutex
	buckets map[string]*bucket // those that were used since the start
}

// Open returns a store, which the caller must Close.
func Open(store *storage.Store, blobs *blob.Store, mesh Mesh) *Store {
	return &Store{
		store: store, blobs: blobs, names: record.Open[struct{}](store, "kv-bucket"), cache: newCache(store.Node(), mesh),
		quotas: record.Open[api.BucketQuota](store, "kv-quota"), buckets: map[string]*bucket{},
	}
}

// Close ends the streams of the cache.
func (s *Store) Close() (err error) {
	s.cache.serving.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.buckets {
		err = errors.Join(err, b.table.Close())
	}
	return errors.Join(err, s.names.Close(), s.quotas.Close())
}

// name identifies a key.
type name struct {
	Bucket string `json:"bucket"`
	Key    string `json:"key"`
}

func (n name) check(p authz.Principal) error {
	odd := func(segment string) bool { return segment == "" || segment == "." || segment == ".." }
	if len(n.Key) > maxKey || !utf8.ValidString(n.Key) || strings.ContainsFunc(n.Key, unicode.IsControl) ||
		slices.ContainsFunc(strings.Split(n.Key, "/"), odd) {
		return api.BadRequest("key", `want 1 to %d bytes of UTF-8 without control characters, and no empty, "." or ".." part`, maxKey)
	}
	return p.CheckBucket(n.Bucket)
}

func (n name) uri() string {
	return (&url.URL{Scheme: "erwik", Host: n.Bucket, Path: "/" + n.Key}).String()
}

func (n name) describe(kind string, size int64) api.Key {
	return api.Key{Key: n.Key, Kind: kind, Size: size, URI: n.uri()}
}

func (n name) missing() error {
	return api.Refuse(http.StatusNotFound, "no_key", "see: erwik kv ls "+n.Bucket, "the bucket %s has no key %q", n.Bucket, n.Key)
}

// get returns a value, which has either data or a blob. A durable one hides a cached one.
func (s *Store) get(ctx context.Context, n name) (value, error) {
	v, err := s.durable(n)
	if err != nil || !v.Deleted {
		return v, err
	}
	// The first question to another node takes three round trips, in which a durable value may arrive from there.
	asking, stop := s.untilWritten(ctx, n)
	cached, err := s.cache.askOwner(asking, request{Op: opGet, name: n})
	isWritten := asking.Err() != nil && ctx.Err() == nil
	stop()
	if isWritten {
		v, err = s.durable(n)
		if err != nil || !v.Deleted {
			return v, err
		}
		cached, err = s.cache.askOwner(ctx, request{Op: opGet, name: n})
	}
	if !cached.Found {
		return value{}, cmp.Or(err, n.missing())
	}
	return value{Data: cached.Data}, nil
}

// untilWritten returns a context that ends when a durable value of a key, or its deletion, arrives.
func (s *Store) untilWritten(ctx context.Context, n name) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	path := format.RecordPath(recordTypeOf(n.Bucket), n.Key)
	unwatch := s.store.Watch(func(commits []storage.Committed) {
		if slices.ContainsFunc(commits, func(c storage.Committed) bool { return c.Path == path }) {
			cancel()
		}
	})
	return ctx, func() {
		unwatch()
		cancel()
	}
}

// put stores a durable value. announced is its size, or negative if that is unknown.
func (s *Store) put(ctx context.Context, n name, content io.Reader, announced int64) (api.Key, error) {
	head, err := io.ReadAll(io.LimitReader(content, maxInline+1))
	if err != nil {
		return api.Key{}, api.BadRequest("body", "%v", err)
	}
	b, err := s.create(ctx, n.Bucket)
	if err != nil {
		return api.Key{}, err
	}
	v := value{Data: head, Size: int64(len(head))}
	if len(head) > maxInline {
		v, err = s.putObject(ctx, b, n.Key, io.MultiReader(bytes.NewReader(head), content), announced)
	}
	if err == nil {
		err = b.write(ctx, s.store.Node(), n.Key, v)
	}
	if err == nil && v.Blob != "" {
		err = s.blobs.Sweep() // pins it
	}
	return v.describe(n), err
}

// putCached replaces a durable value too.
func (s *Store) putCached(ctx context.Context, n name, data []byte, ttl time.Duration) (api.Key, error) {
	_, err := s.cache.askOwner(ctx, request{Op: opPut, name: n, Data: data, TTL: ttl})
	if err == nil {
		_, err = s.deleteDurable(ctx, n)
	}
	return entry{data, time.Now().Add(ttl)}.describe(n), err
}

func (s *Store) delete(ctx context.Context, n name) error {
	cached, cacheErr := s.cache.askOwner(ctx, request{Op: opDelete, name: n})
	found, err := s.deleteDurable(ctx, n)
	if found || cached.Found {
		return err
	}
	return cmp.Or(err, cacheErr, n.missing())
}

// list returns the first keys after one, in order.
func (s *Store) list(ctx context.Context, after name, limit int) ([]api.Key, error) {
	var keys []api.Key
	err := s.each(after.Bucket, func(key string, v value) {
		if !v.Deleted && key > after.Key {
			keys = append(keys, v.describe(name{after.Bucket, key}))
		}
	})
	cached, cacheErr := s.cache.list(ctx, after, limit)
	return firstKeys(append(keys, cached...), limit), cmp.Or(err, cacheErr)
}

// firstKeys sorts keys, and keeps the first of equal ones.
func firstKeys(keys []api.Key, limit int) []api.Key {
	slices.SortStableFunc(keys, func(a, b api.Key) int { return strings.Compare(a.Key, b.Key) })
	keys = slices.CompactFunc(keys, func(a, b api.Key) bool { return a.Key == b.Key })
	return keys[:max(0, min(len(keys), limit))]
}
