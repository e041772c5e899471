package storage

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/storage/datadir"
)

// betweenRenames returns a data directory with one page, at the moment of a repair when
// the old database is away and the new one is not in place.
func betweenRenames(t *testing.T) (*vfs.MemFS, Hash) {
	t.Helper()
	disk := vfs.NewMem()
	s := openTest(t, disk, "e1")
	saved := mustSave(t, s, page("A.md", "text"))[0].Hash
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := disk.Rename("/data/"+databaseName, "/data/"+builtName); err != nil {
		t.Fatal(err)
	}
	writeSmallFile(t, disk, repairName, string(repair{phase: repairBuilt, folder: "0001", reason: "test"}.encode()))
	return disk, saved
}

func writeSmallFile(t *testing.T, disk vfs.FS, name, text string) {
	t.Helper()
	if err := datadir.WriteFile(disk, "/data", name, []byte(text)); err != nil {
		t.Fatal(err)
	}
}

// TestRepairedDatabaseIsKept: damage of another small file must not cost the only
// complete database.
func TestRepairedDatabaseIsKept(t *testing.T) {
	for name, damaged := range map[string]map[string]string{
		"no other damage":        {},
		"damaged repair file":    {repairName: "x"},
		"damaged format file":    {datadir.FormatName: "x"},
		"both files are damaged": {repairName: "x", datadir.FormatName: "x"},
	} {
		t.Run(name, func(t *testing.T) {
			disk, saved := betweenRenames(t)
			for file, text := range damaged {
				writeSmallFile(t, disk, file, text)
			}
			if content, err := openTest(t, disk, "e1").Content(saved); err != nil || string(content) != "text" {
				t.Errorf("got %q, %v", content, err)
			}
		})
	}
}

// TestRepairFileCannotBeRead: if the system lacks a resource, Open fails and changes
// nothing. The next start continues the repair.
func TestRepairFileCannotBeRead(t *testing.T) {
	disk, saved := betweenRenames(t)
	busy := errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpOpen && op.Path == "/data/"+repairName {
			return syscall.EMFILE
		}
		return nil
	}))
	if s, err := Open(Config{Dir: "/data", FS: busy, Name: "e1"}); !errors.Is(err, syscall.EMFILE) {
		t.Errorf("open: %v", err)
		if err == nil {
			s.Close()
		}
	}
	if content, err := openTest(t, disk, "e1").Content(saved); err != nil || string(content) != "text" {
		t.Errorf("got %q, %v", content, err)
	}
}

// TestLongReason: a long reason keeps the repair file readable.
func TestLongReason(t *testing.T) {
	for _, reason := range []string{strings.Repeat("\U000E0001", 3000), strings.Repeat("\xff", 9000), strings.Repeat("a", 9000)} {
		disk := vfs.NewMem()
		if err := datadir.WriteFile(disk, "/", repairName, repair{phase: repairBuilt, folder: "2147483647", reason: reason}.encode()); err != nil {
			t.Fatal(err)
		}
		b, err := datadir.ReadFile(disk, "/"+repairName)
		if r, whole := parseRepair(b); err != nil || !whole || r.phase != repairBuilt {
			t.Errorf("%.10q: %v, %+v", reason, err, r)
		}
	}
}

// TestMissingContent: the text of a commit is missing from the database. A read returns
// an error, not an empty text.
func TestMissingContent(t *testing.T) {
	disk := vfs.NewMem()
	s := openTest(t, disk, "e1")
	made := mustSave(t, s, page("A.md", "text"), page("Empty.md", ""))
	place, err := s.db.readLocation(made[0].Hash)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.db.Delete(pageKey(nil, place.path, partContent, place.arrival), nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = openTest(t, disk, "e1")
	for range 2 {
		if content, err := s.Content(made[0].Hash); !errors.Is(err, ErrCorrupt) {
			t.Errorf("missing text: got %q, %v", content, err)
		}
	}
	if s.Damage().What == "" {
		t.Error("the damage is not reported")
	}
	if content, err := s.Content(made[1].Hash); err != nil || len(content) != 0 {
		t.Errorf("empty text: got %q, %v", content, err)
	}
}

// TestRepairAfterBackup: a table that is written while a snapshot is open has several values for a key.
func TestRepairAfterBackup(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "a")
	first := mustSave(t, s, page("P.md", "one"))[0]
	snapshot := pebbleOf(s.db).NewSnapshot()
	mustSave(t, s, page("P.md", "two", first.Hash))
	noError(t, s.db.Flush())
	noError(t, snapshot.Close())
	noError(t, s.dir.writeRepair(repair{phase: repairWanted}))
	noError(t, s.Close())
	if got := openTest(t, fs, "a").Stats(); got != s.Stats() {
		t.Errorf("the repair has left %+v of %+v", got, s.Stats())
	}
}
