// Package together lets several people type in one page, at any nodes.
//
// Each session has one host, which orders the changes and saves the page; package session has those rules. A tab talks
// only to its own node, which follows the host over a stream, and can take its place. The replicated map says which
// node hosts which session.
package together

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

const (
	// Stream is the protocol by which a node follows a host.
	Stream = "erwik-together"
	// FolderName is that of the journals, in the data directory.
	FolderName = "together"
)

// docs/reference/limits.md lists these limits.
const (
	maxWriters  = 20 // tabs in one session
	maxSessions = 50 // that one node hosts or follows

	saveEvery = 10 * time.Minute // while changes are unsaved
	keepFor   = 24 * time.Hour   // a session without writers, for tabs that have been cut off
)

// Mesh is what sessions need of the mesh.
type Mesh interface {
	rpc.Members
	Reachable() []storage.NodeID
	// IsDistant reports whether only a slow link leads to a node.
	IsDistant(node storage.NodeID) bool
}

// People is what sessions need of accounts.
type People interface {
	// MayWrite reports whether a writer may write a page, as far as the stored rules and accounts say.
	MayWrite(w coedit.Writer, page string) bool
	// RightsChanged is closed when MayWrite, or the rights of a request, may have changed.
	RightsChanged() <-chan struct{}
	// DisplayName returns that of a user, by ID, or "".
	DisplayName(user string) string
	// KnownOn returns the IDs of the users whom an external reader of a page may learn of there.
	KnownOn(reader authz.Principal, page string) ([]string, error)
	// ParseAuthor checks the name that somebody without a login claims.
	ParseAuthor(name string) (string, error)
}

// Config connects sessions to their node. All fields are required.
type Config struct {
	Self storage.NodeID
	Dir  string // of the journals
	// Secret is known to this node alone, and lasts across restarts.
	Secret  string
	Pages   coedit.Pages
	Locator pageref.Locator
	Mesh    Mesh
	People  People
	Facts   fact.Kind
	// IsErased reports whether a commit is erased now.
	IsErased func(storage.Hash) bool
	// Announce tells open editors the pages whose sessions have changed.
	Announce func(pages []string)
	Logger   *slog.Logger
	// SubscribeChanges collects the wiki's server-sent events for a request, until cancel. drain returns the new ones.
	SubscribeChanges func(*http.Request) (drain func() []byte, cancel func())
	// KeepFor is how long a session without writers lasts; 0 means a day.
	KeepFor time.Duration
}

// Service is safe for concurrent use.
type Service struct {
	cfg     Config
	board   *board
	tickets sealer
	running *task.Group
	// ending is closed before the node waits for its requests, which streams would hold up.
	ending     chan struct{}
	endStreams func()

	mu      sync.Mutex // is never held while the lock of a room is taken
	rooms   map[string]*room
	damaged map[string]error // by the name of the journal
}

// Open reads the journals. It starts nothing before [Service.Start].
func Open(cfg Config) (*Service, error) {
	cfg.KeepFor = cmp.Or(cfg.KeepFor, keepFor)
	s := &Service{
		cfg: cfg, board: newBoard(cfg), tickets: newSealer(cfg.Secret), running: task.NewGroup(context.Background()),
		ending: make(chan struct{}), rooms: map[string]*room{}, damaged: map[string]error{},
	}
	s.endStreams = sync.OnceFunc(func() { close(s.ending) })
	return s, s.loadJournals()
}

// Start goes on with the sessions that this node has hosted.
func (s *Service) Start() {
	s.running.Go(s.board.run)
	for _, r := range s.allRooms() {
		s.running.Go(r.run)
	}
}

// EndStreams ends the event streams of tabs.
func (s *Service) EndStreams() { s.endStreams() }

// Close saves the sessions that this node hosts. Their journals stay, so they go on after a restart.
func (s *Service) Close() error {
	s.endStreams()
	return s.running.Close()
}

func (s *Service) allRooms() []*room {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.rooms))
}

// room returns nil for a session in which this node takes no part.
func (s *Service) room(id string) *room {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rooms[id]
}

var errTooManySessions = api.Refuse(http.StatusTooManyRequests, "limit", "edit alone, or use another node",
	"this node takes part in %d sessions, which is the limit", maxSessions)

// admit starts a room, and returns it. If its session has one here already, it returns that.
func (s *Service) admit(r *room) (*room, error) {
	if known := s.room(r.id); known != nil {
		return known, nil
	}
	if rooms := s.allRooms(); len(rooms) >= maxSessions {
		closeLongestIdle(rooms)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.rooms[r.id]; known != nil {
		return known, nil
	}
	if len(s.rooms) >= maxSessions || !s.running.Go(r.run) {
		return nil, errTooManySessions
	}
	s.rooms[r.id] = r
	return r, nil
}

func closeLongestIdle(rooms []*room) {
	var oldest *room
	var oldestSince time.Time
	for _, r := range rooms {
		r.mu.Lock()
		if r.isIdle() && (oldest == nil || r.emptySince.Before(oldestSince)) {
			oldest, oldestSince = r, r.emptySince
		}
		r.mu.Unlock()
	}
	if oldest == nil {
		return
	}
	oldest.mu.Lock()
	defer oldest.mu.Unlock()
	if oldest.isIdle() {
		oldest.close(endStranded)
	}
}

func (s *Service) drop(r *room) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rooms[r.id] == r {
		delete(s.rooms, r.id)
	}
}

// Lengths of random IDs, with five bits for each character. That of a tab goes with each key and into each mark.
const sessionIDSize, tabIDSize = 20, 12

func newID(size int) string { return strings.ToLower(rand.Text()[:size]) }
