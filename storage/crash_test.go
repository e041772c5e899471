package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/windowsfs"
)

// crashWorld drives one store on a file system that can crash. It records what the store
// acknowledged.
type crashWorld struct {
	t      testing.TB
	mem    *vfs.MemFS
	source *Store // a neighbor that sends commits
	mu     sync.Mutex
	acked  []*Commit
}

func (w *crashWorld) ack(cs ...*Commit) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acked = append(w.acked, cs...)
}

func (w *crashWorld) acknowledged() []*Commit {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.acked[:len(w.acked):len(w.acked)]
}

// run opens the store on fs, saves, receives and closes. It returns the first error.
func (w *crashWorld) run(fs vfs.FS, rng *rand.Rand, steps int) error {
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(fs), Name: "e1"})
	if err != nil {
		return err
	}
	defer s.Close()
	ctx := context.Background()
	if err := s.Admit(ctx, w.source.Node(), "source"); err != nil {
		return err
	}
	for i := range steps {
		path := fmt.Sprintf("P%d.md", rng.IntN(4))
		if rng.IntN(4) == 0 {
			if err := w.runFile(s, rng, i); err != nil {
				return err
			}
			continue
		}
		if rng.IntN(3) == 0 {
			theirs := mustSave(w.t, w.source, page(path, fmt.Sprint("theirs ", i)))
			if _, err := s.Receive(ctx, records(w.t, w.source, s.Vector())); err != nil {
				return err
			}
			w.ack(theirs...)
			continue
		}
		heads, err := s.Heads(path)
		if err != nil {
			return err
		}
		var parents []Hash
		for _, h := range heads {
			parents = append(parents, h.Hash)
		}
		made, err := s.Save(ctx, page(path, fmt.Sprint("ours ", i), parents...), page("other/"+path, fmt.Sprint(i)))
		if err != nil {
			return err
		}
		w.ack(made...)
	}
	return nil
}

// runFile uploads a file and saves or releases it. Or it receives a file and fetches its
// chunk in two parts.
func (w *crashWorld) runFile(s *Store, rng *rand.Rand, i int) error {
	ctx := context.Background()
	data := fmt.Sprint("file ", rng.IntN(6))
	if rng.IntN(2) == 0 {
		u, err := s.Upload(ctx, strings.NewReader(data), MaxFile)
		if err != nil {
			return err
		}
		if rng.IntN(3) > 0 {
			made, err := s.Save(ctx, fileDraft(fmt.Sprintf("f%d.bin", i), u))
			if err != nil {
				return errors.Join(err, u.Release())
			}
			w.ack(made...)
		}
		return u.Release()
	}
	draft := upload(w.t, w.source, fmt.Sprintf("g%d.bin", i), data)
	theirs := mustSave(w.t, w.source, draft)
	if _, err := s.Receive(ctx, records(w.t, w.source, s.Vector())); err != nil {
		return err
	}
	w.ack(theirs...)
	return fetchMissing(s, w.source)
}

// fetchMissing copies missing chunks from another store, in two parts each.
func fetchMissing(s, from *Store) error {
	missing, err := s.MissingChunks(MissingChunk{}, 100)
	for _, m := range missing {
		for at := s.PartSize(m.ID); at < int64(m.Size) && err == nil; at = s.PartSize(m.ID) {
			b := make([]byte, (m.Size+1)/2)
			n, _, err := from.ReadChunkAt(m.ID, at, b)
			if err != nil {
				return err
			}
			if err := s.AddPart(context.Background(), m.ID, at, b[:n]); err != nil {
				return err
			}
		}
		if err = s.FinishPart(m.ID); err != nil {
			return err
		}
	}
	return err
}

// check opens the store after a crash. All acknowledged commits must be there, and
// everything must be consistent.
func (w *crashWorld) check(left vfs.FS, acked []*Commit, when string) {
	w.t.Helper()
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(left), Name: "e1"})
	if err != nil {
		w.t.Fatalf("%s: the store does not open: %v", when, err)
	}
	defer s.Close()
	for _, c := range acked {
		if _, err := s.Record(c.Hash); err != nil {
			w.t.Fatalf("%s: acknowledged commit %s (log %s, sequence %d) is lost: %v", when, c.Hash, c.Log, c.Sequence, err)
		}
		if missing, err := s.RecheckChunks(c.Hash); c.Kind == KindFile && c.Log.Node == s.Node() && (err != nil || missing > 0) {
			w.t.Fatalf("%s: %d chunks of the acknowledged file %s are lost: %v", when, missing, c.Path, err)
		}
	}
	if s.Stats().Regressed {
		w.t.Errorf("%s: a false alarm", when)
	}
	checkWhole(w.t, s, when)
}

// checkWhole computes all totals and indexes again, and compares them.
func checkWhole(t testing.TB, s *Store, when string) {
	t.Helper()
	var digest Digest
	paths, err := s.Paths("", "", 1<<20)
	if err != nil {
		t.Fatalf("%s: %v", when, err)
	}
	for _, p := range paths {
		digest.add(pathSum(p.Path, p.Heads), false)
		for _, h := range p.Heads {
			if _, err := s.Record(h.Hash); err != nil {
				t.Fatalf("%s: head of %s: %v", when, p.Path, err)
			}
		}
	}
	checkFiles(t, s, when)
	st := s.Stats()
	if digest != st.Digest {
		t.Fatalf("%s: digest is not that of the heads", when)
	}
	total := uint64(0)
	for log, sequence := range s.Vector() {
		n := uint64(0)
		if err := s.Range([]Span{{Log: log}}, func(r Record) bool { n++; return r.Sequence == n }); err != nil || n != sequence {
			t.Fatalf("%s: log %s has sequence %d but %d entries: %v", when, log, sequence, n, err)
		}
		total += n
	}
	if total != st.Arrival {
		t.Fatalf("%s: %d log entries, %d arrivals", when, total, st.Arrival)
	}
}

// checkFiles compares the chunks on the disk with commits and with the index.
func checkFiles(t testing.TB, s *Store, when string) {
	t.Helper()
	named, lacking := make(map[ChunkID]bool), make(map[uint64]bool)
	revisions, err := s.Recent(0, 1<<20)
	if err != nil {
		t.Fatalf("%s: %v", when, err)
	}
	for _, r := range revisions {
		if r.Kind != KindFile {
			continue
		}
		text, err := s.Content(r.Hash)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		m, err := format.ParseManifest(text)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		missing := int64(0)
		for i, id := range m.Chunks {
			named[id] = true
			if c, err := s.OpenChunk(id); err == nil {
				c.Close()
			} else {
				missing += int64(m.ChunkSize(i))
			}
		}
		if missing > 0 {
			lacking[r.Arrival] = true
		}
		if got, err := s.MissingBytes(r.Arrival); err != nil || got != missing {
			t.Fatalf("%s: %d bytes of %s are missing, the index has %d: %v", when, missing, r.Path, got, err)
		}
	}
	if got := s.Stats().Incomplete; got != len(lacking) {
		t.Fatalf("%s: %d files are incomplete, the count is %d", when, len(lacking), got)
	}
	for _, dir := range chunkDirs(t, s) {
		names, err := s.fs.List(dir)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		for _, name := range names {
			if id, err := format.ParseChunkID(name); err != nil || !named[id] {
				t.Fatalf("%s: %s/%s belongs to no commit", when, dir, name)
			}
		}
	}
}

// chunkDirs returns the directories with chunks and uploads.
func chunkDirs(t testing.TB, s *Store) (dirs []string) {
	t.Helper()
	names, err := s.fs.List(filepath.Join(s.cfg.Dir, chunksName))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if name != "part" {
			dirs = append(dirs, filepath.Join(s.cfg.Dir, chunksName, name))
		}
	}
	return dirs
}

// TestCrashAtEveryFileOperation crashes before each file operation of open, save,
// receive and close. Each crash loses all unsynced data once, and a part of it once.
func TestCrashAtEveryFileOperation(t *testing.T) {
	w := &crashWorld{t: t, mem: vfs.NewCrashableMem(), source: openTest(t, vfs.NewMem(), "source")}
	type crash struct {
		fs    *vfs.MemFS
		acked []*Commit
		when  string
	}
	var mu sync.Mutex
	var crashes []crash
	rng := rand.New(rand.NewPCG(7, 7))
	inject := errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			when := fmt.Sprintf("before operation %d, %v of %s", len(crashes)/2, op.Kind, op.Path)
			for _, kept := range []int{0, 50} {
				acked := w.acknowledged() // before the clone, which must have all of them
				crashes = append(crashes, crash{w.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: rng}), acked, fmt.Sprintf("%s, %d %% kept", when, kept)})
			}
		}
		return nil
	})
	for range 2 { // the second time the directory exists
		if err := w.run(errorfs.Wrap(cloneable{w.mem, &mu}, inject), rand.New(rand.NewPCG(1, 1)), 12); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range testsize.Sample(t, 20, crashes) {
		w.check(c.fs, c.acked, c.when)
	}
	if len(crashes) < 200 {
		t.Errorf("only %d crash points: does the test still see all operations?", len(crashes))
	}
	t.Logf("%d crashes at %d file operations, %d acknowledged commits", len(crashes), len(crashes)/2, len(w.acked))
}

// cloneable separates operations that lock a MemFS twice from those that clone it,
// because a clone in between would cause a deadlock.
type cloneable struct {
	*vfs.MemFS
	mu *sync.Mutex // held during a clone
}

func (c cloneable) Lock(name string) (io.Closer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.Lock(name)
}

func (c cloneable) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.ReuseForWrite(from, to, category)
}

// TestCrashSeeds crashes at random moments. Each store continues with the files that the
// crash has left. ERWIK_SEED selects one seed, ERWIK_SEEDS the number of seeds.
//
//suite:sim
func TestCrashSeeds(t *testing.T) {
	first := testsize.FirstSeed[uint64](t, 1)
	seeds := uint64(testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 5, 250)))
	if v, err := strconv.ParseUint(os.Getenv("ERWIK_SEED"), 10, 64); err == nil {
		first, seeds = v, 1
	}
	acks, crashes := 0, 0
	for seed := first; seed < first+seeds; seed++ {
		a, c := crashSeed(t, seed)
		acks, crashes = acks+a, crashes+c
		if t.Failed() {
			t.Fatalf("replay: ERWIK_SEED=%d go test -run TestCrashSeeds ./storage", seed)
		}
	}
	t.Logf("%d seeds, %d crashes, %d acknowledged commits, none lost", seeds, crashes, acks)
}

func crashSeed(t *testing.T, seed uint64) (acks, crashes int) {
	rng := rand.New(rand.NewPCG(seed, 0))
	w := &crashWorld{t: t, mem: vfs.NewCrashableMem(), source: openTest(t, vfs.NewMem(), "source")}
	defer w.source.Close()
	for range 2 {
		var left *vfs.MemFS
		var acked []*Commit
		countdown := 20 + rng.IntN(300)
		kept := []int{0, 10, 50, 90, 100}[rng.IntN(5)]
		cloneRNG := rand.New(rand.NewPCG(seed, 1))
		var mu sync.Mutex
		fs := errorfs.Wrap(cloneable{w.mem, &mu}, errorfs.InjectorFunc(func(op errorfs.Op) error {
			mu.Lock()
			defer mu.Unlock()
			if countdown--; countdown == 0 {
				acked = w.acknowledged()
				left = w.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: cloneRNG})
			}
			return nil
		}))
		if err := w.run(fs, rng, 2+rng.IntN(30)); err != nil {
			t.Errorf("seed %d: %v", seed, err)
			return acks, crashes
		}
		if left == nil {
			acked, left = w.acknowledged(), w.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: cloneRNG})
		}
		w.mem = left
		w.acked = acked
		w.check(left, acked, fmt.Sprintf("seed %d, %d %% kept", seed, kept))
		acks, crashes = acks+len(acked), crashes+1
	}
	return acks, crashes
}

// After a failed write, no save is acknowledged.
func TestFailedWritePoisons(t *testing.T) {
	fs := vfs.NewCrashableMem()
	failing := false
	var mu sync.Mutex
	wrapped := errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if failing && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			return errorfs.ErrInjected
		}
		return nil
	}))
	fatal := make(chan error, 8)
	stop := make(chan struct{})
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(wrapped), Fatal: func(err error) { fatal <- err; <-stop }})
	if err != nil {
		t.Fatal(err)
	}
	acked := mustSave(t, s, page("A.md", "one"))[0]
	mu.Lock()
	failing = true
	mu.Unlock()
	outcome := make(chan error, 1)
	go func() {
		_, err := s.Save(context.Background(), page("A.md", "two"))
		outcome <- err
	}()
	select {
	case err := <-outcome:
		if err == nil {
			t.Error("a save whose write failed was acknowledged")
		}
	case err := <-fatal:
		if !errors.Is(err, ErrPoisoned) {
			t.Errorf("fatal: %v", err)
		}
	}
	left := fs.CrashClone(vfs.CrashCloneCfg{})
	again := openTest(t, left, "e1")
	if _, err := again.Record(acked.Hash); err != nil {
		t.Errorf("the save before the failure: %v", err)
	}
}

// TestLostTailRaisesTheAlarm restores an older database under a newer high-water mark.
func TestLostTailRaisesTheAlarm(t *testing.T) {
	fs, peerFS := vfs.NewCrashableMem(), vfs.NewMem()
	s, peer := openTest(t, fs, "e1"), openTest(t, peerFS, "e2")
	peer.Admit(context.Background(), s.Node(), "e1")
	mustSave(t, s, page("A.md", "one"))
	old := fs.CrashClone(vfs.CrashCloneCfg{})
	lost := mustSave(t, s, page("A.md", "two"))[0]
	mustReceive(t, peer, records(t, s, nil))
	m, _ := fs.Open("/data/mark")
	b := make([]byte, 256)
	m.ReadAt(b, 0)
	f, err := old.Create("/data/mark", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	f.Write(b)
	f.Close()
	s = openTest(t, old, "e1")
	if !s.Stats().Regressed {
		t.Fatal("acknowledged saves are missing without an alarm")
	}
	mustSave(t, s, page("B.md", "between"))
	mustSave(t, s, page("B.md", "and again"))
	mustSave(t, s, page("B.md", "once more"))
	s.Close()
	s = openTest(t, old, "e1")
	if !s.Stats().Regressed {
		t.Error("the alarm is forgotten after new saves and a restart")
	}
	mustReceive(t, s, records(t, peer, s.Vector()))
	if _, err := s.Record(lost.Hash); err != nil || s.Stats().Regressed {
		t.Errorf("after pulling back: %v, stats %+v", err, s.Stats())
	}
}
