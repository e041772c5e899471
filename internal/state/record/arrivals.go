package record

import (
	"bytes"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
)

// What a table keeps between two uses. Beyond the first limit it reads single records from the store again, and
// beyond the second all of them.
const (
	maxBacklogBytes = 1 << 20
	maxBacklogPaths = 1 << 14
)

// backlog is what has arrived since a table was last used.
type backlog struct {
	all     bool                // all records must be read again
	byPath  map[string][][]byte // new valid versions; nil if the record must be read again
	arrived map[string]Arrived  // of those versions
	bytes   int
}

// arrivals collects the commits of one type. It is safe for concurrent use, and never waits for the store.
type arrivals struct {
	folder  string
	changed chan struct{}

	mu      sync.Mutex
	backlog backlog
}

// add runs inside the store's saves. It takes a batch as a whole, whose last commit may revoke the others.
func (a *arrivals) add(commits []storage.Committed) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range commits {
		switch {
		case c.MembersChanged:
			a.backlog = backlog{all: true}
		case c.Kind == storage.KindRecord && strings.HasPrefix(c.Path, a.folder):
			a.backlog.add(c)
		default:
			continue
		}
		a.announce()
	}
}

func (b *backlog) add(c storage.Committed) {
	if b.all || len(b.byPath) >= maxBacklogPaths {
		*b = backlog{all: true}
		return
	}
	if b.byPath == nil {
		b.byPath, b.arrived = map[string][][]byte{}, map[string]Arrived{}
	}
	earlier, listed := b.byPath[c.Path]
	// Only the store knows whether a hidden commit is revoked, invalid, or just flagged so by an older binary.
	if c.Hidden || listed && earlier == nil || b.bytes+len(c.Content) > maxBacklogBytes {
		b.byPath[c.Path] = nil
		return
	}
	b.byPath[c.Path] = append(earlier, bytes.Clone(c.Content))
	b.arrived[c.Path] = b.arrived[c.Path].with(c.Arrival)
	b.bytes += len(c.Content)
}

func (a *arrivals) outdateAll() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.backlog = backlog{all: true}
	a.announce()
}

func (a *arrivals) announce() {
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

func (a *arrivals) take() backlog {
	a.mu.Lock()
	defer a.mu.Unlock()
	taken := a.backlog
	a.backlog = backlog{}
	return taken
}
