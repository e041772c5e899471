package folder

import (
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"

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
	if root, err := f.openRoot(); err == nil {
		root.Close()
		return true, false
	}
	root, err := os.OpenRoot(f.cfg.Dir)
	if err == nil {
		defer root.Close()
		err = f.begin(root)
	}
	if err != nil {
		f.cfg.Logger.Warn("the folder cannot be used; its pages are kept", "dir", f.cfg.Dir, "err", err)
	}
	f.mu.Lock()
	f.started = true
	f.mu.Unlock()
	if errors.Is(err, fs.ErrNotExist) {
		f.setFailure("", nil)
	} else {
		f.setFailure("", err)
	}
	return err == nil, true
}

// begin prepares a folder that was not there before.
func (f *Folder) begin(root *os.Root) error {
	same, err := sameCase(root)
	if err != nil {
		return err
	}
	dir, err := root.Stat(".")
	if err != nil {
		return err
	}
	f.takeLeftovers(root)
	f.baselines.uncheck()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dir, f.same = dir, same
	return nil
}

// takeLeftovers removes the files that a stopped node left while it replaced others. If
// a user had written to one of them, its text is saved.
func (f *Folder) takeLeftovers(root *os.Root) {
	_ = fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil // scan reports it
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
	s := &shown{git: git}
	d, err := readChecked(root, temp, s.isPage(), secret.Check)
	if err != nil || !d.there {
		return err
	}
	if !strings.Contains(sums, hex.EncodeToString(d.sum[:8])) {
		c := &compared{root: root, baseline: &baseline{File: temp}, disk: d, shown: s}
		if n := f.baselines.get(git); n != nil {
			c.baseline.Heads, c.baseline.Older = n.Heads, n.Older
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
