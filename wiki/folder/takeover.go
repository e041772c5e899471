package folder

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// takeOver prepares a folder that the baselines may not describe: it is on another disk, or they are from a backup.
// A file that it lacks is then no deletion, and one that it has need not be new.
func (f *Folder) takeOver(root *os.Root, found *marker, foreign bool) error {
	known, restored := f.memory.get(), f.memory.restored()
	same := found != nil && found.ID == known.ID
	if same && !restored {
		return nil
	}
	if err := (pageSearch{f, root, found != nil && !foreign}).pairAll(); err != nil {
		return err
	}
	if _, err := f.copies.forgetAbsent(root); err != nil {
		return err
	}
	f.empty.areLost.Store(true)
	absent := f.absent(root)
	switch {
	case same, len(absent) == 0:
	case restored:
		for _, git := range absent {
			f.baselines.set(git, nil)
		}
	case found == nil && len(absent) == f.baselines.count():
		if f.ask(absent) {
			return &holdError{reason: api.HoldUnmarked, why: "it has neither its files nor its marker, so its disk may be missing"}
		}
	case known.ID != "": // otherwise a release without markers has synced it
		f.ask(absent)
	}
	if f.inherits(found, foreign) {
		if err := f.findBaselines(root); err != nil {
			return err
		}
	}
	return f.baselines.save()
}

// inherits reports whether this wiki has synced the folder in a time of which this node has no baselines.
func (f *Folder) inherits(found *marker, foreign bool) bool {
	return found != nil && !foreign && (f.memory.get().ID == "" || f.memory.restored())
}

// findBaselines recognises the files that an earlier node has written, and whose pages were since deleted or
// renamed. The same goes for outdated attachments. For outdated pages, see findRevision.
func (f *Folder) findBaselines(root *os.Root) error {
	return eachFile(f.ctx, root, func(file string) error { return f.findBaseline(root, file) })
}

// eachFile visits the files that are not ignored.
func eachFile(ctx context.Context, root *os.Root, visit func(file string) error) error {
	return fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // scan reports it
		case d.IsDir() && file != "." && ignored(file):
			return fs.SkipDir
		case d.Type().IsRegular() && !ignored(file):
			return visit(file)
		}
		return ctx.Err()
	})
}

func (f *Folder) findBaseline(root *os.Root, file string) error {
	git, ok := f.place(file)
	if !ok {
		return nil
	}
	s, err := f.show(f.ctx, git)
	if err != nil || s.isPage() && s.live {
		return err
	}
	revisions, err := f.cfg.Store.History(git, 0, maxRevisions)
	if err != nil || len(revisions) < 2 {
		return err
	}
	disk, err := read(root, file, s.isPage())
	if err != nil || !disk.there {
		return nil // its comparison reports it
	}
	if disk.isNewerThan(revisions) {
		return nil
	}
	heads, err := disk.findAmong(f.cfg.Store, revisions)
	if heads != nil {
		f.baselines.set(git, (&baseline{File: file}).updated(disk, heads))
	}
	return err
}

// findAmong returns the first revision that a file shows, or nil.
func (d *diskFile) findAmong(store *storage.Store, revisions []storage.Revision) ([]storage.Hash, error) {
	for _, r := range revisions {
		if r.Erased {
			continue
		}
		content, err := store.Content(r.Hash)
		if err != nil {
			return nil, err
		}
		if !r.Revoked && d.shows(r.Kind, content) {
			return []storage.Hash{r.Hash}, nil
		}
	}
	return nil, nil
}

// isNewerThan reports whether a file was written after all revisions. It is then no leftover, even if it has an old
// content: a deletion or an edit was undone, and that commit is lost.
func (d *diskFile) isNewerThan(revisions []storage.Revision) bool {
	written := time.Unix(0, d.time).Unix() // commits have whole seconds
	return !slices.ContainsFunc(revisions, func(r storage.Revision) bool { return r.Committer.Time >= written })
}

// shows reports whether a file has the content of a commit.
func (d *diskFile) shows(kind format.Kind, content []byte) bool {
	if kind == storage.KindFile {
		m, err := format.ParseManifest(content)
		return err == nil && m.SHA256 == d.sum
	}
	text, err := d.text()
	return err == nil && kind == storage.KindPage && bytes.Equal(text, content)
}
