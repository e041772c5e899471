package storage

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/chunk"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// ErrHasData means that a backup can't be restored to a directory, because it is not empty.
var ErrHasData = errors.New("storage: the directory has data")

// Restore makes the data directory cfg.Dir from a backup. It returns ErrHasData if there is
// anything in it. After an error, the directory is as it was.
//
// With asNew, the node gets a new key, and forgets its neighbors and services. Otherwise the
// old node must never run again: two nodes with one key would write two histories.
func Restore(ctx context.Context, cfg Config, from io.Reader, asNew bool) (about Backup, err error) {
	return RestoreWith(ctx, cfg, from, RestoreOptions{AsNew: asNew})
}

// RestoreOptions lets other packages decide about their values; see [State].
type RestoreOptions struct {
	AsNew bool     // as in [Restore]
	Keep  []string // the names of values that AsNew keeps
	Set   []State
}

// RestoreWith is Restore with options.
func RestoreWith(ctx context.Context, cfg Config, from io.Reader, options RestoreOptions) (Backup, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	options.Keep = append(slices.Clip(options.Keep), lossState)
	r := &restorer{cfg: cfg, dir: newDirectory(cfg), ctx: ctx, RestoreOptions: options}
	if err := r.begin(); err != nil {
		return Backup{}, fmt.Errorf("restore to %s: %w", cfg.Dir, err)
	}
	about, err := readBackup(from, r.take)
	if err == nil {
		err = r.setValues()
	}
	if err == nil {
		err = r.finish(about)
	}
	if err != nil {
		return about.Backup, fmt.Errorf("restore to %s: %w", cfg.Dir, errors.Join(err, r.undo()))
	}
	copy(about.Node[:], r.key.Public().(ed25519.PublicKey))
	return about.Backup, r.lock.Close()
}

// restorer fills a data directory. Until it has finished, the file "format" says so, and no
// node starts there.
type restorer struct {
	cfg Config
	ctx context.Context
	RestoreOptions
	made   bool              // the directory did not exist
	keys   map[string][]byte // small files, which are written last
	synced map[byte]ChunkID  // one chunk of each folder

	dir    *directory
	lock   io.Closer
	db     *database // nil unless it is open
	chunks *chunk.Dir
	key    ed25519.PrivateKey
}

// begin takes an empty directory.
func (r *restorer) begin() error {
	dir := r.dir.path
	_, err := r.dir.fs.Stat(dir)
	r.made = errors.Is(err, os.ErrNotExist)
	if err := checkEmpty(r.dir.fs, dir); err != nil {
		return err
	}
	if err := datadir.MakePrivateDir(r.dir.fs, dir); err != nil {
		return err
	}
	if r.lock, err = r.dir.fs.Lock(filepath.Join(dir, lockName)); err != nil {
		return fmt.Errorf("%w: %w", ErrLocked, err)
	}
	if err := checkEmpty(r.dir.fs, dir); err != nil { // another restore has just ended
		return errors.Join(err, r.lock.Close())
	}
	r.keys, r.synced = make(map[string][]byte), make(map[byte]ChunkID)
	r.dir.space = datadir.NewSpace(r.dir.fs, dir)
	r.chunks = r.dir.newChunkDir()
	err = r.checkSpace(0)
	if err == nil {
		err = datadir.WriteFile(r.dir.fs, dir, datadir.FormatName, []byte(datadir.UnfinishedText))
	}
	if err == nil {
		err = r.removeData()
	}
	if err == nil {
		err = r.chunks.Open()
	}
	if err == nil {
		r.db, err = openUnshared(r.cfg, r.dir, databaseName)
	}
	if err != nil {
		return errors.Join(err, r.undo())
	}
	return nil
}

// unfinishedFormat is what a failed write of the file "format" leaves.
const unfinishedFormat = datadir.FormatName + ".new"

// checkEmpty returns ErrHasData unless a directory is empty, is missing, or has an unfinished
// restore.
func checkEmpty(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if _, err := datadir.CheckFormat(fs, dir); errors.Is(err, datadir.ErrUnfinished) {
		return nil
	}
	for _, name := range names {
		if name != lockName && name != "lost+found" && name != unfinishedFormat {
			return fmt.Errorf("%w, such as %s; choose a new one", ErrHasData, name)
		}
	}
	return nil
}

// checkSpace keeps the reserve, because Pebble cannot bear a full disk, and the node needs it to take saves.
func (r *restorer) checkSpace(n int) error {
	err := r.dir.space.Check(r.dir.clock(), n)
	if err == nil {
		return nil
	}
	disk := r.dir.space.Usage()
	return fmt.Errorf("%w: %s are left, and a node needs %s besides its data", err, words.Size(disk.Free), words.Size(disk.Reserve))
}

// take restores one entry.
func (r *restorer) take(name string, content []byte) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	if err := r.checkSpace(2 * len(content)); err != nil {
		return err
	}
	id, isChunk := strings.CutPrefix(name, chunkPart)
	switch {
	case isChunk:
		return r.takeChunk(id, content)
	case strings.HasPrefix(name, databasePart):
		return r.takeDatabase(content)
	case strings.HasPrefix(name, blobPart):
		return r.takeBlob(name, content)
	case strings.HasPrefix(name, topicPart):
		return r.takeMessages(name, content)
	case strings.HasPrefix(name, volumePart):
		return r.takeVolume(name, content)
	case name == datadir.KeyName, name == datadir.OperatorKeyName:
		r.keys[name] = slices.Clone(content)
		return nil
	}
	return fmt.Errorf("%w: unknown entry %s", archive.ErrDamaged, name)
}

func (r *restorer) takeDatabase(part []byte) error {
	batch := r.db.NewBatchWithSize(len(part) + len(part)/8)
	defer batch.Close()
	err := eachPair(part, func(key, value []byte) error {
		if r.AsNew && r.ofNode(key) {
			return nil
		}
		return batch.Set(key, value, nil)
	})
	if err != nil {
		return err
	}
	return r.db.commitUnsynced(batch)
}

// ofNode reports whether a key belongs to the node, and not to the wiki: its neighbors, services
// and folders, and the nodes that it has to admit.
func (r *restorer) ofNode(key []byte) bool {
	return key[0] == keyState && !slices.Contains(r.Keep, string(key[1:])) || key[0] == keyMeta && len(key) > 1 && key[1] == readmitName
}

func (r *restorer) setValues() error {
	batch := r.db.NewBatch()
	defer batch.Close()
	for _, v := range r.Set {
		if err := batch.Set(append([]byte{keyState}, v.Name...), v.Value, nil); err != nil {
			return err
		}
	}
	return r.db.commitUnsynced(batch)
}

func (r *restorer) takeChunk(name string, content []byte) error {
	id, err := format.ParseChunkID(name)
	if err != nil || len(content) > MaxChunk {
		return fmt.Errorf("%w: chunk %s", archive.ErrDamaged, name)
	}
	path, err := r.chunks.Create(r.ctx, content)
	if err == nil {
		err = r.chunks.Move(path, id)
	}
	r.chunks.Show([]ChunkID{id})
	r.synced[id[0]] = id
	return err
}

var errKeyInBackup = errors.New("the node's key in this backup is damaged. Take an earlier backup, " +
	"or restore this one with --as-new, which makes a new key")

// finish makes everything durable. Writing the file "format" ends the restore.
func (r *restorer) finish(about description) error {
	if _, ok := datadir.ParseKey(r.keys[datadir.KeyName]); !ok && !r.AsNew {
		return errKeyInBackup
	}
	dir := r.dir.path
	err := errors.Join(r.db.wrapError(r.db.Flush()), r.db.Close())
	r.db = nil
	for _, id := range r.synced {
		err = errors.Join(err, r.chunks.Sync([]ChunkID{id}))
	}
	for name, content := range r.keys {
		if err == nil && !r.AsNew {
			err = datadir.WriteSecret(r.dir.fs, dir, name, content)
		}
	}
	if err != nil {
		return err
	}
	if r.key, err = datadir.LoadKey(r.dir.fs, dir, r.AsNew, r.cfg.Random); err != nil {
		return err
	}
	return datadir.WriteFile(r.dir.fs, dir, datadir.FormatName, []byte(about.formatText()))
}

// undo removes what the restore has made.
func (r *restorer) undo() error {
	dir := r.dir.path
	var err error
	if r.db != nil {
		err = r.db.Close()
	}
	err = errors.Join(err, r.removeData(), r.dir.fs.RemoveAll(filepath.Join(dir, datadir.FormatName)), r.dir.fs.RemoveAll(filepath.Join(dir, unfinishedFormat)))
	err = errors.Join(err, r.lock.Close(), r.dir.fs.Remove(filepath.Join(dir, lockName)))
	if r.made {
		err = errors.Join(err, r.dir.fs.Remove(dir))
	}
	return err
}

// removeData removes everything that a restore makes but the files "format" and "lock".
func (r *restorer) removeData() (err error) {
	for _, name := range []string{databaseName, chunksName, blobsName, topicsName, volumesName, datadir.KeyName, datadir.OperatorKeyName} {
		err = errors.Join(err, r.dir.fs.RemoveAll(filepath.Join(r.dir.path, name)))
	}
	return err
}
