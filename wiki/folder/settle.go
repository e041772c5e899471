package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/erased"
)

const (
	// A file is read when it has not changed for this time.
	quiet = 40 * time.Millisecond
	// emptyWait is how long a file must stay empty before its page becomes empty. Some
	// editors empty a file before they write it.
	emptyWait = time.Second
	// maxSteps bounds the actions on one file before others have their turn.
	maxSteps = 5
	// maxRetries is how often in a row a file may change under the sync before that is reported. It takes about 30 s.
	maxRetries = 150
	// failurePause is the time until a comparison that has failed is repeated.
	failurePause = 10 * time.Second
)

// shown is a page or file of the wiki, as readers see it.
type shown struct {
	git            string
	heads          []storage.Hash
	live, conflict bool
	text           []byte              // of a page
	file           *page.FileVersion   // of a file
	versions       []*page.FileVersion // of a file in conflict
	from           []storage.Hash      // the heads that hold this content; in a conflict, one
}

// compared is a file beside its page.
type compared struct {
	root     *os.Root
	before   *baseline // as it was stored
	baseline *baseline // as the comparison needs it
	disk     *diskFile
	shown    *shown
	erasures *erased.State // before the page was read
	do       action
	// isDoubtful says that the file may be a new one, although it has a baseline; see recallTakenAway.
	isDoubtful bool
}

// settle makes a file and its page equal.
func (f *Folder) settle(git string) {
	f.comparing.RLock()
	defer f.comparing.RUnlock()
	if left := f.writes.restLeft(git); left > 0 && !f.holdsErased(git) {
		f.jobs.Add(git, left)
		return
	}
	root, err := f.openRoot()
	if err != nil {
		return // the next scan adds it again
	}
	defer root.Close()
	defer f.pairing.retryClaims()
	f.unfetched.remove(git)
	err = f.removeErasedCopies(root, git)
	for step, isDone := 0, false; err == nil && !isDone && f.ctx.Err() == nil; step++ {
		if step == maxSteps {
			f.jobs.Add(git, quiet)
			break
		}
		isDone, err = f.step(root, git)
	}
	f.large.end(git, f.report(root, git, err))
}

// step compares a file with its page, and takes one action. isDone says that nothing is left to do for now.
func (f *Folder) step(root *os.Root, git string) (isDone bool, err error) {
	c, err := f.compare(f.ctx, root, git)
	if err != nil {
		return false, err
	}
	if err := f.checkMarker(root); err != nil {
		f.suspend(err)
		return true, nil
	}
	if f.isHeld(c) {
		f.notGone(git)
		return true, nil
	}
	isKnown := c.baseline != nil && c.baseline.known()
	switch {
	case c.do == nothing:
		f.setUnfit(git, nil)
		hasSaved, err := f.tendCopies(f.ctx, c)
		return !hasSaved, err
	case c.do != accept && isKnown && !c.disk.there && !f.wasDeleted(git):
		f.setUnfit(git, nil)
		return true, nil
	}
	if err := f.apply(f.ctx, c); err != nil {
		return false, err
	}
	// After the first copy of an attachment, the feed and the watcher report all that another look could find.
	isFirstCopy := !c.shown.isPage() && !isKnown && (c.do == writeOut && !c.shown.conflict || c.do == takeIn && !c.shown.live)
	if isDone = isFirstCopy && f.baselines.get(git).isRead() && len(f.copies.of(git)) == 0; isDone {
		f.setUnfit(git, nil)
	}
	return isDone, nil
}

// report lists the error with which a comparison has ended, or has the comparison repeated. It returns the error that counts.
func (f *Folder) report(root *os.Root, git string, err error) error {
	if left := (*leftError)(nil); errors.As(err, &left) {
		if err = f.takeLeftover(root, left.temp); err == nil {
			err = errChanged
		}
	}
	refused, wait := (*unfitError)(nil), (*waitError)(nil)
	switch {
	case err == nil, f.ctx.Err() != nil:
	case errno.IsInUse(err):
		f.setUnfit(git, errInUse)
		f.jobs.Add(git, failurePause)
	case errors.Is(err, errChanged):
		f.countRetry(git)
		f.baselines.reread(git)
		f.jobs.Add(git, 5*quiet)
	case errors.Is(err, errUnfetched): // chunkArrived adds it again
	case errors.As(err, &wait):
		f.jobs.Add(git, wait.pause)
	case errors.As(err, &refused) && refused.mayPass:
		f.setUnfit(git, err)
		f.jobs.Add(git, failurePause)
	case errors.As(err, &refused), isSecret(err), cannotHold(err):
		f.setUnfit(git, err)
	default:
		f.cfg.Logger.Error("compare a file with its page", "file", git, "err", err)
		f.setFailure(git, err)
		f.jobs.Add(git, failurePause)
	}
	return err
}

// waitError postpones the comparison of a file.
type waitError struct{ pause time.Duration }

func (e *waitError) Error() string { return "folder: wait for " + e.pause.String() }

// errWait: nothing can be done yet, for example because another file is in the way.
var errWait = &waitError{5 * quiet}

// cannotHold reports whether the file system refuses a name or a file for good.
func cannotHold(err error) bool {
	for _, reason := range []error{syscall.ENAMETOOLONG, syscall.ENOTDIR, syscall.EISDIR, syscall.EINVAL, syscall.EILSEQ, fs.ErrPermission, fs.ErrInvalid} {
		if errors.Is(err, reason) {
			return true
		}
	}
	return false
}

// compare reads a file and its page, and decides what to do.
func (f *Folder) compare(ctx context.Context, root *os.Root, git string) (c *compared, err error) {
	c = &compared{root: root, before: f.baselines.get(git), erasures: f.cfg.Pages.Erasures().Now()}
	c.baseline = c.before
	if c.shown, err = f.show(ctx, git); err != nil {
		return nil, err
	}
	f.copies.noteConflict(git, c.shown.conflict)
	if c.baseline == nil {
		file, inside := f.names.file(git)
		if !inside || !c.shown.live {
			f.notGone(git)
			return c, nil
		}
		if ignored(file) {
			return nil, unfit("the folder leaves out files with such a name; rename it in the wiki")
		}
		if other, err := f.names.path(file); err == nil && other != git {
			return nil, unfit("the file of this name belongs to %s; rename it in the wiki", other)
		}
		if v := c.shown.file; v != nil && v.Missing > 0 && !f.preview {
			if err := f.checkFetched(git, v.Manifest); err != nil {
				return nil, err
			}
		}
		if err := f.pairing.assignFile(c, file); err != nil {
			return nil, err
		}
	}
	if c.disk, err = f.locate(root, c.baseline.File); err != nil {
		f.notGone(git)
		return nil, err
	}
	if err := f.checkPlace(c); err != nil {
		f.notGone(git)
		return nil, err
	}
	n, d := c.baseline, c.disk
	if d.there || !n.known() {
		f.notGone(git)
	}
	if d.there && !n.known() && !c.shown.live && f.copies.isUntouched(n.File, d.size, d.time) {
		return c, nil
	}
	s := situation{known: n.known(), there: d.there, live: c.shown.live, conflict: c.shown.conflict, newer: !slices.Equal(n.Heads, c.shown.heads)}
	s.erased = c.erasures.Count(n.Heads) != n.Erased
	s.newer = s.newer || s.erased || n.Doubted
	s.changed = d.there && (!s.known || d.size != n.Size || d.time != n.Time)
	if d.there && !s.changed && s.newer && n.checked && !c.shown.isPage() { // it is read again before it is replaced
		d.sum = n.Sum
		s.equal, _ = c.equal() // only a page can fail
	} else if d.there && (s.changed || s.newer) {
		if !c.shown.isPage() && !f.preview {
			if err := f.checkBeforeReading(c, s.changed); err != nil {
				return nil, err
			}
		}
		if c.disk, err = readChecked(root, n.File, c.shown.isPage(), secret.Check); err != nil {
			return nil, err
		}
		s.changed = !s.known || c.disk.sum != n.Sum
		if s.equal, err = c.equal(); err != nil {
			return nil, err
		}
		if s.changed && !n.checked && s.live && !s.equal {
			if old, err := f.findRevision(c); err != nil {
				return nil, err
			} else if old != nil {
				c.baseline = (&baseline{File: n.File}).updated(c.disk, old)
				s.known, s.changed, s.newer = true, false, true
			}
		}
		if !s.changed && n.known() && c.baseline == n && !n.Doubted {
			f.noteUnchanged(c)
		}
	}
	s.isSuperseded = c.isSuperseded()
	s.isVersion = len(c.shown.versions) > 0 && !s.isSuperseded && !s.erased && !n.Doubted
	c.do = s.decide()
	return c, nil
}

// noteUnchanged stores that the file of c has been read, and still has the bytes of its baseline.
func (f *Folder) noteUnchanged(c *compared) {
	next := *c.baseline
	next.Size, next.Time, next.HeldAt, next.checked = c.disk.size, c.disk.time, "", true
	f.noteOpening(c.root, &next)
	if f.baselines.update(c.shown.git, c.before, &next) {
		c.before = &next
	}
	c.baseline = &next
}

// apply carries out the decision, and stores the new baseline.
func (f *Folder) apply(ctx context.Context, c *compared) (err error) {
	git := c.shown.git
	next := (*baseline)(nil)
	switch c.do {
	case accept:
		if c.disk.there {
			next = c.baseline.updated(c.disk, c.shown.heads)
			next.Erased = c.erasures.Count(next.Heads)
		}
	case takeIn:
		next, err = f.takeIn(ctx, c)
		if errors.Is(err, errMayBeErased) {
			f.doubt(c)
		}
	case writeOut:
		next, err = f.writeOut(ctx, c)
	case removeFile:
		if _, err = f.checkLock(c); err == nil {
			f.noteTakenAway(c)
			err = f.pairing.retire(ctx, c)
		}
	case deletePage:
		err = f.deletePage(ctx, c, c.baseline.Heads)
	case giveWay:
		next, err = f.giveWay(ctx, c)
	}
	if err != nil {
		return err
	}
	f.baselines.update(git, c.before, next)
	if c.do != accept {
		f.changed()
	}
	return nil
}
