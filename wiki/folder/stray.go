package folder

import (
	"errors"
	"io/fs"
	"path"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/wiki/page"
)

// checkStray refuses the file of c, which is new to the wiki, if it looks like a copy that a program has made of a page's
// file, or a node of an attachment. The rule of the original would not cover it.
//
// movedFrom is the synced file that has vanished in its favour, or nil. A copy that is synced already may move, as with
// its directory. A page must not follow its file to such a name, since programs make their copies by renaming.
func (f *Folder) checkStray(c *compared, movedFrom *baseline) error {
	isPage := func(file string) bool { return f.isOrWasPage(c, file) }
	what := filesys.DescribeStrayCopy(c.baseline.File, isPage)
	if what == "" && movedFrom == nil { // checkReaders looks at a file that has moved
		what = f.describeExposingDuplicate(c)
	}
	if what == "" || movedFrom != nil && filesys.DescribeStrayCopy(movedFrom.File, isPage) != "" {
		return nil
	}
	return &unfitError{
		why:       "it looks like " + what,
		advice:    "take from it what the original lacks, and delete it. To sync it, rename it, or add it in the wiki",
		isRoutine: true,
	}
}

// describeExposingDuplicate returns "a copy of Pay.md…" if the file of c has a name such as "Pay 2.md", and more readers than
// Pay. Otherwise it returns "". Such a name may be a title of its own, so it is refused only where it would bypass a rule.
func (f *Folder) describeExposingDuplicate(c *compared) string {
	original := filesys.OriginalOfDuplicate(c.baseline.File)
	if original == "" {
		return ""
	}
	git, err := f.names.path(original)
	if err != nil || !f.cfg.Readers.Widens(shownName(git), shownName(c.shown.git)) {
		return ""
	}
	if heads, err := f.cfg.Store.Heads(git); err == nil && len(heads) == 0 { // the rule is that of a folder
		return ""
	}
	return "a copy of " + path.Base(original) + ", which fewer people may read"
}

// isOrWasPage reports whether the Markdown file called file lies in the folder of c, or has revisions in the wiki. So
// deleting or renaming a page does not publish the copies that it leaves behind.
func (f *Folder) isOrWasPage(c *compared, file string) bool {
	if _, err := c.root.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
		return true
	}
	git, err := f.names.path(file)
	return err == nil && f.cfg.Pages.Holds(page.Name(shownName(git)))
}
