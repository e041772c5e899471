package kv

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// bucket has a record type of its own, so that using it reads no other bucket.
type bucket struct {
	name    string
	table   *record.Table[value]
	quotas  *record.Table[api.BucketQuota] // of all buckets
	writing sync.Mutex

	mu      sync.Mutex // guards the next two
	changes *record.Feed[value]
	sums    api.Bucket

	pins pinner // the store's pinning guards it
}

func recordTypeOf(bucket string) string {
	sum := sha256.Sum256([]byte(bucket))
	return fmt.Sprintf("kv-%x", sum[:12])
}

func openBucket(store *storage.Store, name string, quotas *record.Table[api.BucketQuota]) *bucket {
	table := record.Open[value](store, recordTypeOf(name))
	return &bucket{name: name, table: table, quotas: quotas, changes: table.Follow(), pins: pinner{bucket: name, changes: table.Follow()}}
}

func (b *bucket) usage() (api.Bucket, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	changes, err := b.changes.Next()
	if err != nil {
		return api.Bucket{}, err
	}
	if changes.All {
		b.sums = api.Bucket{Bucket: b.name}
	}
	for old, now := range changes.Records() {
		b.count(latest(old), -1)
		b.count(latest(now), 1)
	}
	b.sums.Quota, err = b.quota()
	return b.sums, err
}

func (b *bucket) count(v value, sign int) {
	for _, bytes := range v.Spent {
		b.sums.Used += int64(sign) * bytes
	}
	b.sums.ObjectBytes += int64(sign) * v.objectBytes()
	if !v.Deleted {
		b.sums.Keys += sign
	}
}

func costOf(key string, data []byte) int64 { return int64(writeCost + len(key) + len(data)) }

// room refuses a write that the quota has no room for. Otherwise it returns the size that an object of the key may have.
func (b *bucket) room(key string, data []byte) (int64, error) {
	old, err := b.table.Get(key)
	if err != nil {
		return 0, err
	}
	u, err := b.usage()
	if err != nil {
		return 0, err
	}
	if u.Used+costOf(key, data) > u.Quota {
		next := "use another bucket. Give values that change often a --ttl, and keep an app's data in a volume or a database"
		if u.Quota < maxQuota {
			next = fmt.Sprintf("have an admin run  erwik kv quota %s %dMiB,  or %s", b.name, min(2*u.Quota, maxQuota)>>20, next)
		}
		return 0, errQuota(next, "the bucket %s has used up its quota of %d MiB, which counts every write", b.name, u.Quota>>20)
	}
	return objectQuota - u.ObjectBytes + latest(old).objectBytes(), nil
}

func (b *bucket) errObjectQuota() error {
	return errQuota("delete some of them",
		"the objects of the bucket %s would exceed its quota of %d GiB", b.name, objectQuota>>30)
}

// write never refuses a deletion, of which each write allows one.
func (b *bucket) write(ctx context.Context, self storage.NodeID, key string, v value) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	if !v.Deleted {
		room, err := b.room(key, v.Data)
		if err != nil {
			return err
		}
		if v.Blob != "" && v.Size > room {
			return b.errObjectQuota()
		}
	}
	old, err := b.table.Get(key)
	if err != nil {
		return err
	}
	v.Time, v.Spent = time.Now().UTC(), spent(old)
	v.Spent[self.Short()] += costOf(key, v.Data)
	return b.table.Replace(ctx, old, v, record.Note{})
}
