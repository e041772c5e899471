package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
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

// markRestricted records in the file "format" that the wiki has access rules, by raising the version to 2. Older
// releases, which would ignore the rules, then refuse to open the directory. It does nothing if this is recorded
// already.
func (d *directory) markRestricted() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	if datadir.IsRestricted(d.fs, d.path) {
		return nil
	}
	return d.writeFormat(datadir.RestrictedText)
}

// markGuarded records in the file "format" that the wiki uses two-factor login or account suspensions, by raising the
// version to 3. Older releases, which would ignore both, then refuse to open the directory. It is idempotent.
func (d *directory) markGuarded() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	if d.isGuarded() {
		return nil
	}
	return d.writeFormat(datadir.GuardedText)
}

// formatExtensions returns the texts of the formats from 4 on, the oldest first. The backups of a directory with the
// text at index i have the format extendedBackup+i.
func formatExtensions() []string {
	return []string{
		datadir.ExtendedText, datadir.MountsText, datadir.ErasedText, datadir.SessionsText, datadir.ChoicesText,
		datadir.LargeFilesText, datadir.MarkedBansText,
	}
}

// extendFormat raises the data directory's format version to 4 or later, so that older releases refuse to open it. The
// argument is the text that identifies the version, such as datadir.ErasedText. It is written to the file "format" in
// front of the text of version 1, 2 or 3, which is kept. extendFormat never lowers the version.
func (d *directory) extendFormat(to string) error {
	d.marking.Lock()
	defer d.marking.Unlock()
	base, extension, err := d.readFormat()
	if errors.Is(err, os.ErrNotExist) { // a repair has set it aside
		base, err = datadir.FormatText, nil
	}
	order := formatExtensions()
	if err != nil || slices.Index(order, extension) >= slices.Index(order, to) {
		return err
	}
	return datadir.WriteFile(d.fs, d.path, datadir.FormatName, []byte(to+base))
}

// readFormat reads the file "format" and returns its two parts. base is the text of format 1, 2 or 3. extension is the
// text of a later format that stands in front of base, or "" if there is none.
func (d *directory) readFormat() (base, extension string, err error) {
	text, err := datadir.ReadFile(d.fs, filepath.Join(d.path, datadir.FormatName))
	extension, base = datadir.SplitFormat(string(text))
	return base, extension, err
}

// writeFormat replaces the base format (1, 2 or 3) in the file "format" by the text base, and keeps the text of a later
// format that stands in front of it. The caller holds d.marking.
func (d *directory) writeFormat(base string) error {
	_, extension, _ := d.readFormat()
	return datadir.WriteFile(d.fs, d.path, datadir.FormatName, []byte(extension+base))
}

// isGuarded reports whether the file "format" says that the wiki uses two-factor login or account suspensions; see
// [Store.MarkGuarded]. It returns false if the file cannot be read.
func (d *directory) isGuarded() bool {
	base, _, err := d.readFormat()
	return err == nil && base == datadir.GuardedText
}

// hasMarkedBans reports whether the file "format" says that the wiki may have marked bans; see [MarkBans]. It returns
// false if the file cannot be read.
func (d *directory) hasMarkedBans() bool {
	_, extension, _ := d.readFormat()
	order := formatExtensions()
	return slices.Index(order, extension) >= slices.Index(order, datadir.MarkedBansText)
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
