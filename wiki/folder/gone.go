package folder

import (
	"path"
	"time"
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
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.allowed[git] {
		return true
	}
	since, known := f.gone[git]
	if !known {
		since = time.Now()
		f.gone[git] = since
	}
	if wait := goneWait - time.Since(since); wait > 0 {
		f.jobs.Add(git, wait)
		return false
	}
	n := len(f.gone)
	if n <= min(max(total/10, fewGone), manyGone) && (n < total || n == 1) {
		return true
	}
	if !f.asking {
		f.asking = true
		f.cfg.Logger.Warn("many files vanished from the folder; their pages are kept", "files", n, "dir", f.cfg.Dir,
			"next", "erwik folder restore --data DIR, to write them again; erwik folder confirm --data DIR, to delete their pages, too")
	}
	return false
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
	f.asking = f.asking && len(f.gone) > 0
}

// Confirm deletes the pages of the files that vanished. It returns their number.
func (f *Folder) Confirm() int {
	return f.answer(func(git string) { f.allowed[git] = true })
}

// Restore writes the files that vanished again. It returns their number.
func (f *Folder) Restore() int {
	return f.answer(func(git string) { f.baselines.set(git, nil) })
}

func (f *Folder) answer(each func(git string)) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.asking {
		return 0
	}
	n := len(f.gone)
	for git := range f.gone {
		each(git)
		f.jobs.Add(git, 0)
	}
	clear(f.gone)
	f.asking = false
	return n
}
