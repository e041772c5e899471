// Package retain keeps messages for late subscribers.
//
// An origin is the journal that one node writes for one kept pattern. The node copies it to one fast neighbor, in
// order and from where that neighbor's copy ends. So every copy is a prefix of its origin, and a replay may read any
// of them, in any order: what is not above the origin's last delivered sequence number is a duplicate.
// For the same reason, any of them can replace the messages that a disk has damaged in another.
package retain

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

const (
	maxOrigins = 1024 // per node, with copies
	idLength   = 10
	// writableFile marks the journal to which this node appends. It is removed when sequence numbers could repeat.
	writableFile = "writable"
)

// The protocols between nodes.
const (
	CopyStream   = "erwik-topic-copy"
	ReplayStream = "erwik-topic-replay"
)

// ErrDiskFull refuses messages while the disk is nearly full.
var ErrDiskFull = errors.New("the node's disk is nearly full")

// Mesh leads to the stores of other nodes.
type Mesh interface {
	// Peers returns the reachable nodes with a broker, the nearest first.
	Peers() []format.NodeID
	// Neighbors returns the peers to which a fast link leads.
	Neighbors() []format.NodeID
	// Dial opens a stream, which ends when the peer is lost. ctx bounds only the opening.
	Dial(ctx context.Context, node format.NodeID, protocol string) (*jsonline.Conn, error)
	NameOf(node format.NodeID) string
}

// Config configures a [Store].
type Config struct {
	Dir  string
	Self format.NodeID
	Mesh Mesh
	// Keepers returns the members that may have origins, reachable or not.
	Keepers  func() []format.NodeID
	DiskFull func() bool
	Logger   *slog.Logger
}

// Rule says which messages are kept, and for how long.
type Rule struct {
	Pattern string `json:"pattern"`
	journal.Limits
}

// held is a journal on this node.
type held struct {
	origin
	*journal.Journal
	copier  *copier
	repairs repairs
}

// Store holds the journals of one node. It is safe for concurrent use.
type Store struct {
	cfg     Config
	changed atomic.Pointer[chan struct{}]
	index   index

	mu           sync.Mutex
	byID         map[string]*held
	writable     map[string]*held // by pattern
	unreadable   map[string]error // journals, by ID
	copyFailure  error            // that has lasted for a while
	failingSince time.Time
}

// Open opens a store. It leaves journals that it cannot read alone; see [Store.Findings].
func Open(cfg Config) (*Store, error) {
	s := &Store{cfg: cfg, byID: map[string]*held{}, writable: map[string]*held{}, unreadable: map[string]error{}}
	s.changed.Store(new(make(chan struct{})))
	s.expectOrigins()
	ids, err := listIDs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		_, err := s.load(id)
		if err == nil {
			continue
		}
		if census, countErr := journal.Count(s.path(id, "")); countErr != nil || len(census.Files) > 0 { // otherwise it is empty
			cfg.Logger.Error("kept messages are unreadable", "folder", s.path(id, ""), "err", err)
			s.unreadable[id] = err
		}
	}
	return s, nil
}

func validID(id string) bool {
	return len(id) == idLength && strings.Trim(id, "abcdefghijklmnopqrstuvwxyz234567") == ""
}

func (s *Store) path(id, file string) string { return filepath.Join(s.cfg.Dir, id, file) }

// load opens a journal. The caller holds mu.
func (s *Store) load(id string) (*held, error) {
	o, whole, err := readOrigin(s.path(id, ""))
	if err != nil {
		return nil, err
	}
	if !whole && !s.cfg.DiskFull() {
		if err := s.describe(o); err != nil {
			s.cfg.Logger.Warn("renew the description of kept messages", "origin", id, "err", err)
		}
	}
	h := &held{origin: o, copier: newCopier()}
	h.repairs.turn = make(chan struct{}, 1)
	unsure := false
	h.Journal, err = journal.Open(s.path(id, ""), h.Limits, func() error {
		s.cfg.Logger.Warn("kept messages have an unreadable end", "origin", id, "subject", h.Pattern)
		unsure = true
		return s.unmark(id)
	})
	if err != nil {
		return nil, err
	}
	if unsure {
		h.repairs.cutAt = h.Stats().Last + 1
	}
	delete(s.unreadable, id)
	s.byID[id], h.copier.sent = h, h.Stats().Last
	if _, err := os.Stat(s.path(id, writableFile)); err == nil && h.Node == s.cfg.Self {
		s.writable[h.Pattern] = h
	}
	return h, nil
}

// create adds a journal. The caller holds mu.
func (s *Store) create(o origin) (*held, error) {
	if len(s.byID) >= maxOrigins {
		return nil, fmt.Errorf("the node holds %d origins, which is the limit", maxOrigins)
	}
	err := os.MkdirAll(s.path(o.ID, ""), 0o700)
	if err == nil && o.Node == s.cfg.Self {
		err = os.WriteFile(s.path(o.ID, writableFile), nil, 0o600)
	}
	if err := cmp.Or(err, s.describe(o), datadir.SyncDir(nil, s.cfg.Dir), datadir.SyncDir(nil, filepath.Dir(s.cfg.Dir))); err != nil {
		return nil, err
	}
	return s.load(o.ID)
}

func (s *Store) unmark(id string) error {
	return cmp.Or(os.RemoveAll(s.path(id, writableFile)), datadir.SyncDir(nil, s.path(id, "")))
}

// retire makes the next message of a journal's pattern begin a new origin.
func (s *Store) retire(h *held) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writable[h.Pattern] == h {
		delete(s.writable, h.Pattern)
	}
	return s.unmark(h.ID)
}

func (s *Store) writerOf(rule Rule) (*held, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if h := s.writable[rule.Pattern]; h != nil {
		return h, nil
	}
	return s.create(origin{strings.ToLower(rand.Text()[:idLength]), s.cfg.Self, time.Now().UTC(), rule})
}

// all returns the journals, the oldest first.
func (s *Store) all() []*held {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.byID), func(a, b *held) int { return a.Created.Compare(b.Created) })
}

// Receipt names a kept message.
type Receipt struct {
	Origin   string
	Sequence uint64
	journal  *held
}

// Keep numbers messages and syncs them to this node's disk. The receipt is that of the last one.
func (s *Store) Keep(rule Rule, messages ...journal.Entry) (Receipt, error) {
	h, err := s.writerOf(rule)
	if err != nil {
		return Receipt{}, err
	}
	sequence, err := s.store(h, messages)
	if sequence == uint64(len(messages)) { // the origin is new
		s.saveIndex(indexEvery)
	}
	return Receipt{h.ID, sequence, h}, err
}

func (s *Store) store(h *held, entries []journal.Entry) (last uint64, refused error) {
	if s.cfg.DiskFull() {
		return 0, ErrDiskFull
	}
	for _, e := range entries {
		sequence, err := h.Append(e)
		last, refused = max(last, sequence), cmp.Or(refused, err)
	}
	if err := h.Sync(); err != nil {
		return 0, errors.Join(err, s.retire(h))
	}
	close(*s.changed.Swap(new(make(chan struct{}))))
	return last, refused
}

// Trim applies the rules. A journal without one expires by its last limits. Calls must not overlap.
func (s *Store) Trim(rules []Rule) (err error) {
	for _, h := range s.all() {
		o := h.origin
		o.Limits = h.Stats().Limits
		at := slices.IndexFunc(rules, func(r Rule) bool { return r.Pattern == h.Pattern })
		if at >= 0 && o.Rule != rules[at] {
			o.Rule = rules[at]
			err = errors.Join(err, s.describe(o))
		}
		err = errors.Join(err, h.Trim(o.Limits))
		if stats := h.Stats(); at < 0 && stats.Last > 0 && stats.Bytes == 0 {
			err = errors.Join(err, s.remove(h))
		}
	}
	s.saveIndex(indexEvery)
	return err
}

func (s *Store) remove(h *held) error {
	h.copier.close()
	err := s.retire(h)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byID, h.ID)
	return errors.Join(err, h.Close(), os.RemoveAll(s.path(h.ID, "")))
}

// Usage returns what this node holds of a pattern, with its copies of other origins.
func (s *Store) Usage(pattern string) (messages uint64, bytes int64) {
	for _, h := range s.all() {
		if stats := h.Stats(); h.Pattern == pattern {
			messages, bytes = messages+stats.Entries, bytes+stats.Bytes
		}
	}
	return messages, bytes
}

// Close closes all journals.
func (s *Store) Close() (err error) {
	for _, h := range s.all() {
		h.copier.close()
		err = errors.Join(err, h.Close())
	}
	s.saveIndex(0)
	return err
}
