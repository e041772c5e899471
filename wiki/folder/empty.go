package folder

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// The wiki keeps some folders while they are empty. Each has a directory here, and ends when somebody removes that. A new
// directory that stays empty becomes such a folder. One that has only lost its files does not: the node may have removed them.

// dirWait is how long a directory must have been empty, or gone, before the wiki hears of it. Most are filled at once.
const dirWait = 2 * time.Second

// emptyDirs keeps those folders and their directories equal. Its methods may be called concurrently.
type emptyDirs struct {
	folder *Folder

	stepping sync.Mutex // is held during a step, and guards version
	version  uint64     // of the wiki's folders, when they were last compared

	// areLost says that a missing directory is no deletion: the folder is on another disk, or is being restored.
	areLost atomic.Bool

	mu      sync.Mutex
	stored  *statetable.Table[string] // the names of the folders that have had a directory, by its path
	noticed map[string]time.Time      // the directories that may be new and empty, or gone, and since when
}

func openEmptyDirs(store *storage.Store, prefix string) (*emptyDirs, error) {
	stored, err := statetable.Open[string](store, prefix)
	return &emptyDirs{stored: stored, noticed: map[string]time.Time{}}, err
}

// isKept reports whether a directory stands for a folder that lasts.
func (e *emptyDirs) isKept(dir string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, found := e.stored.Rows[dir]
	return found
}

func (e *emptyDirs) kept() map[string]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return maps.Clone(e.stored.Rows)
}

// setKept notes the folder of a directory. An empty name takes that back.
func (e *emptyDirs) setKept(dir, name string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if name == "" {
		return e.stored.DeleteUnsynced(dir)
	}
	return e.stored.PutUnsynced(dir, name)
}

// notice has some directories looked at, which are empty or gone.
func (e *emptyDirs) notice(dirs ...string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, dir := range dirs {
		if _, found := e.noticed[dir]; !found && dir != "." {
			e.noticed[dir] = time.Now()
		}
	}
}

// noticeKept has the kept directories at and below a path looked at, unless they are there.
func (e *emptyDirs) noticeKept(top string, isThere func(dir string) bool) {
	for dir := range e.kept() {
		if (top == "." || dir == top || strings.HasPrefix(dir, top+"/")) && !isThere(dir) {
			e.notice(dir)
		}
	}
}

// takeDue returns the directories that were noticed long enough ago.
func (e *emptyDirs) takeDue() (dirs []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for dir, since := range e.noticed {
		if time.Since(since) >= dirWait {
			dirs = append(dirs, dir)
			delete(e.noticed, dir)
		}
	}
	return dirs
}

// step brings the changes of each side to the other. Those of the disk wait until no file does, so that the rules of a
// renamed directory have followed it, and a loss of many files has been confirmed.
func (e *emptyDirs) step(ctx context.Context) error {
	e.stepping.Lock()
	defer e.stepping.Unlock()
	f := e.folder
	folders := f.cfg.Readers.Folders()
	version, err := folders.Version()
	if err != nil || !folders.AreKept() || f.suspended() {
		return err
	}
	var due []string
	if f.isAtRest() {
		due = e.takeDue()
	}
	if version == e.version && len(due) == 0 && !e.areLost.Load() || !f.usable() {
		return nil
	}
	root, err := f.openRoot()
	if err != nil {
		return nil // the scan reports it
	}
	defer root.Close()
	if e.areLost.Swap(false) {
		e.version = 0 // which the wiki's never is
		if err := e.forgetAbsent(root); err != nil {
			return err
		}
	}
	if version != e.version {
		if err := e.writeOut(root, folders); err != nil {
			return err
		}
		e.version = version
	}
	if err := e.endGone(ctx, root, folders, due); err != nil {
		return err
	}
	return e.takeNew(ctx, root, folders, due)
}

// forgetAbsent lets the folders whose directories are missing count as new ones.
func (e *emptyDirs) forgetAbsent(root *os.Root) (errs error) {
	for dir := range e.kept() {
		if _, err := root.Lstat(dir); err != nil {
			errs = errors.Join(errs, e.setKept(dir, ""))
		}
	}
	return errs
}

// isAtRest reports whether no file waits to be compared, or to be found again.
func (f *Folder) isAtRest() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.gone) == 0 && !f.listing && f.jobs.Len() <= f.large.refused()
}

// dirOf returns the directory for a folder of the wiki, or "" if it has none here.
func (n names) dirOf(name string) string {
	file, inside := n.file(name + "/x")
	if dir := path.Dir(file); inside && dir != "." && !ignoredDir(dir) {
		return dir
	}
	return ""
}

// writeOut makes the directories of new folders, and removes those of the folders that have ended.
func (e *emptyDirs) writeOut(root *os.Root, folders scoped.Folders) (errs error) {
	f := e.folder
	names, err := folders.Within(string(f.cfg.Prefix))
	if err != nil {
		return err
	}
	ended := e.kept()
	dirs := map[string]string{}
	for dir, name := range ended {
		dirs[name] = dir
	}
	for _, name := range names {
		if dir, isKept := dirs[name]; isKept {
			delete(ended, dir)
		} else if dir := f.names.dirOf(name); dir != "" {
			delete(ended, dir)
			err := f.made.makeFor(root, dir+"/x")
			if info, statErr := root.Lstat(dir); statErr == nil && info.IsDir() { // a file may have the name
				err = e.setKept(dir, name)
			}
			errs = errors.Join(errs, err)
		}
	}
	for _, dir := range slices.Backward(slices.Sorted(maps.Keys(ended))) {
		errs = errors.Join(errs, e.setKept(dir, ""), e.remove(root, dir))
	}
	return errs
}

// remove takes away a directory whose folder has ended, now or with its last file. So it does with those above it that the
// wiki has known only by that folder, or they would come back as new ones.
func (e *emptyDirs) remove(root *os.Root, dir string) error {
	f := e.folder
	whole := 1
	for _, above := range parents(dir) {
		if name, ok := f.names.folderOf(above); !ok || f.cfg.Pages.HoldsBelow(page.Name(name)) {
			break
		}
		whole++
	}
	return f.made.prune(root, dir+"/x", whole, e.isKept)
}

// folderOf returns the name of the folder that a directory stands for.
func (n names) folderOf(dir string) (name string, ok bool) {
	git, err := n.path(dir + "/x")
	return path.Dir(git), err == nil
}

// endGone ends the folders of those directories that are gone.
func (e *emptyDirs) endGone(ctx context.Context, root *os.Root, folders scoped.Folders, dirs []string) (errs error) {
	gone := map[string]string{}
	kept := e.kept()
	for _, dir := range dirs {
		if _, err := root.Lstat(dir); kept[dir] != "" && errors.Is(err, fs.ErrNotExist) {
			gone[dir] = kept[dir]
		}
	}
	if err := folders.Delete(ctx, slices.Collect(maps.Values(gone))...); err != nil {
		return err
	}
	for dir := range gone {
		errs = errors.Join(errs, e.setKept(dir, ""))
	}
	return errs
}

// takeNew makes the folders of those directories that are new and empty.
func (e *emptyDirs) takeNew(ctx context.Context, root *os.Root, folders scoped.Folders, dirs []string) (errs error) {
	isKept := map[string]bool{} // by their folded paths, since a disk may have other capitals
	for dir := range e.kept() {
		isKept[filesys.Fold(dir)] = true
	}
	for _, dir := range dirs {
		if isKept[filesys.Fold(dir)] || !isEmptyDir(root, dir) {
			continue
		}
		name, isNew := e.newFolderOf(root, folders, dir)
		if !isNew {
			continue
		}
		err := folders.Make(ctx, name)
		e.folder.setUnfit(dir, err)
		if err == nil {
			errs = errors.Join(errs, e.setKept(dir, name))
		}
	}
	return errs
}

// newFolderOf returns the folder for an empty directory, unless the wiki has had something there. It also waits while a
// directory above it has files that the wiki has not taken, since that may be a closed one under another name.
func (e *emptyDirs) newFolderOf(root *os.Root, folders scoped.Folders, dir string) (name string, isNew bool) {
	f := e.folder
	name, ok := f.names.folderOf(dir)
	if hasOthers, err := folders.Has(name); !ok || hasOthers || err != nil || f.cfg.Pages.HoldsBelow(page.Name(name)) {
		return "", false
	}
	for _, above := range parents(dir) {
		folder, _ := f.names.folderOf(above)
		if isKnown, err := f.cfg.Readers.IsOccupied(folder); isKnown || err != nil {
			return name, err == nil
		}
		if hasFiles(root, above) {
			return "", false
		}
	}
	return name, true
}

func isEmptyDir(root *os.Root, dir string) bool {
	if info, err := root.Lstat(dir); err != nil || !info.IsDir() {
		return false
	}
	in, err := root.Open(dir)
	if err != nil {
		return false
	}
	defer in.Close()
	_, err = in.Readdirnames(1)
	return errors.Is(err, io.EOF)
}

// hasFiles reports whether a file that is not ignored lies below a directory, or that is not known.
func hasFiles(root *os.Root, dir string) (found bool) {
	_ = fs.WalkDir(root.FS(), dir, func(file string, d fs.DirEntry, err error) error {
		if found = err != nil || !d.IsDir() && !ignored(file); found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}
