package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// A directory that people have made stays when its last file leaves: a scanner may write there, and it has its own access
// list. It goes only with its whole folder. A directory that the node has made for a file goes with the last one.

// madeDirs holds the directories that the node has made. Its methods may be called concurrently.
type madeDirs struct {
	mu     sync.Mutex
	stored *statetable.Table[bool]
}

func openMadeDirs(store *storage.Store, prefix string) (*madeDirs, error) {
	stored, err := statetable.Open[bool](store, prefix)
	return &madeDirs{stored: stored}, err
}

// makeFor makes the directories that a file needs.
func (m *madeDirs) makeFor(root *os.Root, file string) error {
	if info, err := root.Stat(path.Dir(file)); err == nil && info.IsDir() {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, dir := range slices.Backward(parents(file)) {
		err := root.Mkdir(dir, 0o777)
		if err == nil {
			err = m.stored.PutUnsynced(dir, true) // if that is lost, the directory stays
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// forget notes that a directory has gone. The next one of its name may be somebody's.
func (m *madeDirs) forget(dir string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stored.Delete(dir)
}

// prune removes the empty directories above a file, the innermost first: the first whole of them in any case, and then
// those that the node has made. It stops at one that is kept. Those of the first that stay go with their last entry.
func (m *madeDirs) prune(root *os.Root, file string, whole int, isKept func(dir string) bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	dirs := parents(file)
	whole = min(whole, len(dirs))
	for i, dir := range dirs {
		if i >= whole && !m.stored.Rows[dir] {
			return nil
		}
		if isKept(dir) {
			return m.adopt(dirs[min(i+1, whole):whole])
		}
		if err := root.Remove(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return m.adopt(dirs[min(i, whole):whole])
		}
		if err := m.stored.Delete(dir); err != nil {
			return err
		}
	}
	return nil
}

// adopt counts some directories among those that the node has made. The caller holds mu.
func (m *madeDirs) adopt(dirs []string) error {
	for _, dir := range dirs {
		if m.stored.Rows[dir] {
			continue
		}
		if err := m.stored.PutUnsynced(dir, true); err != nil {
			return err
		}
	}
	return nil
}

// pruneAbove removes the directories that have lost their purpose with the file of a git path.
func (f *Folder) pruneAbove(root *os.Root, git, file string) error {
	heads, err := f.cfg.Store.Heads(git)
	if err != nil {
		return err
	}
	whole := 0
	for _, head := range heads {
		deletion, err := f.cfg.Store.Commit(head.Hash)
		if err != nil {
			return err
		}
		for i, folder := range parents(git) {
			if editkind.EndsFolder(deletion, folder) {
				whole = max(whole, i+1)
			}
		}
	}
	return f.made.prune(root, file, whole, f.empty.isKept)
}

// deletionSummary returns the summary for the deletion of the file of c. It tells other folders if a whole directory has
// gone, and is empty otherwise.
func deletionSummary(c *compared) (summary string) {
	folder := c.shown.git
	for _, dir := range parents(c.baseline.File) {
		folder = path.Dir(folder)
		if _, err := c.root.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		summary = editkind.FolderDeletionSummary(page.Name(folder).Title())
	}
	return summary
}
