package folder

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fsnotify/fsnotify"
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
	if err != nil || ignored(file) {
		return
	}
	if left {
		f.unwatch(e.Name)
		for _, git := range f.baselines.paths(func(n *baseline) bool { return strings.HasPrefix(n.File+"/", file+"/") }) {
			f.depart(git)
			f.jobs.Add(git, quiet)
		}
	}
	if e.Has(fsnotify.Create) && f.platform.descriptors > 0 {
		f.polling = true // the next scan counts the descriptors again
	}
	if info, err := os.Lstat(e.Name); err != nil || !info.IsDir() {
		f.touch(file)
	} else if e.Has(fsnotify.Create) {
		var files []string
		f.walk(file, func(file string, _ fs.DirEntry) { files = append(files, file) })
		f.touch(files...)
	}
}

// unwatch forgets a folder and those in it. If they were renamed, their events would come with the old names.
// A walk may have met them under their new names already, and shared these watches. So the next poll walks again.
func (f *Folder) unwatch(dir string) {
	delete(f.descriptors, dir)
	for _, watched := range f.watcher.WatchList() {
		if watched == dir || strings.HasPrefix(watched, dir+string(filepath.Separator)) {
			_ = f.watcher.Remove(watched) // it may be gone
			delete(f.descriptors, watched)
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
		f.baselines.reread(git)
		f.jobs.Add(git, quiet)
	}
}

// walk watches a folder and those in it, and calls fn for each file.
func (f *Folder) walk(dir string, fn func(file string, d fs.DirEntry)) {
	root, err := f.openRoot()
	if err != nil {
		return
	}
	defer root.Close()
	err = fs.WalkDir(root.FS(), dir, func(file string, d fs.DirEntry, err error) error {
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
				return fs.SkipDir
			}
			return nil
		case d.IsDir():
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

// scan adds the files that changed, and those that vanished. If all is set, it adds every
// file and page.
func (f *Folder) scan(all bool) {
	there, changed := f.findDir()
	if !there {
		return
	}
	all = all || changed
	f.mu.Lock()
	unfit := slices.Collect(maps.Keys(f.unfit))
	clear(f.unfit)
	clear(f.withheld)
	clear(f.advice)
	f.mu.Unlock()
	for _, what := range unfit {
		f.jobs.Add(what, 0)
	}
	f.scanFiles(all)
	if !all {
		return
	}
	pages, err := f.pagesBelow()
	if err != nil {
		f.cfg.Logger.Error("list pages for the folder", "err", err)
	}
	for _, git := range pages {
		f.jobs.Add(git, 0)
	}
}

// scanFiles queues the files that changed or vanished, or all of them.
func (f *Folder) scanFiles(all bool) {
	var due []string
	placed := map[string]bool{}
	known := f.baselines.byFile() // the walk takes the unchanged ones out
	f.polling = false
	f.walk(".", func(file string, d fs.DirEntry) {
		info, err := d.Info()
		if n, ok := known[file]; ok && !all && err == nil && info.Size() == n.Size && info.ModTime().UnixNano() == n.Time {
			delete(known, file)
			return
		}
		if git, ok := f.place(file); ok {
			placed[git] = true
			due = append(due, git)
		}
	})
	for _, n := range known {
		if !placed[n.git] {
			f.depart(n.git)
			due = append(due, n.git)
		}
	}
	f.jobs.AddAll(due, 0)
}
