package storage

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/erwik/erwik/storage/recovery"
)

// ReadBack is a round of the scrub for somebody who is waiting: it does not rest, and reads from the disk what the
// database and the system have in memory. It handles damage as the scrub does.
//
// It remembers what it has found intact, so a further Run reads only what has arrived or was rewritten since.
// Only Left may be called while another method runs.
type ReadBack struct {
	scrub   *scrubber
	tables  map[string]bool // intact, by path
	arrival uint64          // of the last commit that was read
	named   map[ChunkID]bool
	unread  []namedChunk // each of named that was not found intact
	left    atomic.Int64
}

// namedChunk is a chunk with the first commit that names it.
type namedChunk struct {
	id     ChunkID
	size   int
	commit Hash
}

// NewReadBack returns a check of s that has read nothing yet.
func NewReadBack(s *Store) *ReadBack {
	return &ReadBack{scrub: s.recovery.scrub, tables: map[string]bool{}, named: map[ChunkID]bool{}}
}

// Left returns about how many bytes the present Run has yet to read. Chunks count once all commits are read.
func (r *ReadBack) Left() int64 { return r.left.Load() }

// Run checks the database's files, each commit, and each chunk that is here. After nil, all commits that the store had
// at the call are intact on the disk, and each of their chunks is either intact or listed as missing. Damage in the
// database gives ErrCorrupt, and requests a repair.
func (r *ReadBack) Run(ctx context.Context) error {
	db := r.scrub.db
	if !db.beginCall() {
		return ErrClosed
	}
	defer db.endCall()
	defer r.left.Store(0)
	if err := r.scrub.key.mend(); err != nil { // without its key, the node would not start again
		return err
	}
	upTo := r.scrub.lastArrival()
	if err := r.scrub.flush(); err != nil { // the write-ahead log is never read while the database is open
		return err
	}
	if _, err := r.scrub.checkManifest(); err != nil {
		return err
	}
	if err := r.readTables(ctx); err != nil {
		return err
	}
	if err := r.readCommits(ctx, upTo); err != nil {
		return err
	}
	return r.readChunks(ctx)
}

// HasUnread reports whether a chunk that Run found missing has arrived since.
func (r *ReadBack) HasUnread() bool {
	return slices.ContainsFunc(r.unread, func(c namedChunk) bool { return r.scrub.files.chunks.Has(c.id) })
}

// readTables goes around Pebble, which would answer from its cache, and through files that it still has open.
func (r *ReadBack) readTables(ctx context.Context) error {
	sizes, err := liveTables(r.scrub.db)
	if err != nil {
		return err
	}
	for path, size := range sizes {
		if !r.tables[path] {
			r.left.Add(size)
		}
	}
	for path, size := range sizes {
		if r.tables[path] {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := r.readTable(path); err != nil {
			return err
		}
		r.tables[path] = true
		r.left.Add(-size)
	}
	return nil
}

func (r *ReadBack) readTable(path string) error {
	failure := recovery.CheckTable(r.scrub.dir.fs, path)
	if failure == nil {
		return nil
	}
	live, err := liveTables(r.scrub.db)
	if _, isLive := live[path]; err != nil || !isLive { // a compaction has replaced it
		return err
	}
	if !isContentError(failure) {
		return failure
	}
	r.scrub.db.damage.report(failure.Error())
	return errors.Join(ErrCorrupt, failure)
}

// liveTables returns the sizes of the tables that db consists of, by path.
func liveTables(db *database) (map[string]int64, error) {
	levels, err := pebbleOf(db).SSTables()
	sizes := map[string]int64{}
	for _, table := range slices.Concat(levels...) {
		name := fmt.Sprintf("%s.sst", table.BackingSSTNum)
		sizes[filepath.Join(db.dir.path, databaseName, name)] = int64(table.Size)
	}
	return sizes, db.wrapError(err)
}

func (r *ReadBack) readCommits(ctx context.Context, upTo uint64) error {
	for ; r.arrival < upTo; r.arrival++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		record, manifest, err := r.scrub.readCommit(r.arrival + 1)
		if err != nil {
			return err
		}
		if manifest == nil {
			continue
		}
		for i, id := range manifest.Chunks {
			if !r.named[id] {
				r.named[id] = true
				r.unread = append(r.unread, namedChunk{id, manifest.ChunkSize(i), record.Hash})
			}
		}
	}
	return nil
}

func (r *ReadBack) readChunks(ctx context.Context) (err error) {
	for _, c := range r.unread {
		r.left.Add(int64(c.size))
	}
	r.unread = slices.DeleteFunc(r.unread, func(c namedChunk) bool {
		if err != nil {
			return false
		}
		if err = ctx.Err(); err != nil {
			return false
		}
		r.scrub.files.chunks.Uncache(c.id)
		var state chunkState
		state, _, err = r.scrub.readChunk(c.commit, c.id)
		r.left.Add(-int64(c.size))
		return state == chunkIntact
	})
	return err
}
