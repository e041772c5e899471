package folder

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// Files are taken in one by one, but what follows a move depends on all of them: whether a directory has left anything
// behind, and which pages use a picture. So that waits until the folder is at rest.

const (
	// finishAfter is how long nothing must have been taken in.
	finishAfter = 500 * time.Millisecond
	// maxRestWait ends the wait in a folder that is always busy.
	maxRestWait = 5 * time.Minute
	// finishTime bounds the last round, when the folder is closed.
	finishTime = 10 * time.Second
)

// unfinished collects the moves and saves for [rename.Finish].
type unfinished struct {
	news chan struct{}

	mu    sync.Mutex // guards all below
	moves []rename.Checked
	saved map[string]bool
	last  time.Time
	taken int // how many moves and saves the running round has
}

func newUnfinished() *unfinished {
	return &unfinished{news: make(chan struct{}, 1), saved: map[string]bool{}}
}

func (u *unfinished) addMove(checked rename.Checked) {
	u.add(rename.Arrived{Moves: []rename.Checked{checked}})
}

// addSave takes the git path of a page or file.
func (u *unfinished) addSave(git string) {
	name, _ := page.ShownPath(git)
	u.add(rename.Arrived{Saved: []string{name}})
}

func (u *unfinished) add(arrived rename.Arrived) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.moves = append(u.moves, arrived.Moves...)
	for _, name := range arrived.Saved {
		u.saved[name] = true
	}
	u.last = time.Now()
	select {
	case u.news <- struct{}{}:
	default: // a signal is waiting already
	}
}

// isOlderThan reports whether nothing has been taken in for some time.
func (u *unfinished) isOlderThan(age time.Duration) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return time.Since(u.last) >= age
}

func (u *unfinished) take() rename.Arrived {
	u.mu.Lock()
	defer u.mu.Unlock()
	arrived := rename.Arrived{Moves: u.moves, Saved: slices.Sorted(maps.Keys(u.saved))}
	u.moves, u.saved, u.taken = nil, map[string]bool{}, len(u.moves)+len(u.saved)
	return arrived
}

func (u *unfinished) endRound() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.taken = 0
}

// len returns how many moves and saves wait for the end of a round.
func (u *unfinished) len() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.moves) + len(u.saved) + u.taken
}

// keepFinishing runs a round after each burst of changes, until the folder is closed.
func (f *Folder) keepFinishing() {
	attempts := task.NewAttempts("let files follow the pages of the folder", f.cfg.Logger)
	for {
		task.Wait(f.ctx, 0, f.unfinished.news)
		if !f.awaitRest() {
			return
		}
		err := f.finish(f.ctx)
		if f.ctx.Err() != nil {
			return
		}
		attempts.Note(err)
		if err != nil {
			task.Sleep(f.ctx, failurePause)
		}
	}
}

// awaitRest reports false if the folder is closed first.
func (f *Folder) awaitRest() bool {
	for began := time.Now(); time.Since(began) < maxRestWait; {
		if !task.Sleep(f.ctx, finishAfter/5) {
			return false
		}
		// A picture that was pasted into a page has to rest before it is taken in.
		awaitsPicture := !f.unfinished.isOlderThan(2*restTime) && f.baselines.hasNew(f.jobs.has)
		if f.unfinished.isOlderThan(finishAfter) && !awaitsPicture && !f.jobs.isBusy() {
			break
		}
	}
	return true
}

// finish runs one round. After an error, its work waits for the next.
func (f *Folder) finish(ctx context.Context) error {
	arrived := f.unfinished.take()
	defer f.unfinished.endRound()
	if f.cfg.Finish == nil || len(arrived.Moves)+len(arrived.Saved) == 0 {
		return nil
	}
	arrived.Author = f.cfg.Author
	files, err := f.cfg.Finish(ctx, arrived)
	if len(files) > 0 {
		f.cfg.Logger.Info("files have followed their pages", "to", files)
	}
	if err != nil {
		f.unfinished.add(arrived)
	}
	return err
}

// finishLast runs a round for what has come in just before the folder was closed.
func (f *Folder) finishLast() error {
	ctx, cancel := context.WithTimeout(context.Background(), finishTime)
	defer cancel()
	return f.finish(ctx)
}

// isBusy reports whether any path runs, or only waits for a worker.
func (q *queue) isBusy() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, j := range q.jobs {
		if j.ready || j.running {
			return true
		}
	}
	return false
}
