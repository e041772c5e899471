package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// The pinned blobs of deployed services are files that another package manages, and verifies when it reads them.
// In a backup, each is a run of entries blobs/<64 hex>/<n>.
const (
	blobsName = "blobs"
	blobPart  = "blobs/"
)

func (s *Store) pinnedBlobs() string { return filepath.Join(s.cfg.Dir, blobsName, "pinned") }

func (s *Store) backupBlobs(ctx context.Context, out *archive.Writer) error {
	names, err := s.fs.List(s.pinnedBlobs())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		if _, err := format.ParseChunkID(name); err != nil {
			continue
		}
		if err := s.backupBlob(ctx, out, name); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) backupBlob(ctx context.Context, out *archive.Writer, name string) error {
	file, err := s.fs.Open(filepath.Join(s.pinnedBlobs(), name))
	if errors.Is(err, os.ErrNotExist) { // it has just lost its pin
		return nil
	} else if err != nil {
		return err
	}
	defer file.Close()
	for number := 1; ; number++ {
		part, err := io.ReadAll(io.LimitReader(file, backupStep))
		if err == nil {
			err = errors.Join(out.Add(fmt.Sprintf("%s%s/%d", blobPart, name, number), part), ctx.Err())
		}
		if err != nil || len(part) < backupStep {
			return err
		}
	}
}

// takeBlob appends an entry to its blob.
func (r *restorer) takeBlob(entry string, part []byte) error {
	name, _, _ := strings.Cut(strings.TrimPrefix(entry, blobPart), "/")
	if _, err := format.ParseChunkID(name); err != nil {
		return fmt.Errorf("%w: entry %s", archive.ErrDamaged, entry)
	}
	dir := r.s.pinnedBlobs()
	if err := datadir.MakeDir(r.s.fs, dir); err != nil {
		return err
	}
	file, err := r.s.fs.OpenReadWrite(filepath.Join(dir, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		_, err = file.WriteAt(part, info.Size())
	}
	return errors.Join(err, file.Sync(), file.Close(), datadir.SyncDir(r.s.fs, dir))
}
