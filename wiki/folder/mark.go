package folder

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage/datadir"
)

// marked is what the last check of the marker has seen. While it holds, another is needless.
type marked struct {
	file    fs.FileInfo
	changed <-chan struct{} // of the rules
	rules   []authz.Restriction
	empty   bool      // the wiki had no commit to name
	lost    time.Time // when the marker has vanished since
}

// checkMarker returns an error unless the folder is this wiki's, and its marker names the present rules.
// It runs between reading a file or page and acting on it.
func (f *Folder) checkMarker(root *os.Root) error {
	f.marking.Lock()
	defer f.marking.Unlock()
	now := marked{changed: f.cfg.Rules.Changed(), empty: f.cfg.Store.LastArrival() == 0}
	now.file, _ = root.Lstat(MarkerName) // recognise meets the same error
	if unchanged(now.file, f.marked.file) && now.changed == f.marked.changed && now.empty == f.marked.empty {
		return nil
	}
	found, foreign, err := f.recognise(root)
	if err != nil {
		return err
	}
	if found == nil && !f.suspended() { // the files may be about to follow it
		f.marked.lost = time.Now()
	}
	if found == nil && time.Since(f.marked.lost) < goneWait {
		return errWait
	}
	if f.awaitsCommits() || found != nil && f.awaitsNeighbors() {
		return errWait
	}
	if now.rules, err = f.cfg.Rules.Restrictions(); err != nil {
		return err
	}
	if err := f.takeOver(root, found, foreign); err != nil {
		return err
	}
	if err := f.noteForeign(found, foreign); err != nil {
		return err
	}
	if err := f.mark(root, found, foreign, now.rules); err != nil {
		return err
	}
	f.marked = now
	return nil
}

func unchanged(a, b fs.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// awaitsCommits reports whether the folder was held, and only a part of its wiki has come.
func (f *Folder) awaitsCommits() bool {
	f.mu.Lock()
	held := f.hold != nil
	f.mu.Unlock()
	return held && f.cfg.Ready != nil && !f.cfg.Ready()
}

// neighborWait is how long a restored node waits for another, which may be lost, too.
const neighborWait = 15 * time.Second

// awaitsNeighbors reports whether files may look new only because this node is as old as its backup.
func (f *Folder) awaitsNeighbors() bool {
	if f.cfg.Heard == nil || !f.memory.restored() {
		return false
	}
	return !f.cfg.Heard() && time.Since(f.opened) < neighborWait || f.cfg.Ready != nil && !f.cfg.Ready()
}

// noteForeign keeps up a warning until that wiki has come, or the folder is adopted.
func (f *Folder) noteForeign(found *marker, foreign bool) error {
	if foreign && f.marked.file == nil {
		f.cfg.Logger.Warn("the folder belongs to another wiki; this one takes its files in, without their history", "dir", f.cfg.Dir, "next", nextSteps)
	}
	if !foreign && (found == nil || found.Closed) { // this node may have replaced the other's marker
		return nil
	}
	return f.memory.update(func(known *facts) { known.Foreign = foreign })
}

// mark writes the marker if it is missing or outdated, and remembers it. That of another, open wiki stays as long as
// this one is open, too.
func (f *Folder) mark(root *os.Root, found *marker, foreign bool, rules []authz.Restriction) error {
	old := marker{ID: rand.Text()}
	if found != nil && (!foreign || len(rules) == 0) {
		old = *found
	}
	next, err := f.describe(old, rules)
	if err != nil {
		return err
	}
	// Two nodes that share the folder, and differ in their rules for a while, must not take turns in writing it.
	news := f.marked.file == nil || !slices.Equal(rules, f.marked.rules)
	if found == nil || saysMore(next, old) || news && !bytes.Equal(next.encode(), old.encode()) {
		if err := writeMarker(root, next); err != nil {
			return err
		}
	}
	return f.memory.update(func(known *facts) { known.ID, known.Restore = next.ID, f.memory.restore })
}

func saysMore(next, old marker) bool {
	isNew := func(r authz.Restriction) bool { return !slices.Contains(old.Rules, r) }
	return next.Closed && !old.Closed || len(next.Origins) > len(old.Origins) || slices.ContainsFunc(next.Rules, isNew)
}

func writeMarker(root *os.Root, m marker) error {
	const temp = MarkerName + ".tmp"
	if err := remove(root, temp); err != nil { // a crash may have left it
		return err
	}
	_, err := writeTemp(root, temp, 0o666, func(w *os.File) error {
		_, err := w.Write(m.encode())
		return err
	})
	if err == nil {
		err = root.Rename(temp, MarkerName)
	}
	if err != nil {
		return errors.Join(err, remove(root, temp))
	}
	_ = datadir.SyncDir(nil, root.Name()) // network and FUSE file systems may not support it
	return nil
}

// Adopt gives the folder to this wiki, whatever its marker says. It returns false if nothing stood against that.
func (f *Folder) Adopt() (bool, error) {
	if s := f.Status(); !s.Foreign && (s.Held == "" || s.Held == api.HoldUnmarked) {
		return false, nil
	}
	f.marking.Lock()
	defer f.marking.Unlock()
	root, err := os.OpenRoot(f.cfg.Dir)
	if err != nil {
		return false, err
	}
	defer root.Close()
	rules, err := f.cfg.Rules.Restrictions()
	if err != nil {
		return false, err
	}
	m, err := f.describe(marker{ID: rand.Text()}, rules)
	if err != nil {
		return false, err
	}
	if err := writeMarker(root, m); err != nil {
		return false, err
	}
	f.rescan()
	return true, f.memory.update(func(known *facts) { known.Foreign = false })
}
