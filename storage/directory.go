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

func newDirectory(cfg Config) *directory {
	return &directory{fs: cfg.FS, path: cfg.Dir, log: cfg.Logger, clock: cfg.Clock, quota: cfg.Quota}
}

func (d *directory) newChunkDir() *chunk.Dir {
	return chunk.NewDir(d.fs, filepath.Join(d.path, chunksName), filepath.Join(d.path, damagedName, chunksName), d.log)
}

// checkSpace returns ErrDiskFull unless n more bytes leave the reserve untouched.
func (d *directory) checkSpace(n int) error {
	if d.readOnly {
		return ErrDiskFull
	}
	return d.space.Check(d.clock(), n)
}

// checkUrgent returns ErrDiskFull unless n more bytes leave half of the reserve. A quota stretches as far.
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

// shortage returns how many more bytes must be free for a start that writes. Such a start turns the
// write-ahead logs into tables, and cannot fail halfway: see [Store.backgroundError].
func (d *directory) shortage() uint64 {
	disk, err := d.fs.GetDiskUsage(d.path)
	if err != nil || disk.TotalBytes == 0 {
		return 0
	}
	reserve := d.space.Usage().Reserve
	need := min(reserve, max(reserve/2, d.logBytes()+startSlack)) // some logs are only kept for reuse
	return need - min(need, disk.AvailBytes)
}

// logBytes returns the size of the write-ahead logs.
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

// needsSpace returns the error of a start that cannot go on without writing.
func (d *directory) needsSpace(forWhat string) error {
	return fmt.Errorf("%w: %s needs at least %s more", ErrDiskFull, forWhat, words.Size(d.shortage()))
}

func (d *directory) markRestricted() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	if datadir.IsRestricted(d.fs, d.path) {
		return nil
	}
	return d.writeFormat(datadir.RestrictedText)
}

func (d *directory) markGuarded() error {
	d.marking.Lock()
	defer d.marking.Unlock()
	if d.isGuarded() {
		return nil
	}
	return d.writeFormat(datadir.GuardedText)
}

// extendFormat never lowers the format.
func (d *directory) extendFormat(to string) error {
	d.marking.Lock()
	defer d.marking.Unlock()
	base, extension, err := d.readFormat()
	if errors.Is(err, os.ErrNotExist) { // a repair has set it aside
		base, err = datadir.FormatText, nil
	}
	order := []string{datadir.ExtendedText, datadir.MountsText, datadir.ErasedText, datadir.SessionsText, datadir.ChoicesText}
	if err != nil || slices.Index(order, extension) >= slices.Index(order, to) {
		return err
	}
	return datadir.WriteFile(d.fs, d.path, datadir.FormatName, []byte(to+base))
}

// readFormat returns the text of format 1, 2 or 3, and that of a later format if one precedes it.
func (d *directory) readFormat() (base, extension string, err error) {
	text, err := datadir.ReadFile(d.fs, filepath.Join(d.path, datadir.FormatName))
	extension, base = datadir.SplitFormat(string(text))
	return base, extension, err
}

// writeFormat replaces the base that readFormat returns. The caller holds marking.
func (d *directory) writeFormat(base string) error {
	_, extension, _ := d.readFormat()
	return datadir.WriteFile(d.fs, d.path, datadir.FormatName, []byte(extension+base))
}

func (d *directory) isGuarded() bool {
	base, _, err := d.readFormat()
	return err == nil && base == datadir.GuardedText
}

// removeIncoming deletes the tables that the database has not taken. It runs after each run, and at the start.
func (d *directory) removeIncoming() {
	dir := filepath.Join(d.path, incomingName)
	if _, err := d.fs.Stat(dir); err != nil {
		return
	}
	if err := d.fs.RemoveAll(dir); err != nil {
		d.log.Warn("temporary tables not removed", "err", err)
	}
}

func (d *directory) pinnedBlobs() string { return filepath.Join(d.path, blobsName, "pinned") }
