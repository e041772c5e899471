package folder

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
)

// A guard keeps people from editing a file that is open elsewhere. The file is read-only, which all programs obey, and has
// a notice: a lock file from which LibreOffice shows who has it. Each guard is stored before it is set, so that the next
// start undoes exactly what this node has done. The notice has the file's mode too, for a node that has lost its data.

const writeBits fs.FileMode = 0o222

// guard is what a node has done to a file.
type guard struct {
	File string      `json:"file"`
	Mode fs.FileMode `json:"mode"` // as it was before

	holder string // whom the notice names
}

// guards holds the guards of a folder by git path. Its methods may be called concurrently.
type guards struct {
	node string // the ID in this node's notices

	mu     sync.Mutex // held during each change of a file, and guards all below
	stored *statetable.Table[guard]
	paused map[string]int
}

func openGuards(store *storage.Store, prefix string) (*guards, error) {
	stored, err := statetable.Open[guard](store, prefix)
	return &guards{node: store.Node().String(), stored: stored, paused: map[string]int{}}, err
}

func (g *guards) paths() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Sorted(maps.Keys(g.stored.Rows))
}

func (g *guards) has(git string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, found := g.stored.Rows[git]
	return found
}

// set guards the file of a git path. It does so once for a claim, so people can overrule it.
func (g *guards) set(root *os.Root, git, file string, claim api.Claim) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	holder := cmp.Or(claim.Holder, "Somebody") + ", in " + claim.Node
	old, found := g.stored.Rows[git]
	if g.paused[git] > 0 || found && old.holder == holder {
		return nil
	}
	if err := g.undo(root, git, file); err != nil { // an earlier holder's, or one from before a crash
		return err
	}
	if err := g.undoByNotice(root, libreLockOf(file)); err != nil {
		return err
	}
	info, err := root.Lstat(file)
	if err != nil || !info.Mode().IsRegular() {
		return nil // its comparison deals with that
	}
	if err := g.stored.Put(git, guard{File: file, Mode: info.Mode(), holder: holder}); err != nil {
		return err
	}
	err = writeNotice(root, file, lockFile{holder: holder, writtenBy: g.node, mode: info.Mode()})
	return errors.Join(err, root.Chmod(file, info.Mode()&^writeBits))
}

// writeNotice leaves the lock file of a program alone.
func writeNotice(root *os.Root, file string, notice lockFile) error {
	temp := path.Join(path.Dir(file), tempPrefix+rand.Text())
	_, err := writeTemp(root, temp, 0o666, func(out *os.File) error {
		_, err := out.Write(noticeText(notice, time.Now()))
		return err
	})
	if err == nil {
		err = moveNew(root, temp, libreLockOf(file))
	}
	if errors.Is(err, errChanged) || cannotHold(err) {
		err = nil
	}
	return errors.Join(err, remove(root, temp))
}

// lift ends the guard of a git path. If its file is gone and mayMove is set, the guard waits for [guards.follow].
func (g *guards) lift(root *os.Root, git string, mayMove bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	old, found := g.stored.Rows[git]
	if !found || g.paused[git] > 0 {
		return nil
	}
	if _, err := root.Lstat(old.File); err != nil && mayMove {
		return g.removeNotice(root, libreLockOf(old.File))
	}
	return g.undo(root, git, old.File)
}

// follow ends the guard of a git path whose file now lies at the path file.
func (g *guards) follow(root *os.Root, git, file string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.undo(root, git, file)
}

// pause keeps the guard of a git path as it is until resume is called, so that the node can replace, rename or remove its
// file. A guard that began or ended in between would leave the new file read-only, or a notice in a directory that is to go.
func (g *guards) pause(git string) (resume func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.paused[git]++
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.paused[git]--; g.paused[git] == 0 {
			delete(g.paused, git)
		}
	}
}

// undo ends the guard of a git path, whose file lies at the path file. The caller holds mu.
func (g *guards) undo(root *os.Root, git, file string) error {
	old, found := g.stored.Rows[git]
	if !found {
		return nil
	}
	if err := restoreMode(root, file, old.Mode); err != nil {
		return err
	}
	if err := g.removeNotice(root, libreLockOf(old.File)); err != nil {
		return err
	}
	return g.stored.Delete(git)
}

// restoreMode gives a guarded file its permissions back, unless somebody has set others.
func restoreMode(root *os.Root, file string, before fs.FileMode) error {
	info, err := root.Lstat(file)
	if err != nil || !info.Mode().IsRegular() || info.Mode().Perm() != before.Perm()&^writeBits || before&writeBits == 0 {
		return nil
	}
	return root.Chmod(file, info.Mode()|before&writeBits)
}

// removeNotice removes the lock file at a path if this node has written it.
func (g *guards) removeNotice(root *os.Root, lock string) error {
	if l, _ := readLock(root, lock); l.writtenBy != g.node {
		return nil
	}
	return remove(root, lock)
}

// liftStray ends the guard whose notice is at the path lock, if that guard is not stored: its directory was copied, or the
// node was restored.
func (g *guards) liftStray(root *os.Root, lock string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, guarded := range g.stored.Rows {
		if libreLockOf(guarded.File) == lock {
			return nil
		}
	}
	return g.undoByNotice(root, lock)
}

// undoByNotice leaves the notice of another node alone until it has expired, since two nodes may share a folder. The caller
// holds mu.
func (g *guards) undoByNotice(root *os.Root, lock string) error {
	l, _ := readLock(root, lock)
	if l.writtenBy == "" || l.writtenBy != g.node && !l.isExpired {
		return nil
	}
	if err := restoreMode(root, lockedBy(root, lock)[0], l.mode); err != nil {
		return err
	}
	return remove(root, lock)
}
