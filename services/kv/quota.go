package kv

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// maxQuota bounds what an admin can allow, because every node stores all writes for ever.
const maxQuota = 1 << 30

// quota returns how many bytes of writes the bucket may ever get.
func (b *bucket) quota() (int64, error) {
	r, err := b.quotas.Get(b.name)
	return min(max(r.Value.Bytes, defaultQuota), maxQuota), err
}

func (s *Store) serveQuota(c route.Call, q api.BucketQuota) (api.Bucket, error) {
	name := c.Var("bucket")
	if err := c.Principal().CheckBucket(name); err != nil {
		return api.Bucket{}, err
	}
	if q.Bytes < defaultQuota || q.Bytes > maxQuota {
		return api.Bucket{}, api.BadRequest("bytes", "want %d MiB to %d GiB", defaultQuota>>20, maxQuota>>30)
	}
	b, err := s.create(c.Context(), name)
	if err != nil {
		return api.Bucket{}, err
	}
	note := record.Note{Author: c.Principal().Actor(), Message: i18n.Format("set the quota of the bucket %s to %d MiB", name, q.Bytes>>20)}
	if err := s.quotas.PutNoted(c.Context(), name, q, note); err != nil {
		return api.Bucket{}, err
	}
	return b.usage()
}
