package journal

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

// inspect reads a segment whose entries should reach up to last. It returns what it can read of the file.
func (j *Journal) inspect(s segment, last uint64) (data []byte, c contents) {
	if file, err := os.Open(j.path(s.first)); err == nil { // otherwise all its entries are missing
		data = make([]byte, s.size)
		n, _ := io.ReadFull(file, data)
		data = data[:n]
		file.Close()
	}
	c = scan(data, s.first)
	end := len(c.gaps) - 1
	switch endsOpen := end >= 0 && c.gaps[end].Open; {
	case endsOpen && c.last < last:
		c.gaps[end].Last, c.gaps[end].Open = last, false
	case endsOpen && !s.newest:
		c.gaps[end].Last, c.gaps[end].Open = c.last, false
	case c.last < last:
		c.gaps = append(c.gaps, Gap{First: c.last + 1, Last: last, offset: len(data)})
	}
	for i := range c.gaps {
		if c.gaps[i].before.IsZero() {
			c.gaps[i].before = s.written
		}
	}
	return data, c
}

// oldestWith returns the first segment that meets a condition, and its last sequence number.
func (j *Journal) oldestWith(meets func(s segment, last uint64) bool) (s segment, last uint64, found bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for i, s := range j.segments {
		last, s.newest = j.synced, i == len(j.segments)-1
		if !s.newest {
			last = j.segments[i+1].first - 1
		}
		if meets(s, last) {
			return s, last, true
		}
	}
	return segment{}, 0, false
}

// update changes what is known about a segment, unless it has been evicted.
func (j *Journal) update(first uint64, change func(*segment)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for i := range j.segments {
		if j.segments[i].first == first {
			change(&j.segments[i])
		}
	}
}

// Scrub looks for gaps in the segments that were last checked before a time, and in those in which a reader has met
// damage. It stops once it has read more bytes than most, and returns how many it has read.
func (j *Journal) Scrub(before time.Time, most int64) (read int64) {
	for read < most {
		size, found := j.scrubOne(before)
		if !found {
			break
		}
		read += size
	}
	return read
}

func (j *Journal) scrubOne(before time.Time) (size int64, found bool) {
	j.replacing.RLock()
	defer j.replacing.RUnlock()
	s, last, found := j.oldestWith(func(s segment, _ uint64) bool { return s.checked.IsZero() || s.checked.Before(before) })
	if !found {
		return 0, false
	}
	_, c := j.inspect(s, last)
	j.update(s.first, func(s *segment) { s.gaps, s.checked = c.gaps, time.Now() })
	return s.size, true
}

// Gaps returns those that are known, and whose entries have not expired.
func (j *Journal) Gaps() (all []Gap) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, s := range j.segments {
		all = append(all, s.gaps...)
	}
	return slices.DeleteFunc(all, func(g Gap) bool { return time.Since(g.before) > j.limits.Age })
}

// Repair puts entries of a copy into the known gaps, and removes damaged bytes that hide nothing. The entries are
// sorted, and have no duplicates. Those beyond the journal's end need Append first.
func (j *Journal) Repair(found []Entry) error {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	j.replacing.Lock()
	defer j.replacing.Unlock()
	for done := uint64(0); ; {
		s, last, more := j.oldestWith(func(s segment, _ uint64) bool { return s.first > done && len(s.gaps) > 0 })
		if !more {
			return nil
		}
		if err := j.repairSegment(s, last, found); err != nil {
			return err
		}
		done = s.first
	}
}

func (j *Journal) repairSegment(s segment, last uint64, found []Entry) error {
	data, c := j.inspect(s, last)
	if int64(len(data)) < s.size && !j.isAsShort(s, len(data)) {
		return errors.New("read " + j.path(s.first) + ": the disk fails") // what it withholds must not be overwritten
	}
	filled := fill(data, slices.DeleteFunc(slices.Clone(c.gaps), func(g Gap) bool { return g.Open }), found)
	if !bytes.Equal(filled, data) {
		if err := j.replace(&s, filled); err != nil {
			return err
		}
		_, c = j.inspect(s, last)
	}
	j.update(s.first, func(s *segment) { s.gaps = c.gaps })
	return nil
}

// isAsShort reports whether the file of a segment ends at a size, or is gone.
func (j *Journal) isAsShort(s segment, size int) bool {
	info, err := os.Stat(j.path(s.first))
	return errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == int64(size)
}

// replace writes a segment anew, atomically. The caller holds writing and replacing.
func (j *Journal) replace(s *segment, data []byte) error {
	if s.newest {
		j.file.Close() // it is synced, or nil
		j.file = nil
	}
	path := j.path(s.first)
	err := errors.Join(os.MkdirAll(j.dir, 0o700), datadir.WriteFile(nil, j.dir, filepath.Base(path), data))
	if err != nil {
		os.Remove(path + ".new")
	} else {
		err = os.Chtimes(path, time.Time{}, s.written) // its age decides when it expires
	}
	if info, statErr := os.Stat(path); statErr == nil { // a late failure may have left the new file
		s.size = info.Size()
	}
	j.update(s.first, func(known *segment) { known.size, known.generation = s.size, known.generation+1 })
	return err
}

// Census describes the files of a journal.
type Census struct {
	Files   []string // their names
	Entries uint64   // that are intact
	Damaged uint64   // at least
	First   uint64   // the number with which the first file should begin, or 0
	Last    uint64   // the number of the last entry, or 0
}

// Count reads the journal in a folder, which may be open elsewhere, and changes nothing.
func Count(dir string) (c Census, err error) {
	j := &Journal{dir: dir}
	end := j.readEnd()
	if err := j.list(); err != nil {
		return c, err
	}
	for i, s := range j.segments {
		s.newest = i == len(j.segments)-1
		last := uint64(0) // a copy may skip numbers between its segments
		if s.newest {
			last = end
		}
		data, found := j.inspect(s, last)
		c.Files = append(c.Files, filepath.Base(j.path(s.first)))
		c.First = j.segments[0].first
		c.Entries += found.entries
		c.Last = max(c.Last, found.last)
		for _, gap := range found.gaps {
			if !s.newest || !gap.Open || !isTorn(data[gap.offset:]) {
				c.Damaged += gap.Missing()
			}
		}
	}
	return c, nil
}
