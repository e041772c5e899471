package storage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
)

const (
	maxTableWriters = 4
	// tableBytes is about how many bytes of contents one table has, before they are compressed.
	tableBytes = 16 << 20
	// maxKeptBytes bounds the contents that a run holds for watchers, and those of one page that later deltas need.
	maxKeptBytes = 32 << 20
	// incomingName is the folder of the tables. In Pebble's own, their names would change how it numbers its files.
	incomingName = "incoming"
)

// runTables are the tables of one run.
type runTables struct {
	s      *Store
	run    []pulled
	before uint64 // the arrival before that of the first commit

	kept atomic.Int64 // bytes of contents in run

	mu        sync.Mutex
	paths     []string
	irregular []int // indexes in run
}

// writePages verifies the commits, and writes their entries and contents with the arrivals that follow before.
// If it is overtaken, it still verifies all of them.
func (t *runTables) writePages(ctx context.Context, before uint64) error {
	t.before = before
	writers := min(runtime.GOMAXPROCS(0), maxTableWriters)
	parts := t.split(writers)
	faults := make([]error, len(parts))
	var next atomic.Int64
	var group sync.WaitGroup
	for range writers {
		group.Go(func() {
			w := &pageWriter{tables: t}
			for i := next.Add(1) - 1; i < int64(len(parts)); i = next.Add(1) - 1 {
				faults[i] = w.writeTable(ctx, parts[i])
			}
		})
	}
	group.Wait()
	if err := ctx.Err(); err != nil {
		return err
	}
	if len(t.irregular) > 0 {
		return irregularError{slices.Min(t.irregular)}
	}
	if err := errors.Join(faults...); err != nil {
		return fmt.Errorf("%w: %w", errNoTables, err)
	}
	return nil
}

// split sorts the indexes of the commits by path. Each part is a table, and a list of pages.
func (t *runTables) split(writers int) (parts [][][]int) {
	order, total := make([]int, len(t.run)), 0
	for i := range order {
		order[i] = i
		total += t.weight(i)
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(strings.Compare(t.run[a].Path, t.run[b].Path), a-b) })
	limit := min(tableBytes, total/writers+1)
	size := limit
	for len(order) > 0 {
		if size >= limit {
			parts, size = append(parts, nil), 0
		}
		n := 0
		for ; n < len(order) && t.run[order[n]].Path == t.run[order[0]].Path; n++ {
			size += t.weight(order[n])
		}
		last := len(parts) - 1
		parts[last], order = append(parts[last], order[:n]), order[n:]
	}
	return parts
}

func (t *runTables) weight(i int) int { return t.run[i].Size() + 512 }

// overtaken reports whether another commit has arrived. It may lag, and needs no lock.
func (t *runTables) overtaken() bool { return t.s.pub.arrival.Load() > t.before }

func (t *runTables) refuse(index int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.irregular = append(t.irregular, index)
}

// createTable begins a table. Closing the writer syncs it.
func createTable(t *runTables) (*sstable.Writer, error) {
	dir := filepath.Join(t.s.cfg.Dir, incomingName)
	if err := t.s.fs.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	t.mu.Lock()
	path := filepath.Join(dir, fmt.Sprintf("%d.table", len(t.paths)))
	t.paths = append(t.paths, path)
	t.mu.Unlock()
	f, err := t.s.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	return sstable.NewWriter(objstorageprovider.NewFileWritable(f), tableOptionsOf(t.s.db)), nil
}

// change is what a batch does to a key.
type change struct {
	key, value []byte
	deleted    bool
	order      int
}

// writeBatch writes the last change of each key of a batch. The keys before those of pages need a table of their
// own, because tables must not overlap.
func (t *runTables) writeBatch(batch pebbleBatch) error {
	changes := make([]change, 0, batch.Count())
	for reader := batch.Reader(); ; {
		kind, key, value, ok, err := reader.Next()
		if err != nil {
			return err
		}
		if !ok {
			break
		}
		if kind != pebble.InternalKeyKindSet && kind != pebble.InternalKeyKindDelete {
			return fmt.Errorf("change of kind %v", kind)
		}
		changes = append(changes, change{key, value, kind == pebble.InternalKeyKindDelete, len(changes)})
	}
	slices.SortFunc(changes, func(a, b change) int {
		if order := bytes.Compare(a.key, b.key); order != 0 {
			return order
		}
		return b.order - a.order
	})
	changes = slices.CompactFunc(changes, func(a, b change) bool { return bytes.Equal(a.key, b.key) })
	pages := slices.IndexFunc(changes, func(c change) bool { return c.key[0] > keyPage })
	if err := t.writeChanges(changes[:pages]); err != nil {
		return err
	}
	return t.writeChanges(changes[pages:])
}

func (t *runTables) writeChanges(changes []change) error {
	table, err := createTable(t)
	if err != nil {
		return err
	}
	for _, c := range changes {
		if c.deleted {
			err = table.Delete(c.key)
		} else {
			err = table.Set(c.key, c.value)
		}
		if err != nil {
			break
		}
	}
	return errors.Join(err, table.Close())
}

// pageWriter writes one table after the other.
type pageWriter struct {
	tables     *runTables
	table      *sstable.Writer // nil once the run is overtaken
	buffers    format.Buffers
	key, entry []byte
	spare      [][]byte // for contents
}

func (w *pageWriter) writeTable(ctx context.Context, pages [][]int) (err error) {
	if !w.tables.overtaken() {
		if w.table, err = createTable(w.tables); err != nil {
			return err
		}
	}
	for _, page := range pages {
		if w.table != nil && w.tables.overtaken() {
			w.closeTable() // it will not be used
		}
		err = errors.Join(w.writeEntries(page), w.writeContents(ctx, page))
		if err != nil {
			break
		}
	}
	return errors.Join(err, w.closeTable())
}

func (w *pageWriter) closeTable() error {
	table := w.table
	if w.table = nil; table == nil {
		return nil
	}
	return table.Close()
}

func (w *pageWriter) set(index int, part byte, value []byte) error {
	if w.table == nil || len(value) == 0 {
		return nil
	}
	w.key = pageKey(w.key[:0], w.tables.run[index].Path, part, w.tables.before+1+uint64(index))
	return w.table.Set(w.key, value)
}

func (w *pageWriter) writeEntries(page []int) error {
	for _, i := range page {
		w.entry = w.tables.run[i].AppendEntry(w.entry[:0])
		if err := w.set(i, partEntry, w.entry); err != nil {
			return err
		}
	}
	return nil
}

// writeContents expands, verifies and writes the commits of one page. It ends at an irregular one.
func (w *pageWriter) writeContents(ctx context.Context, page []int) error {
	run := w.tables.run
	if w.table == nil && run[page[len(page)-1]].verified {
		return nil
	}
	bases := newBases(run, page)
	for _, i := range page {
		if err := ctx.Err(); err != nil {
			return err
		}
		content, ok := w.expand(run[i].Delta, bases)
		if !ok || !w.verify(&run[i], content) || bases.size > maxKeptBytes {
			w.tables.refuse(i)
			return nil
		}
		if err := w.set(i, partContent, content); err != nil {
			return err
		}
		if !bases.keep(run[i].Hash, content) {
			w.recycle(content)
		}
	}
	return nil
}

// expand returns the content of a commit, in memory of the writer.
func (w *pageWriter) expand(d Delta, bases *bases) (content []byte, ok bool) {
	if d.Size() > MaxContent {
		return nil, false
	}
	if last := len(w.spare) - 1; last >= 0 {
		content, w.spare = w.spare[last], w.spare[:last]
	}
	content = slices.Grow(content, max(d.Size(), 0))
	if d.Base.IsZero() {
		return d.AppendContent(content, nil)
	}
	base, found, last := bases.take(d.Base)
	if !found {
		stored, err := w.tables.s.Content(d.Base)
		if err != nil {
			return nil, false
		}
		return d.AppendContent(content, stored)
	}
	content, ok = d.AppendContent(content, base)
	if last {
		w.recycle(base)
	}
	return content, ok
}

func (w *pageWriter) recycle(content []byte) {
	if len(w.spare) < 2 {
		w.spare = append(w.spare, content[:0])
	}
}

// verify checks the hash and the signature of a commit, once. It keeps the content, unless that is a valid page's:
// the rules and indexes of the store do not read those again.
func (w *pageWriter) verify(p *pulled, content []byte) bool {
	if p.verified {
		return true
	}
	if (Record{Commit: p.Commit, Content: content}).Rebuild(&w.buffers) != nil {
		return false
	}
	if p.Kind != KindPage || p.CheckContent(content) != nil {
		if w.tables.kept.Add(int64(len(content))) > maxKeptBytes {
			return false
		}
		p.content = bytes.Clone(content)
	}
	p.verified = true
	return true
}

// bases holds the contents of one page for as long as later deltas refer to them.
type bases struct {
	needed   map[Hash]int // by how many deltas
	contents map[Hash][]byte
	size     int
}

func newBases(run []pulled, page []int) *bases {
	b := &bases{needed: make(map[Hash]int), contents: make(map[Hash][]byte)}
	for _, i := range page {
		b.needed[run[i].Base]++
	}
	return b
}

// keep reports whether a later delta needs the content.
func (b *bases) keep(h Hash, content []byte) bool {
	if b.needed[h] == 0 {
		return false
	}
	b.contents[h] = content
	b.size += len(content)
	return true
}

// take returns a content for one delta, and whether that was the last one to need it.
func (b *bases) take(h Hash) (content []byte, found, last bool) {
	content, found = b.contents[h]
	b.needed[h]--
	if !found || b.needed[h] > 0 {
		return content, found, false
	}
	delete(b.contents, h)
	b.size -= len(content)
	return content, true, true
}
