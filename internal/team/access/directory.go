// Package access holds a wiki's users, groups, tokens and access rules, and decides what each caller may do.
//
// All of these are records, so every node decides alone, also during a partition. Users and groups have
// random IDs that are never reused, and rights refer only to those. Concurrent versions of a record combine
// to the narrower right. A version that a ban has revoked grants nothing, but still takes away.
//
// A node never serves content without its rule: see gate.go for later writes, and join.go for a new node.
// doubt.go withholds rights while a node cannot know the present rules.
package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/team/access/journal"
	"github.com/erwik/erwik/storage"
)

// Capability must be active in the mesh before the first rule is set.
const Capability = "access"

// Capabilities is the part of [capability.Tracker] that rules need.
type Capabilities interface {
	Lacking(capability string) (lacking, unheard []string, err error)
	Activate(ctx context.Context, capability string) error
}

// SingleSignOn names the sources of identities besides passwords. The zero value has none.
type SingleSignOn struct {
	Issuer       string   // of OpenID Connect
	UserHeader   string   // by which a trusted proxy names the user
	GroupsHeader string   // and the user's groups, separated by commas or bars
	NameHeader   string   // and the display name
	Role         api.Role // of users who come for the first time; empty means reader
}

// Config configures a [Directory].
type Config struct {
	Store        *storage.Store
	Capabilities Capabilities
	// Require makes this node refuse nodes without a capability.
	Require func(capability string) error
	// PageName returns the name of the page or file at a commit's path, or "".
	PageName func(path string) string
	// ParseFolder returns a valid name of a folder in its normal form.
	ParseFolder func(string) (string, error)
	// EverHeld reports whether a page or file has ever had a name, or lain below it. Nil means always.
	EverHeld func(folder string) (bool, error)
	SSO      SingleSignOn
	// Audited begin the paths of other features' records, whose notes the audit log lists too.
	Audited []string
	// Journals list logins and used codes.
	Journals journal.Survey
	// MergeAccounts allows a join although both wikis have accounts.
	MergeAccounts bool
	// Joining reports whether this node is empty and still has to join a wiki, whose rules it cannot know.
	// Stuck reports whether it cannot store commits that it has learned of, which may take rights away.
	// Both run for each request. Nil means never.
	Joining, Stuck func() bool
	Logger         *slog.Logger
	Clock          func() time.Time
}

// Directory implements [route.Authority]. It is safe for concurrent use.
type Directory struct {
	cfg Config
	tables
	hasher   *hasher
	attempts *attempts
	sessions *lru.Cache[string, ticket] // cookies whose signatures were verified
	uses     *lru.Cache[string, ticket] // the same for the cookies of the idle timeout
	audit    auditLog
	noted    *lru.Cache[string, time.Time] // see NoteActivity and noteLock
	stop     func()
	closed   <-chan struct{}

	setup     atomic.Pointer[setupLink]
	firstPage atomic.Pointer[firstPage]
	created   time.Time // of the data directory; zero if an older release has made it

	writing sync.Mutex // makes the checks and writes of each change atomic on this node

	// Commits are readable before their sync, but records are folded after it. In between, applied is ahead.
	applied, synced atomic.Uint64
	changed         atomic.Pointer[chan struct{}]
	folding         sync.Mutex
	views           *views // folding guards it
	folded          atomic.Pointer[state]
}

// Open follows the records of a store until Close.
func Open(cfg Config) *Directory {
	d := &Directory{
		cfg: cfg, tables: openTables(cfg.Store), hasher: newHasher(), attempts: newAttempts(),
		sessions: lru.New[string, ticket](cachedLogins, nil), noted: lru.New[string, time.Time](cachedLogins, nil),
		uses: lru.New[string, ticket](cachedLogins, nil),
	}
	if err := d.noteCreation(); err != nil {
		cfg.Logger.Warn("note the age of the data directory", "err", err)
	}
	d.audit.prefixes = append([]string{RecordPrefix}, cfg.Audited...)
	d.changed.Store(new(make(chan struct{})))
	unwatch := cfg.Store.Watch(func(commits []storage.Committed) { // after the tables
		d.audit.note(commits)
		d.advance(&d.synced, commits)
	})
	cfg.Store.SetGate(gate{d})
	ctx, cancel := context.WithCancel(context.Background())
	d.closed = ctx.Done()
	var running sync.WaitGroup
	running.Go(func() { d.maintain(ctx) })
	running.Go(func() { d.announceDoubts(ctx) })
	d.stop = func() {
		cancel()
		running.Wait()
		unwatch()
	}
	return d
}

// Close must be called after the last save of a page, and before the store is closed.
func (d *Directory) Close() error {
	d.stop()
	return d.tables.close()
}

// Changed is closed when anybody's rights or profile may have changed.
func (d *Directory) Changed() <-chan struct{} { return *d.changed.Load() }

// advance moves a position to the last of the commits that concerns access or membership.
func (d *Directory) advance(position *atomic.Uint64, commits []storage.Committed) {
	for _, c := range slices.Backward(commits) {
		if c.MembersChanged || c.Kind == storage.KindAdmit || c.Kind == storage.KindRecord && strings.HasPrefix(c.Path, RecordPrefix) {
			position.Store(c.Arrival)
			d.announceChange()
			return
		}
	}
}

func (d *Directory) announceChange() { close(*d.changed.Swap(new(make(chan struct{})))) }

// current returns the state of all records that can be read.
func (d *Directory) current() (*state, error) {
	d.announceLapse()
	changed := d.Changed()
	if s := d.folded.Load(); s != nil && s.until == changed {
		return s, nil
	}
	for d.applied.Load() > d.synced.Load() {
		select {
		case <-changed:
			changed = d.Changed()
		case <-d.closed:
			return nil, storage.ErrClosed
		case <-time.After(syncWait):
			return nil, errors.New("read access rules: the disk has not confirmed a write")
		}
	}
	return d.fold(changed)
}

// fold returns a state that is at least as new as the time when until was the current channel.
func (d *Directory) fold(until <-chan struct{}) (*state, error) {
	d.folding.Lock()
	defer d.folding.Unlock()
	if s := d.folded.Load(); s != nil && (s.until == until || s.until == d.Changed()) {
		return s, nil
	}
	s, err := d.load()
	if err != nil {
		return nil, fmt.Errorf("read access rules: %w", err)
	}
	s.until = until
	d.folded.Store(s)
	return s, nil
}

// change runs fn on the current state, while no other change runs on this node.
func (d *Directory) change(fn func(*state) error) error {
	d.writing.Lock()
	defer d.writing.Unlock()
	s, err := d.current()
	if err != nil {
		return err
	}
	return fn(s)
}

// maintain does what follows from records of other nodes, until ctx ends.
func (d *Directory) maintain(ctx context.Context) {
	loop := task.Loop{What: "maintain access rules", Logger: d.cfg.Logger, Retry: time.Second, Wake: task.On(d.Changed)}
	loop.Run(ctx, func(ctx context.Context) error {
		return d.change(func(s *state) (err error) {
			if s.restricted {
				err = d.shutOutOlderReleases()
			}
			if s.guarded {
				err = errors.Join(err, d.shutOutUnguarded())
			}
			for _, restate := range s.revoked {
				err = cmp.Or(err, restate(ctx))
			}
			return err
		})
	})
}

func (d *Directory) shutOutOlderReleases() error {
	return errors.Join(d.cfg.Store.MarkRestricted(), d.cfg.Require(Capability))
}
