package chunk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// MaxParts is the number of chunks that may be fetched in part. One more replaces
// another, which then starts again.
const MaxParts = 64

func (d *Dir) partPath(id ID) string { return filepath.Join(d.path, partFolder, id.String()) }

// RemoveParts removes all parts of chunks that are not wanted any more.
func (d *Dir) RemoveParts(wanted func(ID) (bool, error)) error {
	dir := filepath.Join(d.path, partFolder)
	names, err := d.fs.List(dir)
	if err != nil {
		return fmt.Errorf("list %s: %w", dir, err)
	}
	parts := 0
	for _, name := range names {
		keep := false
		if id, err := format.ParseChunkID(name); err == nil {
			if keep, err = wanted(id); err != nil {
				return err
			}
		}
		if keep {
			parts++
		} else if err := d.fs.Remove(filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("remove part of chunk: %w", err)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.mu.parts = parts
	return nil
}

// PartSize returns the number of fetched bytes of a chunk.
func (d *Dir) PartSize(id ID) int64 {
	info, err := d.fs.Stat(d.partPath(id))
	if err != nil {
		return 0
	}
	return info.Size()
}

// AddPart appends fetched bytes to a chunk. The chunk must have exactly at bytes so
// far. The bytes may be lost in a crash, because CheckPart checks them all.
func (d *Dir) AddPart(ctx context.Context, id ID, at int64, data []byte) error {
	if at+int64(len(data)) > format.MaxChunk {
		return fmt.Errorf("%w: chunk of %d bytes", format.ErrTooLarge, at+int64(len(data)))
	}
	if at == 0 {
		if err := d.limitParts(id); err != nil {
			return err
		}
	}
	file, err := d.fs.OpenReadWrite(d.partPath(id), vfs.WriteCategoryUnspecified)
	if err != nil {
		return datadir.WrapFull(fmt.Errorf("write part of chunk: %w", err))
	}
	info, err := file.Stat()
	if err == nil && info.Size() != at {
		err = fmt.Errorf("%w: chunk %s has %d bytes, not %d", format.ErrInvalid, id, info.Size(), at)
	}
	if err == nil {
		err = d.write(ctx, file, at, data)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return datadir.WrapFull(fmt.Errorf("write part of chunk: %w", err))
	}
	return nil
}

// limitParts counts a new part, and removes another one if there are too many.
func (d *Dir) limitParts(id ID) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, err := d.fs.Stat(d.partPath(id)); err == nil {
		return nil
	}
	if d.mu.parts++; d.mu.parts <= MaxParts {
		return nil
	}
	dir := filepath.Join(d.path, partFolder)
	names, err := d.fs.List(dir)
	if err != nil || len(names) == 0 {
		return err
	}
	d.mu.parts = len(names)
	return d.fs.Remove(filepath.Join(dir, names[0]))
}

// DropPart removes the fetched bytes of a chunk.
func (d *Dir) DropPart(id ID) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	err := d.fs.Remove(d.partPath(id))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	d.mu.parts--
	return err
}

// CheckPart checks the bytes of a fetched chunk against its name, and syncs them. It
// removes wrong bytes and returns ErrInvalid.
func (d *Dir) CheckPart(id ID) error {
	file, err := d.openPart(id)
	if err != nil {
		return fmt.Errorf("open fetched chunk %s: %w", id, err)
	}
	info, err := file.Stat()
	var sum ID
	if err == nil {
		sum, err = d.hash(file, info.Size(), hashBuffer(info.Size()))
	}
	if err == nil && sum == id {
		err = file.SyncData()
	} else if err == nil {
		err = fmt.Errorf("%w: content of chunk %s is that of chunk %s", format.ErrInvalid, id, sum)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, d.DropPart(id))
	}
	return nil
}

// openPart opens a part that exists. It asks for write access, without which Windows syncs no file.
func (d *Dir) openPart(id ID) (vfs.File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	// OpenReadWrite would create a removed part anew, and its sender would be blamed for wrong bytes.
	if _, err := d.fs.Stat(d.partPath(id)); err != nil {
		return nil, err
	}
	return d.fs.OpenReadWrite(d.partPath(id), vfs.WriteCategoryUnspecified)
}

// MovePart is Move for a fetched chunk.
func (d *Dir) MovePart(id ID) error {
	if err := d.Move(d.partPath(id), id); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.mu.parts--
	return nil
}
