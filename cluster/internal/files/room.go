package files

import (
	"time"

	"github.com/erwik/erwik/internal/diskspace"
)

// Measuring room may mean adding up a folder. So the next measurement comes after measureEvery plus measureShare times
// the duration of the last one, but within a minute.
const (
	measureEvery = time.Second
	measureShare = 100
)

// allowance accounts for the bytes that the fetcher may still write to the disk. Fetcher.mu guards it.
type allowance struct {
	disk     limit // what the disk can spare
	chosen   limit // what the operator allows
	written  int64 // since the start
	goal     int64 // what written is going to be when nothing is missing
	promised int64 // to running transfers
}

// limit is a bound on allowance.written. Only the fetcher's goroutine changes it.
type limit struct {
	bytes     int64
	small     int64 // takes the place of bytes if it is higher, and the whole goal is within it; see [diskspace.Small]
	measureAt time.Time
}

// free returns the bytes that may be written, including those of running transfers.
func (a *allowance) free() int64 {
	disk := a.disk.bytes
	if a.isSmall() {
		disk = max(disk, a.disk.small)
	}
	return min(disk, a.chosen.bytes) - a.written
}

// isSmall reports whether all that the node may fetch is so little that it needs no spare room.
func (a *allowance) isSmall() bool { return min(a.goal, a.chosen.bytes) <= a.disk.small }

// fits reports whether a further transfer may write so many bytes.
func (a *allowance) fits(bytes int) bool { return int64(bytes) <= a.free()-a.promised }

// promise sets the bytes that t has yet to write.
func (a *allowance) promise(t *transfer, bytes int) {
	a.promised += int64(bytes - t.promised)
	t.promised = bytes
}

// measureRoom brings the allowance up to date, if that is due.
func (f *Fetcher) measureRoom(now time.Time) {
	f.measure(now, &f.allowance.disk, func() (int64, int64) {
		disk := f.store.Disk()
		return diskspace.Spare(disk), diskspace.Small(disk)
	})
	f.measure(now, &f.allowance.chosen, func() (int64, int64) { return f.node.FileRoom(), 0 })
}

// measure sets l from free, which returns the bytes that may be written now. Bytes that arrive during that call may
// count twice, so an error is on the safe side.
func (f *Fetcher) measure(now time.Time, l *limit, free func() (bytes, small int64)) {
	if now.Before(l.measureAt) {
		return
	}
	f.mu.Lock()
	written := f.allowance.written
	f.mu.Unlock()

	began := time.Now()
	bytes, small := free()
	pause := min(measureEvery+measureShare*time.Since(began), time.Minute)

	f.mu.Lock()
	defer f.mu.Unlock()
	*l = limit{bytes: written + bytes, small: written + small, measureAt: now.Add(pause)}
}

// hasPlace reports whether a transfer of c could keep its bytes: in the place of an earlier transfer, or on the disk.
// While the node lacks room, the disk is only for the chunks that it has planned to fetch. The caller holds mu.
func (f *Fetcher) hasPlace(c *chunk) bool {
	if c.isPassing() || len(c.transfers) > 0 {
		return true
	}
	wanted := c.planned || f.backlog.shortage == nil
	return wanted && !f.diskFull && f.allowance.fits(c.Size-c.stored)
}
