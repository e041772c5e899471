// Package diskuse tells doctor and the metrics what takes a node's space. Counting reads the whole history, so it happens
// in the background and only after somebody has asked. Whoever asks gets the last result.
package diskuse

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/census"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/metrics"
)

const (
	// patience is how long a caller waits for a new count. A small wiki is counted by then.
	patience = 100 * time.Millisecond
	// scrapeEvery is the age from which a scrape has a count renewed.
	scrapeEvery = 10 * time.Second
	// restFactor multiplies the time by which a count has outlasted that patience, and gives the rest before the next.
	restFactor = 100
)

// share is the space of one kind of data.
type share struct {
	kind  string // the label in the metrics; doctor prints it with spaces
	bytes int64
}

// count is the result of one look at the data directory.
type count struct {
	began   time.Time
	shares  []share
	deleted int64 // the bytes of deleted files, which are among the shares
	err     error
}

// Meter is safe for concurrent use. Its owner calls [Meter.Run].
type Meter struct {
	store   *storage.Store
	dir     string
	backups func() (dir string, bytes int64)
	asked   chan struct{}
	counted task.Signal
	last    atomic.Pointer[count]
}

// NewMeter returns a meter for store, whose data directory is dir. backups returns, without waiting, the place and the
// size of the node's scheduled backups, or zeros.
func NewMeter(store *storage.Store, dir string, backups func() (dir string, bytes int64)) *Meter {
	return &Meter{store: store, dir: dir, backups: backups, asked: make(chan struct{}, 1)}
}

// Run counts whenever it was asked to, until ctx ends.
func (m *Meter) Run(ctx context.Context) {
	for {
		task.Wait(ctx, 0, m.asked)
		if ctx.Err() != nil {
			return
		}
		c := m.count(ctx)
		m.last.Store(c)
		m.counted.Notify()
		if took := time.Since(c.began); took > patience {
			task.Sleep(ctx, restFactor*(took-patience))
		}
	}
}

// ask has the space counted again. It does not wait.
func (m *Meter) ask() {
	select {
	case m.asked <- struct{}{}:
	default:
	}
}

// Check has the space counted again, and waits a moment for that, or until ctx ends.
func (m *Meter) Check(ctx context.Context) {
	counted := m.counted.Changed()
	m.ask()
	task.Wait(ctx, patience, counted)
}

func (m *Meter) count(ctx context.Context) *count {
	began := time.Now()
	files, err := census.Take(ctx, m.store)
	if err != nil {
		return &count{began: began, err: err}
	}
	bytes := files.Bytes(m.store.HasChunk)
	shares := []share{
		{"current_files", bytes[census.Current]},
		{"old_revisions", bytes[census.Old]},
		{"deleted_files", bytes[census.Deleted]},
		{"git_pushes", bytes[census.Pushed]},
	}
	folders, err := m.countFolders()
	return &count{began: began, shares: append(shares, folders...), deleted: bytes[census.Deleted], err: err}
}

// countFolders measures the folders of the data directory, except those of files and backups, which have their shares.
func (m *Meter) countFolders() ([]share, error) {
	var database, derived, other int64
	backups, _ := m.backups()
	entries, err := os.ReadDir(m.dir)
	for _, entry := range entries {
		path := filepath.Join(m.dir, entry.Name())
		switch entry.Name() {
		case "chunks":
		case "pebble":
			database += datadir.Size(path)
		case "git", "git.merge", "git.erased", "search", "catalog", "thumbnails", "documents", "runtime":
			derived += datadir.Size(path)
		default:
			if !isSameFolder(path, backups) {
				other += datadir.Size(path)
			}
		}
	}
	return []share{{"database", database}, {"derived_data", derived}, {"other", other}}, err
}

// isSameFolder compares the paths a and b without touching them, because the disk of the backups may hang.
func isSameFolder(a, b string) bool {
	a, errA := filepath.Abs(a)
	b, errB := filepath.Abs(b)
	return errA == nil && errB == nil && a == b
}

// withBackups returns the shares of c, and that of the backups as it is now.
func (m *Meter) withBackups(c *count) []share {
	_, bytes := m.backups()
	return append(slices.Clone(c.shares), share{"backups", bytes})
}

// Findings describes the last count in one line.
func (m *Meter) Findings() []api.Finding {
	f := api.Finding{Level: api.LevelOK, About: "space"}
	switch c := m.last.Load(); {
	case c == nil:
		f.Text = "it is being counted; run doctor again in a moment"
	case c.err != nil:
		f.Level, f.Text = api.LevelNote, fmt.Sprintf("it cannot be counted: %v", c.err)
	default:
		f.Text = m.describe(c)
	}
	return []api.Finding{f}
}

func (m *Meter) describe(c *count) string {
	parts := api.Map(m.withBackups(c), func(s share) string {
		return strings.ReplaceAll(s.kind, "_", " ") + " " + words.Size(uint64(s.bytes))
	})
	text := strings.Join(parts, ", ")
	if age := time.Since(c.began); age > time.Second {
		text += "; counted " + words.Duration(age) + " ago"
	}
	if c.deleted > 0 {
		text += "; to free that of deleted files:  erwik erase deleted --data DIR"
	}
	return text
}

// Samples yields the last count, or nothing if there is none, and asks for the next. It waits a moment only while
// nothing has been counted.
func (m *Meter) Samples(yield func(metrics.Sample)) {
	if last := m.last.Load(); last == nil {
		m.Check(context.Background())
	} else if time.Since(last.began) >= scrapeEvery {
		m.ask()
	}
	c := m.last.Load()
	if c == nil || c.err != nil {
		return
	}
	for _, s := range m.withBackups(c) {
		yield(metrics.Sample{
			Name: "erwik_space_bytes", Help: "Space that a kind of data takes on this node; shared content counts once.",
			Labels: [][2]string{{"kind", s.kind}}, Value: float64(s.bytes),
		})
	}
}

// Bytes has the space counted again as [Meter.Check] does, and returns the last count by the kinds of the metrics. It
// returns nil if there is none.
func (m *Meter) Bytes(ctx context.Context) map[string]int64 {
	m.Check(ctx)
	c := m.last.Load()
	if c == nil || c.err != nil {
		return nil
	}
	byKind := map[string]int64{}
	for _, s := range m.withBackups(c) {
		byKind[s.kind] = s.bytes
	}
	return byKind
}
