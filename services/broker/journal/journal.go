// Package journal stores a sequence of messages in a folder of append-only files, and forgets the oldest files.
// Concurrent writers share their syncs. Readers see only what is synced. Damage costs only the entries that it
// touches, and a copy can put them back. The package starts no goroutine.
package journal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	maxSegment  = 4 << 20
	minSegments = 8 // a full journal has at least so many, and loses one at a time
)

// Limits says how much a journal keeps.
type Limits struct {
	Age   time.Duration `json:"age"`
	Bytes int64         `json:"bytes"`
}

// segment is a file, named after its first sequence number.
type segment struct {
	first   uint64
	size    int64
	written time.Time

	newest     bool // set only in copies of the value
	generation int  // counts the repairs, which move entries
	checked    time.Time
	gaps       []Gap
}

// Journal is safe for concurrent use. After a failed write, it can only be read.
type Journal struct {
	dir string

	writing chan struct{} // held while files change; segments and synced change under both locks
	file    *os.File      // of the last segment; nil until the first write
	short   bool          // that segment has lost its end, and a further entry in it would hide the gap

	replacing sync.RWMutex // held by readers of files, and by Repair

	mu       sync.Mutex
	limits   Limits
	segments []segment
	buffer   []byte        // entries that wait for Sync
	flushed  chan struct{} // closed and replaced after each sync
	last     uint64
	synced   uint64
	failure  error
}

// Open opens the journal in a folder. If its end cannot be read, Open calls unsure, because the last sequence
// numbers may have been in use. It then cuts off what a crash has torn, and keeps any other damage.
func Open(dir string, limits Limits, unsure func() error) (*Journal, error) {
	j := &Journal{dir: dir, limits: limits, writing: make(chan struct{}, 1), flushed: make(chan struct{})}
	err := j.list()
	if err == nil && len(j.segments) > 0 {
		err = j.recover(&j.segments[len(j.segments)-1], unsure)
	}
	if end := j.readEnd(); err == nil && end > j.last {
		j.last, j.short = end, true // so that the rest is a gap
		err = unsure()
		if err == nil && len(j.segments) == 0 {
			err = j.begin(1)
		}
	}
	j.synced = j.last
	return j, err
}

// list finds the segments.
func (j *Journal) list() error {
	files, err := os.ReadDir(j.dir)
	for _, file := range files {
		first, _ := strconv.ParseUint(strings.TrimSuffix(file.Name(), ".log"), 10, 64)
		if info, err := file.Info(); err == nil && first > 0 && filepath.Base(j.path(first)) == file.Name() {
			j.segments = append(j.segments, segment{first: first, size: info.Size(), written: info.ModTime()})
		}
	}
	return err
}

func (j *Journal) recover(s *segment, unsure func() error) error {
	file, err := os.OpenFile(j.path(s.first), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	data := make([]byte, s.size)
	if _, err := io.ReadFull(file, data); err != nil {
		return err
	}
	c := scan(data, s.first)
	j.last = c.last
	if len(c.gaps) == 0 || !c.gaps[len(c.gaps)-1].Open {
		return file.Sync()
	}
	if err := unsure(); err != nil {
		return err
	}
	if tail := c.gaps[len(c.gaps)-1]; isTorn(data[tail.offset:]) {
		s.size = int64(tail.offset)
		if err := file.Truncate(s.size); err != nil {
			return err
		}
	}
	return file.Sync()
}

func (j *Journal) path(first uint64) string {
	return filepath.Join(j.dir, fmt.Sprintf("%020d.log", first))
}

// Append buffers an entry until Sync. It numbers one without a sequence number, and ignores one that it has.
func (j *Journal) Append(e Entry) (sequence uint64, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if e.Sequence = cmp.Or(e.Sequence, j.last+1); j.failure != nil || e.Sequence <= j.last {
		return e.Sequence, j.failure
	}
	grown := e.Append(j.buffer)
	if len(grown)-len(j.buffer) > maxBody {
		return 0, errors.New("the message is too large to keep")
	}
	j.buffer, j.last = grown, e.Sequence
	return e.Sequence, nil
}

// Sync returns once all entries that were appended before the call are on disk.
func (j *Journal) Sync() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for target := j.last; j.synced < target; j.mu.Lock() {
		if j.failure != nil {
			return j.failure
		}
		flushed := j.flushed
		j.mu.Unlock()
		select {
		case <-flushed:
		case j.writing <- struct{}{}:
			j.flush()
			<-j.writing
		}
	}
	return nil
}

func (j *Journal) flush() {
	runtime.Gosched() // writers that are ready to run join this sync
	j.mu.Lock()
	buffer, limits, err := j.buffer, j.limits, j.failure
	j.buffer = nil
	j.mu.Unlock()
	for len(buffer) > 0 && err == nil {
		buffer, err = j.write(buffer, max(1, min(maxSegment, limits.Bytes/minSegments)))
	}
	j.evict() // Trim reports a lasting failure
	j.mu.Lock()
	defer j.mu.Unlock()
	close(j.flushed)
	j.failure, j.flushed = err, make(chan struct{})
}

// write syncs entries until one segment is full, and returns the rest.
func (j *Journal) write(entries []byte, segmentSize int64) (rest []byte, err error) {
	sequence := binary.BigEndian.Uint64(entries[prefixSize:])
	if n := len(j.segments); n == 0 || j.short || j.segments[n-1].size >= segmentSize || j.hasLostFile(j.segments[n-1]) {
		j.short = false
		err = j.begin(sequence)
	} else if j.file == nil {
		j.file, err = os.OpenFile(j.path(j.segments[n-1].first), os.O_WRONLY|os.O_APPEND, 0)
	}
	if err != nil {
		return nil, err
	}
	s, end := &j.segments[len(j.segments)-1], 0
	for end < len(entries) && s.size+int64(end) < segmentSize {
		sequence = binary.BigEndian.Uint64(entries[end+prefixSize:])
		end += prefixSize + int(binary.BigEndian.Uint32(entries[end:]))
	}
	_, err = j.file.Write(entries[:end])
	if err := cmp.Or(err, j.file.Sync()); err != nil {
		return nil, err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	s.size, s.written, j.synced = s.size+int64(end), time.Now(), sequence
	return entries[end:], nil
}

// hasLostFile reports whether the file of the last segment was deleted, replaced or cut behind the journal's back, so
// that what is appended to it would be lost. It leaves a file in its place, so that the gap outlasts a restart.
func (j *Journal) hasLostFile(s segment) bool {
	named, err := os.Stat(j.path(s.first))
	if errors.Is(err, os.ErrNotExist) && os.MkdirAll(j.dir, 0o700) == nil {
		os.WriteFile(j.path(s.first), nil, 0o600) // begin meets the same error
	}
	lost := err != nil || named.Size() != s.size
	if open, err := j.file.Stat(); !lost && err == nil {
		lost = !os.SameFile(named, open)
	}
	if lost {
		j.update(s.first, func(s *segment) { s.checked = time.Time{} })
	}
	return lost
}

// begin adds an empty segment.
func (j *Journal) begin(first uint64) (err error) {
	j.file.Close() // it is synced, or nil
	if j.file, err = os.OpenFile(j.path(first), os.O_WRONLY|os.O_APPEND|os.O_CREATE|os.O_TRUNC, 0o600); err != nil {
		return err
	}
	j.mu.Lock()
	fresh := segment{first: first, written: time.Now()}
	if n := len(j.segments); n > 0 && j.segments[n-1].first == first { // it had no intact entry
		fresh.generation = j.segments[n-1].generation + 1
		j.segments = j.segments[:n-1]
	}
	j.segments = append(j.segments, fresh)
	j.mu.Unlock()
	return datadir.SyncDir(nil, j.dir)
}

// Trim sets the limits, and removes the segments beyond them.
func (j *Journal) Trim(limits Limits) error {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	j.mu.Lock()
	j.limits = limits
	j.mu.Unlock()
	if n := len(j.segments); n > 0 && j.segments[n-1].size > 0 && time.Since(j.segments[n-1].written) > limits.Age {
		if err := j.begin(j.synced + 1); err != nil { // its name preserves the sequence number
			return err
		}
	}
	return j.evict()
}

func (j *Journal) evict() error {
	size := j.Stats().Bytes
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(j.segments) > 1 && (size > j.limits.Bytes || time.Since(j.segments[0].written) > j.limits.Age) {
		if err := os.Remove(j.path(j.segments[0].first)); err != nil && !os.IsNotExist(err) {
			return err
		}
		size -= j.segments[0].size
		j.segments = slices.Delete(j.segments, 0, 1)
	}
	return nil
}

// Stats describes what is on disk.
type Stats struct {
	Last, Entries uint64
	Bytes         int64
	Limits        Limits
}

// Stats counts expired entries until their segment is removed.
func (j *Journal) Stats() Stats {
	j.mu.Lock()
	defer j.mu.Unlock()
	stats := Stats{Last: j.synced, Limits: j.limits}
	for _, s := range j.segments {
		if stats.Bytes += s.size; stats.Entries == 0 && s.size > 0 {
			stats.Entries = j.synced + 1 - s.first
		}
	}
	return stats
}

// First returns the number of the oldest entry that has not expired, whether or not it can be read. If there is none,
// it is that of the next one.
func (j *Journal) First() uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.segments) == 0 {
		return j.synced + 1
	}
	return j.segments[0].first
}

// Close syncs the journal, and refuses further entries.
func (j *Journal) Close() error {
	err := j.Sync()
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.failure = os.ErrClosed
	j.file.Close() // it is synced, or nil
	j.writeEnd(j.synced)
	return err
}
