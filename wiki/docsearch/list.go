package docsearch

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// contentID is equal for files that give the same text. It is the name of that text on the shelf.
type contentID string

// idOf hashes the whole manifest, because nobody has verified the hash of the file that it states.
func idOf(m *storage.Manifest, format doctext.Format) contentID {
	return contentID(fmt.Sprintf("%.16x-%s-%d", sha256.Sum256(m.Encode()), format, doctext.Version))
}

// document is one version of a file in a format that can be read.
type document struct {
	name    page.FileName
	key     string // in the index
	commit  storage.Hash
	arrival uint64
	author  string
	format  doctext.Format
	content contentID

	obstacle filesearch.State // why its last turn did not settle it; guarded by list.mu
}

// keySeparator follows the path in a key. No path has it.
const keySeparator = "\x00"

func keyOf(path string, commit storage.Hash) string { return path + keySeparator + commit.String() }

// list knows the current documents, and which of them need work. It is safe for concurrent use.
type list struct {
	store *storage.Store
	pages *page.Service
	news  *news

	mu        sync.Mutex
	erasures  string               // their tag at the last refresh
	current   map[string]*document // by path
	unsettled map[*document]bool   // neither in the index, nor known to have no text
	due       map[*document]bool   // those of them that the worker has yet to take
	truncated map[*document]bool   // only a part of their text is searched
	hasLosses bool                 // a document has left since takeLosses
}

// newList returns a list that calls wake when it needs a refresh.
func newList(store *storage.Store, pages *page.Service, wake func()) *list {
	return &list{
		store: store, pages: pages, news: watch(store, wake),
		current: map[string]*document{}, unsettled: map[*document]bool{}, due: map[*document]bool{},
		truncated: map[*document]bool{},
	}
}

func (l *list) close() { l.news.close() }

// refresh applies all that has happened in the store before the call. It returns the tag of the erasures among that.
func (l *list) refresh() (erasures string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	erasures = l.pages.Erasures().Now().Tag
	paths, all := l.news.take()
	if err := l.update(paths, all || erasures != l.erasures); err != nil {
		l.news.doubtAll()
		return "", fmt.Errorf("list the documents: %w", err)
	}
	l.erasures = erasures
	return erasures, nil
}

// update looks again at the files at paths, or at all.
func (l *list) update(paths map[string]bool, all bool) error {
	if all {
		if err := l.addAllPaths(paths); err != nil {
			return err
		}
	}
	for path := range paths {
		now, err := l.load(path)
		if err != nil {
			return err
		}
		l.replace(path, now)
	}
	return nil
}

// addAllPaths adds to paths those of all documents in the list or in the store.
func (l *list) addAllPaths(paths map[string]bool) error {
	for path := range l.current {
		paths[path] = true
	}
	for after := ""; ; {
		files, err := l.store.Files("", after, page.MaxList)
		if err != nil || len(files) == 0 {
			return err
		}
		for _, file := range files {
			after = file.Path
			if isDocument(file.Path) {
				paths[file.Path] = true
			}
		}
	}
}

// load returns the version that readers get of the document at path, or nil if they get none.
func (l *list) load(path string) (*document, error) {
	name, isFile := page.FileOfPath(path)
	if !isFile {
		return nil, nil
	}
	f, err := l.pages.File(name)
	if err != nil || !f.Live {
		return nil, err
	}
	v := f.Shown
	format, _ := doctext.FormatOf(path)
	return &document{
		name: name, key: keyOf(path, v.Hash), commit: v.Hash, arrival: v.Arrival, author: strings.Clone(v.Author.Name),
		format: format, content: idOf(v.Manifest, format),
	}, nil
}

// replace makes now, which may be nil, the document at path.
func (l *list) replace(path string, now *document) {
	old := l.current[path]
	if old != nil && now != nil && old.key == now.key {
		return
	}
	if old != nil {
		delete(l.current, path)
		delete(l.unsettled, old)
		delete(l.due, old)
		delete(l.truncated, old)
		l.hasLosses = true
	}
	if now != nil {
		l.current[path] = now
		l.unsettled[now], l.due[now] = true, true
	}
}

// withKey returns the document with key, or nil if that version is not current.
func (l *list) withKey(key string) *document {
	path, _, _ := strings.Cut(key, keySeparator)
	if d, _ := l.at(path); d != nil && d.key == key {
		return d
	}
	return nil
}

func (l *list) has(d *document) bool { return l.withKey(d.key) == d }

// at returns the document at path, or nil. The state is zero if it is settled.
func (l *list) at(path string) (d *document, state filesearch.State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d = l.current[path]
	if l.unsettled[d] {
		state = d.obstacle
		state.Waiting = true
	}
	return d, state
}

// contents returns those of all documents.
func (l *list) contents() map[contentID]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make(map[contentID]bool, len(l.current))
	for _, d := range l.current {
		all[d.content] = true
	}
	return all
}

// countUnsettled counts the unsettled documents that counts accepts. That function must not call the list.
func (l *list) countUnsettled(counts func(*document) bool) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for d := range l.unsettled {
		if counts(d) {
			n++
		}
	}
	return n
}

// countTruncated is countUnsettled for the settled documents of which only a part is searched.
func (l *list) countTruncated(counts func(*document) bool) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for d := range l.truncated {
		if !l.unsettled[d] && counts(d) {
			n++
		}
	}
	return n
}

func (l *list) hasDue() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.due) > 0
}

// takeDue returns a document that needs work, or nil. It is not returned again before reopen.
func (l *list) takeDue() *document {
	l.mu.Lock()
	defer l.mu.Unlock()
	for d := range l.due {
		delete(l.due, d)
		return d
	}
	return nil
}

// takeLosses reports whether a document has left the list since the last call.
func (l *list) takeLosses() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	had := l.hasLosses
	l.hasLosses = false
	return had
}

// settle notes that d needs no more work, and what reading it has given.
func (l *list) settle(d *document, read summary) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.unsettled, d)
	delete(l.due, d)
	d.obstacle = filesearch.State{}
	if read.Truncated && read.Failure == "" && l.current[d.name.Path()] == d {
		l.truncated[d] = true
	}
}

// hinder notes why d cannot be read now.
func (l *list) hinder(d *document, obstacle filesearch.State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d.obstacle = obstacle
}

// reopen gives d another turn, unless it has left the list.
func (l *list) reopen(d *document) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current[d.name.Path()] == d {
		l.unsettled[d], l.due[d] = true, true
	}
}

// reopenAll gives each document another turn.
func (l *list) reopenAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.current {
		l.unsettled[d], l.due[d] = true, true
	}
}
