package storage

import (
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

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
