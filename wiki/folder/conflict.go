package folder

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/page"
)

// While an attachment is in conflict, its file shows one version, and each other one lies beside it as a conflicted copy.
// Whoever deletes one of these files drops its version, so the last one that is left ends the conflict.

// maxCopyNumber bounds the search for a free name.
const maxCopyNumber = 100

// otherVersions returns the versions of an attachment in conflict that its file does not show, except a deletion.
func (c *compared) otherVersions() []*page.FileVersion {
	isShownOrDeleted := func(v *page.FileVersion) bool { return v.Manifest == nil || v.Manifest.SHA256 == c.baseline.Sum }
	return slices.DeleteFunc(slices.Clone(c.shown.versions), isShownOrDeleted)
}

// isSuperseded reports whether the file of an attachment in conflict has shown none of its versions.
func (c *compared) isSuperseded() bool {
	isHead := func(h storage.Hash) bool { return slices.Contains(c.shown.heads, h) }
	isInFile := func(v *page.FileVersion) bool { return v.Manifest != nil && v.Manifest.SHA256 == c.baseline.Sum }
	return len(c.shown.versions) > 0 && !slices.ContainsFunc(c.baseline.Heads, isHead) && !slices.ContainsFunc(c.shown.versions, isInFile)
}

// preferVersionOf has the attachment of c shown in the version that a baseline, which may be nil, has. So each office keeps
// its own version in its file, also through a rename.
func (c *compared) preferVersionOf(n *baseline) {
	if n == nil {
		return
	}
	if i := slices.IndexFunc(c.shown.versions, conflictedCopy{Sum: n.Sum}.shows); i >= 0 {
		c.shown.file, c.shown.from = c.shown.versions[i], []storage.Hash{c.shown.versions[i].Hash}
	}
}

// saverOf returns the name of the node that has first saved the content of a version. A rename or a decision repeats that
// content at another node.
func (f *Folder) saverOf(v *page.FileVersion) string {
	saver, git, content := v.Committer.Name, v.Path, &diskFile{sum: v.Manifest.SHA256}
	for range maxRenames {
		revisions, _ := f.cfg.Store.History(git, 0, maxRevisions) // after an error, the version's own node is good enough
		for _, r := range revisions {
			if found, _ := content.findAmong(f.cfg.Store, []storage.Revision{r}); found != nil {
				saver = r.Committer.Name
			}
		}
		i := slices.IndexFunc(revisions, func(r storage.Revision) bool { return r.From != nil })
		if i < 0 {
			break
		}
		git = revisions[i].From.Path
	}
	return saver
}

func (row conflictedCopy) shows(v *page.FileVersion) bool {
	return v.Manifest != nil && v.Manifest.SHA256 == row.Sum
}

// tendCopies makes the copies of the attachment of c those of its other versions. Its file must be in sync. hasSaved says
// that a deleted copy has dropped a version, so the attachment must be compared again.
func (f *Folder) tendCopies(ctx context.Context, c *compared) (hasSaved bool, err error) {
	var wanted []*page.FileVersion
	if c.disk != nil && c.disk.there {
		wanted = c.otherVersions()
	}
	var dropped []conflictedCopy
	var waits error
	for _, row := range f.copies.of(c.shown.git) {
		var isDeleted bool
		if slices.ContainsFunc(wanted, row.shows) {
			isDeleted, err = f.checkCopy(c, row)
		} else {
			err = f.removeCopy(c.root, row)
		}
		if isDeleted {
			dropped = append(dropped, row)
		}
		waits = errors.Join(waits, err)
	}
	if len(dropped) > 0 {
		own := slices.IndexFunc(c.shown.versions, conflictedCopy{Sum: c.baseline.Sum}.shows)
		return own >= 0, errors.Join(f.keepVersion(ctx, c, own, dropped), f.forgetCopies(dropped))
	}
	written := f.copies.of(c.shown.git)
	for _, v := range wanted {
		if !slices.ContainsFunc(written, func(row conflictedCopy) bool { return row.shows(v) }) {
			if err := f.writeCopy(ctx, c, v); err != nil {
				return false, err
			}
		}
	}
	return false, waits
}

func (f *Folder) forgetCopies(rows []conflictedCopy) (err error) {
	for _, row := range rows {
		err = errors.Join(err, f.copies.forget(row.file))
	}
	return err
}

// checkCopy reports whether somebody has deleted a copy in order to drop its version.
func (f *Folder) checkCopy(c *compared, row conflictedCopy) (isDeleted bool, err error) {
	d, err := f.locate(c.root, row.file)
	switch {
	case err != nil:
		return false, err
	case row.Time == 0: // the node has stopped while it wrote the copy
		return false, f.copies.forget(row.file)
	case d.there:
		f.copies.setGone(row.file, time.Time{})
		return false, nil
	case row.goneAt.IsZero():
		f.copies.setGone(row.file, time.Now())
		return false, &waitError{restTime}
	case time.Since(row.goneAt) < restTime: // its file may be about to follow it
		return false, &waitError{restTime - time.Since(row.goneAt)}
	}
	return f.isDropped(c.root, row)
}

// isDropped reports whether a copy that is gone has gone alone, or with few others. Otherwise all are written again.
func (f *Folder) isDropped(root *os.Root, row conflictedCopy) (bool, error) {
	f.counting.Lock() // or the last copies of a mass deletion would look few, while the first are forgotten
	defer f.counting.Unlock()
	if _, isKnown := f.copies.at(row.file); !isKnown {
		return false, nil
	}
	isAbsent := func(other conflictedCopy) bool {
		_, err := root.Lstat(other.file)
		return other.Time != 0 && err != nil
	}
	if !f.isMassDeletion(len(f.copies.find(isAbsent))) {
		return true, nil
	}
	paths, err := f.copies.forgetAbsent(root)
	f.jobs.AddAll(paths, 0)
	return false, err
}

// removeCopy removes a copy whose version has left the conflict. A copy that somebody has changed stays, and is from then on
// listed like any other stray copy.
func (f *Folder) removeCopy(root *os.Root, row conflictedCopy) error {
	if lock, found := findLock(root, row.file); found && !lock.isExpired && !f.isErasedCopy(row) {
		return &waitError{failurePause}
	}
	d, err := read(root, row.file, false)
	if err == nil && d.there && d.sum == row.Sum {
		err = removeSeen(root, row.file, d)
	}
	if err == nil && !f.cfg.Pages.Exists(shownName(row.Of)) {
		err = f.pruneAbove(root, row.Of, row.file)
	}
	if _, isUnfit := errors.AsType[*unfitError](err); err != nil && !isUnfit {
		return err
	}
	defer f.touch(row.file)
	return f.copies.forget(row.file)
}

// writeCopy writes a version beside the file of c, with the same readers. If a copy of it lies there already, as after the
// rename of its directory, that one serves.
func (f *Folder) writeCopy(ctx context.Context, c *compared, v *page.FileVersion) error {
	row := conflictedCopy{Of: c.shown.git, Commit: v.Hash, Sum: v.Manifest.SHA256, Size: v.Manifest.Size}
	written, err := f.findCopy(c, &row)
	if err == nil && written == nil {
		written, err = f.createCopy(ctx, c, v, &row)
	}
	if err != nil {
		return err
	}
	// After a power cut, a copy that has never reached the disk would look deleted.
	_ = datadir.SyncDir(nil, filepath.Join(f.cfg.Dir, path.Dir(row.file))) // network and FUSE file systems may not support it
	row.Time = written.time
	defer f.touch(row.file)
	return f.copies.put(row)
}

// findCopy looks for a file that can serve as the copy row, and sets its path there. It returns nil if there is none.
func (f *Folder) findCopy(c *compared, row *conflictedCopy) (*diskFile, error) {
	dir := path.Dir(c.baseline.File)
	entries, err := fs.ReadDir(c.root.FS(), dir)
	if err != nil {
		return nil, err
	}
	original := filesys.OriginalOfCopy(filesys.ConflictedCopyName(c.baseline.File, "node", 1)) // with the stem as a copy keeps it
	for _, entry := range entries {
		file := path.Join(dir, entry.Name())
		if filesys.OriginalOfCopy(file) != original || f.isTaken(file) {
			continue
		}
		if d, err := read(c.root, file, false); err == nil && d.there && d.sum == row.Sum {
			row.file = file
			return d, nil
		}
	}
	return nil, nil
}

// isTaken reports whether a path belongs to another copy, or to an attachment of the wiki.
func (f *Folder) isTaken(file string) bool {
	_, isCopy := f.copies.at(file)
	git, err := f.names.path(file)
	return isCopy || err == nil && f.cfg.Pages.Exists(shownName(git))
}

// createCopy writes the copy row under the first free name, and sets its path there.
func (f *Folder) createCopy(ctx context.Context, c *compared, v *page.FileVersion, row *conflictedCopy) (*diskFile, error) {
	if err := f.checkWritable(c.shown.git, v.Manifest); err != nil {
		return nil, err
	}
	saver := f.saverOf(v)
	for number := 1; row.file == ""; number++ {
		file := filesys.ConflictedCopyName(c.baseline.File, saver, number)
		if number > maxCopyNumber {
			return nil, unfit("it has too many conflicted copies, such as %s; delete some", path.Base(file))
		}
		if _, err := c.root.Lstat(file); err != nil && !f.isTaken(file) {
			row.file = file
		}
	}
	if err := f.copies.put(*row); err != nil { // first, so that an erasure finds it in any case
		return nil, err
	}
	defer f.guards.pause(c.shown.git)()
	if err := f.guards.follow(c.root, c.shown.git, c.baseline.File); err != nil { // the copy would stay read-only
		return nil, err
	}
	return replace(f.cfg.Logger, c.root, &diskFile{}, replacement{
		file: row.file, predecessor: c.baseline.File, sum: row.Sum, date: f.dateToWrite(v.Commit, &diskFile{}),
		write: func(w io.Writer) error { return f.copyChunks(ctx, w, v) },
	})
}

// keepVersion saves the version of the attachment of c with the index kept in place of the version of its file and those of
// some copies. Any other version stays in conflict with it. It does nothing if kept is negative.
func (f *Folder) keepVersion(ctx context.Context, c *compared, kept int, replaced []conflictedCopy) error {
	if kept < 0 {
		return nil
	}
	v := c.shown.versions[kept]
	base, err := f.headsShowing(c, append(replaced, conflictedCopy{Sum: c.baseline.Sum}))
	if err != nil {
		return err
	}
	name, _ := page.FileOfPath(c.shown.git)
	_, err = f.cfg.Pages.SaveFile(ctx, page.FileEdit{
		Name: name, Manifest: v.Manifest, Base: base, Mode: page.Beside, Author: f.cfg.Author, Summary: "kept the version from " + f.saverOf(v),
	})
	f.changed()
	return err
}

// headsShowing returns the heads of the attachment of c that have the content of some files. Several can have the same.
func (f *Folder) headsShowing(c *compared, files []conflictedCopy) (found []storage.Hash, err error) {
	name, _ := page.FileOfPath(c.shown.git)
	for _, h := range c.shown.heads {
		v, err := f.cfg.Pages.FileRevision(name, h)
		if errors.Is(err, storage.ErrErased) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(files, func(row conflictedCopy) bool { return row.shows(v) }) {
			found = append(found, h)
		}
	}
	return found, nil
}

// baseInConflict returns the heads that a save of the file of c replaces, while its attachment is in conflict: those with the
// version that the file has shown. Whoever goes on working on a file that was deleted elsewhere has decided to keep it, so
// the deletion is among them. A rename is not, since the version is about to follow that, unless the new name is deleted.
func (f *Folder) baseInConflict(c *compared) ([]storage.Hash, error) {
	base, err := f.headsShowing(c, []conflictedCopy{{Sum: c.baseline.Sum}})
	if len(base) == 0 || err != nil {
		return c.baseline.Heads, err
	}
	for _, v := range c.shown.versions {
		if v.Manifest != nil {
			continue
		}
		to, err := f.cfg.Pages.MovedBy(v.Hash)
		if err != nil {
			return nil, err
		}
		if to == "" || !f.cfg.Pages.Leads(string(to)) {
			base = append(base, v.Hash)
		}
	}
	return base, nil
}

// giveWay drops the version whose file somebody has deleted. The version of the first copy takes its name. If all copies are
// deleted too, so is the attachment. After a mass deletion, or if nobody could see all versions, the file comes back.
// The result is a baseline that is not known, and says which version the file shall get.
func (f *Folder) giveWay(ctx context.Context, c *compared) (*baseline, error) {
	next := &baseline{File: c.baseline.File, Sum: c.baseline.Sum}
	rows := f.copies.of(c.shown.git)
	var deleted []conflictedCopy
	kept, isAllSeen := -1, true
	for _, v := range c.otherVersions() {
		i := slices.IndexFunc(rows, func(row conflictedCopy) bool { return row.shows(v) && row.Time != 0 })
		if i < 0 {
			isAllSeen = false
			continue
		}
		d, err := f.locate(c.root, rows[i].file)
		if err != nil {
			return nil, err
		}
		if !d.there {
			deleted = append(deleted, rows[i])
		} else if kept < 0 {
			kept = slices.Index(c.shown.versions, v)
		}
	}
	if err := f.forgetCopies(deleted); err != nil || f.isConfirmedGone(c.shown.git) {
		return next, err
	}
	if kept >= 0 {
		next.Sum = c.shown.versions[kept].Manifest.SHA256
		return next, f.keepVersion(ctx, c, kept, append(deleted, conflictedCopy{Sum: next.Sum}))
	}
	if !isAllSeen || len(c.shown.versions) >= page.MaxShown {
		return next, nil
	}
	return nil, f.deletePage(ctx, c, c.shown.heads)
}

func (f *Folder) isErasedCopy(row conflictedCopy) bool {
	return f.cfg.Pages.Erasures().Check(row.Commit) != nil
}

// removeErasedCopies removes the copies of the attachment at a git path that show an erased revision. It does not depend
// on the state of the attachment's file.
func (f *Folder) removeErasedCopies(root *os.Root, git string) error {
	for _, row := range f.copies.of(git) {
		if !f.isErasedCopy(row) {
			continue
		}
		if err := f.checkMarker(root); err != nil {
			f.suspend(err)
			return errWait
		}
		if err := f.removeCopy(root, row); err != nil {
			return err
		}
	}
	return nil
}
