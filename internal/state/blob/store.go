// Package blob stores immutable files by their SHA-256, within a size limit, and copies them between nodes on demand.
//
// Features say which blobs are pinned. A node never evicts its copy of a pinned blob, includes it in backups, and
// sees to it that a second node has one: see [Store.Run]. Only Run starts a goroutine.
package blob

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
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

// Config configures a [Store].
type Config struct {
	Dir        string
	DamagedDir string // on the same disk
	Limit      int64  // bytes of all blobs; 0 means 4 GiB
	Mesh       Mesh
	// Pins lists the pins of features that have few. PinChanges adds how those of the others have changed since
	// its last call, even if it fails. Neither may use the store.
	Pins       func() ([]Pin, error)
	PinChanges func(PinChanges) error
	// Free returns how many bytes the disk can spare.
	Free func() int64
	// Tell is called by Run when the state has changed, which is [Copied] at first. It may be nil.
	Tell func(Copies)
}

// Store holds the blobs of one node. It is safe for concurrent use.
type Store struct {
	cfg      Config
	incoming chan struct{}

	mu       sync.Mutex // held while files are moved or looked up, and guards this group
	scanned  bool       // files is complete
	files    map[ID]*file
	bytes    int64 // of files
	cached   byUse // the files in cachedDir
	pins     map[ID][]Pin
	listed   []Pin       // the last result of cfg.Pins
	unplaced map[ID]bool // may be in the wrong folder
	touched  map[ID]bool

	holdings      holdings
	fetching      turns
	farIn, farOut atomic.Int64 // blobs that are crossing a slow path
	woken         chan struct{}
	checks        chan chan struct{}
	verdicts      verdicts
	restored      atomic.Int64 // damaged blobs that were replaced
}

// Open opens a store. Its folders appear with the first blob.
func Open(cfg Config) (*Store, error) {
	cfg.Limit = cmp.Or(cfg.Limit, defaultLimit)
	s := &Store{
		cfg: cfg, incoming: make(chan struct{}, maxIncoming), woken: make(chan struct{}, 1), checks: make(chan chan struct{}),
		files: map[ID]*file{}, pins: map[ID][]Pin{}, unplaced: map[ID]bool{}, touched: map[ID]bool{},
	}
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
	d, err := digestOf(io.TeeReader(io.LimitReader(content, min(MaxSize, free)+1), file))
	if err == nil {
		err = file.Sync()
	}
	switch err := errors.Join(err, file.Close()); {
	case err != nil:
		return "", err
	case d.size > MaxSize:
		return "", ErrTooLarge
	case d.size > free:
		return "", fmt.Errorf("%w: the disk has no space left", ErrFull)
	case want != "" && d.id != want:
		return "", fmt.Errorf("blob %.12s arrived damaged", want)
	}
	if err := s.admit(file.Name(), d); err != nil {
		return d.id, err
	}
	s.replaced(d.id)
	s.Wake()
	return d.id, nil
}
