package journal

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// batchSize is the number of bytes after which a batch ends.
const batchSize = 256 << 10

// Reader follows a journal. It holds no file between calls.
type Reader struct {
	// After is the last sequence number that was returned or has expired.
	After uint64

	j          *Journal
	segment    uint64
	generation int
	offset     int64
	previous   uint64 // the sequence number before offset
}

// Read returns a reader of the entries after a sequence number.
func (j *Journal) Read(after uint64) *Reader { return &Reader{After: after, j: j} }

// Next returns further entries that have not expired, or none at the end. With a [Gap] or another error, it returns
// those before the damage, and continues after it.
func (r *Reader) Next() (batch []Entry, err error) {
	r.j.replacing.RLock()
	defer r.j.replacing.RUnlock()
	for len(batch) == 0 && err == nil {
		s, last, found := r.j.oldestWith(func(_ segment, last uint64) bool { return last > r.After })
		if !found {
			break
		}
		batch, err = r.read(s, last)
		if err != nil && !r.suspect(s) {
			err = nil
		}
	}
	return batch, err
}

// suspect has the next Scrub check a segment. It returns false if the segment has merely been evicted.
func (r *Reader) suspect(s segment) (exists bool) {
	r.j.update(s.first, func(s *segment) { s.checked, exists = time.Time{}, true })
	return exists
}

// read continues in a segment whose entries should reach up to last.
func (r *Reader) read(s segment, last uint64) ([]Entry, error) {
	if r.segment != s.first || r.generation != s.generation {
		r.segment, r.generation, r.offset, r.previous = s.first, s.generation, 0, s.first-1
	}
	batch, err := r.readFile(s)
	if _, skipped := errors.AsType[Gap](err); skipped || err == nil && (r.offset < s.size || r.After >= last) {
		return batch, err
	}
	rest := Gap{First: r.After + 1, Last: last}
	r.After = last
	switch {
	case err != nil:
		return batch, fmt.Errorf("%s: %w", rest.Messages(), err)
	case s.first > last: // it is empty, because all has expired
		return batch, nil
	}
	return batch, rest
}

func (r *Reader) readFile(s segment) (batch []Entry, err error) {
	file, err := os.Open(r.j.path(s.first))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	oldest := time.Now().Add(-r.j.Stats().Limits.Age)
	in := bufio.NewReader(io.NewSectionReader(file, r.offset, s.size-r.offset))
	for end := min(s.size, r.offset+batchSize); r.offset < end; {
		e, size, err := readEntry(in)
		if err == ErrDamaged || err == io.EOF {
			return batch, r.skip(file, s)
		}
		if err != nil {
			return batch, err
		}
		if e.Sequence > r.After && e.Time.After(oldest) {
			batch = append(batch, e)
		}
		r.offset, r.previous, r.After = r.offset+size, e.Sequence, max(r.After, e.Sequence)
	}
	return batch, nil
}

// skip moves past damaged bytes. It returns a [Gap] if they hide entries that the reader still needs.
func (r *Reader) skip(file *os.File, s segment) error {
	rest, err := io.ReadAll(io.NewSectionReader(file, r.offset, s.size-r.offset))
	if err != nil {
		return err
	}
	damaged := skipDamage(rest, r.previous)
	if damaged == len(rest) {
		r.offset = s.size
		return nil
	}
	r.offset += int64(damaged)
	gap := Gap{First: r.After + 1, Last: sequenceAt(rest[damaged:]) - 1, Bytes: damaged}
	if gap.Last < gap.First {
		return nil
	}
	r.After = gap.Last
	return gap
}
