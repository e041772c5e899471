package kv

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/blob"
)

// putObject stores a blob here, and on a second node if a fast path leads to one.
func (s *Store) putObject(ctx context.Context, content io.Reader) (value, error) {
	const limit = blob.MaxSize + 1
	counted := &io.LimitedReader{R: content, N: limit}
	id, err := s.blobs.Put(counted)
	if err == nil {
		err = s.blobs.ReplicateNearby(ctx, id)
	}
	return value{Blob: id, Size: limit - counted.N}, explainBlob(err)
}

func explainBlob(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, blob.ErrTooLarge):
		return route.Refuse(http.StatusRequestEntityTooLarge, "too_large", "split the object", "%v", err)
	case errors.Is(err, blob.ErrFull):
		return errQuota("delete other objects, or free some space", "%v", err)
	case errors.Is(err, blob.ErrMissing):
		return route.Refuse(http.StatusServiceUnavailable, "unavailable", "erwik doctor says whether it is lost, or which node may have it", "%v", err)
	}
	return route.Refuse(http.StatusServiceUnavailable, "unavailable", "try again later", "%v", err)
}

// RecordPrefix begins the paths of the commits after which Pins may have another result.
const RecordPrefix = ".erwik/records/kv-"

const lostRemedy = "put it again with  erwik kv put BUCKET KEY - <FILE,  or delete it with  erwik kv rm BUCKET KEY"

// Pins returns the blobs of all objects.
func (s *Store) Pins() (pins []blob.Pin, err error) {
	buckets, err := s.names.All()
	for _, bucket := range buckets {
		err = errors.Join(err, s.each(bucket.Key, func(key string, v value) {
			if v.Blob != "" {
				pins = append(pins, blob.Pin{ID: v.Blob, Kind: "object", Name: v.describe(name{bucket.Key, key}).URI, Remedy: lostRemedy})
			}
		}))
	}
	return pins, err
}
