package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesize"
)

const (
	// goneWait is how long a file must be gone before its page is deleted. Some editors
	// delete a file and write it again.
	goneWait = 1500 * time.Millisecond
	// If more than a tenth of all files vanish at once, a user must confirm it. Up to
	// fewGone may always vanish, and never more than manyGone.
	fewGone  = 10
	manyGone = 100
	// goneCost is how much longer the vanished files wait for each of them, before they are looked at again.
	goneCost = time.Millisecond
)

// wasDeleted reports whether a user deleted a file that is gone. Otherwise its page is kept, and
// no newer text is written: its disk may be missing.
func (f *Folder) wasDeleted(git string) bool {
	f.depart(git)
	if f.isConfirmedGone(git) {
		return true
	}
	late := time.Since(f.goneSince(git)) - f.goneTime(git)
	if late < 0 {
		f.jobs.Add(git, min(-late, restTime))
		return false
	}
	if f.mayBeArriving(git, late) {
		f.mu.Lock()
		pause := max(5*quiet, time.Duration(len(f.gone))*goneCost)
		f.mu.Unlock()
		f.jobs.Add(git, pause)
		return false
	}
	if !f.isMassDeletion(0) {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.setAsking(len(f.gone) > 0)
	return false
}

// goneSince returns when the file at a git path was first missed, which may be now.
func (f *Folder) goneSince(git string) time.Time {
	total := f.baselines.count()
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.gone) == 0 {
		f.total = total // files that are written later do not count
	}
	if _, known := f.gone[git]; !known {
		f.gone[git] = time.Now()
	}
	return f.gone[git]
}

// isConfirmedGone reports whether the file at a git path has vanished with many others, and a user has confirmed that.
func (f *Folder) isConfirmedGone(git string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.allowed[git]
}

// mayBeArriving reports whether a new file waits that may be the vanished one at a git path. A deleted page cannot be
// renamed, and a renamed directory is no mass deletion. late is the time since the file could have counted as deleted.
func (f *Folder) mayBeArriving(git string, late time.Duration) bool {
	if n := f.baselines.get(git); n != nil && filesize.IsLarge(n.Size) && f.baselines.hasNew(f.large.isWaiting) {
		return true
	}
	if late < largeQuiet { // a file that keeps growing must not hold up deletions for ever
		return f.baselines.hasNew(f.jobs.has)
	}
	return f.baselines.hasNew(f.jobs.isDue)
}

// isMassDeletion reports whether too many files have vanished at once, if so many conflicted copies count too.
func (f *Folder) isMassDeletion(copies int) bool {
	total := f.baselines.count()
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.gone) > 0 {
		total = f.total
	}
	n := len(f.gone)
	return f.asking || n+copies > min(max(total/10, fewGone), manyGone) || n >= total && n > 1
}

// setAsking opens or closes the question, also for later starts. The caller holds mu.
func (f *Folder) setAsking(asking bool) {
	if asking && !f.asking {
		f.cfg.Logger.Warn("many files vanished from the folder; their pages are kept", "files", len(f.gone), "dir", f.cfg.Dir,
			"next", "erwik folder restore --data DIR, to write them again; erwik folder confirm --data DIR, to delete their pages, too")
	}
	f.asking = asking
	if err := f.memory.update(func(known *facts) { known.Asking = asking }); err != nil {
		f.cfg.Logger.Error("remember the question about vanished files", "err", err)
	}
}

// absent returns the git paths of the files that were synced, and are not there.
func (f *Folder) absent(root *os.Root) (paths []string) {
	for file, n := range f.baselines.byFile() {
		if _, err := root.Lstat(file); n.known() && errors.Is(err, fs.ErrNotExist) {
			paths = append(paths, n.git)
		}
	}
	return paths
}

// ask keeps the pages of these files until a user decides, or the files are back. It returns false if all is decided.
func (f *Folder) ask(absent []string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, git := range absent {
		if !f.allowed[git] {
			f.gone[git] = time.Now()
		}
	}
	f.setAsking(len(f.gone) > 0)
	return f.asking
}

// askAgain asks what was open when the sync ended. It also notices that all files have vanished since, before
// new pages are written.
func (f *Folder) askAgain(root *os.Root) {
	absent := f.absent(root)
	if f.memory.get().Asking || len(absent) > 1 && len(absent) == f.baselines.count() {
		f.ask(absent)
	}
}

// notGone is called when the file of a page is there, or neither exists.
func (f *Folder) notGone(git string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.gone, git)
	delete(f.allowed, git)
	name := path.Base(git)
	if delete(f.departed[name], git); len(f.departed[name]) == 0 {
		delete(f.departed, name)
	}
	if f.asking && len(f.gone) == 0 {
		f.setAsking(false)
	}
}

// Confirm deletes the pages of the files that vanished. It returns their number.
func (f *Folder) Confirm() int {
	return f.answer(func(git string) { f.allowed[git] = true })
}

// Restore writes the files that vanished again, and the folder if that is gone too. It returns their number.
func (f *Folder) Restore() int {
	if _, err := os.Stat(f.cfg.Dir); errors.Is(err, fs.ErrNotExist) && f.Status().Missing {
		if err := os.MkdirAll(f.cfg.Dir, 0o777); err != nil {
			f.setFailure("", err)
			return 0
		}
		f.ask(f.baselines.paths((*baseline).known))
	}
	return f.answer(func(git string) {
		f.baselines.set(git, nil)
		f.empty.areLost.Store(true)
	})
}

func (f *Folder) answer(each func(git string)) int {
	f.marking.Lock() // or takeOver might ask again
	defer f.marking.Unlock()
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.asking || f.hold != nil && f.hold.reason != api.HoldUnmarked {
		return 0
	}
	n := len(f.gone)
	for git := range f.gone {
		each(git)
		f.jobs.Add(git, 0)
	}
	if err := f.baselines.save(); err != nil { // first, or a crash would turn the answer into a deletion
		f.cfg.Logger.Error("save the baselines of the folder", "err", err)
	}
	clear(f.gone)
	f.setAsking(false)
	f.rescan()
	return n
}
