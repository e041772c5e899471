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
	text           []byte            // of a page
	file           *page.FileVersion // of a file
	from           []storage.Hash    // the heads that hold this content; in a conflict, one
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
	root, err := f.openRoot()
	if err != nil {
		return // the next scan adds it again
	}
	defer root.Close()
	defer f.pairing.retryClaims()
	defer func() { f.large.end(git, err) }()
	f.notUnfetched(git)
	for step := 0; err == nil && f.ctx.Err() == nil; step++ {
		if step == maxSteps {
			f.jobs.Add(git, quiet)
			return
		}
		var c *compared
		if c, err = f.compare(f.ctx, root, git); err == nil {
			if err := f.checkMarker(root); err != nil {
				f.suspend(err)
				return
			}
			vanished := c.do != accept && c.baseline != nil && c.baseline.known() && !c.disk.there
			if f.isHeld(c) {
				f.notGone(git)
				return
			}
			if c.do == nothing || vanished && !f.wasDeleted(git) {
				f.setUnfit(git, nil)
				return
			}
			err = f.apply(f.ctx, c)
		}
	}
	if left := (*leftError)(nil); errors.As(err, &left) {
		if err = f.takeLeftover(root, left.temp); err == nil {
			err = errChanged
		}
	}
	refused := (*unfitError)(nil)
	switch {
	case f.ctx.Err() != nil:
	case errno.IsInUse(err):
		f.setUnfit(git, errInUse)
		f.jobs.Add(git, failurePause)
	case errors.Is(err, errChanged):
		f.countRetry(git)
		f.jobs.Add(git, 5*quiet)
	case errors.Is(err, errUnfetched): // watchUnfetched adds it again
	case errors.Is(err, errWait):
		f.jobs.Add(git, 5*quiet)
	case errors.Is(err, errLargeWaits):
		f.jobs.Add(git, largePause)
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
}

// errWait: nothing can be done yet, for example because a chunk of a file is missing.
var errWait = errors.New("folder: wait")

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
	s := situation{known: n.known(), there: d.there, live: c.shown.live, conflict: c.shown.conflict, newer: !slices.Equal(n.Heads, c.shown.heads)}
	s.erased = c.erasures.Count(n.Heads) != n.Erased
	s.newer = s.newer || s.erased || n.Doubted
	s.changed = d.there && (!s.known || d.size != n.Size || d.time != n.Time)
	if d.there && (s.changed || s.newer) {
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
		if !s.changed && s.known && !s.newer {
			f.baselines.update(git, c.before, &baseline{
				File: n.File, Heads: n.Heads, Sum: n.Sum, Size: c.disk.size, Time: c.disk.time, Older: n.Older, Erased: n.Erased, checked: true,
			})
		}
	}
	if d.there || !s.known {
		f.notGone(git)
	}
	c.do = s.decide()
	return c, nil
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
		f.noteTakenAway(c)
		err = f.pairing.retire(ctx, c)
	case deletePage:
		err = f.deletePage(ctx, c)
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
