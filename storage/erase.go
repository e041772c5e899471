package storage

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

const (
	keyStub     = 0x13 // commit hash → SHA-256 of its former content
	keyPurgeDue = 0x14 // commit hash → nothing: its former content may still be in files
)

func stubKey(h Hash) []byte { return append([]byte{keyStub}, h[:]...) }

func purgeDueKey(h Hash) []byte { return append([]byte{keyPurgeDue}, h[:]...) }

// stubOf needs a complete commit.
func stubOf(c *Commit) *Commit {
	stub := *c
	stub.Erased = true
	return &stub
}

// stubbing is one call of [Store.Erase].
type stubbing struct {
	s      *Store
	batch  pebbleBatch
	stubs  []*Commit
	files  map[uint64]bool  // the arrivals of those that name chunks
	chunks map[ChunkID]bool // which those name
}

// Erase turns commits into stubs in one synced batch, and removes the chunks that no other commit names. It skips
// commits that are not here, are not erasable, or are invalid. Logs, heads and the digest stay as they are.
//
// The bytes stay in the files of the database until [Store.Purge].
func (s *Store) Erase(ctx context.Context, commits []Hash) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	s.erased.writing.Lock()
	defer s.erased.writing.Unlock()
	e := &stubbing{s: s, batch: s.db.NewBatch(), files: map[uint64]bool{}, chunks: map[ChunkID]bool{}}
	defer e.batch.Close()
	for _, h := range slices.Compact(slices.SortedFunc(slices.Values(commits), Hash.Compare)) {
		if err := errors.Join(e.add(h), ctx.Err()); err != nil {
			return fmt.Errorf("erase commit %s: %w", h, err)
		}
	}
	if len(e.stubs) == 0 {
		return nil
	}
	before := s.Erased()
	err := e.commit(ctx)
	if slices.ContainsFunc(e.stubs, func(c *Commit) bool { return !before.Has(c.Hash) }) {
		s.erased.announce()
	}
	return err
}

// readErasable returns a complete commit, and whether it is here and can become a stub.
func (s *Store) readErasable(h Hash) (r Record, p location, erasable bool, err error) {
	p, err = s.db.readLocation(h)
	if errors.Is(err, ErrNotFound) {
		return r, p, false, nil
	}
	if err != nil {
		return r, p, false, err
	}
	r, err = s.db.checkedRecord(h)
	if err != nil || r.Erased || !r.Erasable() {
		return r, p, false, err
	}
	return r, p, !isInvalid(r, p.invalid), nil // the stub of an invalid commit would be valid on a new node
}

// WithoutErased returns a stored commit as it is, or its stub if it is hidden. It is for copies that no erasure can reach.
func (s *Store) WithoutErased(r Record) (Record, error) {
	if r.Erased || !s.Erased().Has(r.Hash) {
		return r, nil
	}
	if !s.db.beginCall() {
		return r, ErrClosed
	}
	defer s.db.endCall()
	stored, _, erasable, err := s.readErasable(r.Hash)
	switch {
	case err != nil || stored.Commit == nil:
		return r, err
	case erasable:
		return Record{Commit: stubOf(stored.Commit)}, nil
	}
	return stored, nil
}

func (e *stubbing) add(h Hash) error {
	r, p, erasable, err := e.s.readErasable(h)
	if !erasable {
		return err
	}
	if r.Kind.HasChunks() {
		e.files[p.arrival] = true
		for _, id := range chunksOf(r.Content) {
			e.chunks[id] = true
		}
	}
	stub := stubOf(r.Commit)
	e.stubs = append(e.stubs, stub)
	return errors.Join(
		e.batch.Set(pageKey(nil, p.path, partEntry, p.arrival), stub.AppendEntry(nil), nil),
		e.batch.Delete(pageKey(nil, p.path, partContent, p.arrival), nil),
		e.batch.Set(stubKey(h), stub.SHA256[:], nil),
		e.batch.Set(purgeDueKey(h), nil, nil),
	)
}

// isInvalid checks records again, because a binary that did not know their kind has flagged them all.
func isInvalid(r Record, flagged bool) bool {
	return flagged && (r.Kind != KindRecord || checkContent(r.Commit, r.Content, nil) != nil)
}

// chunksOf returns nothing for a content that is no manifest.
func chunksOf(content []byte) []ChunkID {
	m, err := format.ParseManifest(content)
	if err != nil {
		return nil
	}
	return m.Chunks
}

func (e *stubbing) commit(ctx context.Context) error {
	s := e.s
	if err := s.dir.checkUrgent(2 * e.batch.Len()); err != nil {
		return err
	}
	scanned := s.appliedArrival()
	if err := e.keepSharedChunks(ctx); err != nil {
		return err
	}
	s.files.moveMu.Lock()
	defer s.files.moveMu.Unlock()
	if err := e.apply(scanned); err != nil {
		return err
	}
	unused := slices.Collect(maps.Keys(e.chunks))
	defer s.files.chunks.Show(unused)
	if err := s.db.awaitSync(e.batch); err != nil {
		return err
	}
	return s.files.removeChunks(unused)
}

// keepSharedChunks reads all manifests, because chunks have no reference counts.
func (e *stubbing) keepSharedChunks(ctx context.Context) error {
	if len(e.chunks) == 0 {
		return nil
	}
	hasChunks := func(c *Commit) bool { return c.Kind.HasChunks() }
	return e.s.Scan(ctx, nil, hasChunks, func(r Revision, content []byte) error {
		if !e.files[r.Arrival] {
			e.keep(content)
		}
		return nil
	})
}

func (e *stubbing) keep(manifest []byte) {
	for _, id := range chunksOf(manifest) {
		delete(e.chunks, id)
	}
}

// apply writes the batch without waiting for the disk, and hides the chunks that go. Commits up to the arrival
// scanned do not name those.
func (e *stubbing) apply(scanned uint64) error {
	s := e.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.failed != nil {
		return s.mu.failed
	}
	for arrival := scanned + 1; arrival <= s.mu.counters.arrival && len(e.chunks) > 0; arrival++ {
		r, err := s.db.readArrival(arrival)
		if err != nil {
			return err
		}
		if r.Kind.HasChunks() {
			e.keep(r.Content)
		}
	}
	incomplete, err := s.files.dropMissingChunks(e.batch, e.files)
	for id := range e.chunks { // after a crash, the next start removes them
		err = errors.Join(err, e.batch.Set(unusedChunkKey(nil, id), nil, nil))
	}
	if err != nil {
		return err
	}
	s.erased.noteStubs(e.stubs) // first, so that no reader takes a missing content for an empty one
	if err := s.db.ApplyNoSyncWait(e.batch, pebble.Sync); err != nil {
		return s.mu.poison(err)
	}
	s.files.noteErased(incomplete, e.chunks)
	return nil
}

// mustStrip reports whether a commit that arrives whole is to be stored as a stub.
func (e *erasedState) mustStrip(c *Commit) bool {
	return !c.Erased && e.set.Load().hidden[c.Hash].Final && c.Erasable()
}

// indexStub notes a commit that is a stub from its arrival on.
func (t *tx) indexStub(c *Commit) error {
	t.stubs = append(t.stubs, c)
	return t.batch.Set(stubKey(c.Hash), c.SHA256[:], nil)
}
