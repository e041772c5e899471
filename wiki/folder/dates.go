package folder

import (
	"time"

	"github.com/erwik/erwik/storage"
)

// An attachment has the same date in all folders: its first revision is dated by its file, and a written file by its revision.

// firstDate returns the date for the revision that saves the file of c, or zero for the present time.
func firstDate(c *compared) time.Time {
	date := time.Unix(0, c.disk.time)
	if c.baseline.known() || c.shown.live || date.Unix() <= 0 || date.After(time.Now()) {
		return time.Time{}
	}
	return date
}

// dateOf returns the date of the revision that has brought the content of a commit. A rename does not change it.
func (f *Folder) dateOf(c *storage.Commit) time.Time {
	for range maxRenames {
		if c.From == nil {
			break
		}
		earlier, err := f.cfg.Store.Commit(c.From.Commit)
		if err != nil || earlier.SHA256 != c.SHA256 { // it may not have arrived yet
			break
		}
		c = earlier
	}
	return c.Author.When()
}

// dateToWrite returns the date for the file that replaces seen with the content of a commit, or zero for the present time.
// The date of a file never goes back, or backup programs would miss the change.
func (f *Folder) dateToWrite(c *storage.Commit, seen *diskFile) time.Time {
	date := f.dateOf(c)
	if date.After(time.Now()) || seen.there && date.UnixNano() <= seen.time {
		return time.Time{}
	}
	return date
}
