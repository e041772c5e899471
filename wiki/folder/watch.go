package folder

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/erwik/erwik/internal/lib/task"
)

// scanEvery is how often all files are looked at, because watchers lose events.
const scanEvery = time.Minute

// retryEvery is how often a folder is looked at that is missing or held.
const retryEvery = time.Second

// watch adds each file that changes, and keeps the marker up to date with the rules.
func (f *Folder) watch(rules <-chan struct{}) {
	retry := time.NewTicker(retryEvery)
	defer retry.Stop()
	tick := time.NewTicker(scanEvery)
	defer tick.Stop()
	poll := time.NewTimer(f.platform.pollEvery)
	defer poll.Stop()
	attempts := task.NewAttempts("sync the empty directories", f.cfg.Logger)
	for {
		select {
		case <-f.ctx.Done():
			return
		case <-tick.C:
			f.scan(false)
		case <-retry.C:
			if f.suspended() {
				f.scan(true)
			}
			attempts.Note(f.empty.step(f.ctx))
		case <-rules:
			rules = f.cfg.Rules.Changed()
			f.usable()
		case <-poll.C:
			if f.polling && !f.suspended() {
				f.scanFiles(false)
			}
			poll.Reset(f.platform.pollEvery)
		case <-f.lost:
			f.scan(true)
		case e := <-f.events:
			f.event(e)
		}
	}
}

// rescan has all files compared soon.
func (f *Folder) rescan() {
	select {
	case f.lost <- struct{}{}:
	default:
	}
}

func (f *Folder) event(e fsnotify.Event) {
	file, err := filepath.Rel(f.cfg.Dir, e.Name)
	file = filepath.ToSlash(file)
	left := e.Has(fsnotify.Remove) || e.Has(fsnotify.Rename)
	if file == "." && left {
		f.scan(false)
	}
	if file == MarkerName {
		f.usable()
	}
	file = cmp.Or(PlaceholderOf(file), file)
	if err == nil && IsLock(file) && !ignoredDir(path.Dir(file)) {
		f.noticeLock(file)
	}
	if err != nil || ignored(file) {
		return
	}
	if row, isCopy := f.copies.at(file); isCopy {
		f.jobs.Add(row.Of, quiet)
	}
	if left {
		f.noticeLeaving(file, e.Name)
	}
	if e.Has(fsnotify.Create) && f.platform.descriptors > 0 {
		f.polling = true // the next scan counts the descriptors again
	}
	info, err := os.Lstat(e.Name)
	switch {
	case err != nil && left: // noticeLeaving has added its page
	case e.Op == fsnotify.Create && f.created.take(file, info):
	case err != nil || !info.IsDir():
		if git, ok := f.place(file); ok {
			f.noticeChange(git, e.Has(fsnotify.Write))
		}
	case e.Has(fsnotify.Create):
		var files []string
		f.walk(file, func(file string, _ fs.DirEntry) { files = append(files, file) })
		f.touch(files...)
	}
}

// noticeChange has a file compared when it has not changed for a moment.
func (f *Folder) noticeChange(git string, isWritten bool) {
	if isWritten && !isPagePath(git) {
		f.writes.note(git)
	}
	f.baselines.reread(git)
	f.jobs.Add(git, quiet)
}

// noticeLeaving has the files compared that were at or below a path. name is the same path as the watcher has it.
func (f *Folder) noticeLeaving(file, name string) {
	pause := quiet
	if f.walked[name] {
		pause = goneWait // most have been found under their new names by then
		f.unwatch(name)
		f.empty.noticeKept(file, func(string) bool { return false })
		f.empty.notice(path.Dir(file))
		if err := f.made.forget(file); err != nil {
			f.cfg.Logger.Error("note that a directory has gone", "dir", file, "err", err)
		}
	}
	for _, git := range f.baselines.at(file) {
		f.depart(git)
		f.jobs.Add(git, pause)
	}
}

// unwatch forgets a folder and those in it. If they were renamed, their events would come with the old names.
// A walk may have met them under their new names already, and shared these watches. So the next poll walks again.
func (f *Folder) unwatch(dir string) {
	delete(f.descriptors, dir)
	delete(f.walked, dir)
	for _, watched := range f.watcher.WatchList() {
		if watched == dir || strings.HasPrefix(watched, dir+string(filepath.Separator)) {
			_ = f.watcher.Remove(watched) // it may be gone
			delete(f.descriptors, watched)
			delete(f.walked, watched)
			f.polling = true
		}
	}
}

// touch compares files with their pages when they have not changed for a moment. It places all first, for breakTie.
func (f *Folder) touch(files ...string) {
	var due []string
	for _, file := range files {
		if git, ok := f.place(file); ok {
			due = append(due, git)
		}
	}
	for _, git := range due {
		f.noticeChange(git, false)
	}
}

// walk watches a folder and those in it, and calls fn for each file.
func (f *Folder) walk(dir string, fn func(file string, d fs.DirEntry)) {
	root, err := f.openRoot()
	if err != nil {
		return
	}
	defer root.Close()
	isEmpty := map[string]bool{} // of each directory that the walk has met
	defer func() {
		f.empty.noticeKept(dir, func(dir string) bool { _, isMet := isEmpty[dir]; return isMet })
		maps.DeleteFunc(isEmpty, func(dir string, isEmpty bool) bool { return !isEmpty || f.empty.isKept(dir) })
		f.empty.notice(slices.Collect(maps.Keys(isEmpty))...)
	}()
	err = fs.WalkDir(root.FS(), dir, func(file string, d fs.DirEntry, err error) error {
		if parent := path.Dir(file); isEmpty[parent] {
			isEmpty[parent] = false
		}
		switch {
		case f.ctx.Err() != nil:
			return fs.SkipAll
		case err != nil:
			if !errors.Is(err, fs.ErrNotExist) {
				f.setUnfit(file, err)
			}
			return nil
		case file != "." && ignored(file):
			if d.IsDir() {
				f.noteSkipped(file)
				return fs.SkipDir
			}
			if IsLock(file) {
				f.claims.notice(file)
			}
			return nil
		case d.IsDir():
			f.walked[filepath.Join(f.cfg.Dir, file)], isEmpty[file] = true, true
			if err := f.watchDir(file); err != nil && f.ctx.Err() == nil {
				f.setUnfit(file, fmt.Errorf("changes are only seen every %s: %w", pollEvery, err))
			}
			return nil
		case d.Type().IsRegular():
			fn(file, d)
		}
		return nil
	})
	if err != nil {
		f.cfg.Logger.Error("read the folder", "err", err)
	}
}

// noteSkipped lists an ignored directory until the next scan, if its files may be missed.
func (f *Folder) noteSkipped(dir string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if mayBeMistaken(path.Base(dir)) {
		f.skipped[dir] = true
	}
}

// scan adds the files that changed, and those that vanished. If all is set, it adds every
// file and page.
func (f *Folder) scan(all bool) {
	there, changed := f.findDir()
	if !there {
		return
	}
	defer f.endListing()
	all = all || changed
	f.mu.Lock()
	unfit := slices.Collect(maps.Keys(f.unfit))
	clear(f.unfit)
	clear(f.withheld)
	clear(f.advice)
	clear(f.skipped)
	f.mu.Unlock()
	for _, what := range unfit {
		f.jobs.Add(what, 0)
	}
	f.created.clear()
	f.addFetched()
	settled := f.scanFiles(all)
	if !all {
		return
	}
	pages, err := f.pagesBelow()
	if err != nil {
		f.cfg.Logger.Error("list pages for the folder", "err", err)
	}
	f.jobs.AddAll(slices.DeleteFunc(pages, func(git string) bool { return settled[git] }), 0)
}

func (f *Folder) endListing() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.listing = false
}

// scanFiles queues the files that changed or vanished. If all is set, it also queues the others, except for the
// attachments that it finds settled and returns.
func (f *Folder) scanFiles(all bool) (settled map[string]bool) {
	var due []string
	placed, seen, settled := map[string]bool{}, map[string]bool{}, map[string]bool{}
	known := f.baselines.byFile() // the walk takes the unchanged ones out
	f.polling = false
	f.walk(".", func(file string, d fs.DirEntry) {
		if _, isCopy := f.copies.at(file); isCopy {
			seen[file] = true
		}
		info, err := d.Info()
		n, isKnown := known[file]
		isUnchanged := isKnown && err == nil && info.Size() == n.Size && info.ModTime().UnixNano() == n.Time
		if isUnchanged && all && f.isSettled(n) {
			settled[n.git] = true
		}
		if isUnchanged && (!all || settled[n.git]) {
			delete(known, file)
			return
		}
		if git, ok := f.place(file); ok {
			placed[git] = true
			due = append(due, git)
		}
	})
	for _, row := range f.copies.all() {
		if !seen[row.file] {
			due = append(due, row.Of)
		}
	}
	for _, n := range known {
		if !placed[n.git] {
			f.depart(n.git)
			due = append(due, n.git)
		}
	}
	f.jobs.AddAll(due, 0)
	return settled
}

// isSettled reports whether an unchanged file is an attachment for which a comparison would find nothing to do or to
// note. It reads no revision, so that a node with a large drive starts quickly.
func (f *Folder) isSettled(n filed) bool {
	if isPagePath(n.git) || n.Doubted || n.HeldAt != "" || n.Erased > 0 || f.showsErased(n.baseline) || f.copies.concern(n.git) {
		return false
	}
	f.mu.Lock()
	isNoted := f.departed[path.Base(n.git)][n.git] || !f.gone[n.git].IsZero() || f.allowed[n.git] || f.failures[n.git] != nil
	f.mu.Unlock()
	return !isNoted && f.baselines.isCurrent(n) && f.checkPath(n.File) == nil
}
