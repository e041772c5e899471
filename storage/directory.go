package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/chunk"
	"github.com/erwik/erwik/storage/datadir"
)

// directory is the data directory of a store. It knows where the files are, whether the disk has room for a write, and
// which format the file "format" names.
//
// Invariants:
//  1. space and readOnly are set before the database opens and are never replaced, so reading them takes no lock.
//  2. A format is only raised, never lowered, and only under marking. The write lock may be held when marking is taken;
//     no lock of the store is taken under marking.
type directory struct {
	fs    vfs.FS
	path  string
	log   *slog.Logger
	clock func() time.Time
	quota uint64 // see [Config].Quota

	space    *datadir.Space
	readOnly bool       // the disk was too full at the start
	marking  sync.Mutex // held while the file "format" is read and replaced
}

// newDirectory returns the directory cfg.Dir without touching the disk. The defaults of cfg must be filled in. The
// caller sets the field space once the directory exists.
func newDirectory(cfg Config) *directory {
	return &directory{fs: cfg.FS, path: cfg.Dir, log: cfg.Logger, clock: cfg.Clock, quota: cfg.Quota}
}

// newChunkDir returns the folder "chunks", not yet opened, set up to move chunks with wrong bytes to "damaged/chunks".
func (d *directory) newChunkDir() *chunk.Dir {
	return chunk.NewDir(d.fs, filepath.Join(d.path, chunksName), filepath.Join(d.path, damagedName, chunksName), d.log)
}

// checkSpace decides whether an ordinary write of n bytes may begin. It returns ErrDiskFull if the store is read-only,
// or if the write would exceed the quota or touch the reserve, which is the disk space kept free for urgent commits and
// for the databases' own work.
func (d *directory) checkSpace(n int) error {
	if d.readOnly {
		return ErrDiskFull
	}
	return d.space.Check(d.clock(), n)
}

// checkUrgent checks that there is room for an urgent write of n bytes, such as a ban. Ordinary writes must leave a
// reserve of free disk space. An urgent write may use half of that reserve, and may exceed the quota by the same
// amount. checkUrgent returns ErrDiskFull if even that is not enough, or if the store is read-only.
func (d *directory) checkUrgent(n int) error {
	err := d.checkSpace(n)
	if err == nil || d.readOnly {
		return err
	}
	disk, usageErr := d.fs.GetDiskUsage(d.path)
	half := d.space.Usage().Reserve / 2
	if usageErr != nil || disk.AvailBytes < half+uint64(n) {
		return err
	}
	if d.quota > 0 && uint64(datadir.Size(d.path))+uint64(n) > d.quota+half {
		return err
	}
	return nil
}

// shortage returns how many more bytes must be free before the database may be opened for writing. It returns 0 if
// there is room, or if the file system does not report its size. The check comes first because Pebble turns its
// write-ahead logs into tables when it opens, and would retry that without end on a full disk.
func (d *directory) shortage() uint64 {
	disk, err := d.fs.GetDiskUsage(d.path)
	if err != nil || disk.TotalBytes == 0 {
		return 0
	}
	reserve := d.space.Usage().Reserve
	need := min(reserve, max(reserve/2, d.logBytes()+startSlack)) // some logs are only kept for reuse
	return need - min(need, disk.AvailBytes)
}

// logBytes returns the total size of Pebble's write-ahead logs, as an estimate of what opening the database will write.
// Files that cannot be examined count as empty.
func (d *directory) logBytes() (bytes uint64) {
	dir := filepath.Join(d.path, databaseName)
	names, _ := d.fs.List(dir) // Open reports a missing or unreadable database
	for _, name := range names {
		info, err := d.fs.Stat(filepath.Join(dir, name))
		if err == nil && strings.HasSuffix(name, ".log") {
			bytes += uint64(info.Size())
		}
	}
	return bytes
}

// needsSpace returns the ErrDiskFull with which Open gives up when it has to write to a full disk. The text names the
// work, forWhat (such as "a new wiki"), and how much space the operator has to free.
func (d *directory) needsSpace(forWhat string) error {
	return fmt.Errorf("%w: %s needs at least %s more", ErrDiskFull, forWhat, words.Size(d.shortage()))
}

// markRestricted records in the file "format" that the wiki has access rules or restricts logins.
func (d *directory) markRestricted() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	if datadir.IsRestricted(d.fs, d.path) {
		return nil
	}
	return d.writeFormat(datadir.RestrictedText)
}

// raiseFormat gives the directory the newest format, so that releases which would misread its data refuse to open it.
// That format also says that marked bans have been judged, so [Store.loadRevocations] must come first. A directory on a
// full disk takes no data, and keeps its format.
func (d *directory) raiseFormat() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	number, base, err := d.readFormat()
	if errors.Is(err, os.ErrNotExist) { // a repair has set it aside
		base, err = datadir.OpenText, nil
	}
	if err != nil || number == datadir.NewestFormat || d.readOnly {
		return err
	}
	return d.writeFormat(base)
}

// readFormat reads the file "format"; see [datadir.SplitFormat].
func (d *directory) readFormat() (number int, base string, err error) {
	text, err := datadir.ReadFile(d.fs, filepath.Join(d.path, datadir.FormatName))
	number, base = datadir.SplitFormat(string(text))
	return number, base, err
}

// writeFormat writes the file "format" with the newest format and the line base. The caller holds d.marking.
func (d *directory) writeFormat(base string) error {
	return datadir.WriteFile(d.fs, d.path, datadir.FormatName, []byte(datadir.FormatLine(datadir.NewestFormat)+base))
}

// hasJudgedMarkedBans reports whether the format says that the stored flags obey the marks of bans. It returns false if
// the file cannot be read.
func (d *directory) hasJudgedMarkedBans() bool {
	const markedBansFormat = 10
	number, _, _ := d.readFormat()
	return number >= markedBansFormat
}

// removeIncoming deletes the temporary folder in which [Store.ReceiveBulk] builds SSTables for Pebble to ingest. It
// runs after each step of ReceiveBulk, and at startup to clean up after a crash. A failure only wastes space, so it is
// just logged.
func (d *directory) removeIncoming() {
	dir := filepath.Join(d.path, incomingName)
	if _, err := d.fs.Stat(dir); err != nil {
		return
	}
	if err := d.fs.RemoveAll(dir); err != nil {
		d.log.Warn("temporary tables not removed", "err", err)
	}
}

// pinnedBlobs returns the path of the folder with the blobs that this node has to keep. Another package manages that
// folder; the store only backs it up and restores it.
func (d *directory) pinnedBlobs() string { return filepath.Join(d.path, blobsName, "pinned") }
