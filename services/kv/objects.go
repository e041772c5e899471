package kv

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
)

// putObject stores a blob here, and on a second node if a fast path leads to one. One that exceeds the quota is
// refused before that: at once if its size is announced, and otherwise at the first byte too many.
func (s *Store) putObject(ctx context.Context, b *bucket, key string, content io.Reader, announced int64) (value, error) {
	room, err := b.room(key, nil)
	if err != nil {
		return value{}, err
	}
	if announced > room {
		return value{}, b.errObjectQuota()
	}
	metered := &meter{content: content, room: room}
	id, err := s.blobs.Put(metered)
	if errors.Is(err, errNoRoom) {
		return value{}, b.errObjectQuota()
	}
	if err == nil {
		err = s.blobs.ReplicateNearby(ctx, id)
	}
	return value{Blob: id, Size: metered.size}, explainBlob(err)
}

var errNoRoom = errors.New("the object exceeds the quota")

// meter counts what is read, and fails beyond room.
type meter struct {
	content    io.Reader
	size, room int64
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.content.Read(p)
	m.size += int64(n)
	if m.size > m.room {
		return 0, errNoRoom
	}
	return n, err
}

func explainBlob(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, blob.ErrTooLarge):
		return api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "split the object", "%v", err)
	case errors.Is(err, blob.ErrFull):
		return errQuota("delete other objects, or free some space", "%v", err)
	case errors.Is(err, blob.ErrMissing):
		return api.Refuse(http.StatusServiceUnavailable, "unavailable", "erwik doctor says whether it is lost, or which node may have it", "%v", err)
	}
	return api.Refuse(http.StatusServiceUnavailable, "unavailable", "try again later", "%v", err)
}

// RecordPrefix begins the paths of the commits after which PinChanges may have something to say.
const RecordPrefix = ".erwik/records/kv-"

const lostRemedy = "put it again with  erwik kv put BUCKET KEY - <FILE,  or delete it with  erwik kv rm BUCKET KEY"

// PinChanges adds how the pins of all objects have changed since its last call. Only the blob store may call it.
func (s *Store) PinChanges(to blob.PinChanges) error {
	s.pinning.Lock()
	defer s.pinning.Unlock()
	names, err := s.names.AllWithRevoked()
	for _, r := range names {
		err = errors.Join(err, s.pinBucket(r.Key, to))
	}
	return err
}

func (s *Store) pinBucket(name string, to blob.PinChanges) error {
	b, err := s.find(name)
	if err != nil {
		return err
	}
	if b != nil {
		return b.pins.update(to)
	}
	s.mu.Lock()
	revoked := s.buckets[name]
	s.mu.Unlock()
	if revoked != nil {
		revoked.pins.endAll(to)
		revoked.pins.changes.Restart()
	}
	return nil
}

// pinner knows the pins of a bucket that the blob store was told.
type pinner struct {
	bucket  string
	changes *record.Feed[value]
	byKey   map[string]blob.ID
}

func (p *pinner) update(to blob.PinChanges) error {
	changes, err := p.changes.Next()
	if err != nil {
		return err
	}
	if changes.All {
		p.endAll(to)
	}
	for _, now := range changes.Records() {
		p.set(now.Key, latest(now).Blob, to)
	}
	return nil
}

func (p *pinner) endAll(to blob.PinChanges) {
	for key := range p.byKey {
		p.set(key, "", to)
	}
	p.byKey = map[string]blob.ID{}
}

// set takes an empty ID for a key that is no object.
func (p *pinner) set(key string, id blob.ID, to blob.PinChanges) {
	pinOf := func(id blob.ID) blob.Pin {
		return blob.Pin{ID: id, Kind: "object", Name: name{p.bucket, key}.uri(), Remedy: lostRemedy}
	}
	if old := p.byKey[key]; old != "" {
		to[pinOf(old)]--
		delete(p.byKey, key)
	}
	if id != "" {
		to[pinOf(id)]++
		p.byKey[key] = id
	}
}
