package folder

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// forgetWait is how long Forget waits for the files.
const forgetWait = 10 * time.Second

// errMayBeErased keeps a file out of the wiki. As a conflict, everybody could read it.
var errMayBeErased = &unfitError{
	why: "it may hold what was erased in the wiki, so it is not saved",
	advice: "move it out of the folder; the wiki's version comes back, if there is one. " +
		"Then repeat your change there or in the browser, and delete your copy",
}

// Forget returns when the files that showed erased revisions are rewritten or removed. A file that a user has changed
// stays, and is listed in the status. It fails if such files are in a folder that is missing, or cannot be written.
func (f *Folder) Forget(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, forgetWait)
	defer cancel()
	f.comparing.Lock() // running comparisons may write what they read before the erasure
	left := f.showingErased()
	f.comparing.Unlock()
	f.addErased()
	for ; len(left) > 0; left = f.showingErased() {
		if ctx.Err() != nil || f.ctx.Err() != nil || f.suspended() {
			return fmt.Errorf("the folder %s is not synced, and has erased content in %s", f.cfg.Dir, words.Count(len(left), "file"))
		}
		task.Sleep(ctx, quiet)
	}
	return errors.Join(f.empty.step(ctx), f.baselines.save())
}

// addErased queues the files that show erased revisions.
func (f *Folder) addErased() {
	for _, git := range f.showingErased() {
		f.jobs.Add(git, 0)
	}
}

func (f *Folder) showingErased() []string {
	files := f.baselines.paths(func(n *baseline) bool { return !n.Doubted && f.showsErased(n) })
	return append(files, api.Map(f.copies.find(f.isErasedCopy), func(row conflictedCopy) string { return row.Of })...)
}

// holdsErased reports whether the file at a git path, or a copy of it, shows an erased revision.
func (f *Folder) holdsErased(git string) bool {
	n := f.baselines.get(git)
	return n != nil && f.showsErased(n) || slices.ContainsFunc(f.copies.of(git), f.isErasedCopy)
}

// showsErased reports whether a file got its content from a revision that has been erased since.
func (f *Folder) showsErased(n *baseline) bool {
	return f.cfg.Pages.Erasures().Now().Count(n.Heads) > n.Erased
}

// checkOrigin returns errMayBeErased if a changed file may stem from an erased revision.
func (f *Folder) checkOrigin(c *compared) error {
	if f.showsErased(c.baseline) {
		return errMayBeErased
	}
	if c.baseline.known() || f.cfg.Pages.Erasures().Now().IsEmpty() {
		return nil
	}
	revisions, err := f.cfg.Store.History(c.shown.git, 0, math.MaxInt)
	if slices.ContainsFunc(revisions, func(r storage.Revision) bool { return r.Erased }) {
		return errMayBeErased
	}
	return err
}

// checkContent returns errMayBeErased for an exact copy of an erased revision.
func (f *Folder) checkContent(c *compared, kind storage.Kind, content []byte) error {
	found, err := f.cfg.Pages.Erasures().Recognises(kind, c.shown.git, content)
	if found {
		return errMayBeErased
	}
	return err
}

// checkBinaryBuffer is checkBuffer for an attachment that is no text, so that nothing in it tells what its program has read.
// It follows the revision that the node has last written, unless a program had the file open then.
func (f *Folder) checkBinaryBuffer(n *baseline) (stale bool, err error) {
	if f.cfg.Pages.Erasures().Check(slices.Concat(n.Older...)...) != nil {
		return false, errMayBeErased
	}
	return n.Outdated, nil
}

// checkBuffer is mayBeStale, but returns errMayBeErased if the editor may have shown an erased revision.
func (f *Folder) checkBuffer(ctx context.Context, n *baseline, text string) (stale bool, err error) {
	isErased := func(heads []storage.Hash) bool { return f.cfg.Pages.Erasures().Check(heads...) != nil }
	if !slices.ContainsFunc(n.Older, isErased) {
		return f.mayBeStale(ctx, n, text)
	}
	if isErased(n.Older[len(n.Older)-1]) { // only the marks can show that the editor has read the file again
		clean, err := f.textAt(ctx, n.Heads)
		if err != nil {
			return false, err
		}
		marks := countMarks(clean)
		if marks == 0 || countMarks(text) < marks {
			return false, errMayBeErased
		}
	}
	readable := *n
	readable.Older = slices.DeleteFunc(slices.Clone(n.Older), isErased)
	if stale, err := f.mayBeStale(ctx, &readable, text); err != nil || !stale {
		return false, err
	}
	return false, errMayBeErased
}

func countMarks(text string) int {
	return strings.Count(text, format.ErasedMark) + strings.Count(text, api.RoundErasedMark)
}

// doubt notes that a file was refused with errMayBeErased.
func (f *Folder) doubt(c *compared) {
	if c.baseline.known() && !c.baseline.Doubted {
		doubted := *c.baseline
		doubted.Doubted = true
		f.baselines.update(c.shown.git, c.before, &doubted)
	}
}
