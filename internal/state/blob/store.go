// Package blob stores immutable files by their SHA-256, within a size limit, and copies them between nodes on demand.
//
// Features say which blobs are pinned. A node never evicts its copy of a pinned blob, includes it in backups, and
// sees to it that a second node has one: see [Store.Run]. The package starts no goroutine.
package blob

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	// MaxSize bounds one blob, in bytes.
	MaxSize      = 512 << 20
	defaultLimit = 4 << 30
	// keepTime is how long an unused blob stays without a pin. The record that pins it may still be on its way.
	keepTime    = time.Hour
	maxIncoming = 8
)

// The folders of a store. Package storage copies pinnedDir into backups.
const (
	pinnedDir   = "pinned"
	cachedDir   = "cached"
	incomingDir = "incoming"
)

// Errors that callers can act on.
var (
	ErrTooLarge = fmt.Errorf("a blob may have at most %d MiB", MaxSize>>20)
	ErrFull     = errors.New("the blob store is full")
	ErrBusy     = errors.New("the blob store is receiving too many blobs at once")
	ErrMissing  = errors.New("no reachable node has the blob")
)

// ID is the SHA-256 of a blob, in lower-case hex.
type ID string

// Valid reports whether id has the form of an ID.
func (id ID) Valid() bool {
	return len(id) == 2*sha256.Size && strings.Trim(string(id), "0123456789abcdef") == ""
}

// Pin is a feature's need for a blob.
type Pin struct {
	ID   ID
	Kind string // such as "object"
	Name string // as users know it
	// Remedy says what to do if the blob is lost. It is the same for many pins.
	Remedy string
	// AnyPath asks for the second copy even if only a slow path leads to another node.
	AnyPath bool
	Spare   bool // nothing fails today without it
}

func idsOf(pins []Pin) map[ID]bool {
	ids := make(map[ID]bool, len(pins))
	for _, pin := range pins {
		ids[pin.ID] = true
	}
	return ids
}

// Config configures a [Store].
type Config struct {
	Dir        string
	DamagedDir string // on the same disk
	Limit      int64  // bytes of all blobs; 0 means 4 GiB
	Mesh       Mesh
	Pins       func() ([]Pin, error)
	// Free returns how many bytes the disk can spare.
	Free func() int64
}

// Store holds the blobs of one node. It is safe for concurrent use.
type Store struct {
	cfg      Config
	incoming chan struct{}
	mu       sync.Mutex // held while files are moved or looked up

	holdings holdings
	woken    chan struct{}
	checks   chan chan struct{}
	findings atomic.Pointer[[]api.Finding]
	restored atomic.Int64 // damaged blobs that were replaced
}

// Open opens a store. Its folders appear with the first blob.
func Open(cfg Config) (*Store, error) {
	cfg.Limit = cmp.Or(cfg.Limit, defaultLimit)
	s := &Store{cfg: cfg, incoming: make(chan struct{}, maxIncoming)}
	s.woken, s.checks = make(chan struct{}, 1), make(chan chan struct{})
	return s, os.RemoveAll(s.path(incomingDir, ""))
}

func (s *Store) path(dir string, id ID) string { return filepath.Join(s.cfg.Dir, dir, string(id)) }

// Put stores a blob on this node's disk, and syncs it.
func (s *Store) Put(content io.Reader) (ID, error) { return s.put(content, "") }

func (s *Store) put(content io.Reader, want ID) (ID, error) {
	select {
	case s.incoming <- struct{}{}:
		defer func() { <-s.incoming }()
	default:
		return "", ErrBusy
	}
	for _, dir := range []string{pinnedDir, cachedDir, incomingDir} {
		if err := os.MkdirAll(s.path(dir, ""), 0o700); err != nil {
			return "", err
		}
	}
	file, err := os.CreateTemp(s.path(incomingDir, ""), "")
	if err != nil {
		return "", err
	}
	defer os.Remove(file.Name())
	free := s.cfg.Free()
	id, size, err := hash(io.TeeReader(io.LimitReader(content, min(MaxSize, free)+1), file))
	switch err := errors.Join(err, file.Sync(), file.Close()); {
	case err != nil:
		return "", err
	case size > MaxSize:
		return "", ErrTooLarge
	case size > free:
		return "", fmt.Errorf("%w: the disk has no space left", ErrFull)
	case want != "" && id != want:
		return "", fmt.Errorf("blob %.12s arrived damaged", want)
	}
	if err := s.admit(file.Name(), id, size); err != nil {
		return id, err
	}
	s.replaced(id)
	s.Wake()
	return id, nil
}

func hash(content io.Reader) (ID, int64, error) {
	sum := sha256.New()
	size, err := io.Copy(sum, content)
	return ID(hex.EncodeToString(sum.Sum(nil))), size, err
}

func (s *Store) admit(file string, id ID, size int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if path := s.find(id); path != "" {
		return move(file, path)
	}
	pinned, err := s.sweep(size)
	if err != nil {
		return err
	}
	return move(file, s.path(folderOf(pinned[id]), id))
}

func folderOf(pinned bool) string {
	if pinned {
		return pinnedDir
	}
	return cachedDir
}

// move renames a file durably.
func move(from, to string) error {
	if err := os.Rename(from, to); err != nil || runtime.GOOS == "windows" { // it cannot sync folders
		return err
	}
	dir, err := os.Open(filepath.Dir(to))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// find returns the path of a blob, or "", and marks it as used. The caller holds mu.
func (s *Store) find(id ID) string {
	for _, dir := range []string{pinnedDir, cachedDir} {
		if path := s.path(dir, id); id.Valid() && os.Chtimes(path, time.Time{}, time.Now()) == nil {
			return path
		}
	}
	return ""
}

// openLocal opens and verifies this node's copy. It sets a damaged one aside.
func (s *Store) openLocal(id ID) (*os.File, error) {
	s.mu.Lock()
	file, err := os.Open(s.find(id))
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	got, _, err := hash(io.NewSectionReader(file, 0, MaxSize))
	if err != nil && !errors.Is(err, syscall.EIO) {
		return nil, errors.Join(err, file.Close())
	}
	if err != nil || got != id {
		file.Close()
		return nil, errors.Join(fmt.Errorf("blob %.12s: %w", id, errDamaged), s.setAside(id))
	}
	return file, nil
}

// Sweep applies the current pins, and evicts other blobs that have not been used for an hour.
func (s *Store) Sweep() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, err := s.sweep(0)
	return err
}

// sweep also makes room for more bytes, by evicting the least recently used blobs. The caller holds mu.
func (s *Store) sweep(more int64) (pinned map[ID]bool, err error) {
	pins, err := s.cfg.Pins()
	if err != nil {
		return nil, err
	}
	pinned = idsOf(pins)
	files, err := s.arrange(pinned)
	if err != nil {
		return nil, err
	}
	used := more
	for _, f := range files {
		used += f.Size()
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, f := range files {
		due := used > s.cfg.Limit || time.Since(f.ModTime()) > keepTime
		if id := ID(f.Name()); due && !pinned[id] && os.Remove(s.path(cachedDir, id)) == nil {
			used -= f.Size()
		}
	}
	if more > 0 && used > s.cfg.Limit {
		return nil, fmt.Errorf("%w: it holds at most %d MiB", ErrFull, s.cfg.Limit>>20)
	}
	return pinned, nil
}

// arrange moves each blob into the folder that fits its pin, and lists all of them.
func (s *Store) arrange(pinned map[ID]bool) (files []fs.FileInfo, err error) {
	seen := make(map[ID]bool)
	for _, dir := range []string{pinnedDir, cachedDir} {
		entries, err := os.ReadDir(s.path(dir, ""))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, entry := range entries {
			id := ID(entry.Name())
			info, err := entry.Info()
			if err != nil || !id.Valid() || seen[id] {
				continue
			}
			files, seen[id] = append(files, info), true
			if to := folderOf(pinned[id]); to != dir {
				if err := errors.Join(os.MkdirAll(s.path(to, ""), 0o700), move(s.path(dir, id), s.path(to, id))); err != nil {
					return nil, err
				}
			}
		}
	}
	return files, nil
}
