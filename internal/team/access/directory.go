package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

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

// announceLapse outdates a state that is overdue.
func (d *Directory) announceLapse() {
	s := d.folded.Load()
	if s != nil && s.isOverdue(d.cfg.Clock) && s.until == d.Changed() {
		d.announceChange()
	}
}

// read computes a result from the current state.
func read[T any](d *Directory, fn func(*state) (T, error)) (result T, err error) {
	s, err := d.current()
	if err != nil {
		return result, err
	}
	return fn(s)
}
