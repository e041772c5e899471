package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// Blobs and kept messages are files that other packages manage, and verify when they read them. In a backup,
// each is a run of entries: blobs/<64 hex>/<n>,
// topics/<origin>/<file>/<n>, or for the archive of a volume, volumes/<number>/<n>.
const (
	blobsName   = "blobs"
	blobPart    = "blobs/"
	topicsName  = "topics"
	topicPart   = "topics/"
	volumesName = "volumes"
	volumePart  = "volumes/"
)

// plainSupplement is that of a caller that knows no pins.
func (s *Store) plainSupplement() (Supplement, error) {
	names, err := s.fs.List(s.dir.pinnedBlobs())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return Supplement{}, err
	}
	return Supplement{Blobs: slices.DeleteFunc(names, func(name string) bool {
		_, err := format.ParseChunkID(name)
		return err != nil
	})}, nil
}

func (s *Store) backupSupplement(ctx context.Context, out *archive.Writer, extra Supplement) error {
	for _, id := range slices.Sorted(slices.Values(extra.Blobs)) {
		pinned, cached := filepath.Join(s.dir.pinnedBlobs(), id), filepath.Join(s.cfg.Dir, blobsName, "cached", id)
		if err := s.backupRun(ctx, out, blobPart+id, pinned, cached, pinned); err != nil { // its pin may change meanwhile
			return err
		}
	}
	for number, file := range extra.Volumes {
		if err := s.backupRun(ctx, out, fmt.Sprint(volumePart, number), file); err != nil {
			return err
		}
	}
	for _, name := range extra.Messages {
		err := s.backupRun(ctx, out, topicPart+name, filepath.Join(s.cfg.Dir, topicsName, filepath.FromSlash(name)))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// backupRun adds the first of the files that exists.
func (s *Store) backupRun(ctx context.Context, out *archive.Writer, entry string, places ...string) error {
	file, err := s.fs.Open(places[0])
	if errors.Is(err, os.ErrNotExist) && len(places) > 1 {
		return s.backupRun(ctx, out, entry, places[1:]...)
	}
	if err != nil {
		return err
	}
	defer file.Close()
	for number := 1; ; number++ {
		part, err := io.ReadAll(io.LimitReader(file, backupStep))
		if err == nil {
			err = errors.Join(out.Add(fmt.Sprintf("%s/%d", entry, number), part), ctx.Err())
		}
		if err != nil || len(part) < backupStep {
			return err
		}
	}
}

func (r *restorer) takeBlob(entry string, part []byte) error {
	name, _, _ := strings.Cut(strings.TrimPrefix(entry, blobPart), "/")
	if _, err := format.ParseChunkID(name); err != nil {
		return fmt.Errorf("%w: entry %s", archive.ErrDamaged, entry)
	}
	return r.appendTo(r.dir.pinnedBlobs(), name, part)
}

// takeMessages relies on package archive, whose names lead nowhere outside.
func (r *restorer) takeMessages(entry string, part []byte) error {
	if strings.Count(entry, "/") != 3 {
		return fmt.Errorf("%w: entry %s", archive.ErrDamaged, entry)
	}
	dir, name := path.Split(path.Dir(entry))
	return r.appendTo(filepath.Join(r.dir.path, filepath.FromSlash(dir)), name, part)
}

func (r *restorer) takeVolume(entry string, part []byte) error {
	if strings.Count(entry, "/") != 2 {
		return fmt.Errorf("%w: entry %s", archive.ErrDamaged, entry)
	}
	return r.appendTo(filepath.Join(r.dir.path, volumesName, ".restored"), path.Base(path.Dir(entry)), part)
}

func (r *restorer) appendTo(dir, name string, part []byte) error {
	if err := datadir.MakeDir(r.dir.fs, dir); err != nil {
		return err
	}
	file, err := r.dir.fs.OpenReadWrite(filepath.Join(dir, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		_, err = file.WriteAt(part, info.Size())
	}
	return errors.Join(err, file.Sync(), file.Close(), datadir.SyncDir(r.dir.fs, dir))
}
