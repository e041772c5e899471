package server

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/fedwiki"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Server holds what all handlers of a wiki share. It checks requests and tokens, limits
// clients, saves edits, and answers errors. Make one with [New] and Close it.
type Server struct {
	Store      Store
	Mesh       Mesh
	Topology   Topology
	Pages      *page.Service
	Markdown   *markdown.Renderer
	Catalog    *catalog.Catalog
	Search     *search.Index
	MeshEvents *Feed // events of the mesh
	PageEvents *Feed // pages that changed
	NodeEvents *Feed // state of the nodes, for open browsers
	Metrics    *metrics.Set
	Limits     *Limits
	Guard      *Guard
	Log        *slog.Logger
	Node       storage.NodeID
	NodeName   string
	Version    string
	Ready      func() (ready bool, reason string)
	Doctor     func(context.Context) (any, error)                          // nil for a single node
	Backup     func(ctx context.Context, w io.Writer, messages bool) error // see Config
	BackupWith func(context.Context, io.Writer, BackupOptions) error       // see Config
	Folders    func() []folder.Status
	Git        func() GitStatus
	OnMain     func(commit storage.Hash) bool // the git branch main has it; nil without git
	Services   Services                       // nil for a wiki without services
	Registry   registry.Registry              // the typed form of Services
	Federated  *fedwiki.Index
	Readers    *scoped.Readers // who would gain or lose the right to read; nil without an authority
	Private    bool            // see Config
	Team       bool            // see Config
	LineBreaks func() bool
	// HasSession reports whether people are writing a page together. It may be nil.
	HasSession func(page string) bool
	// Order returns how editors have arranged the tree, or nil if they cannot.
	Order      func() *api.Order
	Credits    func() bool
	PublicURLs func() map[string][]string // see Config
	// ReadRemote reads pages that this node has not copied yet. Nil for a single node.
	ReadRemote ReadRemote
	// Copying returns the progress of a copy, or nil if the node lacks nothing. It is called for each request.
	Copying func() *api.Copy
	// Backlog returns what the node has yet to fetch, or nil.
	Backlog func() *api.Backlog
	// SaveRemote has a neighbor save an edit whose base has not been copied yet. It may be nil.
	SaveRemote func(ctx context.Context, by authz.Identity, e page.Edit) (page.Saved, error)
	// ShowError answers a reader with a page about an error.
	ShowError func(w http.ResponseWriter, r *http.Request, err error)
	// Principal is the caller for whom [Server.For] has made this view. It is zero in a wiki without accounts.
	Principal authz.Principal
	// Created is that of [Config].
	Created func(ctx context.Context, by authz.Principal, page string, commit storage.Hash) error
	// NodeInfo gives handlers the facts about the node; none of its functions is nil. Its type is internal, and may
	// change in any release.
	NodeInfo nodeinfo.Source

	*shared
}

// shared is the state that all views of a server share.
type shared struct {
	whole       *Server // the view that hides nothing
	activity    activityLog
	lists       serviceLists
	federation  federation
	dataDir     string
	front       *front
	conflicts   *conflictCount
	waiting     *waitingEdits
	trusted     func(host string) bool // nil: no client is
	bodyBytes   atomic.Int64           // bytes of bodies whose answers have not begun
	answerBytes atomic.Int64           // bytes of unsent large answers and of conflicts
	bodies      *limit.Memory          // memory for arriving bodies
	answers     *limit.Memory          // memory for unsent large answers
	following   sync.WaitGroup
	closing     sync.RWMutex    // held while running ends
	running     context.Context // ends with Close
	stop        context.CancelFunc
	lastSave    atomic.Uint64 // arrival of the last page or file that was saved here
	stopWatch   func()
	stopErased  func()
	indexer     indexer
	catalogLag  followerLag
	searchLag   followerLag
	searchOwes  atomic.Uint64 // position of the last page of a backlog, until the index has it
}

// New returns a server that follows the commits of cfg.Store.
func New(cfg Config) (*Server, error) {
	s := &Server{
		Store: cfg.Store, Mesh: cfg.Mesh, MeshEvents: cmp.Or(cfg.MeshEvents, NewFeed()), PageEvents: NewFeed(), NodeEvents: NewFeed(),
		Metrics: metrics.New(cmp.Or(cfg.Version, "unknown"), cmp.Or(cfg.Commit, "unknown")),
		Log:     cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)),
		Node:    cfg.Store.Node(), Version: cfg.Version, Doctor: cfg.Doctor, Backup: cfg.Backup, Folders: cfg.Folders, ReadRemote: cfg.ReadRemote,
		BackupWith: cfg.BackupWith,
	}
	s.shared = &shared{
		whole: s, dataDir: cfg.DataDir, trusted: cfg.Trusted,
		conflicts: &conflictCount{found: make(map[page.Name]bool)}, lists: serviceLists{byPage: map[string]string{}},
		waiting: newWaitingEdits(),
	}
	s.Services, s.Private = cfg.Services, cfg.Private
	s.NodeName = cmp.Or(cfg.NodeName, s.Node.Short())
	s.bodies = limit.NewMemory(maxBodyMemory, &s.bodyBytes)
	s.answers = limit.NewMemory(maxAnswerMemory, &s.answerBytes)
	s.Limits = newLimits(s.Metrics)
	clock := cfg.Clock
	if clock == nil {
		clock = time.Now
	}
	s.Guard = newGuard(cfg.EditToken, cfg.OperatorKey, cfg.Guesses, clock, s.Log)
	s.Guard.authority = cfg.Authority
	s.setNodeInfo(&cfg)
	s.Created = cfg.Created
	if s.Team, s.Credits, s.LineBreaks = cfg.Team, cfg.Credits, cfg.LineBreaks; s.LineBreaks == nil {
		s.LineBreaks = func() bool { return false }
	}
	if s.Order = cfg.Order; s.Order == nil {
		s.Order = func() *api.Order { return nil }
	}
	s.SaveRemote = cfg.SaveRemote
	if s.Folders == nil {
		s.Folders = func() []folder.Status { return nil }
	}
	if s.Git = cfg.Git; s.Git == nil {
		s.Git = func() GitStatus { return GitStatus{} }
	}
	if s.Mesh == nil {
		s.Mesh = Alone{Node: s.Node, Name: s.NodeName, Version: cfg.Version}
	}
	if s.Topology = cfg.Topology; s.Topology == nil {
		s.Topology = untypedMesh{s.Mesh, s.Log}
	}
	if s.Registry = cfg.Registry; s.Registry == nil && s.Services != nil {
		s.Registry = untypedServices{s.Services, s.Log}
	}
	var err error
	if s.front, err = newFront(&cfg); err != nil {
		return nil, err
	}
	s.Readers = scoped.NewReaders(cfg.Authority, s.isOccupied)
	s.Pages = page.NewService(page.Config{
		Store: cfg.Store, Fetch: s.Mesh, Starter: starter.Page, Clock: clock, Logger: s.Log, CheckReaders: s.Readers.Check,
		MayCarry: s.Readers.MayCarry,
	})
	s.Metrics.Add(s.samples)
	for _, source := range cfg.Sources {
		s.Metrics.Add(source)
	}
	s.Markdown = markdown.New()
	s.Catalog = catalog.New(s.Pages, s.Markdown)
	if s.Search, err = search.Open(cfg.SearchDir, s.Pages, s.Markdown, s.Log); err != nil {
		return nil, err
	}
	s.Search.BeforeBatch = cfg.BeforeIndexing
	s.Search.Lags = s.SearchLags
	s.Federated = fedwiki.NewIndex()
	s.Federated.Fill = new(s.fillFederated)
	s.Catalog.Snapshot = s.snapshotIn(cfg.CatalogDir)
	s.Catalog.Watch, s.Catalog.Readers = s.enter, s.Readers
	s.Catalog.Parsed = s.prepareSearch
	stamps := s.Catalog.Stamps()
	s.stopWatch = cfg.Store.Watch(func(commits []storage.Committed) {
		stampCommits(stamps, commits)
		s.countCommits(commits)
	})
	s.stopErased = s.Pages.Erasures().Watch(stamps.TouchAll)
	s.running, s.stop = context.WithCancel(context.Background())
	s.followState()
	s.fillSearch()
	if s.Catalog.Snapshot != nil {
		s.Every(snapshotEvery, s.saveSnapshot)
	}
	if s.Services != nil && cfg.Authority != nil {
		s.following.Go(s.followRules)
	}
	return s, nil
}

// FromClient returns a request with the address that its client used, which a proxy may have changed.
func (s *Server) FromClient(r *http.Request) *http.Request { return s.front.withClientAddress(r) }

// Accept returns a request with the address that its client used, which a proxy may have
// changed. It refuses requests for other hosts.
func (s *Server) Accept(w http.ResponseWriter, r *http.Request) (*http.Request, bool) {
	r = s.front.withClientAddress(r)
	if err := s.front.checkHost(r); err != nil {
		SetSecurityHeaders(w.Header())
		r.Header.Del("Authorization") // nothing has counted it as a guess
		s.fail(w, r, err)
		return r, false
	}
	return r, true
}

// Conflicts returns the number of pages and files in conflict.
func (s *Server) Conflicts() int { return s.conflicts.within(s.Principal.Reads) }

// Background runs fn in a goroutine that Close waits for. After Close it does nothing.
func (s *Server) Background(fn func()) {
	s.closing.RLock()
	defer s.closing.RUnlock()
	if s.running.Err() == nil {
		s.following.Go(fn)
	}
}

// UnknownDir stands for the data directory in commands.
const UnknownDir = "DIR"

// DataDir returns the data directory of the node for a command, if the caller is a program at this
// machine or the operator. Others get [UnknownDir].
func (s *Server) DataDir(r *http.Request) string {
	if s.dataDir == "" || !isLocalProgram(r) && !s.Guard.IsOperator(r) {
		return UnknownDir
	}
	return s.dataDir
}

// Every runs fn again and again, with a pause before each time, until Close.
func (s *Server) Every(interval time.Duration, fn func()) {
	s.Background(func() {
		for task.Sleep(s.running, interval) {
			fn()
		}
	})
}

// EveryWhileWatched is [Server.Every] for work that only readers of NodeEvents need. Without any, it does not wake the node.
func (s *Server) EveryWhileWatched(interval time.Duration, fn func()) {
	s.Background(func() {
		for {
			s.NodeEvents.awaitReader(s.running)
			if !task.Sleep(s.running, interval) {
				return
			}
			if s.NodeEvents.Readers() > 0 {
				fn()
			}
		}
	})
}

// Close ends the streams of events and stops following the store. Requests that are being
// served continue.
func (s *Server) Close() {
	s.stopWatch()
	s.stopErased()
	s.MeshEvents.Close()
	s.PageEvents.Close()
	s.NodeEvents.Close()
	s.closing.Lock()
	s.stop()
	s.closing.Unlock()
	s.following.Wait()
	s.whole.saveSnapshot()
	if err := s.Search.Close(); err != nil {
		s.Log.Error("close the search index", "err", err)
	}
}

// countCommits counts commits of other nodes. It runs inside saves.
func (s *Server) countCommits(commits []storage.Committed) {
	synced := 0
	for i := range commits {
		switch c := &commits[i]; {
		case c.Hidden || !c.Kind.Listed():
		case c.Own:
			s.lastSave.Store(c.Arrival)
		default:
			synced++
		}
	}
	if synced > 0 {
		s.Metrics.Commits(metrics.OriginSync, synced)
	}
}

// Header values that never change, shared by all answers; net/http does not
// write to them.
var (
	valuePolicy   = []string{web.Policy + "; frame-src 'self'; font-src 'self'; media-src 'self'; manifest-src 'self'"}
	valueNosniff  = []string{"nosniff"}
	valueReferrer = []string{"same-origin"}
	ValueNoCache  = []string{"no-cache"}
	ValueHTML     = []string{"text/html; charset=utf-8"}
	valueJSON     = []string{"application/json"}
	valueOpener   = []string{"same-origin"}
)

// SetSecurityHeaders sets what every answer has.
func SetSecurityHeaders(header http.Header) {
	header["Content-Security-Policy"] = valuePolicy
	header["X-Content-Type-Options"] = valueNosniff
	header["Referrer-Policy"] = valueReferrer
	header["Cross-Origin-Opener-Policy"] = valueOpener
	header["Cross-Origin-Resource-Policy"] = valueOpener
}
