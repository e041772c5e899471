package erase

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

const secret = "zq7kfplm2xw9vbnr4tj"

// plainWiki has pages with one head, and no comments, pushes or temporary files. Package node tests with a whole wiki.
type plainWiki struct {
	Wiki
	Git
}

func (plainWiki) View(_ context.Context, g selection.Graph, heads []storage.Hash) (selection.View, error) {
	text, err := g.Content(heads[0])
	return selection.View{Live: true, Text: text}, err
}

func (plainWiki) Prepare(context.Context, []storage.Hash, api.GitErasure) (api.MainRewrite, []storage.Hash, error) {
	return api.MainRewrite{}, nil, nil
}

func (plainWiki) SaveTemporaryFiles(context.Context) error { return nil }

func (plainWiki) Search(context.Context, string) (map[string]bool, uint64) {
	return nil, math.MaxUint64
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// open returns a service with one other part, which keeps its copy as a state.
func open(t *testing.T, fs vfs.FS) *Service {
	store, err := storage.Open(storage.Config{Dir: "/data", FS: fs})
	noError(t, err)
	records, err := ledger.Open(store, slog.New(slog.DiscardHandler))
	noError(t, err)
	t.Cleanup(func() { noError(t, errors.Join(records.Close(), store.Close())) })
	forget := func(context.Context) error { return store.PutState(storage.State{Name: "copy"}) }
	s, err := New(Config{
		Store: store, Ledger: records, Wiki: plainWiki{}, Git: plainWiki{}, Forget: forget,
		Sessions: noSessions{}, Backups: noCopies{}, Mirrors: noCopies{},
	})
	noError(t, err)
	return s
}

// leak returns a selection that has missed the second of two pages.
func leak(t *testing.T, s *Service) *selection.Selection {
	save := func(path string) {
		d := storage.Draft{Kind: storage.KindPage, Path: path, Content: []byte("is " + secret), Author: storage.Ident{Name: "a"}}
		_, err := s.cfg.Store.Save(t.Context(), d)
		noError(t, err)
	}
	save("First.md")
	selected, err := s.selectText(t.Context(), api.EraseRequest{Text: secret})
	noError(t, errors.Join(err, s.cfg.Store.PutState(storage.State{Name: "copy", Value: []byte(secret)})))
	save("Late.md")
	return selected
}

func wantDone(t *testing.T, s *Service) {
	t.Helper()
	noError(t, s.carryOut(t.Context()))
	var all strings.Builder
	noError(t, s.cfg.Store.Scan(t.Context(), nil, func(*storage.Commit) bool { return true }, func(_ storage.Revision, content []byte) error {
		all.Write(content)
		return nil
	}))
	copies, err := s.cfg.Store.ReadState("copy")
	state := s.stateHere(s.cfg.Ledger.All()[0])
	if strings.Contains(all.String(), secret) || strings.Count(all.String(), "is [erased]") != 2 || len(copies) > 0 || state != api.ErasureDone {
		t.Fatalf("%s with %d copies, %v, and the contents %q", state, len(copies), err, &all)
	}
}

func TestCrashAfterEachStep(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var watching atomic.Bool
	crashes := make(chan *vfs.MemFS, 100)
	s := open(t, vfs.WithLogging(disk, func(operation string, _ ...any) {
		if watching.Load() && strings.HasPrefix(operation, "sync-data") {
			crashes <- disk.CrashClone(vfs.CrashCloneCfg{})
		}
	}))
	selected := leak(t, s)
	watching.Store(true)
	_, err := s.record(t.Context(), "admin", selected)
	noError(t, err)
	wantDone(t, s)
	watching.Store(false)
	if len(crashes) < 10 {
		t.Errorf("only %d steps", len(crashes))
	}
	for range len(crashes) {
		after := open(t, <-crashes)
		if len(after.cfg.Ledger.All()) == 0 { // the command has failed, and the admin repeats it
			selected, err := after.selectText(t.Context(), api.EraseRequest{Text: secret})
			noError(t, err)
			_, err = after.record(t.Context(), "admin", selected)
			noError(t, err)
		}
		wantDone(t, after)
	}
}

type fillingDisk struct {
	vfs.FS
	free atomic.Uint64
}

func (d *fillingDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{TotalBytes: 100 << 30, AvailBytes: d.free.Load()}, nil
}

// TestFullDisk: an erasure may use the reserve. Without even that, it hides, says why it stops, and goes on later.
func TestFullDisk(t *testing.T) {
	memnet.Bubble(t, func(t *testing.T) {
		disk := &fillingDisk{FS: vfs.NewMem()}
		leave := func(bytes uint64) {
			disk.free.Store(bytes)
			timing.Pause(time.Minute)
		}
		leave(50 << 30)
		s := open(t, disk)
		store, selected := s.cfg.Store, leak(t, s)
		nearlyFull := store.Disk().Reserve * 3 / 4
		leave(nearlyFull)
		if _, err := s.record(t.Context(), "admin", selected); err != nil || !store.DiskFull() {
			t.Fatalf("on a disk that refuses saves: %v", err)
		}
		leave(0)
		_, hidden := store.Content(selected.Targets[0].Commit)
		if err := s.carryOut(t.Context()); !errors.Is(err, storage.ErrDiskFull) || s.problem() == "" || !errors.Is(hidden, storage.ErrErased) {
			t.Fatalf("on a full disk: %v; readers get %v", err, hidden)
		}
		leave(nearlyFull)
		wantDone(t, s)
	})
}

func TestFailingPartIsAskedAgain(t *testing.T) {
	s := open(t, vfs.NewMem())
	_, err := s.record(t.Context(), "admin", leak(t, s))
	noError(t, err)
	forget := s.cfg.Forget
	s.cfg.Forget = func(context.Context) error { return errors.New("not mounted") }
	if s.carryOut(t.Context()) == nil || s.stateHere(s.cfg.Ledger.All()[0]) != api.ErasureWorking {
		t.Error("the erasure counts as done")
	}
	s.cfg.Forget = forget
	wantDone(t, s)
}

type noSessions struct{}

func (noSessions) Unsaved(func(string) bool) []string { return nil }

func (noSessions) Forget(context.Context) error { return nil }

type noCopies struct {
	Backups
	Mirrors
}

func (noCopies) Existing() []time.Time { return nil }

func (noCopies) Outdated() []string { return nil }

// someCopies has a mirror until it is emptied, and a backup that is dated later than the clock.
type someCopies struct {
	noCopies
	mirrors []string
	backup  time.Time
}

func (c *someCopies) Existing() []time.Time { return []time.Time{c.backup} }

func (c *someCopies) Outdated() []string { return c.mirrors }

func TestCopiesOutsideTheStore(t *testing.T) {
	s := open(t, vfs.NewMem())
	copies := &someCopies{mirrors: []string{"protected"}, backup: time.Now().Add(time.Hour)}
	s.cfg.Backups, s.cfg.Mirrors = copies, copies
	_, err := s.record(t.Context(), "admin", leak(t, s))
	noError(t, errors.Join(err, s.carryOutAndWait(t.Context())))
	e := s.cfg.Ledger.All()[0]
	if s.stateHere(e) != api.ErasureWorking || len(s.awaitedMirrors()) != 1 {
		t.Error("the erasure does not wait for the mirror")
	}
	if !s.cfg.Ledger.Outdates(copies.backup, e) || s.cfg.Ledger.Outdates(time.Now().Add(-time.Hour), e) {
		t.Error("backups are judged by their dates")
	}
	copies.mirrors = nil
	wantDone(t, s)
}
