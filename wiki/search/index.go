package search

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	index "github.com/blevesearch/bleve_index_api"
	"golang.org/x/sync/errgroup"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/throttle"
)

// format is the number of the index's format. Change it with the fields, the words or the set of valid names.
const format = "11"

// formatName is the file with that number, so that an index of another format need not be opened.
const formatName = "format"

const (
	// batchPages is how many pages are indexed together.
	batchPages = 1000
	// batchBytes is how much text is indexed together.
	batchBytes = 3 << 20
	// documentWorkers is how many pages of a batch are parsed at once.
	documentWorkers = 2
	// pagesInMemory is how long batches of pages stay in memory.
	pagesInMemory = 3 * time.Second
	// smallFile is in pages. Smaller files of the index are merged first. The default of bleve
	// would merge all files of a small wiki at each save.
	smallFile = 100
	// filesPerTier is how many files of about the same size stay unmerged. A query looks up each term in each file.
	filesPerTier = 4
)

// Index is an index of all pages. Make one with [Open] and Close it. Its methods may be
// called concurrently.
type Index struct {
	// BeforeBatch is called before changes are indexed, and may write a file into the folder. Set it before the first Add.
	BeforeBatch func()
	// Lags reports whether the index is far behind the store. Pages then wait for no query, and queries for no pages.
	// Whoever sets it must pass the whole change feed to Add, because queries wait for that too. It may be nil.
	// Set it before the first Add.
	Lags func() bool

	pages    *page.Service
	markdown *markdown.Renderer
	log      *slog.Logger
	queue    queue
	gists    gists
	clears   chan chan error
	stop     context.CancelFunc
	running  context.Context
	writer   sync.WaitGroup
	starters []page.Change // for a rebuild; they belong to the writer

	core
}

// Open opens the index in a folder, or begins an empty one there. An empty folder name
// keeps the index in memory. Feed it with [Index.Add] from [Index.Position] on.
func Open(dir string, pages *page.Service, renderer *markdown.Renderer, log *slog.Logger) (*Index, error) {
	opened, err := open(dir, log)
	if err != nil {
		return nil, fmt.Errorf("open search index: %w", err)
	}
	x := &Index{pages: pages, markdown: renderer, log: log, core: core{dir: dir, bleve: opened}}
	if x.Position() > pages.Position() {
		x.damage.Store(new(errors.New("it is ahead of the database")))
	}
	x.queue.restart(x.Position())
	x.clears = make(chan chan error)
	x.running, x.stop = context.WithCancel(context.Background())
	x.writer.Go(x.write)
	return x, nil
}

// open opens the index in dir if it is intact and of this format, or else an empty one.
func open(dir string, log *slog.Logger) (index *engine, err error) {
	if dir == "" {
		return create(dir, pagesInMemory)
	}
	index, damage := openSealed(dir, pagesInMemory, log)
	if damage != nil {
		err = setAside(dir, damage, log)
	}
	if err != nil || index != nil {
		return index, err
	}
	return create(dir, pagesInMemory)
}

// openSealed opens the index in dir. It returns nil if there is none of this format that was closed and is intact.
func openSealed(dir string, persistWait time.Duration, log *slog.Logger) (index *engine, damage error) {
	damage = guarded(func() error {
		if sealed, err := unseal(dir); err != nil || !sealed {
			return err
		}
		found, err := os.ReadFile(filepath.Join(dir, formatName))
		if err != nil || string(found) != format { // formats up to 7 lack the file
			return nil
		}
		old, err := openEngine(dir, persistWait)
		if err != nil { // no damage: its files are as bleve has left them
			log.Debug("the search index is incomplete", "err", err)
			return nil
		}
		index = old
		return nil
	})
	return index, damage
}

// create replaces dir by an empty index.
func create(dir string, persistWait time.Duration) (*engine, error) {
	if dir == "" {
		return openEngine(dir, persistWait)
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(filepath.Dir(dir), 0o700)); err != nil {
		return nil, err
	}
	index, err := openEngine(dir, persistWait)
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, formatName), []byte(format), 0o600); err != nil {
		return nil, errors.Join(err, index.Close())
	}
	return index, nil
}

// Position returns the position in the change feed up to which all changes are indexed.
func (x *Index) Position() uint64 {
	var value []byte
	err := x.use(func(index *engine) (err error) {
		value, err = index.internal("position")
		return err
	})
	if err != nil || len(value) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(value)
}

// Add indexes a page that has changed: before the next query, and within a minute. It waits while many others do.
// A change without a position is a starter page. One without a page only says how far the feed has come.
func (x *Index) Add(c page.Change) {
	for lags := c.Page != nil && x.lags(); ; {
		news := x.queue.news.Changed()
		if x.queue.add(c, lags) {
			return
		}
		select {
		case <-news:
		case <-x.running.Done():
			return
		}
	}
}

// Close ends the indexing. Changes that are not indexed yet come again after the next
// start.
func (x *Index) Close() error {
	x.stop()
	x.writer.Wait()
	return x.close()
}

// write indexes the changes in batches, until Close.
func (x *Index) write() {
	for x.running.Err() == nil {
		damaged, news := x.damaged.Changed(), x.queue.news.Changed()
		if damage := x.damage.Load(); damage != nil {
			x.rebuild(*damage)
		}
		select {
		case <-x.queue.whenDue():
			x.writeBatch()
		case done := <-x.clears:
			done <- x.clear()
		case <-news:
		case <-damaged:
		case <-x.running.Done():
		}
	}
}

// batch collects changes. Of several changes of a page, only the last one counts.
type batch struct {
	pages    map[page.Name]page.Change
	starters []page.Change
	size     int    // of the texts
	last     uint64 // position in the change feed
}

func newBatch() *batch { return &batch{pages: make(map[page.Name]page.Change)} }

func (b *batch) add(c page.Change) {
	b.size += len(c.Text) - textOf(b.pages[c.Name])
	b.pages[c.Name], b.last = c, max(b.last, c.Position)
	if c.Position == 0 {
		b.starters = append(b.starters, c)
	}
}

func (b *batch) isFew() bool { return len(b.pages) < fewPages && b.size < fewBytes }

func (b *batch) isFull() bool { return len(b.pages) >= batchPages || b.size >= batchBytes }

// writeBatch indexes the changes that wait.
func (x *Index) writeBatch() {
	b, done := x.queue.take()
	x.starters = append(x.starters, b.starters...)
	if x.BeforeBatch != nil {
		x.BeforeBatch()
	}
	step := throttle.Begin(x.pages.Position)
	err := x.use(func(index *engine) error { return x.apply(index, b) })
	if err != nil && x.running.Err() == nil { // later batches would move the position past these pages
		x.damage.CompareAndSwap(nil, &err)
	}
	done()
	if !x.lags() { // those that are left have come too late
		x.gists.drop()
	}
	step.Yield(x.running, x.IsAwaited)
}

// apply writes a batch to an index, as one segment. Most work on a segment is for each of its terms, so halves would
// cost much more, to make and to merge.
func (x *Index) apply(to *engine, b *batch) error {
	changes := slices.DeleteFunc(slices.Collect(maps.Values(b.pages)), func(c page.Change) bool { return c.File })
	documents, err := x.documentsOf(changes)
	if err != nil {
		return err
	}
	update := index.NewBatch()
	for i, c := range changes {
		if c.Live {
			update.Update(documents[i])
		} else {
			update.Delete(string(c.Name))
		}
	}
	if b.last > 0 {
		update.SetInternal([]byte("position"), binary.BigEndian.AppendUint64(nil, b.last))
	}
	return to.Batch(update)
}

// textOf returns the length of a page's text.
func textOf(c page.Change) int {
	if c.Page == nil {
		return 0
	}
	return len(c.Text)
}

// documentsOf returns a document for each live page, and nil for the others.
func (x *Index) documentsOf(changes []page.Change) ([]index.Document, error) {
	documents := make([]index.Document, len(changes))
	var workers errgroup.Group
	workers.SetLimit(documentWorkers)
	for i, c := range changes {
		build := func() error {
			g, text, err := x.parse(c.Page)
			if err == nil {
				documents[i] = newDocument(c.Page, g, text)
			}
			return err
		}
		if c.Live && x.running.Err() == nil {
			workers.Go(func() error { return guarded(build) })
		}
	}
	return documents, cmp.Or(workers.Wait(), x.running.Err())
}
