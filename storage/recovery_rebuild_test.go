package storage

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/windowsfs"
)

// TestCrashInRepair crashes before each file operation of a repair. The next open
// succeeds, a pull completes the store, and the damaged table is kept.
func TestCrashInRepair(t *testing.T) {
	d := newDamaged(t)
	table := d.files(t)["table"][0]
	mem := vfs.NewCrashableMem()
	if ok, err := vfs.Clone(d.disk, mem, "/data", "/data", vfs.CloneSync); err != nil || !ok {
		t.Fatal(ok, err)
	}
	what := damage(t, mem, table, rand.New(rand.NewPCG(1, 1)))
	for _, dir := range []string{"/", "/data", "/data/pebble", "/data/chunks"} {
		if err := datadir.SyncDir(mem, dir); err != nil {
			t.Fatal(err)
		}
	}
	whole, err := datadir.ReadUpTo(mem, table, 1<<30)
	if err != nil {
		t.Fatal(err)
	}
	if err := datadir.WriteFile(mem, "/data", repairName, repair{phase: repairWanted, reason: what}.encode()); err != nil {
		t.Fatal(err)
	}
	type crash struct {
		fs   *vfs.MemFS
		when string
	}
	var mu sync.Mutex
	var crashes []crash
	rng := rand.New(rand.NewPCG(3, 3))
	operations := 0
	stride := testsize.Pick(t, 37, 1) // each crash copies the whole disk
	inject := errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
			return nil
		}
		if operations%stride == 0 {
			for _, kept := range []int{0, 50} {
				when := fmt.Sprintf("before operation %d, %v of %s, %d %% kept", operations, op.Kind, op.Path, kept)
				crashes = append(crashes, crash{mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: rng}), when})
			}
		}
		operations++
		return nil
	})
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(errorfs.Wrap(cloneable{mem, &mu}, inject)), Name: "e1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if !s.Damage().Repaired {
		t.Error("nothing was repaired")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	for _, c := range crashes {
		d.survives(t, c.fs, c.when, string(whole))
	}
	if operations < 50 {
		t.Errorf("only %d file operations", operations)
	}
	t.Logf("%d crashes at %d file operations", len(crashes), operations)
}

func (d *damaged) survives(t *testing.T, fs *vfs.MemFS, when, table string) {
	t.Helper()
	s, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(fs), Name: "e1"})
	if err != nil {
		t.Fatalf("%s: the store does not open: %v", when, err)
	}
	defer s.Close()
	mustReceive(t, s, records(t, d.peer, s.Vector()))
	missing, unread := d.look(t, s, when)
	if st := s.Stats(); missing+unread > 0 || st.Digest != d.final || s.Damage().Detached > 0 {
		t.Fatalf("%s: %d missing, %d unreadable, %d behind", when, missing, unread, s.Damage().Detached)
	}
	if _, err := fs.Stat("/data/" + repairName); err == nil {
		t.Errorf("%s: a repair is still wanted", when)
	}
	kept, _ := fs.List("/data/damaged")
	for _, folder := range kept {
		found := false
		dirs, _ := fs.List("/data/damaged/" + folder)
		for _, dir := range dirs {
			names, _ := fs.List("/data/damaged/" + folder + "/" + dir)
			for _, name := range names {
				b, err := datadir.ReadUpTo(fs, "/data/damaged/"+folder+"/"+dir+"/"+name, 1<<30)
				found = found || err == nil && string(b) == table
			}
		}
		if found {
			return
		}
	}
	t.Errorf("%s: the damaged table is not kept: %v", when, kept)
}

// A damaged repair file causes a new repair.
func TestUnmarkedRepairNote(t *testing.T) {
	whole := repair{repairBuilt, "0007", "a \"table\"\nis damaged"}
	if got, ok := parseRepair(whole.encode()); got != whole || !ok {
		t.Errorf("got %+v", got)
	}
	for _, text := range []string{"", "erwik repair 1\nbuilt\nx\n\"\"\n", "erwik repair 2\nbuilt\n0001\n\"\"\n"} {
		if got, ok := parseRepair([]byte(text)); got.phase != repairWanted || ok {
			t.Errorf("%q: %+v", text, got)
		}
	}
}

// If the whole database is unreadable, the same node starts with an empty one, and
// neighbors send everything.
func TestNothingLeft(t *testing.T) {
	d := newDamaged(t)
	disk := vfs.NewMem()
	if ok, err := vfs.Clone(d.disk, disk, "/data", "/data"); err != nil || !ok {
		t.Fatal(ok, err)
	}
	if err := disk.RemoveAll("/data/pebble"); err != nil {
		t.Fatal(err)
	}
	s := openTest(t, disk, "e1")
	if !s.Stats().Regressed || !s.Damage().Repaired {
		t.Errorf("no alarm: %+v, %+v", s.Stats(), s.Damage())
	}
	if !s.IsMember(d.peer.Node()) {
		t.Error("who was admitted is forgotten")
	}
	mustReceive(t, s, records(t, d.peer, s.Vector()))
	if missing, unread := d.look(t, s, "all gone"); missing+unread > 0 || s.Stats().Digest != d.final {
		t.Errorf("%d missing, %d unreadable", missing, unread)
	}
}
