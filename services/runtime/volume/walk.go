package volume

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

// entry is a file, folder or link of a volume.
type entry struct {
	fs.FileInfo
	root *os.Root
	name string // in root
	as   string // once the working directory is removed
}

// walk visits a volume as it will be without its working directory, folders before their content. It skips what
// vanishes meanwhile. Unlike [fs.WalkDir], it takes names that are not UTF-8.
func (d Dir) walk(ctx context.Context, visit func(entry) error) error {
	work, hasWork, err := d.readWork()
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return err
	}
	defer root.Close()
	w := walker{root: root, visit: visit, skipped: map[string]bool{WorkName: hasWork, workStateName: true}}
	mounted := make(map[string]string)
	for _, m := range work.Mounts {
		if m.Reversed || !d.hasLink(m) {
			continue
		}
		w.skipped[m.Path] = true
		for _, suffix := range d.present(m.inWorkDir()) {
			w.skipped[m.Path+suffix] = true
			mounted[m.Path+suffix] = m.inWorkDir() + suffix
		}
	}
	if err := w.walk(ctx, ".", "."); err != nil {
		return err
	}
	for _, as := range slices.Sorted(maps.Keys(mounted)) {
		if err := w.walk(ctx, mounted[as], as); err != nil {
			return err
		}
	}
	return nil
}

type walker struct {
	root    *os.Root
	visit   func(entry) error
	skipped map[string]bool
}

func (w walker) walk(ctx context.Context, name, as string) error {
	if ctx.Err() != nil || w.skipped[name] {
		return context.Cause(ctx)
	}
	info, inner, err := w.read(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := w.visit(entry{info, w.root, name, as}); err != nil {
		return err
	}
	for _, base := range inner {
		if err := w.walk(ctx, path.Join(name, base), path.Join(as, base)); err != nil {
			return err
		}
	}
	return nil
}

// read also returns the sorted names in a folder.
func (w walker) read(name string) (fs.FileInfo, []string, error) {
	info, err := w.root.Lstat(name)
	if err != nil || !info.IsDir() {
		return info, nil, err
	}
	folder, err := w.root.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer folder.Close()
	inner, err := folder.Readdirnames(0)
	slices.Sort(inner)
	return info, inner, err
}

// IsEmpty reports whether a volume is known to hold no file of its program.
func (d Dir) IsEmpty() bool {
	return nil == d.walk(context.Background(), func(e entry) error {
		if !e.IsDir() && !strings.HasPrefix(e.as, OwnPrefix) {
			return fs.ErrExist
		}
		return nil
	})
}

// HasFilesOutside reports whether a volume may hold a file of its program that does not lie in a mount.
func (d Dir) HasFilesOutside(mount string) bool {
	return nil != d.walk(context.Background(), func(e entry) error {
		if !e.IsDir() && !strings.HasPrefix(e.as, OwnPrefix) && !strings.HasPrefix(e.as, placeOf(mount)+"/") {
			return fs.ErrExist
		}
		return nil
	})
}

// Usage describes the content of a volume.
type Usage struct {
	Bytes   int64     `json:"bytes"`
	Written time.Time `json:"written,omitzero"` // the last write to a file of the program, by its host's clock
	// Outside is the first link that leads to another disk or folder. A copy has the link, and not what is there.
	Outside string `json:"outside,omitempty"`
	Move    int    `json:"move,omitempty"` // see [Dir.NoteMove]
}

// Measure reads no content, and the program may run meanwhile.
func (d Dir) Measure(ctx context.Context) (Usage, error) {
	u := Usage{Move: d.lastMove()}
	err := d.walk(ctx, func(e entry) error {
		if u.Outside == "" && d.leadsOutside(e) {
			u.Outside = e.as
		}
		if !e.Mode().IsRegular() {
			return nil
		}
		u.Bytes += e.Size()
		if !strings.HasPrefix(e.as, OwnPrefix) && e.ModTime().After(u.Written) {
			u.Written = e.ModTime().UTC()
		}
		return nil
	})
	return u, err
}

func (d Dir) leadsOutside(e entry) bool {
	if e.Mode()&fs.ModeSymlink == 0 {
		return false
	}
	_, within := e.root.Stat(e.name)
	_, anywhere := os.Stat(d.Path(e.name))
	return within != nil && anywhere == nil
}
