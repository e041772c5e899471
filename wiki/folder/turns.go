package folder

import (
	"os"
	"slices"
)

// People take turns on a file. While a program has it open, it keeps the bytes that the program has read, so the next
// save has the right base: it follows that revision, and conflicts with whatever others have saved since.

var errLocked = &unfitError{
	why:       "a program has it open, so a change in the wiki waits",
	advice:    "close it there. If the program has crashed, delete its lock file, or wait for a day",
	isRoutine: true,
	mayPass:   true,
}

// checkLock returns errLocked if the file of c must not be replaced or removed yet. isOpen says that it may be, although it
// has a lock file: that has expired, or the file shows erased content.
func (f *Folder) checkLock(c *compared) (isOpen bool, err error) {
	if !c.disk.there {
		return false, nil
	}
	lock, found := findLock(c.root, c.baseline.File)
	if found && !lock.isExpired && !f.showsErased(c.baseline) {
		return false, errLocked
	}
	return found, nil
}

// noteOpening updates what n says about the buffers of programs, when its file is unchanged. A program that has the file
// open has read these bytes, unless they were written under it.
func (f *Folder) noteOpening(root *os.Root, n *baseline) {
	if !n.mayBeBuffered() {
		return
	}
	lock, found := findLock(root, n.File)
	n.Outdated = n.Outdated && found
	hasErased := f.cfg.Pages.Erasures().Check(slices.Concat(n.Older...)...) != nil
	if found && !lock.isExpired && !n.Outdated && !hasErased {
		n.Older = nil
	}
}

// mayBeBuffered reports whether a program may hold an older content of the file.
func (n *baseline) mayBeBuffered() bool { return n.Outdated || len(n.Older) > 0 }

// noticeLock tells those whom it concerns that the lock file at a path has come, changed or gone.
func (f *Folder) noticeLock(lock string) {
	root, err := f.openRoot()
	if err != nil {
		return
	}
	defer root.Close()
	f.claims.notice(lock)
	for _, file := range lockedBy(root, lock) {
		git := f.pairing.ownerOf(file)
		n := f.baselines.get(git)
		if n == nil {
			continue
		}
		if n.mayBeBuffered() {
			f.baselines.reread(git) // for noteOpening
		}
		f.jobs.Add(git, quiet)
	}
}
