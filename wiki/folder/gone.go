package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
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
)

// wasDeleted reports whether a user deleted a file that is gone. Otherwise its page is kept, and
// no newer text is written: its disk may be missing.
func (f *Folder) wasDeleted(git string) bool {
	f.depart(git)
	total := f.baselines.count()
	arriving := slices.ContainsFunc(f.baselines.newPaths(), f.jobs.isDue)
	if n := f.baselines.get(git); n != nil && filesize.IsLarge(n.Size) {
		arriving = arriving || slices.ContainsFunc(f.baselines.newPaths(), f.large.isWaiting)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.allowed[git] {
		return true
	}
	since, known := f.gone[git]
	if len(f.gone) == 0 {
		f.total = total // files that are written later do not count
	}
	if !known {
		since = time.Now()
		f.gone[git] = since
	}
	if wait := goneWait - time.Since(since); wait > 0 {
		f.jobs.Add(git, wait)
		return false
	}
	n := len(f.gone)
	if !f.asking && n <= min(max(f.total/10, fewGone), manyGone) && (n < f.total || n == 1) {
		if arriving { // a new file may be this one, and a deleted page cannot be renamed
			f.jobs.Add(git, 5*quiet)
		}
		return !arriving
	}
	f.setAsking(true)
	return false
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
	return f.answer(func(git string) { f.baselines.set(git, nil) })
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
