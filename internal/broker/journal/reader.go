package journal

import (
	"bufio"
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

	j       *Journal
	segment uint64
	offset  int64
}

// Read returns a reader of the entries after a sequence number.
func (j *Journal) Read(after uint64) *Reader { return &Reader{After: after, j: j} }

// Next returns further entries that have not expired, or none at the end. With an error, it returns those before the
// damage, and continues with the next segment.
func (r *Reader) Next() (batch []Entry, err error) {
	for len(batch) == 0 && err == nil {
		s, last, oldest := r.locate()
		if last <= r.After {
			break
		}
		if batch, err = r.read(s, oldest); err == nil && r.offset >= s.size && r.After < last {
			if s.first <= last { // otherwise it is empty, because all has expired
				err = ErrDamaged
			} else {
				r.After = last
			}
		}
		if err != nil {
			err, r.After = r.explain(err, s, last), last
		}
	}
	return batch, err
}

// explain returns nil if the segment has merely been evicted meanwhile.
func (r *Reader) explain(err error, s segment, last uint64) error {
	if now, _, _ := r.locate(); now.first != s.first {
		return nil
	}
	return fmt.Errorf("messages %d to %d: %w", r.After+1, last, err)
}

// locate returns the segment to read, its last sequence number, and the time before which entries have expired.
func (r *Reader) locate() (s segment, last uint64, oldest time.Time) {
	j := r.j
	j.mu.Lock()
	defer j.mu.Unlock()
	for i := 0; i < len(j.segments) && last <= r.After; i++ {
		if s, last = j.segments[i], j.synced; i+1 < len(j.segments) {
			last = j.segments[i+1].first - 1
		}
	}
	return s, last, time.Now().Add(-j.limits.Age)
}

func (r *Reader) read(s segment, oldest time.Time) (batch []Entry, err error) {
	if r.segment != s.first {
		r.segment, r.offset = s.first, 0
	}
	file, err := os.Open(r.j.path(s.first))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	in := bufio.NewReader(io.NewSectionReader(file, r.offset, s.size-r.offset))
	for end := min(s.size, r.offset+batchSize); r.offset < end; {
		e, size, err := readEntry(in)
		if err != nil {
			return batch, err
		}
		if e.Sequence > r.After && e.Time.After(oldest) {
			batch = append(batch, e)
		}
		r.offset, r.After = r.offset+size, max(r.After, e.Sequence)
	}
	return batch, nil
}
