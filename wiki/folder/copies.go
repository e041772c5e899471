package folder

import (
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
)

// conflictedCopy is a file that shows another version of an attachment in conflict. The node has written it.
type conflictedCopy struct {
	Of     string       `json:"of"` // the git path of the attachment
	Commit storage.Hash `json:"commit"`
	Sum    checksum     `json:"sum"`
	Size   int64        `json:"size"`
	// Time is the modification time in nanoseconds. It is 0 until the file is on the disk for certain. Only from then on
	// does its absence mean that somebody has deleted it.
	Time int64 `json:"time"`

	file   string
	goneAt time.Time // when it was first missed
}

// copies holds the conflicted copies of a folder, and which of its files are in conflict. Its methods may be called
// concurrently.
type copies struct {
	mu        sync.Mutex
	stored    *statetable.Table[conflictedCopy] // by the path of the copy
	conflicts map[string]bool                   // by git path; pages too
}

func openCopies(store *storage.Store, prefix string) (*copies, error) {
	stored, err := statetable.Open[conflictedCopy](store, prefix)
	return &copies{stored: stored, conflicts: map[string]bool{}}, err
}

// noteConflict records whether the page or attachment at a git path is in conflict.
func (c *copies) noteConflict(git string, isInConflict bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if isInConflict {
		c.conflicts[git] = true
	} else {
		delete(c.conflicts, git)
	}
}

// inConflict returns the sorted git paths of the pages and attachments in conflict.
func (c *copies) inConflict() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.conflicts))
}

// find returns the copies that fulfil a condition, in the order of their paths.
func (c *copies) find(match func(conflictedCopy) bool) (found []conflictedCopy) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var files []string
	for file, row := range c.stored.Rows {
		if match(row) {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	for _, file := range files {
		row := c.stored.Rows[file]
		row.file = file
		found = append(found, row)
	}
	return found
}

func (c *copies) all() []conflictedCopy { return c.find(func(conflictedCopy) bool { return true }) }

// of returns the copies of the attachment at a git path.
func (c *copies) of(git string) []conflictedCopy {
	return c.find(func(row conflictedCopy) bool { return row.Of == git })
}

// concern reports whether the attachment at a git path was last seen in conflict, or has a copy.
func (c *copies) concern(git string) bool {
	c.mu.Lock()
	isInConflict := c.conflicts[git]
	c.mu.Unlock()
	return isInConflict || len(c.of(git)) > 0
}

// at returns the copy that was written to a path.
func (c *copies) at(file string) (row conflictedCopy, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	row, found = c.stored.Rows[file]
	return row, found
}

// isUntouched reports whether the file at a path is a copy as the node has written it, by its size and time.
func (c *copies) isUntouched(file string, size, modified int64) bool {
	row, found := c.at(file)
	return found && row.Size == size && (row.Time == modified || row.Time == 0)
}

func (c *copies) put(row conflictedCopy) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored.Put(row.file, row)
}

func (c *copies) forget(file string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored.Delete(file)
}

// setGone records since when the copy at a path is missing; zero says that it is there.
func (c *copies) setGone(file string, since time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if row, found := c.stored.Rows[file]; found {
		row.goneAt = since
		c.stored.Rows[file] = row
	}
}

// forgetAbsent forgets the copies that a folder lacks, without taking that for a decision. It returns the git paths of
// their attachments.
func (c *copies) forgetAbsent(root *os.Root) (paths []string, err error) {
	for _, row := range c.all() {
		if _, err := root.Lstat(row.file); err == nil {
			continue
		}
		if err := c.forget(row.file); err != nil {
			return paths, err
		}
		paths = append(paths, row.Of)
	}
	return paths, nil
}
