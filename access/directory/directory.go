// Package directory keeps the replicated records of users, groups, tokens and rules, and combines them into one
// consistent [State].
//
// Users and groups have random IDs that are never reused, and rights refer only to those. Concurrent versions of a
// record combine to the narrower right. revocation.go says how rights end.
//
// A node never has content without its rule: see gate.go for later writes, and join.go for a new node.
// [Doubts] tell when a node cannot know the present records.
//
// likeness.go finds names that a reader could take for one another.
package directory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Config configures a [Directory].
type Config struct {
	Store *storage.Store
	// PageName returns the name of the page or file at a commit's path, or "".
	PageName func(path string) string
	// SingleSignOn is whether a provider or a proxy can name users. The wiki then has accounts from the start.
	SingleSignOn bool
	// MergeAccounts allows a join although both wikis have accounts.
	MergeAccounts bool
	// Joining, Restored and Stuck give the [Doubts]. Nil means never.
	Joining, Restored, Stuck func() bool
	Logger                   *slog.Logger
	Clock                    func() time.Time
}

// Directory is safe for concurrent use. Its writes check nothing: call those that depend on a state inside
// [Directory.Change].
type Directory struct {
	cfg    Config
	tables io.Closer // see tablesOf
	stop   func()
	closed <-chan struct{}

	writing     sync.Mutex  // makes the checks and writes of each change atomic on this node
	afterChange Consequence // writing guards it; may be nil

	// Commits are readable before their sync, but records are folded after it. In between, applied is ahead.
	applied, synced atomic.Uint64
	changed         atomic.Pointer[chan struct{}]
	folding         sync.Mutex
	folded          atomic.Pointer[State]
}

// Open follows the records of a store until Close.
func Open(cfg Config) *Directory {
	d := &Directory{cfg: cfg, tables: openTables(cfg.Store)}
	d.changed.Store(new(make(chan struct{})))
	unwatch := cfg.Store.Watch(func(commits []storage.Committed) { d.advance(&d.synced, commits) }) // after the tables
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
	if s, err := d.Current(); err == nil { // rules may have come in the last moment, as from a stick
		if err := d.markIfRestricted(s); err != nil {
			d.cfg.Logger.Warn("mark the data directory as restricted", "err", err) // the next start tries again
		}
	}
	d.stop()
	return d.tables.Close()
}

// markIfRestricted notes outside the database that rules exist, so that their loss cannot pass for an open wiki.
func (d *Directory) markIfRestricted(s *State) error {
	if !s.Restricted && !s.Guarded {
		return nil
	}
	return d.cfg.Store.MarkRestricted()
}

// Latest returns the last state that was computed, or nil. It never waits, and may be outdated.
func (d *Directory) Latest() *State { return d.folded.Load() }

// Changed is closed when anybody's rights or profile may have changed.
func (d *Directory) Changed() <-chan struct{} { return *d.changed.Load() }

// advance moves a position to the last of the commits that concerns access or membership.
func (d *Directory) advance(position *atomic.Uint64, commits []storage.Committed) {
	var newest uint64
	for _, c := range commits {
		if c.MembersChanged || c.Kind == storage.KindAdmit || c.Kind == storage.KindRecord && strings.HasPrefix(c.Path, RecordPrefix) {
			newest = max(newest, c.Arrival)
		}
	}
	if newest > 0 {
		position.Store(max(newest, position.Load())) // a commit that rejoins its log keeps its old arrival
		d.announceChange()
	}
}

func (d *Directory) announceChange() { close(*d.changed.Swap(new(make(chan struct{})))) }

// Current returns the state of all records that can be read.
func (d *Directory) Current() (*State, error) {
	d.announceExpiry()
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
func (d *Directory) fold(until <-chan struct{}) (*State, error) {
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

// Change runs fn on the current state, while no other change runs on this node. fn must not call Change.
func (d *Directory) Change(fn func(*State) error) error {
	d.writing.Lock()
	defer d.writing.Unlock()
	s, err := d.Current()
	if err != nil {
		return err
	}
	err = fn(s)
	if d.afterChange == nil {
		return err
	}
	after, readErr := d.Current()
	if readErr != nil || after.Version == s.Version {
		return cmp.Or(err, readErr)
	}
	return cmp.Or(err, d.afterChange(context.Background(), s, after)) // also if the caller has left
}

// Consequence writes what follows from a change of rights. It must not call [Directory.Change].
type Consequence func(ctx context.Context, before, after *State) error

// AfterChange sets the one function that ends each change of rights that is made on this node. Nil removes it.
func (d *Directory) AfterChange(fn Consequence) {
	d.writing.Lock()
	defer d.writing.Unlock()
	d.afterChange = fn
}

// maintain does what follows from records of other nodes, until ctx ends.
func (d *Directory) maintain(ctx context.Context) {
	loop := task.Loop{What: "maintain access rules", Logger: d.cfg.Logger, Retry: time.Second, Wake: task.On(d.Changed)}
	loop.Run(ctx, func(ctx context.Context) error {
		return d.Change(func(s *State) error {
			err := d.markIfRestricted(s)
			for _, rewrite := range s.revoked {
				err = cmp.Or(err, rewrite(ctx))
			}
			return err
		})
	})
}

// announceExpiry outdates a state that is overdue, or from before the begin or end of a loss.
func (d *Directory) announceExpiry() {
	s := d.folded.Load()
	if s != nil && (s.isOverdue(d.cfg.Clock) || s.lost != d.cfg.Store.Losses().Now().Access) && s.until == d.Changed() {
		d.announceChange()
	}
}

// Read computes a result from the current state.
func Read[T any](d *Directory, fn func(*State) (T, error)) (result T, err error) {
	s, err := d.Current()
	if err != nil {
		return result, err
	}
	return fn(s)
}
