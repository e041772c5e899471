package folder

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
)

// Files are taken in one by one. The first of a renamed directory may be new, or rewritten beyond recognition. It would
// be saved under the open name, and then the rule could not follow either. So a directory is also known by the names in it.

// comparedNames is how many pages, and how many files, of a folder are looked for in a new directory.
const comparedNames = 100

// checkNewDirectory lets the rules of a closed directory follow, if the file of c is the first to come from it under
// a new name. It refuses the file if it would gain readers all the same.
func (f *Folder) checkNewDirectory(ctx context.Context, c *compared) error {
	f.moving.Lock()
	defer f.moving.Unlock()
	plan, err := f.cfg.Readers.Plan()
	if err != nil || !plan.HasRules() {
		return err
	}
	name, _ := page.ShownPath(c.shown.git)
	for to := range authz.Folders(page.Name(strings.TrimPrefix(name, page.FilesFolder)).Folder()) {
		isKnown, err := plan.IsOccupied(to)
		if err != nil || isKnown || to == "" || plan.HasRule(to) {
			return err
		}
		from, err := f.findOldDirectory(c.root, plan, to)
		if err != nil {
			return err
		}
		if from != "" {
			return f.followDirectory(ctx, c, plan, rename.Pair{From: from, To: to})
		}
	}
	return nil
}

// followDirectory treats the file of c as one that has come from a folder. It may be new, so a refusal names the folder.
func (f *Folder) followDirectory(ctx context.Context, c *compared, plan *scoped.Plan, folder rename.Pair) error {
	name, _ := page.ShownPath(c.shown.git)
	before := rename.Pair{From: folder.To, To: folder.From}.Apply(name)
	err := f.followRules(ctx, c, plan, rename.Change{Texts: []rename.Pair{{From: before, To: name}}})
	if change, isChange := errors.AsType[*scoped.ChangeError](err); isChange {
		change.From, change.To = folder.From+"/", folder.To
	}
	return f.refusalOf(ctx, err)
}

// findOldDirectory returns the folder with a rule whose directory is gone or empty, and most of whose names are now in the
// directory of another folder. It returns "" if there is none.
func (f *Folder) findOldDirectory(root *os.Root, plan *scoped.Plan, to string) (string, error) {
	for _, from := range plan.RuledFolders() {
		if !plan.Widens(from, to) || !f.isDirEmptied(root, from) {
			continue
		}
		names, err := f.someNamesBelow(from)
		if err != nil {
			return "", err
		}
		found := 0
		for _, name := range names {
			file, _ := f.names.file(page.PathOf(rename.Pair{From: from, To: to}.Apply(name)))
			if _, err := root.Lstat(file); err == nil {
				found++
			}
		}
		if found > 0 && 2*found >= len(names) {
			return from, nil
		}
	}
	return "", nil
}

// isDirEmptied reports whether the directory for a folder of the wiki is gone, or has no entry.
func (f *Folder) isDirEmptied(root *os.Root, folder string) bool {
	file, inside := f.names.file(page.Name(folder).Path())
	if !inside {
		return false
	}
	dir, err := root.Open(strings.TrimSuffix(file, storage.PageSuffix))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	defer dir.Close()
	_, err = dir.Readdirnames(1)
	return errors.Is(err, io.EOF)
}

func (f *Folder) someNamesBelow(folder string) (names []string, err error) {
	pages, _, err := f.cfg.Pages.Pages(folder+"/", "", comparedNames)
	if err != nil {
		return nil, err
	}
	for _, p := range pages {
		names = append(names, string(p.Name))
	}
	files, _, err := f.cfg.Pages.Files(folder+"/", "", comparedNames)
	for _, file := range files {
		names = append(names, file.Name.Shown())
	}
	return names, err
}
