package folder

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

// A large attachment takes seconds to read or write, and each of its versions stays in the history of every node.

const (
	// largeQuiet is how long a large file must stay unchanged before it is read, so that a download or a recording
	// is not saved at each of its pauses.
	largeQuiet = 10 * time.Second
	// growingFrom is the size from which a file that has grown waits as long, since it may be going to be large.
	growingFrom = 4 << 20
	// largeWorkers is how many of the workers may read or write large files. The others stay free for pages.
	largeWorkers = 2
	// largePause is the time until a file that waits for either is looked at again.
	largePause = time.Second
)

// errLargeWaits is errWait for a large file, whose comparison costs more.
var errLargeWaits = &waitError{largePause}

// checkSize returns why an attachment of size bytes may not enter the wiki from this folder, or nil.
func (f *Folder) checkSize(size int64) error {
	if f.cfg.CheckSize == nil {
		if filesize.IsLarge(size) {
			return unfit("it has %d bytes; a file has at most %d", size, filesize.MaxSmall)
		}
		return nil
	}
	if filesize.IsLarge(size) && !diskspace.Fits(f.cfg.Store.Disk(), size) {
		return lacksRoom("node", size)
	}
	err := f.cfg.CheckSize(size)
	if refusal, ok := errors.AsType[*api.Error](err); ok {
		return &unfitError{why: refusal.Detail.String(), advice: refusal.Next.String(), mayPass: true}
	}
	return err
}

// checkBeforeReading returns why the attachment of c is not read now, or nil. changed says whether its size or time
// differs from the baseline.
func (f *Folder) checkBeforeReading(c *compared, changed bool) error {
	if changed {
		if err := f.checkRest(c); err != nil {
			return err
		}
	}
	isLarge := filesize.IsLarge(c.disk.size)
	hasGrown := c.baseline.known() && c.disk.size > max(c.baseline.Size, growingFrom)
	age := time.Since(time.Unix(0, c.disk.time))
	if changed && (isLarge || hasGrown) && age >= 0 && age < largeQuiet {
		return errLargeWaits
	}
	if !isLarge {
		return nil
	}
	mayBeEqual := c.shown.live && c.shown.file.Manifest.Size == c.disk.size
	if changed && !mayBeEqual && f.isUnfit(c.shown.git) { // it was read before, and that showed no rename
		if err := f.checkSize(c.disk.size); err != nil {
			return err
		}
	}
	return f.large.begin(c.shown.git)
}

func (f *Folder) isUnfit(git string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, found := f.unfit[git]
	return found
}

// checkWritable returns why a version of the attachment at a git path cannot be written to the folder yet, or nil.
func (f *Folder) checkWritable(git string, m *storage.Manifest) error {
	if err := f.checkFetched(git, m); err != nil || !filesize.IsLarge(m.Size) {
		return err
	}
	if !diskspace.Fits(datadir.NewSpace(nil, f.cfg.Dir).Usage(), m.Size) { // the node may be on the same disk
		return lacksRoom("folder", m.Size)
	}
	return f.large.begin(git)
}

// lacksRoom returns the error for a file of size bytes that the disk of owner cannot take.
func lacksRoom(owner string, size int64) error {
	why := "the " + owner + "'s disk cannot spare " + words.Size(uint64(size))
	return &unfitError{why: why, advice: "free some space; it is tried again", mayPass: true}
}

// largeWork tracks the large files that are being compared, or are about to be, by git path. Its zero value is ready.
type largeWork struct {
	mu      sync.Mutex
	running []string
	waiting map[string]bool // false for a refused file that is tried again
}

// begin lets a worker read or write the file git until end. It returns errLargeWaits if largeWorkers do that already.
func (w *largeWork) begin(git string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case slices.Contains(w.running, git):
	case len(w.running) < largeWorkers:
		w.running = append(w.running, git)
	default:
		return errLargeWaits
	}
	return nil
}

// end notes that the comparison of git has ended with err.
func (w *largeWork) end(git string, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running = slices.DeleteFunc(w.running, func(other string) bool { return other == git })
	refused, isRefused := errors.AsType[*unfitError](err)
	isRefused = isRefused && refused.mayPass
	if !isRefused && !errors.Is(err, errLargeWaits) {
		delete(w.waiting, git)
		return
	}
	if w.waiting == nil {
		w.waiting = map[string]bool{}
	}
	w.waiting[git] = !isRefused
}

func (w *largeWork) isWaiting(git string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.waiting[git]
}

// refused counts the files that stay in the queue, although waiting alone will not sync them.
func (w *largeWork) refused() (count int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, waits := range w.waiting {
		if !waits {
			count++
		}
	}
	return count
}
