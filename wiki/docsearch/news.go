package docsearch

import (
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// news collects the paths of documents that may have changed. Unlike the change feed, it reads no page, and knows of a
// save before that is answered. It is safe for concurrent use.
type news struct {
	wake                    func()
	stopCommits, stopErased func()
	uploads                 atomic.Uint64 // counts the commits of all files

	mu    sync.Mutex // saves take it, so nothing slow happens under it
	paths map[string]bool
	all   bool // any document may have changed
}

// watch returns the news of store, which begin with all documents. It calls wake when there are more.
func watch(store *storage.Store, wake func()) *news {
	n := &news{wake: wake, paths: map[string]bool{}, all: true}
	n.stopCommits = store.Watch(n.note)
	n.stopErased = store.WatchErased(wake)
	return n
}

func (n *news) close() {
	n.stopCommits()
	n.stopErased()
}

func isDocument(path string) bool {
	if _, canBeRead := doctext.FormatOf(path); !canBeRead {
		return false
	}
	_, isFile := page.FileOfPath(path)
	return isFile
}

// note runs inside saves.
func (n *news) note(commits []storage.Committed) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i := range commits {
		c := &commits[i]
		if c.Kind == storage.KindFile {
			n.uploads.Add(1)
		}
		if len(c.Moved) > 0 { // a ban, or its end
			n.all = true
		}
		if c.Kind != storage.KindPage && isDocument(c.Path) {
			n.paths[c.Path] = true
		}
	}
	if n.all || len(n.paths) > 0 {
		n.wake()
	}
}

// take returns the news since its last call.
func (n *news) take() (paths map[string]bool, all bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	paths, all = n.paths, n.all
	n.paths, n.all = map[string]bool{}, false
	return paths, all
}

// doubtAll makes up for news that were taken, but not applied.
func (n *news) doubtAll() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all = true
}
