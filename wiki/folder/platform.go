package folder

import (
	"os"
	"path/filepath"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/erwik/erwik/internal/lib/filesys"
)

const (
	// pollEvery is how often a folder is scanned while some of its directories are not watched.
	pollEvery = 3 * time.Second
	// maxDescriptors is how many file descriptors kqueue may hold for one folder.
	maxDescriptors = 1000
	// maxEvents is how many events wait for the scanner. A full scan replaces further ones.
	maxEvents = 16384
)

// platform holds what differs between operating systems.
type platform struct {
	rootOnly    bool // Windows cannot rename a directory above a watched one
	descriptors int  // the budget where a watch opens every file of its directory; otherwise 0
	pollEvery   time.Duration
	look        func(root *os.Root, file string) (*diskFile, error)
	accepts     func(root *os.Root, prefix, name string) (bool, error)
	maxRetries  int
}

func platformOf(goos string) platform {
	p := platform{pollEvery: pollEvery, look: look, accepts: filesys.Accepts, maxRetries: maxRetries}
	switch goos {
	case "windows":
		p.rootOnly = true
	case "darwin", "dragonfly", "freebsd", "netbsd", "openbsd":
		p.descriptors = maxDescriptors
	}
	return p
}

// watchDir watches a directory, or leaves it to polling where the platform cannot afford that.
func (f *Folder) watchDir(dir string) error {
	name := filepath.Join(f.cfg.Dir, dir)
	if f.platform.rootOnly && dir != "." || !f.reserveDescriptors(name) {
		f.polling = true
		return nil
	}
	err := f.watcher.Add(name)
	f.polling = f.polling || err != nil
	return err
}

// reserveDescriptors reports whether a directory fits the budget. It ends the watch of one that
// has outgrown it.
func (f *Folder) reserveDescriptors(dir string) bool {
	if f.platform.descriptors == 0 {
		return true
	}
	delete(f.descriptors, dir)
	entries, err := os.ReadDir(dir)
	free := f.platform.descriptors
	for _, n := range f.descriptors {
		free -= n
	}
	if err != nil || len(entries) >= free {
		_ = f.watcher.Remove(dir) // it may not be watched
		return false
	}
	f.descriptors[dir] = len(entries) + 1
	return true
}

// drain reads the watcher until it is closed, and never waits for the scanner: on Windows, adding
// a watch blocks while events are unread.
func (f *Folder) drain(events <-chan fsnotify.Event, errs <-chan error) {
	for {
		select {
		case e, open := <-events:
			if !open {
				return
			}
			select {
			case f.events <- e:
				continue
			default:
			}
		case err, open := <-errs:
			if !open {
				return
			}
			f.cfg.Logger.Warn("watch the folder", "err", err)
		}
		select {
		case f.lost <- struct{}{}:
		default:
		}
	}
}
