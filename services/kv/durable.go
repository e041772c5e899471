package kv

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
)

const (
	maxBuckets = 64 // that have keys
	// maxBucketsEver also counts emptied ones, whose writes stay in the logs.
	maxBucketsEver = 256
	maxInline      = 64 << 10 // a larger value is an object
	// defaultQuota bounds all writes that a bucket ever gets, because the logs keep them.
	defaultQuota = 16 << 20
	writeCost    = 1 << 10 // the commit around a value
	objectQuota  = 1 << 30 // of the objects that are not deleted
)

// value is the record of a key. A deletion is a value too, because it needs a time.
type value struct {
	Data    []byte    `json:"data,omitempty"`
	Blob    blob.ID   `json:"blob,omitempty"`
	Size    int64     `json:"size,omitempty"`
	Deleted bool      `json:"deleted,omitempty"`
	Time    time.Time `json:"time"`
	// Spent is how much of the quota each node has used for this key.
	Spent map[string]int64 `json:"spent"`
}

func (v value) describe(n name) api.Key {
	if v.Blob != "" {
		return n.describe("object", v.Size)
	}
	return n.describe("durable", v.Size)
}

func (v value) objectBytes() int64 { return v.Size - int64(len(v.Data)) }

// latest returns the last of concurrent values. A write replaces those that its node knew, whatever the clocks say.
func latest(r record.Record[value]) value {
	if len(r.Concurrent) == 0 && !r.Deleted && r.Err == nil {
		return r.Value
	}
	winner := value{Deleted: true}
	for _, v := range r.Versions() {
		if v.Err == nil && v.Value.Time.After(winner.Time) {
			winner = v.Value
		}
	}
	winner.Spent = spent(r)
	return winner
}

func spent(r record.Record[value]) map[string]int64 {
	all := map[string]int64{}
	for _, v := range r.Versions() {
		for node, bytes := range v.Value.Spent {
			all[node] = max(all[node], bytes)
		}
	}
	return all
}

// find returns nil if no durable key was ever written to the bucket.
func (s *Store) find(name string) (*bucket, error) {
	if r, err := s.names.Get(name); err != nil || r.Deleted {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.buckets[name] == nil {
		s.buckets[name] = openBucket(s.store, name, s.quotas)
	}
	return s.buckets[name], nil
}

// create returns the bucket for a write, if there is room for it.
func (s *Store) create(ctx context.Context, name string) (*bucket, error) {
	all, err := s.names.All()
	if err != nil {
		return nil, err
	}
	if len(all) < maxBuckets {
		if b, err := s.find(name); b != nil || err != nil {
			return b, err
		}
	}
	s.creating.Lock()
	defer s.creating.Unlock()
	exists, err := s.checkRoom(name)
	if err == nil && !exists {
		err = s.names.Put(ctx, name, struct{}{})
	}
	if err != nil {
		return nil, err
	}
	b, err := s.find(name)
	if b == nil {
		return nil, cmp.Or(err, fmt.Errorf("create the bucket %s: this node's records are revoked", name))
	}
	return b, nil
}

// checkRoom refuses a bucket that would be one too many once it has a key.
func (s *Store) checkRoom(name string) (exists bool, err error) {
	all, err := s.names.All()
	exists = slices.ContainsFunc(all, func(r record.Record[struct{}]) bool { return r.Key == name })
	if err != nil || len(all) < maxBuckets {
		return exists, err
	}
	if used, err := s.hasKeys(name); used || err != nil {
		return exists, err
	}
	if !exists && len(all) >= maxBucketsEver {
		return false, errQuota("use one of them: erwik kv ls", "the mesh has had %d buckets, which is its quota", maxBucketsEver)
	}
	inUse := 0
	for _, r := range all {
		used, err := s.hasKeys(r.Key)
		if err != nil {
			return exists, err
		}
		if used {
			inUse++
		}
	}
	if inUse >= maxBuckets {
		err = errQuota("use one of them, or empty one: erwik kv ls", "the mesh has %d buckets with keys, which is its quota", maxBuckets)
	}
	return exists, err
}

func (s *Store) hasKeys(bucket string) (bool, error) {
	b, err := s.find(bucket)
	if b == nil {
		return false, err
	}
	u, err := b.usage()
	return u.Keys > 0, err
}

func errQuota(next, format string, args ...any) error {
	return api.Refuse(http.StatusInsufficientStorage, "quota", next, format, args...)
}

func (s *Store) durable(n name) (value, error) {
	b, err := s.find(n.Bucket)
	if b == nil {
		return value{Deleted: true}, err
	}
	r, err := b.table.Get(n.Key)
	return latest(r), err
}

func (s *Store) deleteDurable(ctx context.Context, n name) (found bool, err error) {
	v, err := s.durable(n)
	b, findErr := s.find(n.Bucket)
	if err := cmp.Or(err, findErr); err != nil || b == nil || v.Deleted {
		return false, err
	}
	return true, b.write(ctx, s.store.Node(), n.Key, value{Deleted: true})
}

// each visits the records of a bucket, also the deleted ones.
func (s *Store) each(bucket string, visit func(key string, v value)) error {
	b, err := s.find(bucket)
	if b == nil {
		return err
	}
	return b.table.Each(func(r record.Record[value]) { visit(r.Key, latest(r)) })
}
