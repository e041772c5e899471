package folder

import (
	"cmp"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/secret"
)

// openRoot opens the folder. It returns an error if another one has its name, until scan has
// compared that, too. The folder is not kept open, so that its disk can be unmounted.
func (f *Folder) openRoot() (*os.Root, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	root, err := os.OpenRoot(f.cfg.Dir)
	if err != nil {
		f.dir = nil
		return nil, err
	}
	dir, err := root.Stat(".")
	if err == nil && !os.SameFile(dir, f.dir) {
		err = errChanged
	}
	if err != nil {
		f.dir = nil
		return nil, errors.Join(err, root.Close())
	}
	return root, nil
}

// findDir reports whether the folder is there, and whether it is another one than before. It
// may be on a disk that comes and goes.
func (f *Folder) findDir() (there, changed bool) {
	if f.usable() {
		return true, false
	}
	root, err := os.OpenRoot(f.cfg.Dir)
	if err == nil {
		defer root.Close()
		err = f.begin(root)
	}
	if err != nil {
		f.suspend(err)
	}
	return err == nil, true
}

// usable checks the folder and its marker. If something is wrong with them, it suspends the sync.
func (f *Folder) usable() bool {
	root, err := f.openRoot()
	if err != nil {
		return false
	}
	defer root.Close()
	if err = f.checkMarker(root); err != nil {
		f.suspend(err)
	}
	return err == nil
}

// nextSteps is the advice in the log for a folder whose wiki is not here.
const nextSteps = "mount the disk of --data, or get the wiki back with erwik restore or --join; " +
	"to begin anew on purpose, erwik folder adopt; erwik doctor has the whole commands"

// suspend ends the sync until begin succeeds.
func (f *Folder) suspend(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dir, f.started = nil, true
	if errors.Is(err, errWait) || rulesOnTheirWay(err) || f.ctx.Err() != nil {
		return
	}
	f.hold, _ = errors.AsType[*holdError](err)
	delete(f.failures, "")
	trouble := err.Error()
	if f.hold == nil && !errors.Is(err, fs.ErrNotExist) {
		f.failures[""] = err
		trouble = "failure" // its text may name another temporary file each time
	}
	switch {
	case trouble == f.trouble:
	case f.hold != nil && f.hold.reason != api.HoldUnmarked:
		f.cfg.Logger.Warn("the folder is not synced", "dir", f.cfg.Dir, "why", err, "next", nextSteps)
	default:
		f.cfg.Logger.Warn("the folder cannot be used; its pages are kept", "dir", f.cfg.Dir, "err", err)
	}
	f.trouble = trouble
}

// rulesOnTheirWay reports whether the rules cannot be read because a join has announced more of them.
func rulesOnTheirWay(err error) bool {
	refusal, refused := errors.AsType[*api.Error](err)
	return refused && refusal.Code == "joining"
}

func (f *Folder) suspended() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.dir == nil
}

// begin prepares a folder that was not there before.
func (f *Folder) begin(root *os.Root) error {
	if err := f.checkMarker(root); err != nil {
		return err
	}
	caseless, err := filesys.IgnoresCase(root, tempPrefix)
	if err != nil {
		return err
	}
	dir, err := root.Stat(".")
	if err != nil {
		return err
	}
	f.pairing.caseless.Store(caseless)
	f.takeLeftovers(root)
	f.baselines.uncheck()
	f.askAgain(root)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dir = dir
	f.started, f.listing, f.hold, f.trouble = true, true, nil, ""
	f.claims.noticed.Notify()
	delete(f.failures, "")
	return nil
}

// takeLeftovers removes the files that a stopped node left while it replaced others. If
// a user had written to one of them, its text is saved.
func (f *Folder) takeLeftovers(root *os.Root) {
	_ = fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil // scan reports it
		case d.IsDir() && strings.HasPrefix(file, probePrefix):
			_ = root.RemoveAll(file) // it is hidden, and has no content
			return fs.SkipDir
		case d.IsDir() && file != "." && ignored(file):
			return fs.SkipDir
		case ownTemp.MatchString(d.Name()):
			if err := f.takeLeftover(root, file); err != nil {
				f.cfg.Logger.Error("save a text that was written while the node stopped", "file", file, "err", err)
			}
		}
		return nil
	})
}

func (f *Folder) takeLeftover(root *os.Root, temp string) error {
	dir, name := path.Split(temp)
	base, sums := parseTemp(strings.TrimSuffix(name, "~"))
	if base == "" {
		return remove(root, temp)
	}
	git, err := f.names.path(dir + base)
	if err != nil {
		return err
	}
	git = cmp.Or(f.pairing.ownerOf(dir+base), git)
	s := &shown{git: git}
	d, err := readChecked(root, temp, s.isPage(), secret.Check)
	if err != nil || !d.there {
		return err
	}
	if !strings.Contains(sums, hex.EncodeToString(d.sum[:8])) {
		c := &compared{root: root, baseline: &baseline{File: temp}, disk: d, shown: s}
		if n := f.baselines.get(git); n != nil {
			c.baseline.Heads, c.baseline.Older, c.baseline.Outdated = n.Heads, n.Older, n.Outdated
		}
		if s.isPage() {
			_, err = f.savePage(f.ctx, c)
		} else {
			_, err = f.saveFile(f.ctx, c)
		}
		if err != nil {
			return err
		}
	}
	return remove(root, temp)
}
