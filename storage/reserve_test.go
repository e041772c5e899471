package storage

import (
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/internal/windowsfs"
)

// fillingDisk has 64 MiB, so its reserve is 16 MiB.
type fillingDisk struct {
	vfs.FS
	free      atomic.Uint64
	noTables  atomic.Bool // as under a user's quota, which the free space does not show
	readsOnly atomic.Bool // fails the test if a file is created
	t         *testing.T
}

func (d *fillingDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 64 << 20}, nil
}

func (d *fillingDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if d.readsOnly.Load() {
		d.t.Errorf("%s is created on a full disk", name)
	}
	if d.noTables.Load() && strings.HasSuffix(name, ".sst") {
		return nil, syscall.ENOSPC
	}
	return d.FS.Create(name, category)
}

// onFillingDisk returns the settings of a store that looks at its disk for every write.
func onFillingDisk(t *testing.T) (*fillingDisk, Config) {
	disk := &fillingDisk{FS: vfs.NewMem(), t: t}
	disk.free.Store(60 << 20)
	var seconds atomic.Int64
	clock := func() time.Time { return time.Unix(1_800_000_000+seconds.Add(1), 0) }
	return disk, Config{Dir: "/data", FS: windowsfs.Wrap(disk), Clock: clock, Urgent: []string{"Urgent"}}
}

func openWith(t *testing.T, cfg Config) *Store {
	t.Helper()
	s, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func TestHalfOfTheReserveIsForUrgentAndReceivedCommits(t *testing.T) {
	disk, cfg := onFillingDisk(t)
	s, other := openWith(t, cfg), openTest(t, vfs.NewMem(), "b")
	if err := s.Admit(t.Context(), other.Node(), "b"); err != nil {
		t.Fatal(err)
	}
	receive := func(text string) error {
		r, err := other.Record(mustSave(t, other, page("Theirs.md", text))[0].Hash)
		if err != nil {
			t.Fatal(err)
		}
		_, err = s.Receive(t.Context(), []Record{r})
		return err
	}
	save := func(drafts ...Draft) error {
		_, err := s.Save(t.Context(), drafts...)
		return err
	}
	want := func(what string, err, want error) {
		t.Helper()
		if !errors.Is(err, want) {
			t.Errorf("%s with %d KiB free: %v, want %v", what, disk.free.Load()>>10, err, want)
		}
	}
	wantRefusing := func(want bool) {
		t.Helper()
		if got := s.RefusesCommits(); got != want {
			t.Errorf("with %d KiB free, RefusesCommits is %v", disk.free.Load()>>10, got)
		}
	}

	disk.free.Store(9 << 20)
	want("a save", save(page("Page.md", "x")), ErrDiskFull)
	want("a mixed save", save(page("Urgent.md", "x"), page("Page.md", "x")), ErrDiskFull)
	want("a chunk", s.AddPart(t.Context(), ChunkID{1}, 0, []byte("x")), ErrDiskFull)
	want("an urgent save", save(page("Urgent.md", "x")), nil)
	want("an admission", s.Admit(t.Context(), openTest(t, vfs.NewMem(), "c").Node(), "c"), nil)
	want("a small commit", receive("x"), nil)
	wantRefusing(false)
	want("a large commit", receive(strings.Repeat("x", MaxContent)), ErrDiskFull)
	wantRefusing(true)

	disk.free.Store(12 << 20)
	wantRefusing(false)

	disk.free.Store(8<<20 - 1)
	wantRefusing(true)
	want("an urgent save", save(page("Urgent2.md", "x")), ErrDiskFull)
}

func TestOpenOnFullDiskOnlyReads(t *testing.T) {
	disk, cfg := onFillingDisk(t)
	s := openWith(t, cfg)
	saved := mustSave(t, s, page("Page.md", "only in the log"))[0]
	s.Close()

	disk.free.Store(0)
	disk.readsOnly.Store(true)
	s = openWith(t, cfg)
	if text, err := s.Content(saved.Hash); string(text) != "only in the log" {
		t.Errorf("the page has %q, %v", text, err)
	}
	if readOnly, reopen := s.ReadOnly(); !readOnly || reopen {
		t.Errorf("ReadOnly is %v, %v", readOnly, reopen)
	}

	disk.free.Store(60 << 20)
	_, saveErr := s.Save(t.Context(), page("Urgent.md", "x"))
	for _, err := range []error{saveErr, s.PutState(State{Name: "a", Value: []byte("b")})} {
		if !errors.Is(err, ErrDiskFull) {
			t.Errorf("a write before the next Open: %v", err)
		}
	}
	if _, reopen := s.ReadOnly(); !reopen || s.Failed() != nil {
		t.Errorf("with space again: reopen is %v, failure %v", reopen, s.Failed())
	}
}

func TestOpenDoesNotHangOnHiddenQuota(t *testing.T) {
	disk, cfg := onFillingDisk(t)
	s := openWith(t, cfg)
	mustSave(t, s, page("Page.md", "only in the log"))
	s.Close()

	var fatal error
	cfg.Fatal = func(err error) { // a node exits here
		fatal = err
		disk.noTables.Store(false)
	}
	disk.noTables.Store(true)
	openWith(t, cfg)
	if !errors.Is(fatal, ErrDiskFull) {
		t.Errorf("Fatal got %v", fatal)
	}
}
