package thumbnail

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// The folder takes one part in diskShare of its disk, but at most maxFolderBytes.
	diskShare      = 20
	maxFolderBytes = 8 << 30
	// blockBytes is the unit in which archives are counted. It also bounds their number, and so the time of a start.
	blockBytes = 128 << 10

	archiveSuffix = ".zip"
	shapeEntry    = "shape"
)

// FolderConfig says where copies are kept.
type FolderConfig struct {
	// Dir is created with the first copy. If it is empty, the folder keeps nothing.
	Dir  string
	Disk func() storage.Disk
	// IsReadable reports whether the node has a commit, and its content is not erased.
	IsReadable func(commit storage.Hash) bool
	Log        *slog.Logger
}

// Folder keeps copies on disk. Each picture has one zip archive, with its shape and an entry for each width. The
// archive's name has the ID of the content, and the commit with whose erasure it must go. Nothing is synced: the
// checksums of the archive reveal what a crash has damaged, and that is made again.
//
// When the folder is full, the pictures that were read least recently make room. It is safe for concurrent use.
type Folder struct {
	cfg      FolderConfig
	archives *lru.Cache[contentID, storage.Hash] // an archive is deleted when its entry leaves
	attempts *task.Attempts
	writing  sync.Mutex // held to add or sweep archives, so that none of an erased file appears after a sweep
}

// OpenFolder takes over the copies of earlier runs, and deletes those of files that were erased meanwhile. It only
// logs a failure, since a node works without the folder.
func OpenFolder(cfg FolderConfig) *Folder {
	f := &Folder{cfg: cfg, attempts: task.NewAttempts("keep copies of pictures", cfg.Log)}
	limit := uint64(maxFolderBytes)
	if size := cfg.Disk().Size; size > 0 {
		limit = min(limit, size/diskShare)
	}
	f.archives = lru.New(int(limit/blockBytes), func(id contentID, commit storage.Hash) {
		_ = os.Remove(f.path(id, commit)) // the next sweep tries again, and reports a failure
	})
	f.load()
	f.attempts.Note(f.sweep())
	return f
}

func (f *Folder) path(id contentID, commit storage.Hash) string {
	return filepath.Join(f.cfg.Dir, string(id)+"-"+commit.String()+archiveSuffix)
}

func blocks(size int64) int { return int(size/blockBytes) + 1 }

// load enters the archives on disk, the oldest first. What it cannot read is left to sweep.
func (f *Folder) load() {
	entries, _ := os.ReadDir(f.cfg.Dir)
	var files []fs.FileInfo
	for _, entry := range entries {
		if file, err := entry.Info(); err == nil {
			files = append(files, file)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, file := range files {
		id, hash, _ := strings.Cut(strings.TrimSuffix(file.Name(), archiveSuffix), "-")
		if commit, err := storage.ParseHash(hash); err == nil {
			f.archives.Put(contentID(id), commit, blocks(file.Size()))
		}
	}
}

// sweep deletes everything but the known archives of readable commits.
func (f *Folder) sweep() error {
	if f.cfg.Dir == "" {
		return nil
	}
	f.writing.Lock()
	defer f.writing.Unlock()
	wanted := map[string]bool{}
	for id, commit := range maps.Collect(f.archives.All()) {
		if f.cfg.IsReadable(commit) {
			wanted[f.path(id, commit)] = true
		} else {
			f.archives.Delete(id)
		}
	}
	entries, err := os.ReadDir(f.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		if path := filepath.Join(f.cfg.Dir, entry.Name()); !wanted[path] {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}
	if err != nil {
		return fmt.Errorf("remove copies of pictures: %w", err)
	}
	return nil
}

// hasRoom counts all archives as one need, or an album would use up the room of saves picture by picture.
func (f *Folder) hasRoom(size int64) bool {
	if f.cfg.Dir == "" {
		return false
	}
	_, used := f.archives.Cost()
	return diskspace.FitsFurther(f.cfg.Disk(), int64(used)*blockBytes, size)
}

// put stores the copies that were made of a commit's file. It returns false if the caller should keep them itself. It
// discards those of a file that was erased while they were made.
func (f *Folder) put(id contentID, commit storage.Hash, made copies) (isDone bool) {
	archive := pack(made)
	size := int64(len(archive))
	f.writing.Lock()
	defer f.writing.Unlock()
	if !f.cfg.IsReadable(commit) {
		return true
	}
	if !f.hasRoom(size) {
		return false
	}
	f.archives.Delete(id)
	err := os.MkdirAll(f.cfg.Dir, 0o700)
	if err == nil {
		err = os.WriteFile(f.path(id, commit), archive, 0o600)
	}
	f.attempts.Note(err)
	if err == nil {
		f.archives.Put(id, commit, blocks(size)) // it refuses what would crowd out too many others
	}
	if _, isDone = f.archives.Get(id); !isDone {
		_ = os.Remove(f.path(id, commit)) // or else the next sweep does
	}
	return isDone
}

// pack returns the archive of a picture. The entry of a width that has no copy is empty.
func pack(made copies) []byte {
	var out bytes.Buffer // it takes everything, so nothing here can fail
	archive := zip.NewWriter(&out)
	entry, _ := archive.CreateHeader(&zip.FileHeader{Name: shapeEntry})
	_ = json.NewEncoder(entry).Encode(made.shape)
	for _, width := range append(Widths(), side) {
		entry, _ = archive.CreateHeader(&zip.FileHeader{Name: strconv.Itoa(width)})
		_, _ = entry.Write(made.byWidth[width])
	}
	_ = archive.Close()
	return out.Bytes()
}

// copy returns an empty result for a picture that was found to have no such copy.
func (f *Folder) copy(key copyKey) (small []byte, found bool) {
	return f.read(key.id, strconv.Itoa(key.width))
}

func (f *Folder) shape(id contentID) (shape Shape, found bool) {
	text, found := f.read(id, shapeEntry)
	found = found && json.Unmarshal(text, &shape) == nil
	return shape, found
}

// read returns an entry of a picture's archive. One that is lost or damaged is not found, and the next put replaces it.
func (f *Folder) read(id contentID, name string) (content []byte, found bool) {
	commit, found := f.archives.Get(id)
	if !found {
		return nil, false
	}
	archive, err := zip.OpenReader(f.path(id, commit))
	if err != nil {
		return nil, false
	}
	defer archive.Close()
	entry, err := archive.Open(name)
	if err != nil {
		return nil, false
	}
	defer entry.Close()
	content, err = io.ReadAll(entry)
	return content, err == nil
}
