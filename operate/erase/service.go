// Package erase takes content out of the history of all nodes. A commit keeps its place and its signature, and becomes
// a stub.
//
// # How it works
//
// The node of the admin selects the commits, saves clean heads, and writes a record that names the commits. Each node
// that gets the record takes these steps, and repeats one after a crash:
//
//  1. It hides the commits. A ban of the signer undoes that, and so does a cancellation.
//  2. It looks for copies that the signer could not see, cleans their heads, and writes a record of its own.
//     Beyond [ledger.DailyLimit], it first waits for its operator.
//  3. It turns the commits into stubs.
//  4. It has every part of the node forget its copies, waits for its mirrors, and reports that it is done.
//
// A stub that no valid record explains is a missing text, which the node asks the others for.
//
// The erased text is in no record, error or log line.
package erase

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

const (
	retryAfter = 3 * time.Second
	// mirrorPause is how often an erasure that waits for a mirror looks again.
	mirrorPause = 2 * time.Second
)

// Wiki is what erasures need of pages and comments.
type Wiki interface {
	selection.Wiki
	// PathOf checks the name of a page, or of a file below "-/files/", and returns the path of its commits.
	PathOf(name string) (string, error)
	// NameOf reverses PathOf.
	NameOf(path string) string
	// AllCommits returns those of the page or file at a path, also under earlier names.
	AllCommits(path string) ([]storage.Hash, error)
	// History adds the commits of whatever else has stood there.
	History(path string) ([]storage.Hash, error)
	// PageNames returns the present and earlier names of the page that stands at path, or has last left it.
	PageNames(path string) ([]string, error)
	// DocumentText returns what search has read of a revision of a file, also hidden text. isWhole is false if it may say more.
	DocumentText(path string, commit storage.Hash) (text string, isWhole bool)
	GuestLinks(by authz.Principal, folder string) ([]api.GuestLink, error)
	// Accounts returns the users, also removed ones, of whose profile any version is wanted.
	Accounts(isWanted func(text string) bool) ([]string, error)
	// KeptFolders returns the folders that last while they are empty, and whose names are wanted.
	KeptFolders(isWanted func(text string) bool) ([]string, error)
	// EndEmptiedFolders deletes those that were kept for the pages and files at some paths, and have no other.
	EndEmptiedFolders(ctx context.Context, paths []string) error
	// TemporaryFiles returns the files that this node holds under temporary names. No commit has them yet.
	TemporaryFiles() ([]string, error)
	// SaveTemporaryFiles gives them commits, except those that may stem from what is erased now.
	SaveTemporaryFiles(context.Context) error
}

// Git is the branch main.
type Git interface {
	// Plan says what becomes of main without some commits, and which pushes go with them.
	Plan(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (api.MainRewrite, []storage.Hash, error)
	// Prepare is Plan, and saves what must outlive those pushes.
	Prepare(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (api.MainRewrite, []storage.Hash, error)
	// MustErasePush judges a push that the eraser has not seen.
	MustErasePush(ctx context.Context, push storage.Hash, erasure api.GitErasure) (bool, error)
}

// Mesh is the other nodes.
type Mesh interface {
	rpc.Members
	// IsCarried reports whether only sticks reach a member.
	IsCarried(storage.NodeID) bool
	// Peers returns the reachable nodes, the nearest first.
	Peers() []storage.NodeID
	// Copying is nil unless this node is catching up.
	Copying() *api.Copy
}

// Config configures a [Service]. All fields are required.
type Config struct {
	Store    *storage.Store
	Ledger   *ledger.Ledger
	Wiki     Wiki
	Git      Git
	Mesh     Mesh
	Sessions Sessions
	Backups  Backups
	Mirrors  Mirrors
	Reports  fact.Kind
	Logger   *slog.Logger
	// BoundsFiles says that the node fetches only some files, by its operator's choice.
	BoundsFiles bool
	// FetchChunk stores a missing chunk from a neighbor. It may be nil.
	FetchChunk func(context.Context, storage.MissingChunk) error
	// Forget has every part of the node remove its copies of what is erased now.
	Forget func(context.Context) error
	// Audit adds an entry to the audit log.
	Audit func(ctx context.Context, by authz.Identity, topic string, action i18n.Message) error
}

// Sessions are those of people who write together. They hold text that no commit has.
type Sessions interface {
	// Unsaved returns the pages whose unsaved text at this node is wanted.
	Unsaved(isWanted func(text string) bool) []string
	// Forget drops from this node's disk what was typed and deleted again.
	Forget(context.Context) error
}

// Service is safe for concurrent use. Its owner calls [Service.Run].
type Service struct {
	cfg      Config
	selector selection.Selector
	reports  *fact.Table[report]
	refills  *refiller
	turn     chan struct{} // held from a selection until its record is saved
	failed   task.Signal

	mu      sync.Mutex
	failure string                    // of the last attempt to destroy
	done    map[string][]storage.Hash // by the name of a state; see noteDone
}

// New starts no goroutine.
func New(cfg Config) (*Service, error) {
	done, err := readDone(cfg.Store)
	return &Service{
		cfg: cfg, selector: selection.Selector{Store: cfg.Store, Ledger: cfg.Ledger, Wiki: cfg.Wiki},
		reports: fact.Open[report](cfg.Reports), refills: &refiller{cfg: cfg}, turn: make(chan struct{}, 1), done: done,
	}, err
}

// Run carries out erasures until ctx ends.
func (s *Service) Run(ctx context.Context) {
	var loops sync.WaitGroup
	run := func(what string, every time.Duration, step func(context.Context) error, wake ...task.Source) {
		loop := task.Loop{What: what, Logger: s.cfg.Logger, Every: every, Retry: retryAfter, Wake: wake}
		loops.Go(func() { loop.Run(ctx, step) })
	}
	run("destroy erased content", mirrorPause, s.carryOutAndWait, s.cfg.Ledger.Changed)
	run("report on erasures", time.Minute, s.exchangeReports, s.cfg.Ledger.Changed, s.reports.Changed, s.failed.Changed)
	run("fetch missing texts", refillAfter, s.refills.step, s.cfg.Ledger.Changed)
	loops.Wait()
}

func (s *Service) takeTurn(ctx context.Context) (release func(), err error) {
	select {
	case s.turn <- struct{}{}:
		return func() { <-s.turn }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
