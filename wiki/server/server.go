package server

import (
	"cmp"
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/fedwiki"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Server is an open wiki. It follows the changes of pages, and gives each request its [View]. Make one with [New] and
// Close it.
//
// A Server is itself the view that hides nothing, and its own methods check no rights. So it is for the node and the
// router. Handlers get only the result of [Server.For].
type Server struct {
	*View
	Search     *search.Index
	MeshEvents *Feed // events of the mesh
	PageEvents *Feed // pages that changed

	activity   activityLog
	lists      serviceLists
	federation federation
	conflicts  *conflictCount
	splits     splitCount
	waiting    *waitingEdits
	lastSave   atomic.Uint64 // arrival of the last page or file that was saved here
	lastLinks  atomic.Uint64 // arrival of the last commit that may have brought links
	stopWatch  func()
	stopErased func()
	indexer    indexer
	catalogLag followerLag
	searchLag  followerLag
	searchOwes atomic.Uint64 // position of the last page of a backlog, until the index has it
}

// New returns a server that follows the commits of cfg.Store.
func New(cfg Config) (*Server, error) {
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	shared, err := newShared(&cfg)
	if err != nil {
		return nil, err
	}
	s := &Server{
		MeshEvents: cmp.Or(cfg.MeshEvents, NewFeed()),
		PageEvents: NewFeed(),
		lists:      serviceLists{byPage: map[string]string{}},
		conflicts:  &conflictCount{found: map[page.Name]bool{}},
		waiting:    newWaitingEdits(),
	}
	s.View = &View{Shared: shared, Store: cfg.Store, Services: cfg.Services, whole: s}
	s.openPages(&cfg)
	if s.Search, err = search.Open(cfg.SearchDir, s.Pages, s.Markdown, s.Log); err != nil {
		return nil, err
	}
	s.Search.BeforeBatch = cfg.BeforeIndexing
	s.Search.Lags = s.SearchLags
	s.Metrics.Add(s.samples)
	s.start()
	return s, nil
}

// openPages fills the view that hides nothing.
func (s *Server) openPages(cfg *Config) {
	s.Readers = scoped.NewReaders(cfg.Authority, places{s})
	s.Pages = page.NewService(page.Config{
		Store: cfg.Store, Fetch: s.Mesh, Starter: starter.Page, Clock: cfg.Clock, Logger: s.Log,
		CheckReaders: s.Readers.Check, MayCarry: s.Readers.MayCarry, CheckName: s.Readers.CheckCapitals, KeepLinks: s.keepLinks,
	})
	s.Federated = fedwiki.NewIndex(s.fillFederated, func(name string) error { return s.federateName(page.Name(name)) })
	s.Catalog = catalog.New(s.Pages, s.Markdown)
	s.Catalog.Snapshot = s.snapshotIn(cfg.CatalogDir)
	s.Catalog.Readers = s.Readers
	s.Catalog.Watch = s.enter
	s.Catalog.Parsed = s.prepareSearch
}

// start begins to follow the store.
func (s *Server) start() {
	stamps := s.Catalog.Stamps()
	s.stopWatch = s.Store.Watch(func(commits []storage.Committed) {
		stampCommits(stamps, commits)
		s.noteLinks(commits)
		s.countCommits(commits)
	})
	s.stopErased = s.Pages.Erasures().Watch(stamps.TouchAll)
	s.running, s.stop = context.WithCancel(context.Background())
	s.followState()
	s.fillSearch()
	if s.Catalog.Snapshot != nil {
		s.Every(snapshotEvery, s.saveSnapshot)
	}
	if s.Services != nil && s.Guard.authority != nil {
		s.following.Go(s.followRules)
	}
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
	s.saveSnapshot()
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
	valueLevel    = []string{api.Level}
)

// SetSecurityHeaders sets what every answer has.
func SetSecurityHeaders(header http.Header) {
	header["Content-Security-Policy"] = valuePolicy
	header["X-Content-Type-Options"] = valueNosniff
	header["Referrer-Policy"] = valueReferrer
	header["Cross-Origin-Opener-Policy"] = valueOpener
	header["Cross-Origin-Resource-Policy"] = valueOpener
	header[api.LevelHeader] = valueLevel
}
