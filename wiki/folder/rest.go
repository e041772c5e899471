package folder

import (
	"path"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Programs save an attachment in steps: they write it piece by piece, under another name, or after they have moved the old
// one away. The folder waits until the steps are over, so that a save is one revision.

const (
	// restTime is how long an attachment must stay unchanged before it is read. See also largeQuiet.
	restTime = 2 * time.Second
	// savingTime is how long a file that a program has open may be gone before it counts as renamed or deleted.
	savingTime = time.Minute
)

// excelTemp matches the name under which Excel writes a workbook before it renames it.
var excelTemp = lazyregexp.New(`^[0-9A-F]{6,8}$`)

// writes remembers when attachments were last written, by git path. Their times do not tell, since a copy over the
// network may set those first. The zero value is ready, and its methods may be called concurrently.
type writes struct {
	mu   sync.Mutex
	last map[string]time.Time
}

func (w *writes) note(git string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		w.last = map[string]time.Time{}
	}
	w.last[git] = time.Now()
}

// restLeft returns how long the file at a git path has yet to rest.
func (w *writes) restLeft(git string) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	last, found := w.last[git]
	if left := restTime - time.Since(last); found && left > 0 {
		return left
	}
	delete(w.last, git)
	return 0
}

// checkRest returns a *waitError if the changed attachment of c may still be growing, or be about to replace another.
func (f *Folder) checkRest(c *compared) error {
	age := time.Since(time.Unix(0, c.disk.time))
	switch {
	case f.showsErased(c.baseline):
	case age >= 0 && age < restTime:
		return &waitError{restTime - age}
	case age < savingTime && !c.baseline.known() && excelTemp.MatchString(path.Base(c.baseline.File)) && f.claims.hasOpenIn(c.shown.git):
		return &waitError{restTime}
	}
	return nil
}

// goneTime returns how long the file at a git path must be gone before it counts as deleted.
func (f *Folder) goneTime(git string) time.Duration {
	switch {
	case f.claims.isOpen(git):
		return savingTime
	case isPagePath(git):
		return goneWait
	}
	return restTime
}

// checkMoveEnded returns a *waitError if the attachment of c, which was the file old, may be the backup that a program makes
// before it saves. That backup would take the history.
func (f *Folder) checkMoveEnded(c *compared, old filed) error {
	keepsEnding := path.Ext(old.File) == path.Ext(c.baseline.File)
	if c.shown.isPage() || keepsEnding && !f.claims.isOpen(old.git) || path.Dir(old.File) != path.Dir(c.baseline.File) {
		return nil
	}
	if left := f.goneTime(old.git) - time.Since(f.goneSince(old.git)); left > 0 {
		return &waitError{min(left, restTime)}
	}
	return nil
}
