package server

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/wiki/page"
)

// maxWaitingShown is how many old names [View.WaitingEdits] returns.
const maxWaitingShown = 5

// WaitingEdits returns the old names of a page at which the principal can read edits that have yet to follow its rename.
func (v *View) WaitingEdits(name page.Name) []page.Name {
	names := slices.DeleteFunc(v.whole.waiting.at(name), func(old page.Name) bool {
		heads, err := v.Store.Heads(old.Path())
		isResolved := err == nil && len(heads) < 2 // the reconciler hears of that a moment later
		return isResolved || !v.Pages.Holds(old)
	})
	return names[:min(len(names), maxWaitingShown)]
}

// waitingEdits has the old names at which edits wait for their own nodes. The reconciler keeps it current, so that the
// view of a page need not read its history.
type waitingEdits struct {
	count atomic.Int64 // of old names; usually 0, and then no view takes the lock

	mu       sync.Mutex
	newName  map[page.Name]page.Name
	oldNames map[page.Name][]page.Name // sorted
}

func newWaitingEdits() *waitingEdits {
	return &waitingEdits{newName: map[page.Name]page.Name{}, oldNames: map[page.Name][]page.Name{}}
}

// set notes where the edits at an old name will go. to is "" if none wait.
func (w *waitingEdits) set(old, to page.Name) {
	w.mu.Lock()
	defer w.mu.Unlock()
	before := w.newName[old]
	delete(w.newName, old)
	w.oldNames[before] = slices.DeleteFunc(w.oldNames[before], func(name page.Name) bool { return name == old })
	if len(w.oldNames[before]) == 0 {
		delete(w.oldNames, before)
	}
	if to != "" {
		w.newName[old] = to
		w.oldNames[to] = append(w.oldNames[to], old)
		slices.Sort(w.oldNames[to])
	}
	w.count.Store(int64(len(w.newName)))
}

// at returns the old names whose edits wait for a page.
func (w *waitingEdits) at(name page.Name) []page.Name {
	if w.count.Load() == 0 {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.oldNames[name])
}

// has reports whether edits wait at an old name.
func (w *waitingEdits) has(old page.Name) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.newName[old] != ""
}
