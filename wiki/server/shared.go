package server

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/page"
)

// Shared is what all requests share, whoever sends them: settings, tools, and facts about the node. Every [View] has it,
// so it must not lead to pages or their names. What does belongs into View, with a filter, or into [Server].
type Shared struct {
	Node       storage.NodeID
	NodeName   string
	Version    string
	NodeInfo   nodeinfo.Source // none of its functions is nil
	Mesh       Mesh
	NodeEvents *Feed                          // state of the nodes, for open browsers
	OnMain     func(commit storage.Hash) bool // the git branch main has it; nil without git
	Federates  bool                           // see Config
	Markdown   *markdown.Renderer
	Metrics    *metrics.Set
	Limits     *Limits
	Guard      *Guard
	Log        *slog.Logger
	// ShowError answers a reader with a page about an error.
	ShowError func(w http.ResponseWriter, r *http.Request, err error)
	// ReadRemote and SaveRemote are those of [Config]. They are for package remotepage, which checks the principal.
	ReadRemote ReadRemote
	SaveRemote func(ctx context.Context, by authz.Identity, e page.Edit) (page.Saved, error)

	features    Features
	owner       Owner // see Config
	dataDir     string
	front       *front
	trusted     func(host string) bool // nil: no client is
	bodyBytes   atomic.Int64           // bytes of bodies whose answers have not begun
	answerBytes atomic.Int64           // bytes of unsent large answers and of conflicts
	bodies      *limit.Memory          // memory for arriving bodies
	answers     *limit.Memory          // memory for unsent large answers
	results     *results               // of forms
	following   sync.WaitGroup
	closing     sync.RWMutex    // held while running ends
	running     context.Context // ends with Close
	stop        context.CancelFunc
}

func newShared(cfg *Config) (*Shared, error) {
	front, err := newFront(cfg)
	if err != nil {
		return nil, err
	}
	node := cfg.Store.Node()
	s := &Shared{
		Node:       node,
		NodeName:   cmp.Or(cfg.NodeName, node.Short()),
		Version:    cfg.Version,
		results:    newResults(cfg.Clock),
		NodeInfo:   cfg.NodeInfo.WithDefaults(),
		Mesh:       cfg.Mesh,
		NodeEvents: NewFeed(),
		Federates:  cfg.Federates,
		owner:      cfg.Owner,
		Markdown:   markdown.New(),
		Metrics:    metrics.New(cmp.Or(cfg.Version, "unknown"), cmp.Or(cfg.Commit, "unknown")),
		Log:        cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)),
		ReadRemote: cfg.ReadRemote,
		SaveRemote: cfg.SaveRemote,
		dataDir:    cfg.DataDir,
		front:      front,
		trusted:    cfg.Trusted,
	}
	if s.Mesh == nil {
		s.Mesh = Alone{Node: s.Node, Name: s.NodeName, Version: s.Version}
	}
	s.bodies = limit.NewMemory(maxBodyMemory, &s.bodyBytes)
	s.answers = limit.NewMemory(maxAnswerMemory, &s.answerBytes)
	s.Limits = newLimits(s.Metrics)
	s.Guard = newGuard(cfg.EditToken, cfg.OperatorKey, cfg.Guesses, cfg.Clock, s.Log)
	s.Guard.authority = cfg.Authority
	if cfg.Locate != nil {
		s.Guard.locate = cfg.Locate
	}
	return s, nil
}

// Background runs fn in a goroutine that Close waits for. After Close it does nothing.
func (s *Shared) Background(fn func()) {
	s.closing.RLock()
	defer s.closing.RUnlock()
	if s.running.Err() == nil {
		s.following.Go(fn)
	}
}

// Every runs fn again and again, with a pause before each time, until Close.
func (s *Shared) Every(interval time.Duration, fn func()) {
	s.Background(func() {
		for task.Sleep(s.running, interval) {
			fn()
		}
	})
}

// EveryWhileWatched is [Shared.Every] for work that only readers of NodeEvents need. Without any, it does not wake the node.
func (s *Shared) EveryWhileWatched(interval time.Duration, fn func()) {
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

// UnknownDir stands for the data directory in commands.
const UnknownDir = "DIR"

// DataDir returns the data directory of the node for a command, if the caller is a program at this
// machine or the operator. Others get [UnknownDir].
func (s *Shared) DataDir(r *http.Request) string {
	if s.dataDir == "" || !s.Guard.isLocalProgram(r) && !s.Guard.IsOperator(r) {
		return UnknownDir
	}
	return s.dataDir
}

// Audience returns a text that is equal for names with the same readers, and empty if everybody may read.
func (s *Shared) Audience(name string) string {
	if s.Guard.authority == nil {
		return ""
	}
	return s.Guard.authority.Audience(name)
}

// DisplayName returns what people call a user, or "" if there is only the login. See also [Shared.RightsChanged].
func (s *Shared) DisplayName(userID string) string {
	if s.Guard.authority == nil {
		return ""
	}
	return s.Guard.authority.DisplayName(userID)
}

// IsOpen reports whether the node admits everybody only because it was started with --open.
func (s *Shared) IsOpen() bool { return s.Guard.authority != nil && s.Guard.authority.IsOpen() }

// RightsChanged is closed when anybody's rights may have changed.
func (s *Shared) RightsChanged() <-chan struct{} {
	if s.Guard.authority == nil {
		return nil
	}
	return s.Guard.authority.Changed()
}
