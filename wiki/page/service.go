package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/erased"
)

// Store is the part of package storage that the service uses; *storage.Store implements it.
type Store interface {
	Graph
	FileStore
	Save(ctx context.Context, drafts ...storage.Draft) ([]*storage.Commit, error)
	Heads(path string) ([]storage.Head, error)
	History(path string, before uint64, limit int) ([]storage.Revision, error)
	Changes(q storage.ChangeQuery) ([]storage.Revision, error)
	FirstArrivalSince(since time.Time) (uint64, error)
	Paths(prefix, after string, limit int) ([]storage.PathHeads, error)
	NewestPaths(q storage.PathQuery) ([]storage.PathHeads, error)
	Diverged(after string, limit int) ([]storage.PathHeads, error)
	Imported(source, path string) (storage.Hash, bool, error)
	Arrivals(after uint64, limit int) (all []storage.Arrival, next uint64, err error)
	LastArrival() uint64
	// Watch calls fn with new commits. fn runs inside saves, so it must be quick.
	Watch(fn func([]storage.Committed)) (cancel func())
}

// WholeStore is a Store that hides nothing. Its further methods have no filter, so [Service.Through] takes none of them.
type WholeStore interface {
	Store
	erased.Store
	// Revisions lists all commits of a path, also those that a ban has revoked.
	Revisions(path string) ([]storage.Revision, error)
	// Reissued returns the copy of a commit that was saved again under a new hash, and otherwise h.
	Reissued(h storage.Hash) storage.Hash
}

// Fetcher fetches missing commits from other nodes.
type Fetcher interface {
	// Fetch returns when this node holds all wanted commits, when no reachable
	// node has them, or when ctx ends.
	Fetch(ctx context.Context, wanted []storage.Hash) error
}

// Config configures a Service. Only Store is required.
type Config struct {
	Store WholeStore
	// Fetch asks other nodes for an unknown base. Nil for a single node.
	Fetch Fetcher
	// Starter returns the text that a page has before its first edit. Nil for
	// no starter pages.
	Starter func(Name) (text []byte, ok bool)
	// Clock is the time of edits. Nil: time.Now.
	Clock func() time.Time
	// Logger gets what a person should know. Nil: nothing is logged.
	Logger *slog.Logger
	// CheckReaders returns an error if somebody may read the name to who may not read from. Nil: nobody.
	CheckReaders func(from, to string) error
	// MayCarry reports whether the author of an edit may write under the name to. Nil: everybody may.
	MayCarry func(edit *storage.Commit, to string) bool
	// CheckName returns an error if no new page or file may have a name. Nil: all may.
	CheckName func(name string) error
	// KeepLinks does the work of [Service.KeepLinks]. Nil: no link is rewritten.
	KeepLinks func(context.Context, Creation) error
}

// Service reads and edits the pages of one node. Its methods may be called
// concurrently. It starts no goroutine.
type Service struct {
	store      Store
	whole      WholeStore // store without the filter of Through; cached views come from it
	byName     *Service   // see Through; the service itself if it hides no old revisions
	checkWrite func(name string) error
	crossing   func(from, to string) error // see mayCross
	mayCarry   func(edit *storage.Commit, to string) bool
	checkName  func(name string) error
	keepLinks  func(context.Context, Creation) error
	fetch      Fetcher
	starter    func(Name) ([]byte, bool)
	filtered   bool
	clock      func() time.Time
	log        *slog.Logger
	erasures   *erased.Tracker // of whole
	cached     *atomic.Pointer[caches]
	viewing    chan struct{} // slots for merges of heads
	merging    chan struct{} // slots for merges of edits
}

// fetchTime is how long an edit waits for a base that only others have.
const fetchTime = 2 * time.Second

// Errors that callers check with errors.Is.
var (
	// ErrNoPage: the page does not exist or is deleted.
	ErrNoPage = errors.New("no such page")
	// ErrNoRevision: this node holds no such revision of the page.
	ErrNoRevision = errors.New("no such revision of this page")
	// ErrUnknownBase: the edit was made on a revision that neither this node
	// nor a neighbor holds. Read the page again and redo the edit on it.
	ErrUnknownBase = errors.New("unknown base revision")
	// ErrPageExists: a page cannot be moved to this name, because another page has it.
	ErrPageExists = errors.New("a page of that name exists")
	// ErrInConflict: the page has an edit conflict, which has to be resolved
	// first.
	ErrInConflict = errors.New("the page has an unresolved edit conflict")
	// ErrBusy: the page was edited by others again and again while this
	// edit was merged. Nothing was saved; try again.
	ErrBusy = errors.New("the page is being edited too fast")
)

// NewService returns a service on cfg.Store.
func NewService(cfg Config) *Service {
	s := &Service{
		store: cfg.Store, whole: cfg.Store, checkWrite: func(string) error { return nil },
		fetch: cfg.Fetch, starter: cfg.Starter, clock: cfg.Clock, crossing: cfg.CheckReaders,
		mayCarry: cfg.MayCarry, checkName: cfg.CheckName, keepLinks: cfg.KeepLinks,
		log:      cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)),
		erasures: erased.Track(cfg.Store), cached: new(atomic.Pointer[caches]),
		viewing: make(chan struct{}, maxViewMerges), merging: make(chan struct{}, maxEditMerges),
	}
	s.byName = s
	s.erasures.OnChange(func() { s.cached.Store(nil) })
	if s.clock == nil {
		s.clock = time.Now
	}
	if s.starter == nil {
		s.starter = func(Name) ([]byte, bool) { return nil, false }
	}
	return s
}

// Page is a View with the name of the page.
type Page struct {
	Name Name
	*View
	// Starter: no commit exists, and the text comes with the program.
	Starter bool
	// File: this stands for a file in a list of conflicts; Name is its name
	// below [FilesFolder].
	File bool
}

// Path returns the path of the commits of the page or file, such as Home.md.
func (p *Page) Path() string {
	if p.File {
		return strings.TrimPrefix(string(p.Name), FilesFolder)
	}
	return p.Name.Path()
}

// Page reads a page. A page that is missing is no error: it is not Live.
func (s *Service) Page(ctx context.Context, name Name) (*Page, error) {
	heads, err := s.store.Heads(name.Path())
	if err != nil {
		return nil, fmt.Errorf("read heads of %q: %w", name, err)
	}
	return s.byName.PageAt(ctx, name, heads)
}

// PageAt reads a page at given heads, which need not be the current ones.
func (s *Service) PageAt(ctx context.Context, name Name, heads []storage.Head) (*Page, error) {
	if len(heads) == 0 {
		p := &Page{Name: name, View: &View{}}
		p.Text, p.Starter = s.starter(name)
		p.Live = p.Starter
		return p, nil
	}
	v, err := s.viewOf(ctx, hashes(heads))
	if err != nil {
		return nil, fmt.Errorf("read page %q: %w", name, err)
	}
	return &Page{Name: name, View: v}, nil
}

// viewOf returns the view of a set of heads. It caches views of several heads, because
// merges are expensive. It also bounds how many merges run at the same time.
func (s *Service) viewOf(ctx context.Context, heads []storage.Hash) (*View, error) {
	if len(heads) > 1 {
		if v, ok := s.caches().views.Get(setKey(heads)); ok {
			return s.reread(v)
		}
		select {
		case s.viewing <- struct{}{}:
			defer func() { <-s.viewing }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return s.viewWithin(ctx, heads)
}

// viewWithin is viewOf without the bound. For several heads, the caller holds a slot of
// viewing or merging.
func (s *Service) viewWithin(ctx context.Context, heads []storage.Hash) (*View, error) {
	if len(heads) == 1 {
		return ViewOf(ctx, s.store, heads)
	}
	key, views := setKey(heads), s.caches().views
	if v, ok := views.Get(key); ok {
		return s.reread(v)
	}
	v, err := checkedViewOf(ctx, s.whole, heads)
	if err != nil {
		return nil, err
	}
	cost := 256 + len(heads)*64 + len(v.Text)
	for _, version := range v.Versions {
		cost += len(version.Text)
	}
	views.Put(key, v, cost)
	return s.reread(v)
}

func setKey(heads []storage.Hash) string {
	key := make([]byte, 0, len(heads)*len(storage.Hash{}))
	for _, h := range heads {
		key = append(key, h[:]...)
	}
	return string(key)
}

func hashes(heads []storage.Head) []storage.Hash {
	out := make([]storage.Hash, len(heads))
	for i, h := range heads {
		out[i] = h.Hash
	}
	return out
}

// Holds reports whether this node has a revision of the page, or of a file named below [FilesFolder], live or
// deleted. It reads only the heads.
func (s *Service) Holds(name Name) bool {
	heads, err := s.store.Heads(PathOf(string(name)))
	return err == nil && len(heads) > 0
}

// Version returns a text that differs after each edit or erasure of the page. It reads only the heads.
func (s *Service) Version(name Name) string {
	heads, err := s.store.Heads(name.Path())
	if err != nil {
		return "" // the page is read again
	}
	set := hashes(heads)
	return setKey(set) + s.erasures.Now().TagOf(set)
}

// Exists reports whether readers see a page of this name, or a file with this name below
// [FilesFolder].
func (s *Service) Exists(name string) bool {
	if file, ok := strings.CutPrefix(name, FilesFolder); ok {
		return s.FileLive(FileName(file))
	}
	return s.IsLive(Name(name))
}

// IsLive reports whether readers see a page of this name. It reads only the heads.
// Starter pages count.
func (s *Service) IsLive(name Name) bool {
	heads, err := s.store.Heads(name.Path())
	if err != nil {
		return false
	}
	if len(heads) > 0 {
		return hasText(heads)
	}
	_, ok := s.starter(name)
	return ok
}
