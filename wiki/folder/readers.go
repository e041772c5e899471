package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// Nobody can be asked whether a file that has moved shall get wider readers. So its page stays where it is,
// and the file is held: it is not taken in until it moves back, or somebody confirms the move in the wiki.

// checkReaders lets rules follow a renamed file or directory. It holds the file of c if that would still get wider readers.
func (f *Folder) checkReaders(ctx context.Context, c *compared, old filed) error {
	f.moving.Lock() // so that the rules are there before any page of the directory
	defer f.moving.Unlock()
	plan, err := f.cfg.Readers.Plan()
	if err != nil {
		return err
	}
	from, _ := page.ShownPath(old.git)
	to, _ := page.ShownPath(c.shown.git)
	err = f.followRules(ctx, c, plan, rename.Change{Pairs: []rename.Pair{{From: from, To: to}}})
	if errors.Is(err, scoped.ErrChange) {
		f.holdMove(old, c)
	}
	return f.refusalOf(ctx, err)
}

// followRules checks a change, and saves the rules that follow it. The caller holds moving.
func (f *Folder) followRules(ctx context.Context, c *compared, plan *scoped.Plan, change rename.Change) error {
	change.IsVacated = func(folder string) (bool, error) { return f.lacksDir(c.root, folder) }
	checked, err := rename.Check(plan, change)
	if err != nil {
		return err
	}
	if copies := plan.Copies(); len(copies) > 0 {
		f.cfg.Logger.Info("access rules follow a renamed file or directory", "to", copies)
	}
	f.unfinished.addMove(checked)
	return plan.Save(ctx)
}

// refusalOf turns a change of readers into the reason why a file is not synced. It returns other errors as they are.
func (f *Folder) refusalOf(ctx context.Context, err error) error {
	change, isChange := errors.AsType[*scoped.ChangeError](err)
	if !isChange {
		return err
	}
	return &unfitError{why: change.Error(), advice: "move the file back, or confirm it:  " + change.Steps(ctx, f.cfg.Pages)}
}

// holdMove keeps the page of the file old, which waits at the place of c.
func (f *Folder) holdMove(old filed, c *compared) {
	held := *old.baseline
	held.HeldAt = c.shown.git
	f.baselines.set(old.git, &held)
}

// closedSuccessor returns the git path to which the attachment of c was moved while its file stayed, as for an open
// program, if fewer people can read it there. A save under the old name would show them all of it again. The result is ""
// otherwise, and an error if this folder may not save at the new place.
func (f *Folder) closedSuccessor(c *compared) (string, error) {
	if c.shown.live || !c.baseline.known() {
		return "", nil
	}
	next := f.pairing.successor(c.shown)
	plan, err := f.cfg.Readers.Plan()
	if next == "" || err != nil || !plan.Narrows(shownName(c.shown.git), shownName(next)) {
		return "", err
	}
	if _, isInside := f.names.file(next); !isInside || plan.Widens(shownName(c.shown.git), shownName(next)) {
		return "", &unfitError{why: "it was moved to where other people can read it", advice: "upload your version there in the wiki, and delete the file"}
	}
	return next, nil
}

// saveAtSuccessor saves the edit e of the file of c under the git path to, on the revision there that the file has shown.
// The old name keeps its heads, so the file is removed when its program has closed it.
func (f *Folder) saveAtSuccessor(ctx context.Context, c *compared, e page.FileEdit, to string, isStale bool) (page.Saved, error) {
	revisions, err := f.cfg.Store.History(to, 0, maxRevisions)
	if err != nil {
		return page.Saved{}, err
	}
	if e.Base, err = (&diskFile{sum: c.baseline.Sum}).findAmong(f.cfg.Store, revisions); err != nil {
		return page.Saved{}, err
	}
	if isStale {
		e.Base, e.Summary = nil, staleSummary
	}
	e.Name, _ = page.FileOfPath(to)
	_, err = f.cfg.Pages.SaveFile(ctx, e)
	return page.Saved{Heads: c.baseline.Heads, Unchanged: true}, err
}

// lacksDir reports whether the directory for a folder of the wiki is gone.
func (f *Folder) lacksDir(root *os.Root, folder string) (bool, error) {
	file, inside := f.names.file(page.Name(folder).Path())
	if !inside {
		return false, nil
	}
	_, err := root.Lstat(strings.TrimSuffix(file, storage.PageSuffix))
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return false, err
}

// isHeld reports whether the file of c is gone only because it waits at another place. Its page and its
// baseline then stay.
func (f *Folder) isHeld(c *compared) bool {
	if c.baseline == nil || c.baseline.HeldAt == "" || c.disk == nil || c.disk.there {
		return false
	}
	at := c.baseline.HeldAt
	name, _ := page.ShownPath(at)
	file, _ := f.names.file(at)
	if n := f.baselines.get(at); n != nil {
		file = n.File
	}
	_, err := c.root.Lstat(file)
	return !errors.Is(err, fs.ErrNotExist) && !f.cfg.Pages.Exists(name)
}
