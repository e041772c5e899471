package engine

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/errno"
)

// retryPause is the time between two attempts to write a table to a full disk.
const retryPause = time.Second

// PacedFS slows down Pebble, which repeats a failed flush or compaction at once. The pause cannot be in its
// event listener, because that runs under the lock of the database.
type PacedFS struct {
	vfs.FS
	full atomic.Bool

	recycling      sync.Mutex
	recyclingStops int
}

// Pace wraps the file system of one database.
func Pace(fs vfs.FS) *PacedFS { return &PacedFS{FS: fs} }

// Failed takes the database's background errors. After one of a full disk, the next table waits.
func (p *PacedFS) Failed(err error) {
	if errno.IsDiskFull(err) {
		p.full.Store(true)
	}
}

// Unwrap returns the file system below; Pebble asks for it.
func (p *PacedFS) Unwrap() vfs.FS { return p.FS }

// Create makes a file for writing.
func (p *PacedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasSuffix(name, ".sst") && p.full.Swap(false) {
		<-time.After(retryPause)
	}
	return p.FS.Create(name, category)
}
