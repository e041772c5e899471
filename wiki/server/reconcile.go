package server

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// reconciler finishes what concurrent saves have left undone: it carries edits to pages and files that were
// renamed meanwhile, merges heads, and separates uploads of one name. It does so by ordinary saves, so views stay
// functions of the commits.
type reconciler struct {
	*Server
	merges     *mergeQueue
	unfinished chan struct{} // holds one signal that a run has left something for later

	mu      sync.Mutex
	current bool               // the catalog has all changes
	due     map[page.Name]bool // pages and files with several heads
}

func newReconciler(s *Server) *reconciler {
	return &reconciler{Server: s, merges: newMergeQueue(s), unfinished: make(chan struct{}, 1), due: map[page.Name]bool{}}
}

// load finds what was left undone at the last stop.
func (r *reconciler) load() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for after := ""; ; {
		list, err := r.Store.Diverged(after, page.MaxList)
		if err != nil || len(list) == 0 {
			return err
		}
		for _, p := range list {
			if name, ok := page.ShownPath(p.Path); ok {
				r.due[page.Name(name)] = true
			}
			if name, isPage := page.NameOfPath(p.Path); isPage {
				r.merges.add(name, false)
			}
			after = p.Path
		}
	}
}

// note takes a change that the catalog has entered.
func (r *reconciler) note(p *page.Page) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.current = false
	if len(p.Heads) > 1 || r.waiting.has(p.Name) {
		r.due[p.Name] = true
	}
	for _, old := range r.waiting.at(p.Name) { // it may have been renamed again, or deleted
		r.due[old] = true
	}
	if len(p.Heads) > 1 && !p.File && p.Latest != nil {
		r.merges.add(p.Name, p.Latest.Log.Node == r.Node)
	}
	if r.conflicts.Count() == 0 {
		return
	}
	for _, file := range r.Catalog.LinkedFiles(p.Name) { // a link is saved after its upload
		if r.conflicts.has(file) {
			r.due[file] = true
		}
	}
}

// caughtUp must be called whenever the catalog has all changes.
func (r *reconciler) caughtUp(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.current = true
	r.run(ctx)
}

// retry runs until ctx ends. The content of a file arrives after its commit, and is no change.
func (r *reconciler) retry(ctx context.Context) {
	for {
		task.Wait(ctx, 0, r.unfinished)
		if !task.Sleep(ctx, time.Second) {
			return
		}
		r.mu.Lock()
		if r.current { // or else caughtUp will follow
			r.run(ctx)
		}
		r.mu.Unlock()
	}
}

func (r *reconciler) run(ctx context.Context) {
	for name := range r.due {
		var err error
		if file, ok := strings.CutPrefix(string(name), page.FilesFolder); ok {
			err = r.settleFile(ctx, page.FileName(file))
		} else {
			err = r.carry(ctx, name)
		}
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, storage.ErrHeadsMoved) || errors.Is(err, storage.ErrMissingChunk) {
			select {
			case r.unfinished <- struct{}{}:
			default:
			}
			continue
		}
		if delete(r.due, name); err != nil {
			r.Log.Warn("concurrent saves are left as they are", "page", name, "err", err)
		}
	}
}

// carry carries this node's edits that have missed a rename, and notes whether those of others wait.
func (r *reconciler) carry(ctx context.Context, name page.Name) error {
	if err := r.Pages.CarryEdits(ctx, name, r.Store.Node()); err != nil {
		return err
	}
	p, err := r.Pages.Page(ctx, name)
	if err != nil {
		return err
	}
	to, err := r.Pages.WaitsFor(p)
	r.waiting.set(name, to)
	return err
}

// settleFile carries this node's version of a file if it has missed a rename, or separates it from another file.
func (r *reconciler) settleFile(ctx context.Context, name page.FileName) error {
	if err := r.Pages.CarryFileEdit(ctx, name, r.Store.Node()); err != nil {
		return err
	}
	return r.Catalog.SplitUploads(ctx, name, r.Store.Node())
}
