package chunk

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// File is an open chunk. Its bytes match its name.
type File struct {
	file vfs.File // nil if data has all bytes
	data *bytes.Reader
	Size int64
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(b []byte, at int64) (int, error) {
	if f.file == nil {
		return f.data.ReadAt(b, at)
	}
	return f.file.ReadAt(b, at)
}

// Close closes the chunk.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	return f.file.Close()
}

// Read opens a chunk and checks its bytes against its name. It moves a damaged chunk
// away, and returns ErrNotFound then too. A small chunk is read only for that check.
func (d *Dir) Read(id ID) (*File, error) {
	file, size, err := d.open(id)
	if err == nil {
		var sum ID
		buffer := hashBuffer(size)
		sum, err = d.hash(file, size, buffer)
		switch {
		case err != nil:
		case sum != id:
			err = fmt.Errorf("%w: content is that of chunk %s", datadir.ErrCorrupt, sum)
		case int64(len(buffer)) == size:
			return &File{data: bytes.NewReader(buffer), Size: size}, file.Close()
		default:
			return &File{file: file, Size: size}, nil
		}
		err = errors.Join(err, file.Close())
	}
	if errors.Is(err, datadir.ErrCorrupt) || errors.Is(err, syscall.EIO) {
		return nil, d.quarantine(id, err)
	}
	return nil, fmt.Errorf("read chunk %s: %w", id, err)
}

// Uncache makes the next read of a chunk come from the disk, as far as the system allows. That read reports any error.
func (d *Dir) Uncache(id ID) {
	if file, _, err := d.open(id); err == nil {
		filesys.Uncache(file.Fd())
		file.Close()
	}
}

// quarantine moves a damaged chunk away. It replaces an older one of the same name.
func (d *Dir) quarantine(id ID, why error) error {
	kept := filepath.Join(d.damaged, id.String())
	d.log.Error("file chunk damaged", "moved_to", kept, "err", why)
	err := datadir.MakeDir(d.fs, d.damaged)
	if err == nil {
		err = d.fs.Rename(d.PathOf(id), kept)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) { // a concurrent reader may have moved it
		return fmt.Errorf("move damaged chunk %s: %w", id, err)
	}
	return fmt.Errorf("chunk %s: %w", id, datadir.ErrNotFound)
}

func (d *Dir) open(id ID) (vfs.File, int64, error) {
	file, err := d.fs.Open(d.PathOf(id))
	if errors.Is(err, os.ErrNotExist) {
		return nil, 0, datadir.ErrNotFound
	}
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err == nil && info.Size() > format.MaxChunk {
		err = fmt.Errorf("%w: %d bytes", datadir.ErrCorrupt, info.Size())
	}
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, info.Size(), nil
}

func hashBuffer(size int64) []byte { return make([]byte, min(size, stepSize)) }

// hash returns the name that fits the bytes of a file. It reads them through buffer.
func (d *Dir) hash(file vfs.File, size int64, buffer []byte) (id ID, err error) {
	sum := sha256.New()
	content := io.NewSectionReader(file, 0, size)
	for at := int64(0); at < size; {
		n, err := io.ReadFull(content, buffer[:min(int64(len(buffer)), size-at)])
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return id, err
		}
		sum.Write(buffer[:n])
		at += int64(n)
		if err := d.Throttle(context.Background(), n); err != nil {
			return id, err
		}
	}
	sum.Sum(id[:0])
	return id, nil
}

// ReadRange reads bytes of a chunk from an offset, and returns the size of the chunk
// too. It checks the chunk only if the offset is 0, because the receiver checks it
// again.
func (d *Dir) ReadRange(id ID, at int64, b []byte) (n int, size int64, err error) {
	if !d.Has(id) {
		return 0, 0, fmt.Errorf("chunk %s: %w", id, datadir.ErrNotFound)
	}
	if at == 0 {
		f, err := d.Read(id)
		if err != nil {
			return 0, 0, err
		}
		defer f.Close()
		n, err = f.ReadAt(b[:min(int64(len(b)), f.Size)], 0)
		return n, f.Size, withoutEOF(err)
	}
	file, size, err := d.open(id)
	if err != nil {
		return 0, 0, fmt.Errorf("read chunk %s: %w", id, err)
	}
	defer file.Close()
	if at >= size {
		return 0, size, nil
	}
	n, err = file.ReadAt(b[:min(int64(len(b)), size-at)], at)
	return n, size, withoutEOF(err)
}

func withoutEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
