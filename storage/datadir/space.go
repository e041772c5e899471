package datadir

import (
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Space refuses writes while the disk has little free space, because Pebble ends
// the process when a write fails.
type Space struct {
	fs    vfs.FS
	dir   string
	total uint64 // 0 if unknown
	quota uint64 // 0 if there is none
	mu    struct {
		sync.Mutex
		checked  time.Time
		written  uint64 // bytes since the last check
		full     bool
		left     uint64    // of the quota, at the last check
		measured time.Time // when left was last exact
	}
}

const (
	spaceCheckEvery = time.Second
	spaceCheckBytes = 1 << 20
)

// NewSpace returns the space of the file system that holds dir. A nil fs is that of the machine.
func NewSpace(fs vfs.FS, dir string) *Space {
	if fs == nil {
		fs = vfs.Default
	}
	s := &Space{fs: fs, dir: dir}
	if u, err := fs.GetDiskUsage(dir); err == nil {
		s.total = u.TotalBytes
	}
	return s
}

// Usage is the space of a file system, in bytes.
type Usage struct {
	Free, Size uint64
	Reserve    uint64 // below this, saves are refused
}

// Usage returns the current usage, or zeros if the file system does not report it.
func (s *Space) Usage() Usage {
	u, err := s.fs.GetDiskUsage(s.dir)
	if err != nil {
		return Usage{}
	}
	if s.quota > 0 {
		u.AvailBytes, u.TotalBytes = min(u.AvailBytes, s.quotaLeft()+s.reserve()), min(u.TotalBytes, s.quota+s.reserve())
	}
	return Usage{Free: u.AvailBytes, Size: u.TotalBytes, Reserve: s.reserve()}
}

// IsSmall reports whether the file system is smaller than 1 GiB.
func (s *Space) IsSmall() bool { return s.total != 0 && s.total < 1<<30 }

// reserve returns how much must stay free: 5 %, at least 16 MiB, at most 256 MiB.
func (s *Space) reserve() uint64 { return min(256<<20, max(16<<20, s.total/20)) }

// Check returns ErrDiskFull if there is no space for n more bytes. It asks the file
// system once a second, or once per MiB.
func (s *Space) Check(now time.Time, n int) error {
	if s.total == 0 {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.written += uint64(n)
	age, fits := now.Sub(s.mu.checked), true
	if age < 0 || age >= spaceCheckEvery || s.mu.written >= spaceCheckBytes {
		if u, err := s.fs.GetDiskUsage(s.dir); err == nil {
			s.mu.full = u.AvailBytes < s.reserve()
			fits = u.AvailBytes >= s.reserve()+uint64(n)
		}
		if s.quota > 0 {
			s.updateQuota(now, n)
		}
		s.mu.checked, s.mu.written = now, 0
	}
	if s.quota > 0 && uint64(n) >= s.mu.left {
		return errQuota
	}
	if s.mu.full || !fits {
		return ErrDiskFull
	}
	return nil
}
