package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/windowsfs"
	"github.com/erwik/erwik/storage/recovery"
)

const canary = "zq7kfplm2xw9vbnr4tj"

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filesWithCanary also looks into compressed tables.
func filesWithCanary(t testing.TB, fs vfs.FS, name string) (found []string) {
	t.Helper()
	if info, err := fs.Stat(name); err == nil && info.IsDir() {
		children, err := fs.List(name)
		noError(t, err)
		for _, child := range children {
			found = append(found, filesWithCanary(t, fs, path.Join(name, child))...)
		}
		return found
	}
	all, _ := datadir.ReadUpTo(fs, name, 1<<30) // Pebble may have deleted it
	if recovery.IsTable(name) {
		_, _ = recovery.ReadTable(fs, name, func(e recovery.Entry) error {
			all = append(all, e.Value...)
			return nil
		})
	}
	if bytes.Contains(all, []byte(canary)) {
		return []string{name}
	}
	return nil
}

func wantNoCanary(t testing.TB, s *Store) {
	t.Helper()
	if files := filesWithCanary(t, s.fs, s.cfg.Dir); files != nil {
		t.Fatalf("the erased text is in %v", files)
	}
}

// leak saves a page and a file with the canary, and a clean revision of the page.
func leak(t testing.TB, s *Store) []Hash {
	t.Helper()
	saved := mustSave(t, s, page("P.md", strings.Repeat("filler\n", 5000)+canary), upload(t, s, "key.txt", canary))
	mustSave(t, s, page("P.md", "clean", saved[0].Hash))
	return []Hash{saved[0].Hash, saved[1].Hash}
}

func wantErased(t testing.TB, s *Store, commits ...Hash) {
	t.Helper()
	for _, h := range commits {
		c, err := s.Commit(h)
		noError(t, err)
		if _, err := s.Content(h); !errors.Is(err, ErrErased) || !c.Erased || c.Author.Name != format.ErasedMark {
			t.Fatalf("readers get %+v and %v", c, err)
		}
		r, err := s.Record(h)
		noError(t, errors.Join(err, r.Check()))
	}
}

func TestPurgeLeavesNoByte(t *testing.T) {
	sink := func(s *Store) error { return pebbleOf(s.db).Compact(t.Context(), []byte{0}, []byte{0xff}, false) }
	for name, erase := range map[string]func(*Store, []Hash) error{
		"in a log":   func(s *Store, all []Hash) error { return s.Erase(t.Context(), all) },
		"in a table": func(s *Store, all []Hash) error { return errors.Join(sink(s), s.Erase(t.Context(), all)) },
		"in a recycled log": func(s *Store, all []Hash) error {
			return errors.Join(s.db.Flush(), s.db.Flush(), s.db.Flush(), s.Erase(t.Context(), all))
		},
		"in the last level with its deletion": func(s *Store, all []Hash) error {
			snapshot := pebbleOf(s.db).NewSnapshot()
			return errors.Join(s.Erase(t.Context(), all), sink(s), snapshot.Close())
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := openWith(t, Config{Dir: t.TempDir()})
			leaked := leak(t, s)
			noError(t, errors.Join(s.PutState(State{"mail", []byte(canary)}), s.recovery.pool.writeFile()))
			before := s.Stats()
			noError(t, errors.Join(erase(s, leaked), s.PutState(State{Name: "mail"})))
			if filesWithCanary(t, s.fs, path.Join(s.cfg.Dir, databaseName)) == nil {
				t.Fatal("the scanner finds nothing before the purge")
			}
			noError(t, s.Purge(t.Context()))
			wantNoCanary(t, s)
			wantErased(t, s, leaked...)
			if s.Stats() != before {
				t.Errorf("totals %+v, before %+v", s.Stats(), before)
			}
		})
	}
}

func TestPurgeWaitsForBackup(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	leaked := leak(t, s)
	noError(t, s.BackupWith(t.Context(), io.Discard, func(ctx context.Context) (Supplement, error) {
		noError(t, s.Erase(ctx, leaked))
		brief, cancel := context.WithTimeout(ctx, 10*purgePoll)
		defer cancel()
		if s.Purge(brief) == nil {
			t.Error("the purge has ended while a backup holds the text")
		}
		return Supplement{}, nil
	}))
	noError(t, s.Purge(t.Context()))
	wantNoCanary(t, s)
	fs, about := restore(t, backup(t, s), false)
	restored := openTest(t, fs, "a")
	wantErased(t, restored, leaked...)
	wantNoCanary(t, restored)
	if about.Incomplete != 0 {
		t.Errorf("the next backup is %+v", about)
	}
}

func TestEraseKeepsSharedChunks(t *testing.T) {
	a, b, _ := trio(t)
	shared := string(randomBytes(1, MaxChunk))
	files := mustSave(t, a, upload(t, a, "wrong.bin", shared+canary), upload(t, a, "right.bin", shared+"other"))
	mustReceive(t, b, records(t, a, nil)) // without chunks
	for _, s := range []*Store{a, b} {
		noError(t, s.Erase(t.Context(), []Hash{files[0].Hash}))
		noError(t, fetchMissing(s, a))
		if string(readAll(t, s, files[1].Hash)) != shared+"other" || countChunks(t, s) != 2 || s.Stats().Incomplete != 0 {
			t.Errorf("%s has %d chunks, and %+v", s.Name(), countChunks(t, s), s.Stats())
		}
		wantNoCanary(t, s)
	}
}

// longCanary is too long to be downloaded from memory.
func longCanary() string { return canary + strings.Repeat(" ", 100<<10) }

// eraseDuringDownload leaves a chunk that Windows has refused to remove.
func eraseDuringDownload(t *testing.T, s *Store) {
	file := mustSave(t, s, upload(t, s, "wrong.bin", longCanary()))[0].Hash
	download, err := s.OpenChunk(checkedManifest(t, s, file).Chunks[0])
	noError(t, err)
	defer download.Close()
	for _, err := range []error{s.Erase(t.Context(), []Hash{file}), s.Purge(t.Context())} {
		if !errors.Is(err, windowsfs.ErrInUse) {
			t.Errorf("while the chunk is open: %v", err)
		}
	}
}

func TestPurgeRemovesChunkThatWasOpen(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	eraseDuringDownload(t, s)
	noError(t, s.Purge(t.Context()))
	wantNoCanary(t, s)
}

func TestChunkThatWasOpenCanBeUsedAgain(t *testing.T) {
	disk := vfs.NewMem()
	s := openTest(t, disk, "a")
	eraseDuringDownload(t, s)
	again := mustSave(t, s, upload(t, s, "right.bin", longCanary()))[0].Hash
	noError(t, s.Purge(t.Context()))
	noError(t, s.Close())
	if got := readAll(t, openTest(t, disk, "a"), again); string(got) != longCanary() {
		t.Errorf("after a restart, the file has %.100q", got)
	}
}

func TestHideCanBeUndone(t *testing.T) {
	a, b, c := trio(t)
	leaked, admission := leak(t, a)[0], records(t, a, nil)[0].Hash
	calls := 0
	defer a.WatchErased(func() { calls++ })()
	a.Hide(map[Hash]Erasure{leaked: {By: "admin"}, admission: {}})
	wantErased(t, a, leaked)
	recent, err := a.Recent(0, 10)
	if _, other := a.Content(admission); errors.Join(err, other) != nil || len(recent) != 2 {
		t.Errorf("%d recent changes, %v; the admission: %v", len(recent), err, other)
	}
	c.Hide(map[Hash]Erasure{leaked: {Final: true}})
	mustReceive(t, b, records(t, a, nil))
	mustReceive(t, c, records(t, a, nil))
	wantNoCanary(t, c)
	a.Hide(nil)
	for _, s := range []*Store{a, b} {
		if text, err := s.Content(leaked); !bytes.HasSuffix(text, []byte(canary)) || calls != 2 {
			t.Errorf("%s: %v after %d calls", s.Name(), err, calls)
		}
	}
}

func TestFirstCopyWithStubs(t *testing.T) {
	h := newHistory(t, 1500)
	var erased []Hash
	for i, r := range h.records {
		if i%7 == 0 || r.Kind == KindFile {
			erased = append(erased, r.Hash)
		}
	}
	before := h.source.Stats().Digest
	noError(t, h.source.Erase(t.Context(), erased))
	h.records = records(t, h.source, nil)
	s := h.receiver(t, vfs.NewMem())
	mustBulk(t, s, h.deltas(t), len(h.records))
	stubs := func(s *Store) []Hash { return slices.SortedFunc(s.Erased().All(), Hash.Compare) }
	if s.Stats().Digest != before || len(stubs(s)) < 200 || !slices.Equal(stubs(s), stubs(h.source)) {
		t.Errorf("the copy has %+v and %d stubs", s.Stats(), len(stubs(s)))
	}
}

func TestFalseStubsAreRefused(t *testing.T) {
	a, b, _ := trio(t)
	rule, err := (&format.Envelope{Key: "HR", Clock: 1, Value: []byte("{}")}).Encode()
	noError(t, err)
	saved := mustSave(t, a, page("P.md", canary),
		Draft{Kind: KindRecord, Path: format.RecordPath("access.rule", "HR"), Content: rule, Author: Ident{Name: "a"}})
	otherSum, otherTree := stubOf(saved[0]), stubOf(saved[0])
	otherSum.SHA256[0]++
	otherTree.Tree[0]++
	for name, r := range map[string]Record{
		"another sum":  {Commit: otherSum},
		"another tree": {Commit: otherTree},
		"content":      {Commit: stubOf(saved[0]), Content: []byte("forged")},
		"a rule":       {Commit: stubOf(saved[1])},
	} {
		if got, err := b.Receive(t.Context(), []Record{r}); err != nil || got.Refused[RefusedSignature] != 1 {
			t.Errorf("a stub with %s: %+v, %v", name, got, err)
		}
	}
	noError(t, a.Erase(t.Context(), []Hash{saved[1].Hash}))
	if _, err := a.Content(saved[1].Hash); err != nil {
		t.Errorf("the rule: %v", err)
	}
}

func TestRefill(t *testing.T) {
	a, b, _ := trio(t)
	file := leak(t, a)[1]
	manifest, err := a.Content(file)
	noError(t, err)
	mustReceive(t, b, records(t, a, nil))
	noError(t, b.Erase(t.Context(), []Hash{file}))
	if was, err := b.WasErased(KindFile, "key.txt", manifest); !was {
		t.Errorf("the erased file is not recognised: %v", err)
	}
	if err := b.Refill(map[Hash][]byte{file: []byte("forged")}); !errors.Is(err, ErrInvalid) {
		t.Errorf("another content: %v", err)
	}
	noError(t, errors.Join(b.Refill(map[Hash][]byte{file: manifest}), b.Purge(t.Context()), fetchMissing(b, a)))
	if got := readAll(t, b, file); string(got) != canary || b.Erased().Has(file) {
		t.Errorf("the file has %q", got)
	}
}

// TestRepairKeepsStubs: a repair also reads the obsolete files, which have the whole commits.
func TestRepairKeepsStubs(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "a")
	leaked := leak(t, s)
	noError(t, errors.Join(s.db.Flush(), s.Erase(t.Context(), leaked), s.dir.writeRepair(repair{phase: repairWanted}), s.Close()))
	s = openTest(t, fs, "a")
	wantErased(t, s, leaked...)
	if due, err := s.Unpurged(); len(due) != 2 || filesWithCanary(t, fs, "/data/damaged") == nil {
		t.Fatalf("%d purges are due: %v", len(due), err)
	}
	noError(t, s.Purge(t.Context()))
	wantNoCanary(t, s)
}

// TestCrashDuringErasure cuts the power before each sync, rename and removal.
func TestCrashDuringErasure(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var watching atomic.Bool
	crashes := make(chan *vfs.MemFS, 1000)
	s := openTest(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		kinds := []errorfs.OpKind{errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpRename, errorfs.OpRemove}
		if watching.Load() && slices.Contains(kinds, op.Kind) {
			crashes <- disk.CrashClone(vfs.CrashCloneCfg{})
		}
		return nil
	})), "a")
	leaked := leak(t, s)
	finish := func(s *Store) {
		noError(t, s.Erase(t.Context(), leaked))
		due, err := s.Unpurged()
		if noError(t, err); len(due) > 0 {
			noError(t, errors.Join(s.Purge(t.Context()), s.MarkPurged(due), s.PutState(State{Name: "sync"})))
		}
	}
	watching.Store(true)
	finish(s)
	watching.Store(false)
	crashes <- disk.CrashClone(vfs.CrashCloneCfg{})
	for i := range len(crashes) {
		left := openTest(t, <-crashes, fmt.Sprint("crash", i))
		finish(left)
		wantErased(t, left, leaked...)
		wantNoCanary(t, left)
		if left.Stats() != s.Stats() || left.recovery.repaired != nil {
			t.Fatalf("crash %d left %+v", i, left.Stats())
		}
		noError(t, left.Close())
	}
}

func TestGoldenStub(t *testing.T) {
	entry := stubOf(goldenFile().Commit).AppendEntry(nil)
	golden(t, "stub.entry", entry)
	c, err := ParseEntry(entry)
	noError(t, err)
	if err := (Record{Commit: c}).Check(); err != nil || c.Hash != goldenFile().Hash {
		t.Errorf("the stub has the hash %s: %v", c.Hash, err)
	}
}
