package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/fsnotify/fsnotify"
)

// OpenAs opens a folder with the watch rules of another system. Its top-level files are found in
// any case.
func OpenAs(cfg Config, goos string) (*Folder, error) {
	p := platformOf(goos)
	p.pollEvery, p.descriptors = 20*time.Millisecond, min(p.descriptors, 4)
	p.look = func(root *os.Root, file string) (*diskFile, error) {
		entries, _ := fs.ReadDir(root.FS(), ".")
		for _, e := range entries {
			if strings.EqualFold(e.Name(), file) {
				file = e.Name()
			}
		}
		return look(root, file)
	}
	return openOn(cfg, p)
}

// OpenRefusing opens a folder whose disk refuses names with some characters.
func OpenRefusing(cfg Config, characters string) (*Folder, error) {
	p := platformOf("linux")
	p.accepts = func(_ *os.Root, _, name string) (bool, error) { return !strings.ContainsAny(name, characters), nil }
	return openOn(cfg, p)
}

// OpenRestless opens a folder whose files always seem to be changing.
func OpenRestless(cfg Config) (*Folder, error) {
	p := platformOf("linux")
	p.maxRetries = 2
	p.look = func(*os.Root, string) (*diskFile, error) { return nil, errChanged }
	return openOn(cfg, p)
}

// IgnoreCase overrides what the folder has found out about its file system.
func (f *Folder) IgnoreCase() { f.pairing.caseless.Store(true) }

// UseTimers replaces time.AfterFunc for the delays before files are compared.
func (f *Folder) UseTimers(after func(time.Duration, func()) *time.Timer) {
	f.jobs.mu.Lock()
	defer f.jobs.mu.Unlock()
	f.jobs.after = after
}

// Watched returns the watched directories.
func (f *Folder) Watched() []string { return f.watcher.WatchList() }

func TestEventsNeverBlockTheWatcher(t *testing.T) {
	f := &Folder{cfg: Config{Logger: slog.New(slog.DiscardHandler)}, events: make(chan fsnotify.Event, 2), lost: make(chan struct{}, 1)}
	events := make(chan fsnotify.Event)
	f.done.Go(func() { f.drain(events, nil) })
	for range 100 {
		events <- fsnotify.Event{}
	}
	close(events)
	f.done.Wait()
	if len(f.events) != 2 || len(f.lost) != 1 {
		t.Errorf("%d events and %d scans are pending, want 2 and 1", len(f.events), len(f.lost))
	}
}

// ClosedMarker returns that file for a folder of a closed wiki.
func ClosedMarker() []byte { return marker{ID: "id", Closed: true}.encode() }

func TestDeletionWaitsForNewFiles(t *testing.T) {
	f := &Folder{
		baselines: &baselines{all: map[string]*baseline{"new.md": {}}, fresh: map[string]bool{"new.md": true}}, jobs: newQueue(0, nil),
		claims: &claimer{}, gone: map[string]time.Time{"old.md": {}}, departed: map[string]map[string]bool{},
	}
	defer f.jobs.Close()
	if !f.wasDeleted("old.md") {
		t.Error("a file that is not taken in holds up a deletion")
	}
	f.jobs.Add("new.md", 0)
	if f.wasDeleted("old.md") {
		t.Error("a page is deleted before a new file has looked for its origin")
	}
}

// CheckUnbuffered returns an error while the next save of a file counts as outdated. With isText, it does so while the
// file's earlier texts are remembered.
func (f *Folder) CheckUnbuffered(git string, isText bool) error {
	if n := f.baselines.get(git); n.Outdated || isText && len(n.Older) > 0 {
		return fmt.Errorf("got the baseline %+v, want no older buffer", n)
	}
	return nil
}

// Crash ends all work on the folder, and takes nothing back.
func (f *Folder) Crash() error {
	f.stop()
	err := f.watcher.Close()
	f.jobs.Close()
	f.done.Wait()
	return errors.Join(err, f.baselines.save())
}

func TestMoveWithoutDirectoryIsRepeated(t *testing.T) {
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := root.WriteFile("file", nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for from, to := range map[string]string{"gone/file": "other", "file": "gone/file"} {
		if err := moveNew(root, from, to); !errors.Is(err, errChanged) {
			t.Errorf("from %s to %s: got %v, want %v", from, to, err, errChanged)
		}
	}
}
