package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/recovery"
)

// The scrub reads everything again, to find damage while neighbors still have the data.
// First it reads the index, then each commit in the order of arrival, with its chunks.
// It handles damage as other readers do.
//
// A round takes scrubRound. After each step the scrub rests scrubShare times as long as
// the step took. So it uses at most 5 % of a core. Large stores take longer.
const (
	scrubRound     = 24 * time.Hour
	scrubShare     = 19
	scrubFirst     = time.Minute // after Open
	scrubMaxSleep  = time.Hour   // longest rest, because the clock may be set
	scrubSaveEvery = time.Minute // time between writes of the position

	// A step ends after this many keys or bytes, or after one chunk.
	scrubKeys  = 1024
	scrubBytes = 1 << 20

	// scrubName is the key of the position, below keyMeta.
	scrubName = 's'
)

// Scrub summarizes one round of the scrub, the daily check of all stored data: how much it has read, and how much
// damage it has found.
type Scrub struct {
	Ended   time.Time // zero while the round runs
	Commits uint64
	Bytes   uint64 // read from the index, commits and chunks
	Found   uint64 // number of damages
}

// scrubPosition says where the scrub goes on, and holds the figures of the current round (now) and the previous one
// (last). It is stored in the database, so that a node which restarts often still completes its rounds.
type scrubPosition struct {
	start     time.Time // beginning of the round; it may be in the future
	arrival   uint64    // next commit; 0 while the scrub reads the index
	chunk     uint32    // next chunk of that commit
	now, last Scrub
	key       string // next key of the index
}

const (
	scrubVersion      = 1
	scrubPositionSize = 1 + 8 + 8 + 4 + 3*8 + 4*8
	maxScrubKey       = 64 << 10
)

// encode returns p, the progress of the daily check of all stored data, as it is kept in the database, with times in
// whole seconds. The package comment has the layout.
func (p scrubPosition) encode() []byte {
	b := []byte{scrubVersion}
	b = binary.BigEndian.AppendUint64(b, uint64(p.start.Unix()))
	b = binary.BigEndian.AppendUint64(b, p.arrival)
	b = binary.BigEndian.AppendUint32(b, p.chunk)
	ended := uint64(0)
	if !p.last.Ended.IsZero() {
		ended = uint64(p.last.Ended.Unix())
	}
	for _, n := range []uint64{p.now.Commits, p.now.Bytes, p.now.Found, ended, p.last.Commits, p.last.Bytes, p.last.Found} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return append(b, p.key...)
}

// parseScrubPosition decodes b, the stored progress of the scrub, as scrubPosition.encode has written it. It returns
// ErrCorrupt for a wrong length or an unknown version.
func parseScrubPosition(b []byte) (p scrubPosition, err error) {
	if len(b) < scrubPositionSize || len(b) > scrubPositionSize+maxScrubKey || b[0] != scrubVersion {
		return p, fmt.Errorf("%w: scrub position of %d bytes", ErrCorrupt, len(b))
	}
	number := func(at int) uint64 { return binary.BigEndian.Uint64(b[at:]) }
	p.start = time.Unix(int64(number(1)), 0)
	p.arrival, p.chunk = number(9), binary.BigEndian.Uint32(b[17:])
	p.now = Scrub{Commits: number(21), Bytes: number(29), Found: number(37)}
	p.last = Scrub{Commits: number(53), Bytes: number(61), Found: number(69)}
	if ended := number(45); ended != 0 {
		p.last.Ended = time.Unix(int64(ended), 0)
	}
	p.key = string(b[scrubPositionSize:])
	return p, nil
}

// due returns when the next step of the daily integrity check should run, given the number of stored commits. The work
// is spread evenly over scrubRound. For example, once half of the commits are checked, the next step is due about 12
// hours after the round began.
func (p scrubPosition) due(arrivals uint64) time.Time {
	return p.start.Add(time.Duration(float64(scrubRound) * float64(min(p.arrival, arrivals)) / float64(arrivals+1)))
}

// scrubber runs the scrub, a goroutine that reads all stored data about once a day to find damage while neighbors still
// have the data.
//
// Invariants:
//  1. Only the goroutine advances the position. It works on a copy, which it publishes under mu after each step. No
//     other lock is taken under mu.
//  2. The goroutine ends before the database closes, so it needs no beginCall.
//  3. It changes no commit. Damage in the database requests a repair, and a damaged chunk is listed as missing.
type scrubber struct {
	dir         *directory
	db          *database
	write       *writeLock
	files       *fileStore
	erased      *erasedState // only read
	pool        *membersCopy
	key         *keyKeeper
	log         *slog.Logger
	rest        func(context.Context, time.Duration) // see [Config].ScrubRest
	lastArrival func() uint64                        // of the newest durable commit

	end  context.CancelFunc // nil before the start
	done sync.WaitGroup
	mu   struct {
		sync.Mutex
		position scrubPosition
	}
}

// start launches the scrub, the daily background check of all stored data. It resumes at the position that the previous
// process saved. If that is missing or unreadable, a new round begins.
func (sc *scrubber) start() {
	p := scrubPosition{start: sc.dir.clock()}
	value, err := sc.db.get([]byte{keyMeta, scrubName})
	if err == nil {
		var kept scrubPosition
		if kept, err = parseScrubPosition(value); err == nil {
			p = kept
		}
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		sc.log.Warn("scrub position unreadable, restarting", "err", err)
	}
	sc.mu.position = p
	ctx, end := context.WithCancel(context.Background())
	sc.end = end
	sc.done.Go(func() { sc.run(ctx, p) })
}

// close stops the goroutine of the scrub, and waits until it has stored its position and ended. It does nothing if the
// scrub was never started.
func (sc *scrubber) close() {
	if sc.end != nil {
		sc.end()
		sc.done.Wait()
	}
}

// rounds returns the figures of the last complete round of the scrub, and of the current round as of its latest step.
// Any goroutine may call it.
func (sc *scrubber) rounds() (last, now Scrub) {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	return sc.mu.position.last, sc.mu.position.now
}

// sleepFor waits for the duration d, or until ctx ends. The scrub rests with it unless [Config].ScrubRest is set.
func sleepFor(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

// run is the main loop of the daily integrity check. Starting at p, it runs each step when it is due, until ctx ends.
// To limit CPU use, it then sleeps scrubShare times as long as the step took. It stays idle once a write to the store
// has failed.
//
// It saves its position at most once a minute, and also after each round and before returning. After each round it also
// refreshes the backup copy of the member list.
func (sc *scrubber) run(ctx context.Context, p scrubPosition) {
	sleep := sc.rest
	if sleep == nil {
		sleep = sleepFor
	}
	var kept time.Time
	changed := false
	for sleep(ctx, scrubFirst); ctx.Err() == nil; {
		now := sc.dir.clock()
		if p.start.After(now.Add(scrubRound)) { // the clock was set back
			p.start = now
		}
		if wait := p.due(sc.lastArrival()).Sub(now); wait > 0 || sc.write.failure() != nil {
			sleep(ctx, min(max(wait, time.Second), scrubMaxSleep))
			continue
		}
		began := time.Now()
		ended := sc.step(&p)
		changed = true
		if ended {
			p.finish(sc.dir.clock())
			sc.pool.save()
			sc.log.Info("scrub finished", "commits", p.last.Commits, "bytes", p.last.Bytes, "damaged", p.last.Found)
		}
		sc.mu.Lock()
		sc.mu.position = p
		sc.mu.Unlock()
		if age := now.Sub(kept); ended || age < 0 || age >= scrubSaveEvery {
			sc.savePosition(p)
			kept, changed = now, false
		}
		sleep(ctx, scrubShare*time.Since(began))
	}
	if changed {
		sc.savePosition(p)
	}
}

// finish ends a round of the daily check of all stored data at the time now, keeps its figures in p.last, and resets
// the progress. The next round starts scrubRound after the start of this one, or at once if this one took longer.
func (p *scrubPosition) finish(now time.Time) {
	now = now.Truncate(time.Second) // the stored precision
	next := p.start.Add(scrubRound)
	if next.Before(now) {
		next = now
	}
	p.now.Ended = now
	*p = scrubPosition{start: next, last: p.now}
}

// savePosition stores the position p of the scrub for the next start. Losing it only repeats some checks, so it is not
// synced, is skipped on a full disk or after a failed write, and a failure is only logged.
func (sc *scrubber) savePosition(p scrubPosition) {
	if sc.write.failure() != nil || sc.dir.checkSpace(0) != nil {
		return
	}
	batch := sc.db.NewBatch()
	defer batch.Close()
	err := batch.Set([]byte{keyMeta, scrubName}, p.encode(), nil)
	if err = errors.Join(err, sc.db.commitUnsynced(batch)); err != nil {
		sc.log.Warn("scrub position not written", "err", err)
	}
}

// step does the next small piece of the scrub, advances the position p, and reports whether the round has ended. A
// round checks Pebble's manifest, then the indexes, then each commit with its chunks. One step reads about scrubKeys
// keys or scrubBytes bytes at most, and ends after a chunk.
func (sc *scrubber) step(p *scrubPosition) (ended bool) {
	if p.arrival == 0 {
		if p.key == "" {
			sc.begin(p)
		}
		sc.checkIndex(p)
		return false
	}
	upTo := sc.lastArrival()
	for keys, bytes := 0, p.now.Bytes; keys < scrubKeys && p.now.Bytes < bytes+scrubBytes; keys++ {
		if p.arrival > upTo {
			return true
		}
		if sc.checkCommit(p) {
			return false
		}
	}
	return false
}

// begin starts a round of the scrub with the node's key and Pebble's manifest, and counts damage of the latter in p.
// Unless the disk is full, it flushes recent commits to tables, so that the round reads them from the disk instead of
// from memory.
func (sc *scrubber) begin(p *scrubPosition) {
	sc.key.mend() // it keeps its own result
	if err := sc.flush(); err != nil && !errors.Is(err, ErrDiskFull) {
		sc.log.Warn("flush before scrub", "err", err)
	}
	length, err := sc.checkManifest()
	p.now.Bytes += uint64(length)
	if isDamage(err) {
		p.now.Found++
	}
}

// flush writes recent commits to tables. On a full disk it returns ErrDiskFull, since Pebble would try without end.
func (sc *scrubber) flush() error {
	if err := sc.dir.checkSpace(0); err != nil {
		return err
	}
	return sc.db.wrapError(sc.db.Flush())
}

// checkManifest verifies Pebble's manifest, the file that lists its tables, and returns its length. Damage requests a
// repair.
func (sc *scrubber) checkManifest() (length int64, err error) {
	dir := filepath.Join(sc.dir.path, databaseName)
	length, err = recovery.CheckManifest(sc.dir.fs, dir)
	if errors.Is(err, os.ErrNotExist) { // the database may just have replaced it
		length, err = recovery.CheckManifest(sc.dir.fs, dir)
	}
	if isDamage(err) {
		sc.db.damage.report(err.Error())
	}
	return length, err
}

// checkIndex looks for damage in the next stretch of the database's keys, skipping the commits and their contents. p is
// the progress of the daily check. Reading is the whole check, because Pebble verifies the checksum of each block.
// After the last key, or after an error, which it counts as damage, it moves p on to the first commit.
func (sc *scrubber) checkIndex(p *scrubPosition) {
	lower := []byte{keyMeta}
	if p.key != "" {
		lower = []byte(p.key)
	}
	it, err := newIterator(sc.db, lower, []byte{0xff})
	if err == nil {
		keys, size, ok := 0, 0, it.First()
		for ; ok && keys < scrubKeys && size < scrubBytes; keys++ {
			if it.Key()[0] == keyPage { // checkCommit reads these
				ok = it.SeekGE([]byte{keyPage + 1})
				continue
			}
			size += len(it.Key()) + len(it.Value())
			ok = it.Next()
		}
		p.now.Bytes += uint64(size)
		p.key = ""
		if ok {
			p.key = string(it.Key())
		}
		err = it.Close()
	}
	if err = sc.db.wrapError(err); err != nil {
		p.now.Found++
		sc.log.Error("index damaged", "err", err)
	}
	if err != nil || p.key == "" || len(p.key) > maxScrubKey {
		p.key, p.arrival = "", 1
	}
}

// checkCommit verifies the commit at p, the progress of the daily check of all data, against its hash, and for a file
// also one chunk. It then moves p to the next chunk or commit. A damaged or absent commit is counted, and requests a
// repair. The result says whether a chunk was checked, which is enough work for one step.
func (sc *scrubber) checkCommit(p *scrubPosition) (chunk bool) {
	next := func() { p.arrival, p.chunk = p.arrival+1, 0 }
	r, m, err := sc.readCommit(p.arrival)
	if isDamage(err) || errors.Is(err, ErrNotFound) {
		p.now.Found++
	} else if err != nil {
		sc.log.Error("commit unreadable", "arrival", p.arrival, "err", err)
	}
	if err != nil {
		next()
		return false
	}
	if p.chunk == 0 {
		p.now.Commits++
		p.now.Bytes += uint64(len(r.Content))
	}
	if m == nil || int(p.chunk) >= len(m.Chunks) {
		next()
		return false
	}
	state, size, err := sc.readChunk(r.Hash, m.Chunks[p.chunk])
	p.now.Bytes += uint64(size)
	if state == chunkLost {
		p.now.Found++
	}
	if err != nil {
		sc.log.Error("file chunk unreadable", "err", err)
	}
	if p.chunk++; int(p.chunk) >= len(m.Chunks) {
		next()
	}
	return true
}

// readCommit verifies the commit of an arrival against its hash. The manifest is nil unless the commit names chunks. A
// damaged or absent commit requests a repair.
func (sc *scrubber) readCommit(arrival uint64) (r Record, m *Manifest, err error) {
	value, err := sc.db.get(arrivalKey(nil, arrival))
	var a arrivalEntry
	if err == nil {
		a, err = parseArrival(value)
	}
	if err == nil {
		r, err = sc.db.checkedRecord(a.hash)
	}
	if isDamage(err) || errors.Is(err, ErrNotFound) {
		sc.db.damage.report(fmt.Sprintf("commit of arrival %d: %v", arrival, err))
	}
	if err != nil || !r.Kind.HasChunks() || a.invalid {
		return r, nil, err
	}
	if m, err = format.ParseManifest(r.Content); err != nil { // an erased commit has none
		return r, nil, nil
	}
	return r, m, nil
}

// chunkState is what the scrub has found out about a chunk.
type chunkState int

const (
	chunkLost   chunkState = iota // it was here, and is damaged, unreadable or gone
	chunkAbsent                   // it has yet to be fetched, or its file has just been erased
	chunkIntact
)

// readChunk verifies a chunk of the commit h, and returns its size. A vanished or corrupt chunk is queued to be fetched
// again. An error means that the chunk is neither readable nor queued.
func (sc *scrubber) readChunk(h Hash, id ChunkID) (state chunkState, size int64, err error) {
	c, err := sc.files.openChunk(id)
	if err == nil {
		return chunkIntact, c.Size, c.Close()
	}
	if sc.erased.set.Load().IsStub(h) {
		return chunkAbsent, 0, nil
	}
	if !errors.Is(err, ErrNotFound) {
		return chunkLost, 0, err
	}
	if lacked, err := sc.files.isMissingChunk(id); err == nil && lacked {
		return chunkAbsent, 0, nil
	}
	_, err = sc.files.recheckChunks(h)
	return chunkLost, 0, err
}
