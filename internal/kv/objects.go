package kv

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/blob"
	"github.com/erwik/erwik/internal/route"
)

// putObject stores a blob here, and on a second node if a fast path leads to one.
func (s *Store) putObject(ctx context.Context, content io.Reader) (value, error) {
	const limit = blob.MaxSize + 1
	counted := &io.LimitedReader{R: content, N: limit}
	id, err := s.blobs.Put(counted)
	if err == nil && len(s.cache.mesh.Nearby()) > 0 {
		err = s.blobs.Replicate(ctx, id)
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
	}
	return route.Refuse(http.StatusServiceUnavailable, "unavailable", "try again later", "%v", err)
}

// Pinned returns the blobs of all objects.
func (s *Store) Pinned() (ids []blob.ID, err error) {
	names, err := s.names.All()
	for _, bucket := range names {
		err = errors.Join(err, s.each(bucket.Key, func(_ string, v value) {
			if v.Blob != "" {
				ids = append(ids, v.Blob)
			}
		}))
	}
	return ids, err
}
