package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/storage/internal/windowsfs"
)

// history is a store with several logs, forks of pages, deletions and files.
type history struct {
	source  *Store
	records []Record
}

func newHistory(t testing.TB, commits int) *history {
	t.Helper()
	a, b := openTest(t, vfs.NewMem(), "a"), openTest(t, vfs.NewMem(), "b")
	mustAdmit(t, a, b)
	mustAdmit(t, b, a)
	rng := rand.New(rand.NewPCG(5, 5))
	for round := 0; a.LastArrival() < uint64(commits); round++ {
		for _, s := range []*Store{a, b} {
			drafts := []Draft{upload(t, s, fmt.Sprintf("f%d.bin", round%3), fmt.Sprint("file ", round))}
			for _, n := range rng.Perm(90)[:60] {
				drafts = append(drafts, editOf(t, s, fmt.Sprintf("d%d/P%d.md", n%4, n), rng))
			}
			mustSave(t, s, drafts...)
		}
		mustReceive(t, a, records(t, b, a.Vector()))
		mustReceive(t, b, records(t, a, b.Vector()))
	}
	return &history{a, records(t, a, nil)}
}

// editOf adds to a page, empties it or deletes it.
func editOf(t testing.TB, s *Store, path string, rng *rand.Rand) Draft {
	parents := headHashes(t, s, path)
	if len(parents) == 0 {
		return page(path, strings.Repeat(path+" begins\n", 10))
	}
	old, err := s.Content(parents[0])
	if err != nil {
		t.Fatal(err)
	}
	d := page(path, fmt.Sprintf("%s%d\n%s", old[:len(old)/2], rng.Int(), old[len(old)/2:]), parents...)
	switch rng.IntN(30) {
	case 0:
		d.Content = nil
	case 1:
		d.Kind, d.Content = KindDelete, nil
	}
	return d
}

// deltas returns the records as a neighbor sends them.
func (h *history) deltas(t testing.TB) []Delta {
	t.Helper()
	contents := map[Hash][]byte{}
	var all []Delta
	for _, r := range h.records {
		c := *r.Commit
		d := Delta{Commit: &c, Middle: r.Content}
		if len(r.Parents) > 0 {
			d.Base = r.Parents[len(all)%len(r.Parents)]
			base := contents[d.Base]
			for d.Start < len(base) && len(d.Middle) > 0 && base[d.Start] == d.Middle[0] {
				d.Start, d.Middle = d.Start+1, d.Middle[1:]
			}
			for d.Start+d.End < len(base) && len(d.Middle) > 0 && base[len(base)-1-d.End] == d.Middle[len(d.Middle)-1] {
				d.End, d.Middle = d.End+1, d.Middle[:len(d.Middle)-1]
			}
		}
		contents[r.Hash] = r.Content
		all = append(all, d)
	}
	return all
}

// receiver opens a store that has admitted the source.
func (h *history) receiver(t testing.TB, fs vfs.FS) *Store {
	t.Helper()
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(fs), Name: "e1", Bulk: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	mustAdmit(t, s, h.source)
	return s
}

func mustBulk(t testing.TB, s *Store, deltas []Delta, want int) {
	t.Helper()
	if n, err := s.ReceiveBulk(context.Background(), deltas); n != want || err != nil {
		t.Fatalf("stored %d of %d commits in bulk, want %d: %v", n, len(deltas), want, err)
	}
}

func allKeys(t testing.TB, s *Store) map[string]string {
	t.Helper()
	keys := map[string]string{}
	it, err := pebbleOf(s.db).NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		keys[string(it.Key())] = string(it.Value())
	}
	return keys
}

func wantNoTemporaries(t testing.TB, fs vfs.FS, when string) {
	t.Helper()
	if names, err := fs.List("/data/" + incomingName); err == nil {
		t.Fatalf("%s: the tables %v are left", when, names)
	}
	names, err := fs.List("/data/pebble")
	if err != nil || slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, ".dbtmp") }) {
		t.Fatalf("%s: the database has the files %v: %v", when, names, err)
	}
}

// The format is a promise, so both ways must leave the same bytes.
func TestBulkWritesTheKeysOfReceive(t *testing.T) {
	h := newHistory(t, 2400)
	disk := vfs.NewCrashableMem()
	h.receiver(t, disk).Close()
	ordinary := openTest(t, disk.CrashClone(vfs.CrashCloneCfg{}), "e1")
	mustReceive(t, ordinary, h.records)

	s, deltas := h.receiver(t, disk), h.deltas(t)
	var watched []Committed
	s.Watch(func(commits []Committed) { watched = append(watched, commits...) })
	mustBulk(t, s, deltas[:1100], 1100)
	mustBulk(t, s, deltas[1100:], len(deltas)-1100) // its bases are in the database
	if !maps.Equal(allKeys(t, s), allKeys(t, ordinary)) {
		t.Error("the keys differ")
	}
	if s.Stats() != ordinary.Stats() || s.Stats().Digest != h.source.Stats().Digest {
		t.Errorf("stats %+v, want %+v", s.Stats(), ordinary.Stats())
	}
	for i, r := range h.records {
		if c := watched[i]; c.Hash != r.Hash || r.Kind != KindPage && !bytes.Equal(c.Content, r.Content) {
			t.Fatalf("the watcher's commit %d is %s with %q, want %s", i, c.Hash, c.Content, r.Hash)
		}
	}
	checkWhole(t, s, "after the copy")
	wantNoTemporaries(t, disk, "after the copy")
	mustBulk(t, ordinary, deltas, 0)
}

// Logs come from different neighbors, so a commit may wait for a run, and a run for a commit.
func TestBulkAndPendingCommits(t *testing.T) {
	h := newHistory(t, 1100)
	late := openTest(t, vfs.NewMem(), "late")
	mustAdmit(t, late, h.source)
	mustReceive(t, late, h.records)
	mustAdmit(t, h.source, late)
	edit := mustSave(t, late, page("d1/P1.md", "late", headHashes(t, late, "d1/P1.md")...))[0]

	s := h.receiver(t, vfs.NewMem())
	mustAdmit(t, s, late)
	if got := mustReceive(t, s, ownRecords(t, late)); got.Pending != 1 {
		t.Fatalf("before its parents: %+v", got)
	}
	mustBulk(t, s, h.deltas(t), len(h.records))
	if heads := headHashes(t, s, "d1/P1.md"); !slices.Equal(heads, []Hash{edit.Hash}) || s.Stats().Pending != 0 {
		t.Errorf("heads %v and %d pending commits, want %s and none", heads, s.Stats().Pending, edit.Hash)
	}

	mustReceive(t, h.source, ownRecords(t, late))
	mustSave(t, h.source, page("d1/P1.md", "", edit.Hash))
	h.records = slices.DeleteFunc(records(t, h.source, nil), func(r Record) bool { return r.Log.Node == late.Node() })
	deltas := h.deltas(t)
	deltas[len(deltas)-1].Base = Hash{}
	mustBulk(t, h.receiver(t, vfs.NewMem()), deltas, len(deltas)-1)
}

func TestBulkLeavesABanToReceive(t *testing.T) {
	h := newHistory(t, 1100)
	other := h.records[slices.IndexFunc(h.records, func(r Record) bool { return r.Log.Node != h.source.Node() })].Log.Node
	mustBan(t, h.source, other)
	h.records = records(t, h.source, nil)
	mustBulk(t, h.receiver(t, vfs.NewMem()), h.deltas(t), len(h.records)-1)
}

// onTables calls fn before a table of a run is created.
func onTables(fs vfs.FS, fn func() error) vfs.FS {
	return errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpCreate && strings.Contains(op.Path, incomingName) {
			return fn()
		}
		return nil
	}))
}

func TestSavesGoOnDuringBulk(t *testing.T) {
	h := newHistory(t, 1100)
	var s *Store
	var first sync.Once
	var saved []*Commit
	s = h.receiver(t, onTables(vfs.NewMem(), func() (err error) {
		first.Do(func() { saved, err = s.Save(context.Background(), page("d1/P1.md", "meanwhile")) })
		return err
	}))
	mustBulk(t, s, h.deltas(t), len(h.records))
	checkWhole(t, s, "after the copy")
	want := append(headHashes(t, h.source, "d1/P1.md"), saved[0].Hash)
	slices.SortFunc(want, Hash.Compare)
	if heads := headHashes(t, s, "d1/P1.md"); !slices.Equal(heads, want) {
		t.Errorf("heads %v, want %v", heads, want)
	}
	for _, r := range h.records {
		if _, err := s.Record(r.Hash); err != nil {
			t.Fatal(err)
		}
	}
}

func TestBulkGivesWayOnAFullDisk(t *testing.T) {
	h := newHistory(t, 1100)
	for fails := range int32(3) { // a table of pages, and those of the other keys
		var tables atomic.Int32
		disk := vfs.NewMem()
		s := h.receiver(t, onTables(disk, func() error {
			if tables.Add(1) > fails {
				return syscall.ENOSPC
			}
			return nil
		}))
		mustBulk(t, s, h.deltas(t), 0)
		wantNoTemporaries(t, disk, "after the failure")
		if got := mustReceive(t, s, h.records); got.Accepted != len(h.records) {
			t.Errorf("afterwards: %+v", got)
		}
	}
}

// readingGate notes the commits that could be read before the gate saw them.
type readingGate struct {
	s           *Store
	seen, early int
}

func (g *readingGate) BeforeSave(context.Context, []Draft) error { return nil }

func (g *readingGate) BeforeVisible(commits []Committed) {
	for _, c := range commits {
		g.seen++
		_, byHash := g.s.db.readLocation(c.Hash)
		_, byPath := g.s.db.get(pageKey(nil, c.Path, partEntry, c.Arrival))
		if !errors.Is(byHash, ErrNotFound) || !errors.Is(byPath, ErrNotFound) {
			g.early++
		}
	}
}

func TestBulkPassesTheGate(t *testing.T) {
	h := newHistory(t, 1100)
	gate := &readingGate{s: h.receiver(t, vfs.NewMem())}
	gate.s.SetGate(gate)
	mustBulk(t, gate.s, h.deltas(t), len(h.records))
	if gate.seen != len(h.records) || gate.early != 0 {
		t.Errorf("the gate saw %d of %d commits, %d of them too late", gate.seen, len(h.records), gate.early)
	}
}

// wantRepairKeepsSave damages the manifest while a save is only in the write-ahead log. It closes s.
func wantRepairKeepsSave(t *testing.T, s *Store, disk vfs.FS) {
	t.Helper()
	mustSave(t, s, page("Offline.md", "only here"))
	want := s.Stats().Digest
	s.Close()
	about, err := pebble.Peek("/data/pebble", disk)
	if err != nil {
		t.Fatal(err)
	}
	writeSmallFile(t, disk, strings.TrimPrefix(about.ManifestFilename, "/data/"), "damaged")
	s = openTest(t, disk, "e1")
	defer s.Close()
	if s.recovery.repaired == nil || s.Stats().Digest != want {
		t.Errorf("repair %+v, stats %+v", s.recovery.repaired, s.Stats())
	}
}

// An interrupted copy of release 0.4.0 leaves a file from whose number Pebble counts on.
func TestRepairWithHighFileNumbers(t *testing.T) {
	disk := vfs.NewMem()
	openTest(t, disk, "e1").Close()
	writeSmallFile(t, disk, "pebble/temporary.900000000000.dbtmp", "")
	wantRepairKeepsSave(t, openTest(t, disk, "e1"), disk)
}

// A repair reads ingested tables, whose keys have no sequence numbers of their own.
func TestRepairAfterBulk(t *testing.T) {
	h, disk := newHistory(t, 1100), vfs.NewMem()
	s := h.receiver(t, disk)
	mustBulk(t, s, h.deltas(t), len(h.records))
	s.Close()
	about, err := pebble.Peek("/data/pebble", disk)
	if err != nil {
		t.Fatal(err)
	}
	writeSmallFile(t, disk, strings.TrimPrefix(about.ManifestFilename, "/data/"), "damaged")
	s = openTest(t, disk, "e1")
	if s.recovery.repaired == nil || s.Stats().Digest != h.source.Stats().Digest {
		t.Errorf("repair %+v, stats %+v", s.recovery.repaired, s.Stats())
	}
}

func TestSweepIsRange(t *testing.T) {
	h := newHistory(t, 3*firstWindow)
	var spans []Span
	for log := range h.source.Vector() {
		spans = append(spans, Span{Log: log})
	}
	for _, padding := range []int{0, windowBytes / firstWindow / 4} { // with it, most commits are not read ahead
		encode := func(dst []byte, r Record, content func(Hash) ([]byte, bool)) []byte {
			dst = append(r.AppendEntry(append(dst, r.Hash[:]...)), r.Content...)
			for _, parent := range r.Parents {
				base, _ := content(parent)
				dst = append(dst, base...)
			}
			return append(dst, make([]byte, padding)...)
		}
		stored := func(parent Hash) ([]byte, bool) {
			content, err := h.source.Content(parent)
			return content, err == nil
		}
		for _, stop := range []int{10, firstWindow + 10, len(h.records) + 1} {
			n := 0
			err := h.source.Sweep(spans, encode, func(encoded []byte) bool {
				if encoded == nil {
					return true
				}
				if !bytes.Equal(encoded, encode(nil, h.records[n], stored)) {
					t.Fatalf("commit %d differs", n)
				}
				n++
				return n < stop
			})
			if err != nil || n != min(stop, len(h.records)) || h.source.sweeps.Load() != 0 {
				t.Fatalf("%d commits, %d open sweeps: %v", n, h.source.sweeps.Load(), err)
			}
		}
	}
}
