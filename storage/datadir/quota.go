package datadir

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// LockName is the file whose lock marks a directory as in use.
const LockName = "lock"

var errQuota = fmt.Errorf("%w: this wiki has reached its quota", ErrDiskFull)

// Size returns the bytes of all files below a directory of the machine. Those that vanish meanwhile do not count.
func Size(dir string) (bytes int64) {
	fs.WalkDir(os.DirFS(dir), ".", func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			if info, err := entry.Info(); err == nil {
				bytes += info.Size()
			}
		}
		return nil
	})
	return bytes
}

// Lock creates a directory of the machine and takes its lock, unless somebody holds it.
func Lock(dir string) (io.Closer, error) {
	if err := MakePrivateDir(vfs.Default, dir); err != nil {
		return nil, err
	}
	return vfs.Default.Lock(filepath.Join(dir, LockName))
}

// SetQuota also refuses writes that would bring the [Size] of the directory above some bytes; 0 means no limit.
// Call it before any other method.
func (s *Space) SetQuota(bytes uint64) {
	if s.quota = bytes; bytes > 0 && (s.total == 0 || bytes < s.total) {
		s.total = bytes
	}
}

// quotaLeft is for a space with a quota.
func (s *Space) quotaLeft() uint64 { return s.quota - min(s.quota, uint64(Size(s.dir))) }

// updateQuota brings s.mu.left up to date before a write of n bytes. A measurement adds up the whole directory, so
// while plenty is left, a long upload causes only one a second. The caller holds s.mu.
func (s *Space) updateQuota(now time.Time, n int) {
	const plenty = 16 << 20
	age := now.Sub(s.mu.measured)
	if age >= 0 && age < spaceCheckEvery && s.mu.left > s.mu.written+uint64(n)+plenty {
		s.mu.left -= s.mu.written
		return
	}
	s.mu.left, s.mu.measured = s.quotaLeft(), now
}
