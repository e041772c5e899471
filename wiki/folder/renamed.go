package folder

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// After a rename in the wiki, the new file gets the owner, access list and tags of the old one. So it is written
// before that is removed. An unchanged attachment is just renamed.

// maxRenames is through how many renames in a row a file keeps its attributes.
const maxRenames = 16

// predecessor returns the file whose attributes that of c gets: itself, or the one of an earlier name. Its baseline is nil if
// there is none.
func (p *pairing) predecessor(c *compared) (filed, error) {
	if c.disk.there {
		return filed{c.baseline, c.shown.git}, nil
	}
	f, git := p.folder, c.shown.git
	for range maxRenames {
		revisions, err := f.cfg.Store.History(git, 0, maxRevisions)
		i := slices.IndexFunc(revisions, func(r storage.Revision) bool { return r.From != nil })
		if err != nil || i < 0 {
			return filed{}, err
		}
		from := revisions[i].From
		git = from.Path
		old := f.baselines.get(git)
		if old == nil || !old.known() {
			continue
		}
		if f.cfg.Pages.Exists(shownName(git)) && !slices.Contains(old.Heads, from.Commit) {
			continue // another page has taken the name
		}
		if d, err := look(c.root, old.File); err == nil && d.there {
			return filed{old, git}, nil
		}
	}
	return filed{}, nil
}

// isMovable reports whether the file old can simply be renamed to that of the attachment of c, whose bytes have the hash sum.
func (f *Folder) isMovable(c *compared, old filed, sum checksum) bool {
	if c.shown.isPage() || c.disk.there || !old.isRead() || !old.checked || old.Sum != sum || old.Doubted || f.showsErased(old.baseline) {
		return false
	}
	if _, isOpen := findLock(c.root, old.File); isOpen || f.cfg.Pages.Exists(shownName(old.git)) {
		return false
	}
	d, err := look(c.root, old.File)
	return err == nil && d.size == old.Size && d.time == old.Time
}

// moveFile renames the file old to that of c, and returns it as it was last read. So a write in between counts as an edit
// under the new name. The result is nil if the file must be copied, as to another disk.
func (f *Folder) moveFile(c *compared, old filed) (*diskFile, error) {
	moved := &diskFile{there: true, sum: old.Sum, size: old.Size, time: old.Time}
	f.created.expect(c.baseline.File, moved)
	if err := moveNew(c.root, old.File, c.baseline.File); errors.Is(err, errChanged) {
		return nil, err
	} else if err != nil {
		return nil, nil
	}
	f.baselines.set(old.git, nil)
	if err := f.pruneAbove(c.root, old.git, old.File); err != nil {
		f.cfg.Logger.Warn("remove the empty directory of a renamed file", "file", old.File, "err", err)
	}
	return moved, nil
}

// removeFile removes the file of c, and the directories that were there only for it.
func (f *Folder) removeFile(c *compared) error {
	defer f.guards.pause(c.shown.git)()
	if err := f.guards.follow(c.root, c.shown.git, c.baseline.File); err != nil { // its notice would keep the directory
		return err
	}
	if err := removeSeen(c.root, c.baseline.File, c.disk); err != nil {
		return err
	}
	return f.pruneAbove(c.root, c.shown.git, c.baseline.File)
}

// retire takes the file from a name that was deleted or renamed.
func (p *pairing) retire(ctx context.Context, c *compared) error {
	f := p.folder
	next := p.successor(c.shown)
	file, inside := f.names.file(next)
	if !inside || f.showsErased(c.baseline) {
		return f.removeFile(c)
	}
	defer f.jobs.Add(next, 0)
	written := f.baselines.get(next)
	if written == nil && p.isSameFile(file, c.baseline.File) {
		return p.handOver(ctx, c, next, path.Base(file))
	}
	f.mu.Lock()
	stuck := f.unfit[next] != "" || f.failures[next] != nil
	f.mu.Unlock()
	stuck = stuck || f.mayStayUnfetched(next)
	// One that waits for a place may be waiting for this one.
	if !stuck && (written == nil || !written.known()) && !f.baselines.isAwaited(c.baseline.File) {
		return errWait
	}
	return f.removeFile(c)
}

// successor returns the git path to which a page or attachment was renamed, or "".
func (p *pairing) successor(old *shown) string {
	pages := p.folder.cfg.Pages
	name := pages.RenamedTo(page.Name(shownName(old.git)))
	switch {
	case name == "" || !pages.Exists(string(name)):
		return ""
	case old.isPage():
		return name.Path()
	}
	return strings.TrimPrefix(string(name), page.FilesFolder)
}

// handOver gives the file of c to its new git path, whose file could not lie beside it. base is its new last segment.
func (p *pairing) handOver(ctx context.Context, c *compared, git, base string) error {
	f := p.folder
	now, err := f.show(ctx, git)
	if err != nil {
		return err
	}
	equal, err := (&compared{disk: c.disk, shown: now}).equal()
	if err != nil {
		return err
	}
	old := c.baseline
	next := &baseline{File: path.Join(path.Dir(old.File), base), Heads: old.Heads, Sum: old.Sum, Older: old.Older, checked: true}
	if equal {
		next.Heads = now.from
	}
	next.Erased = c.erasures.Count(next.Heads)
	defer f.guards.pause(c.shown.git)()
	if err := f.guards.follow(c.root, c.shown.git, old.File); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if next.File != old.File { // in two steps, because some drivers ignore a change of case
		temp, err := moveAside(c.root, old.File, old.Sum)
		if err != nil {
			return err
		}
		if err := moveNew(c.root, temp, next.File); err != nil {
			return errors.Join(&leftError{temp}, err)
		}
	}
	f.baselines.set(git, next)
	f.baselines.set(c.shown.git, nil)
	return nil
}
