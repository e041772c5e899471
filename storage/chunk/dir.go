// Package chunk keeps the chunks of files on the disk, each in a file that is named
// by its hash.
//
// Chunks are not in the database, because each save waits for the database's
// write-ahead log. The package does not know which commits need a chunk.
package chunk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// ID names a chunk: the SHA-256 of its bytes.
type ID = format.ChunkID

const (
	newFolder  = "new"  // uploads
	partFolder = "part" // chunks that are being fetched
)

// Dir is the directory of all chunks. Its methods may be called concurrently.
type Dir struct {
	fs       vfs.FS
	path     string
	damaged  string // where damaged chunks go
	log      *slog.Logger
	activity atomic.Int64 // Unix nanoseconds of the last save or receive
	mu       struct {
		sync.Mutex
		hidden map[ID]bool // chunks in their place that are not yet durable, or will be removed
		next   uint64      // number of the next file in newFolder
		parts  int         // files in partFolder
	}
}

// NewDir returns the directory at path. It does not read or write the disk.
func NewDir(fs vfs.FS, path, damaged string, log *slog.Logger) *Dir {
	d := &Dir{fs: fs, path: path, damaged: damaged, log: log}
	d.mu.hidden = make(map[ID]bool)
	return d
}

// Open makes the directory and removes unfinished uploads.
func (d *Dir) Open() error {
	for _, name := range []string{"", newFolder, partFolder} {
		if err := datadir.MakeDir(d.fs, filepath.Join(d.path, name)); err != nil {
			return err
		}
	}
	dir := filepath.Join(d.path, newFolder)
	names, err := d.fs.List(dir)
	if err != nil {
		return fmt.Errorf("list %s: %w", dir, err)
	}
	for _, name := range names {
		if err := d.fs.Remove(filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("remove unfinished upload: %w", err)
		}
	}
	return nil
}

// PathOf returns the path of a chunk.
func (d *Dir) PathOf(id ID) string {
	name := id.String()
	return filepath.Join(d.path, name[:2], name)
}

// Has reports whether a chunk is here and durable.
func (d *Dir) Has(id ID) bool {
	d.mu.Lock()
	hidden := d.mu.hidden[id]
	d.mu.Unlock()
	if hidden {
		return false
	}
	_, err := d.fs.Stat(d.PathOf(id))
	return err == nil
}

// Hide makes Has return false for a chunk until Show.
func (d *Dir) Hide(id ID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.mu.hidden[id] = true
}

// Show ends what Hide and Move began.
func (d *Dir) Show(ids []ID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range ids {
		delete(d.mu.hidden, id)
	}
}

// Create writes and syncs a new file with the given bytes, and returns its path. Move
// makes it a chunk. The path is set after an error too, if there may be a file.
func (d *Dir) Create(ctx context.Context, data []byte) (path string, err error) {
	d.mu.Lock()
	d.mu.next++
	path = filepath.Join(d.path, newFolder, strconv.FormatUint(d.mu.next, 10))
	d.mu.Unlock()
	file, err := d.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return path, datadir.WrapFull(fmt.Errorf("write chunk: %w", err))
	}
	err = d.write(ctx, file, 0, data)
	if err == nil {
		err = file.SyncData()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return path, datadir.WrapFull(fmt.Errorf("write chunk: %w", err))
	}
	return path, nil
}

// write writes data in small steps while the node is busy, because saves wait for the same disk.
// Otherwise it writes all at once: on macOS and Windows each step is a whole sync.
func (d *Dir) write(ctx context.Context, file vfs.File, at int64, data []byte) error {
	if !d.Busy() {
		_, err := file.WriteAt(data, at)
		return err
	}
	for done := 0; done < len(data); done += stepSize {
		end := min(len(data), done+stepSize)
		if _, err := file.WriteAt(data[done:end:end], at+int64(done)); err != nil {
			return err
		}
		if _, err := file.SyncTo(at + int64(end)); err != nil {
			return err
		}
		if err := d.Throttle(ctx, end-done); err != nil {
			return err
		}
	}
	return nil
}

// Move moves a synced file to the place of a chunk, and hides it. After Sync, Show
// makes it available.
func (d *Dir) Move(from string, id ID) error {
	d.Hide(id)
	target := d.PathOf(id)
	err := datadir.MakeDir(d.fs, filepath.Dir(target))
	if err == nil {
		err = d.fs.Rename(from, target)
	}
	if err != nil {
		return datadir.WrapFull(fmt.Errorf("move chunk to its place: %w", err))
	}
	return nil
}

// Sync makes durable which of the given chunks are here.
func (d *Dir) Sync(ids []ID) error {
	dirs := make(map[string]bool)
	for _, id := range ids {
		dirs[filepath.Dir(d.PathOf(id))] = true
	}
	for dir := range dirs {
		if _, err := d.fs.Stat(dir); errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err := datadir.SyncDir(d.fs, dir); err != nil {
			return datadir.WrapFull(err)
		}
	}
	return nil
}

// Remove removes chunks, and syncs that.
func (d *Dir) Remove(ids []ID) error {
	for _, id := range ids {
		if err := d.fs.Remove(d.PathOf(id)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("remove chunk: %w", err)
		}
	}
	return d.Sync(ids)
}

// Chunks are read and written slowly for busyFor after each save or receive, because
// saves wait for the same disk.
const (
	busyFor  = 250 * time.Millisecond
	busyRate = 48 << 20 // bytes per second
	stepSize = 64 << 10 // bytes that are read or written at once
)

// NoteActivity records a save or a receive.
func (d *Dir) NoteActivity() { d.activity.Store(time.Now().UnixNano()) }

// Busy reports whether there was a save or a receive just now.
func (d *Dir) Busy() bool { return time.Now().UnixNano()-d.activity.Load() < int64(busyFor) }

// Throttle waits after n bytes were read or written, if the node is busy.
func (d *Dir) Throttle(ctx context.Context, n int) error {
	if !d.Busy() {
		return nil
	}
	wait := time.NewTimer(time.Duration(n) * time.Second / busyRate)
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
