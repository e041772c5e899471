// Package ledger holds the records of erasures, and how far this node has carried out each. It keeps the store hiding
// the commits that valid records name.
package ledger

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Ledger is safe for concurrent use.
type Ledger struct {
	store   *storage.Store
	unwatch func()
	running *task.Group
	arrived task.Signal // commits that may change the erasures
	changed task.Signal

	mu       sync.Mutex
	erasures []*Erasure
	hidden   map[storage.Hash]storage.Erasure // never changed, only replaced
	progress map[storage.Hash]Progress        // by the commit of a record
}

// Open hides what is erased before it returns, so call it before anything reads pages. Close it before the store.
func Open(store *storage.Store, log *slog.Logger) (*Ledger, error) {
	progress, err := readProgress(store)
	if err != nil {
		return nil, fmt.Errorf("read erasures: %w", err)
	}
	l := &Ledger{store: store, progress: progress}
	if err := l.Refresh(); err != nil {
		return nil, err
	}
	l.unwatch = store.Watch(l.note)
	l.running = task.NewGroup(context.Background())
	loop := task.Loop{What: "hide erased content", Logger: log, Retry: time.Second, Wake: task.On(l.arrived.Changed)}
	loop.Start(l.running, func(context.Context) error { return l.Refresh() })
	return l, nil
}

// Close stops following the store.
func (l *Ledger) Close() error {
	l.unwatch()
	return l.running.Close()
}

// note runs inside the store's saves.
func (l *Ledger) note(commits []storage.Committed) {
	for i := range commits {
		switch c := &commits[i]; {
		case c.MembersChanged, strings.HasPrefix(c.Path, RecordPrefix):
			l.arrived.Notify()
		case c.Erased:
			l.changed.Notify()
		}
	}
}

// Changed returns a channel that is closed when erasures or their progress may have changed, or a stub has arrived.
func (l *Ledger) Changed() <-chan struct{} { return l.changed.Changed() }

// Refresh hides at once what the stored erasures name. Otherwise that follows their arrival by a moment.
func (l *Ledger) Refresh() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	erasures, err := read(l.store)
	if err != nil {
		return fmt.Errorf("read erasures: %w", err)
	}
	for _, e := range erasures {
		e.Cancelled = len(e.Cancellations()) > 0 && e.UpheldBy() == "" && !l.hasBegun(e)
	}
	l.erasures = erasures
	l.hide()
	return nil
}

// hide tells the store. The caller holds mu.
func (l *Ledger) hide() {
	hidden := map[storage.Hash]storage.Erasure{}
	for _, e := range slices.Backward(l.erasures) { // so that the oldest names who has erased
		first := e.First().Commit
		for _, r := range e.Valid() {
			isFinal := l.progress[r.Commit.Hash].Stage >= Searched
			for _, t := range r.Targets {
				hidden[t.Commit] = storage.Erasure{
					By: first.Author.Name, Time: first.Committer.When(), Final: isFinal || hidden[t.Commit].Final,
				}
			}
		}
	}
	l.hidden = hidden
	l.store.Hide(hidden)
	l.changed.Notify()
}

// All returns the erasures, the oldest first, with the revoked ones. The slice must not be changed.
func (l *Ledger) All() []*Erasure {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.erasures
}

// Names reports whether a valid record names a commit.
func (l *Ledger) Names(commit storage.Hash) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, found := l.hidden[commit]
	return found
}

// Unexplained returns the stubs that no valid record names.
func (l *Ledger) Unexplained() (stubs []storage.Hash) {
	erased := l.store.Erased()
	for h := range erased.All() {
		if erased.IsStub(h) && !l.Names(h) {
			stubs = append(stubs, h)
		}
	}
	slices.SortFunc(stubs, storage.Hash.Compare)
	return stubs
}

// Add saves an erasure, and returns its ID. Its targets are hidden then. note is the entry of the audit log.
func (l *Ledger) Add(ctx context.Context, v Value, by, note string) (id string, err error) {
	commits, err := l.save(ctx, v, by, note)
	if err != nil {
		return "", err
	}
	return idOf(commits[0]), l.Refresh()
}

// AddLate saves the late copies that this node has found. Its allowance has paid for them already.
func (l *Ledger) AddLate(ctx context.Context, e *Erasure, v Value) error {
	v.Of = e.First().Commit.Hash
	commits, err := l.save(ctx, v, l.store.Name(), "")
	if err != nil {
		return err
	}
	for _, c := range commits {
		if err := l.setProgress(c.Hash, Progress{Paid: true}); err != nil {
			return err
		}
	}
	return l.Refresh()
}

// RevokeHeld takes back, on all nodes, what banned nodes have erased and this node has only hidden. It returns the IDs
// of those erasures. Call it after a ban, which by itself keeps all records that have arrived. What this node has
// destroyed stays erased: that may be a password, from long before the signer was stolen.
func (l *Ledger) RevokeHeld(ctx context.Context) (ids []string, err error) {
	if err := l.Refresh(); err != nil {
		return nil, err
	}
	var held []storage.Hash
	for _, e := range l.All() {
		for _, r := range e.Valid() {
			p := l.Progress(r)
			if p.Stage < Searched && !p.Confirmed && l.store.IsBanned(r.Commit.Log.Node) {
				held, ids = append(held, r.Commit.Hash), append(ids, e.ID)
			}
		}
	}
	for some := range slices.Chunk(held, maxTargets) {
		if _, err := l.save(ctx, Value{Revokes: some}, l.store.Name(), ""); err != nil {
			return nil, err
		}
	}
	return slices.Compact(ids), l.Refresh()
}

func (l *Ledger) save(ctx context.Context, v Value, author, note string) ([]*storage.Commit, error) {
	drafts, err := v.drafts(rand.Text(), author, note)
	if err != nil {
		return nil, err
	}
	return l.store.Save(ctx, drafts...)
}
