package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// followPause is the time before the change feed is read again after an error.
const followPause = time.Second

// follow starts a goroutine that calls fn with each page and file that changes after a position, until Close. It also
// calls fn without a page when all changes have come. See [page.Service.Changes].
func (s *Server) follow(position uint64, fn func(page.Change)) {
	s.following.Go(func() { s.readFeed(s.running, position, fn) })
}

// readFeed is the work of a follower, until ctx ends.
func (s *Server) readFeed(ctx context.Context, position uint64, fn func(page.Change)) {
	rest := s.newFollowerRest(ctx)
	attempts := task.NewAttempts("follow changes", s.Log)
	defer attempts.Note(nil)
	for ctx.Err() == nil {
		for change, err := range s.Pages.Changes(ctx, position) {
			if ctx.Err() != nil {
				return
			}
			attempts.Note(err)
			if err != nil {
				break
			}
			position = change.Position
			rest.begin()
			fn(change)
			rest.end(change)
		}
		task.Sleep(ctx, followPause)
	}
}

// followAll calls load, which reads all pages, and then fn with each change since. It
// tries load again after an error.
func (s *Server) followAll(what string, load func(context.Context) error, fn func(page.Change)) {
	position := s.Store.LastArrival()
	s.following.Go(func() {
		attempts := task.NewAttempts(what, s.Log)
		defer attempts.Note(nil)
		for err := load(s.running); err != nil && s.running.Err() == nil; err = load(s.running) {
			attempts.Note(err)
			task.Sleep(s.running, followPause)
		}
		s.follow(position, fn)
	})
}

// followState keeps the number of conflicts and the catalog current, and then updates open
// browsers.
func (s *Server) followState() {
	reconcile := newReconciler(s)
	s.following.Go(func() { reconcile.retry(s.running) })
	s.following.Go(func() { reconcile.merges.run(s.running) })
	load := func(ctx context.Context) error {
		if err := errors.Join(s.conflicts.load(ctx, s.Pages), s.splits.load(s.Pages), reconcile.load()); err != nil {
			return err
		}
		return s.Catalog.Load(ctx)
	}
	s.catalogLag.reach(s.Store.LastArrival())
	s.followAll("list pages", load, func(c page.Change) {
		s.catalogLag.note(s.Store.LastArrival())
		defer s.catalogLag.reach(c.Position)
		defer s.Catalog.Reach(c.Position)
		if c.Page == nil {
			reconcile.caughtUp(s.running)
			return
		}
		s.conflicts.set(c.Name, c.Conflict)
		if err := s.splits.note(s.Pages, c.Page); err != nil && s.running.Err() == nil {
			s.Log.Error("count the pages with several names", "page", c.Name, "err", err)
		}
		if err := s.Catalog.Apply(s.running, c.Page); err != nil && s.running.Err() == nil {
			s.Log.Error("read the links of a page", "page", c.Name, "err", err)
		}
		reconcile.note(c.Page)
		if s.PageEvents.Readers() > 0 {
			s.PageEvents.Publish(newChangeEvent(c))
		}
	})
}

// fillSearch indexes the pages that changed since the last stop, and then each new change.
func (s *Server) fillSearch() {
	position := s.Search.Position()
	if last := s.Store.LastArrival(); position > last { // of another database
		position = 0
	}
	s.searchLag.reach(position)
	if position == 0 { // a new index lacks everything, however little that is
		s.searchLag.goal.Store(s.Store.LastArrival())
	}
	ctx, stop := context.WithCancel(s.running)
	done := make(chan struct{})
	s.indexer.stop, s.indexer.done = stop, done
	s.Background(func() {
		defer close(done)
		for _, name := range starter.Names() {
			if p, err := s.Pages.Page(s.running, name); err == nil && p.Starter {
				s.Search.Add(page.Change{Page: p})
			}
		}
		s.readFeed(ctx, position, s.index)
	})
}

// index passes a change to the search index.
func (s *Server) index(c page.Change) {
	s.searchLag.note(s.Store.LastArrival())
	if c.Page != nil && c.Position <= s.searchLag.goal.Load() {
		s.searchOwes.Store(c.Position)
	}
	s.Search.Add(c)
	s.searchLag.reach(c.Position)
}

// prepareSearch passes on what the catalog has parsed, while the search index has a backlog. It does not ask
// [View.SearchLags], which may wait for the index.
func (s *Server) prepareSearch(p *page.Page, outline *markdown.Outline) {
	if s.searchLag.isFar(s.Store.LastArrival()) || s.searchOwes.Load() > 0 {
		s.Search.Prepare(p, outline)
	}
}

// conflictCount is the set of pages and files in conflict.
type conflictCount struct {
	count atomic.Int64
	mu    sync.Mutex // guards found
	found map[page.Name]bool
}

// load counts the conflicts at the start.
func (c *conflictCount) load(ctx context.Context, pages *page.Service) error {
	for after := ""; ; {
		list, next, err := pages.Conflicts(ctx, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, p := range list {
			c.set(p.Name, true)
		}
		if after = next; next == "" {
			return nil
		}
	}
}

func (c *conflictCount) set(name page.Name, conflict bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conflict {
		c.found[name] = true
	} else {
		delete(c.found, name)
	}
	c.count.Store(int64(len(c.found)))
}

func (c *conflictCount) has(name page.Name) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.found[name]
}

// Count returns the number of conflicts.
func (c *conflictCount) Count() int { return int(c.count.Load()) }

// within counts the conflicts that a reader may see.
func (c *conflictCount) within(scope *authz.Scope) (n int) {
	if scope == nil || c.Count() == 0 {
		return c.Count()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for name := range c.found {
		if scope.Has(string(name)) {
			n++
		}
	}
	return n
}

// changeEvent is a change of a page for live readers.
type changeEvent struct {
	name         page.Name
	json, erlang []byte
}

func (changeEvent) Name() string { return "change" }

func (e changeEvent) JSON() []byte { return e.json }

func (e changeEvent) Erlang() []byte { return e.erlang }

// Commit is false, since the event is filtered by its name.
func (changeEvent) Commit() (storage.Hash, bool) { return storage.Hash{}, false }

func newChangeEvent(c page.Change) changeEvent {
	v := struct {
		Page     page.Name     `json:"page"`
		Commit   *storage.Hash `json:"commit"` // null for a merge of heads and for a conflict
		Live     bool          `json:"live"`
		Conflict bool          `json:"conflict"`
	}{Page: c.Name, Live: c.Live, Conflict: c.Conflict}
	if by := c.Commit(); by != nil {
		v.Commit = &by.Hash
	}
	text, _ := json.Marshal(v) // cannot fail for texts
	return changeEvent{c.Name, text, fmt.Appendf(nil, "{change, %s}", strconv.Quote(string(c.Name)))}
}
