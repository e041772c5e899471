package search

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/analysis/analyzer/custom"
	"github.com/blevesearch/bleve/v2/analysis/analyzer/keyword"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/whitespace"
	"github.com/blevesearch/bleve/v2/index/scorch"
	"github.com/blevesearch/bleve/v2/mapping"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// format is the number of the index's format. Change it with the fields, the words or the set of valid names.
const format = "6"

const (
	// batchPages is how many pages are indexed together.
	batchPages = 200
	// batchBytes is how much text is indexed together.
	batchBytes = 4 << 20
	// batchWait is how long a change waits for others, and busyWait the same soon after
	// other changes. Each batch makes a file, which is merged with others later.
	batchWait = 250 * time.Millisecond
	busyWait  = 500 * time.Millisecond
	// persistWait is how long batches stay in memory, so that they reach the disk as one file.
	persistWait = 3 * time.Second
	// smallFile is in pages. Smaller files of the index are merged first. The default of bleve
	// would merge all files of a small wiki at each save.
	smallFile = 100
	// maxText is how much of a page is indexed, in bytes.
	maxText = 1 << 20
)

// Index is an index of all pages. Make one with [Open] and Close it. Its methods may be
// called concurrently.
type Index struct {
	pages    *page.Service
	markdown *markdown.Renderer
	log      *slog.Logger
	bleve    bleve.Index
	changes  chan page.Change
	stop     context.CancelFunc
	running  context.Context
	writer   sync.WaitGroup
}

// Open opens the index in a folder, or begins an empty one there. An empty folder name
// keeps the index in memory. Feed it with [Index.Add] from [Index.Position] on.
func Open(dir string, pages *page.Service, renderer *markdown.Renderer, log *slog.Logger) (*Index, error) {
	opened, err := open(dir)
	if err != nil {
		return nil, fmt.Errorf("open search index: %w", err)
	}
	x := &Index{pages: pages, markdown: renderer, log: log, bleve: opened, changes: make(chan page.Change)}
	x.running, x.stop = context.WithCancel(context.Background())
	x.writer.Go(x.write)
	return x, nil
}

func open(dir string) (bleve.Index, error) {
	if dir == "" {
		return bleve.NewMemOnly(newMapping())
	}
	config := map[string]any{ // the folder is a cache
		"unsafe_batch": true, "bolt_timeout": "5s",
		"scorchPersisterOptions": map[string]any{"PersisterNapTimeMSec": persistWait.Milliseconds()},
		"scorchMergePlanOptions": map[string]any{"FloorSegmentSize": smallFile},
	}
	old, err := bleve.OpenUsing(dir, config)
	if err == nil {
		if found, err := old.GetInternal([]byte("format")); err == nil && string(found) == format {
			return old, nil
		}
		err = old.Close()
	}
	if err != nil && !errors.Is(err, bleve.ErrorIndexPathDoesNotExist) {
		err = fmt.Errorf("the old one is dropped: %w", err)
	}
	if removed := os.RemoveAll(dir); removed != nil {
		return nil, errors.Join(err, removed)
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return nil, err
	}
	index, err := bleve.NewUsing(dir, newMapping(), scorch.Name, scorch.Name, config)
	if err != nil {
		return nil, err
	}
	return index, index.SetInternal([]byte("format"), []byte(format))
}

// discard makes the next start build the index again.
func (x *Index) discard(why error) {
	x.log.Error("the search index is damaged; restart the node to build it again", "err", why)
	if err := x.bleve.SetInternal([]byte("format"), []byte("damaged")); err != nil {
		x.log.Error("mark the search index as damaged", "err", err)
	}
}

// document is a page in the index. Its texts are folded words.
type document struct {
	Name, Title, Text string
	Author            string
	Parts             string // of longer words, see partsOf
	Tags, Folders     []string
}

// newMapping describes the fields of a document.
func newMapping() mapping.IndexMapping {
	m := bleve.NewIndexMapping()
	// The texts are words with spaces between them already. The names are right, so
	// there is no error.
	_ = m.AddCustomAnalyzer("words", map[string]any{"type": custom.Name, "tokenizer": whitespace.Name})
	page := bleve.NewDocumentStaticMapping()
	for name, analyzer := range map[string]string{
		"Name": "words", "Title": "words", "Text": "words", "Author": "words", "Parts": "words", "Tags": keyword.Name, "Folders": keyword.Name,
	} {
		field := bleve.NewTextFieldMapping()
		field.Analyzer, field.Store, field.IncludeInAll, field.DocValues = analyzer, false, false, false
		field.IncludeTermVectors = analyzer == "words" && name != "Parts"
		page.AddFieldMappingsAt(name, field)
	}
	m.DefaultMapping = page
	m.StoreDynamic, m.IndexDynamic, m.DocValuesDynamic = false, false, false
	return m
}

// Position returns the position in the change feed up to which all changes are indexed.
func (x *Index) Position() uint64 {
	value, err := x.bleve.GetInternal([]byte("position"))
	if err != nil || len(value) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(value)
}

// Add indexes a page that has changed, soon afterwards. It waits while many others do.
// A change without a position is a starter page.
func (x *Index) Add(c page.Change) {
	select {
	case x.changes <- c:
	case <-x.running.Done():
	}
}

// Close ends the indexing. Changes that are not indexed yet come again after the next
// start.
func (x *Index) Close() error {
	x.stop()
	x.writer.Wait()
	return x.bleve.Close()
}

// write indexes the changes in batches, until Close.
func (x *Index) write() {
	for wait := batchWait; ; {
		select {
		case c := <-x.changes:
			x.writeBatch(c, wait)
			wait = busyWait
		case <-time.After(busyWait):
			wait = batchWait
		case <-x.running.Done():
			return
		}
	}
}

// writeBatch indexes a change and those that come within a time. Of several changes of a
// page, only the last one counts.
func (x *Index) writeBatch(c page.Change, wait time.Duration) {
	pages, size, last := make(map[page.Name]page.Change), 0, uint64(0)
	for late := time.After(wait); ; {
		size += len(c.Text) - textOf(pages[c.Name])
		pages[c.Name], last = c, max(last, c.Position)
		if len(pages) >= batchPages || size >= batchBytes {
			break
		}
		select {
		case c = <-x.changes:
			continue
		case <-late:
		case <-x.running.Done():
			return
		}
		break
	}
	batch := x.bleve.NewBatch()
	for _, c := range pages {
		x.addTo(batch, c)
	}
	if last > 0 {
		batch.SetInternal([]byte("position"), binary.BigEndian.AppendUint64(nil, last))
	}
	if err := x.bleve.Batch(batch); err != nil {
		x.log.Error("index pages for the search", "err", err)
	}
}

// textOf returns the length of a page's text.
func textOf(c page.Change) int {
	if c.Page == nil {
		return 0
	}
	return len(c.Text)
}

// addTo puts the current state of a page into a batch.
func (x *Index) addTo(batch *bleve.Batch, c page.Change) {
	id := string(c.Name)
	if c.File {
		return
	}
	if !c.Live {
		batch.Delete(id)
		return
	}
	outline, err := x.markdown.Outline(x.running, c.Text)
	if err != nil {
		return // the node stops
	}
	text := outline.Text()
	text = text[:min(len(text), maxText)]
	title := strings.Join(append(outline.Properties.Aliases, outline.Title), "\n")
	d := document{Name: folded(c.Name.Title()), Title: folded(title), Text: folded(text), Parts: partsOf(c.Name.Title(), title, text)}
	if c.Latest != nil {
		d.Author = folded(c.Latest.Author.Name)
	}
	for _, tag := range outline.Tags() {
		for tag != "" { // a page with #team/alpha has #team, too
			d.Tags = append(d.Tags, fold(tag))
			tag = tag[:max(0, strings.LastIndexByte(tag, '/'))]
		}
	}
	for folder := c.Name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		d.Folders = append(d.Folders, strings.ToLower(folder))
	}
	if err := batch.Index(id, d); err != nil {
		x.log.Error("index a page for the search", "page", id, "err", err)
	}
}
