package page

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync/atomic"

	"github.com/erwik/erwik/storage"
)

// changeBatch is how many commits the change feed reads at a time.
const changeBatch = 1000

// Change is a page that changed, in its current state. For files, File is set and Text
// is nil. Without a Page, it means that all changes up to Position have come.
type Change struct {
	*Page
	// Position continues the feed after this change.
	Position uint64
}

// Changes is the change feed. It yields each page and file that changed after a
// position, in its current state, and then waits for more until ctx ends. Position 0
// yields all of them, but no starter pages. A page that changes quickly may come once
// for several edits, and pages may come again after a ban, an erasure or a restart.
//
// The feed never delays a save. After an error it ends; start again from the last
// position. When ctx ends, it usually ends without an error.
func (s *Service) Changes(ctx context.Context, after uint64) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		w := newChangeWatch(s.store)
		defer w.cancel()
		defer s.erasures.Watch(w.wake)()
		turns := 0
		for {
			if w.old.Swap(false) {
				after = 0
			}
			turned := s.erasures.Turned(turns)
			turns += len(turned)
			if after > 0 && !s.repeatAfterErasure(ctx, turned, after, yield) {
				return
			}
			commits, next, err := s.store.Arrivals(after, changeBatch)
			if err != nil {
				yield(Change{}, fmt.Errorf("read changes: %w", err))
				return
			}
			for _, c := range commits {
				if c.Ban && c.Number > w.swept { // it changed pages whose commits are older
					w.old.Store(true)
					w.swept = c.Number
				}
				p, err := s.changed(ctx, c)
				if err != nil || p != nil {
					if !yield(Change{p, c.Number}, err) || err != nil {
						return
					}
				}
			}
			if after = next; len(commits) > 0 || w.old.Load() {
				continue
			}
			if !yield(Change{Position: after}, nil) {
				return
			}
			select {
			case <-w.news:
			case <-ctx.Done():
				return
			}
		}
	}
}

// Position returns the position of the newest change.
func (s *Service) Position() uint64 { return s.store.LastArrival() }

// changeWatch wakes readers of the feed when the store has new commits.
type changeWatch struct {
	news   chan struct{}
	old    atomic.Bool // pages changed whose commits were read already
	last   uint64      // arrival that the store named last
	swept  uint64      // arrival of the last ban after which everything was read again
	cancel func()
}

func newChangeWatch(store Store) *changeWatch {
	w := &changeWatch{news: make(chan struct{}, 1)}
	w.cancel = store.Watch(func(commits []storage.Committed) {
		for _, c := range commits {
			if len(c.Moved) > 0 || c.Arrival < w.last {
				w.old.Store(true)
			}
			w.last = max(w.last, c.Arrival)
		}
		w.wake()
	})
	return w
}

func (w *changeWatch) wake() {
	select {
	case w.news <- struct{}{}:
	default: // a signal is waiting already
	}
}

// repeatAfterErasure repeats the pages that may read differently, because some commits have become erased or readable. It
// reports whether the feed goes on.
func (s *Service) repeatAfterErasure(ctx context.Context, turned []storage.Hash, position uint64, yield func(Change, error) bool) bool {
	done := map[string]bool{}
	for _, h := range turned {
		var p *Page
		path, err := s.pathShowing(h)
		if path != "" && !done[path] {
			done[path] = true
			p, err = s.changed(ctx, storage.Arrival{Number: position, Path: path})
		}
		if err == nil && p == nil {
			continue
		}
		if !yield(Change{p, position}, err) || err != nil {
			return false
		}
	}
	return true
}

// pathShowing returns the path of a commit if that is its head, or may be a part of its merge. Otherwise it returns "".
func (s *Service) pathShowing(h storage.Hash) (string, error) {
	c, err := s.store.Commit(h)
	if errors.Is(err, storage.ErrNotFound) {
		return "", nil
	}
	if err != nil || c.Kind == storage.KindDelete {
		return "", err
	}
	heads, err := s.store.Heads(c.Path)
	if len(heads) > 1 || len(heads) == 1 && heads[0].Hash == h {
		return c.Path, nil
	}
	return "", err
}

// changed returns the page that a commit changed. It returns nil if a later commit changed the
// page again.
func (s *Service) changed(ctx context.Context, c storage.Arrival) (*Page, error) {
	heads, err := s.store.Heads(c.Path)
	if err != nil {
		return nil, fmt.Errorf("read heads of %q: %w", c.Path, err)
	}
	if (storage.PathHeads{Heads: heads}).NewestArrival() > c.Number {
		return nil, nil
	}
	if name, ok := NameOfPath(c.Path); ok {
		return s.PageAt(ctx, name, heads)
	}
	name, ok := FileOfPath(c.Path)
	if !ok {
		return nil, nil
	}
	return s.changedFile(name, heads)
}

// changedFile describes a file for the feed. It reads no manifest, since each follower calls it for each upload.
func (s *Service) changedFile(name FileName, heads []storage.Head) (*Page, error) {
	f, kinds := s.outlineFile(name, heads)
	v := &View{Heads: f.Heads, Live: f.Live, Conflict: f.Conflict, Distinct: 1}
	if f.Conflict {
		v.Distinct = len(kinds)
	}
	if i := slices.IndexFunc(kinds, func(h storage.Head) bool { return h.Kind == storage.KindFile }); i >= 0 {
		shown, err := s.store.Revision(kinds[i].Hash)
		if err != nil {
			return nil, fmt.Errorf("read file %q: %w", name, err)
		}
		v.Latest = shown.Commit
	}
	return &Page{Name: Name(name.Shown()), View: v, File: true}, nil
}
