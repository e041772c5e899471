package retain

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/datadir"
)

// The index lists this node's origins, so that one that has vanished differs from one that never was. It lies beside
// the store's folder, which may vanish as a whole. Copies are not in it, because their origins send them again.

const (
	// IndexSuffix turns the name of the store's folder into that of the index.
	IndexSuffix = ".index"
	// indexEvery bounds how far the sequence numbers in it lag after a crash.
	indexEvery = time.Minute
)

type indexEntry struct {
	origin
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// index is what was written last.
type index struct {
	mu      sync.Mutex
	entries []indexEntry
	written time.Time
}

func withChecksum(line []byte) []byte {
	return fmt.Appendf(nil, "%s\n%08x\n", line, crc32.ChecksumIEEE(line))
}

// read leaves the index empty if there is no file.
func (x *index) read(path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	line, _, _ := bytes.Cut(text, []byte("\n"))
	if !bytes.Equal(text, withChecksum(line)) {
		return fmt.Errorf("%s is damaged", path)
	}
	x.written = info.ModTime()
	return json.Unmarshal(line, &x.entries)
}

// unexpired returns the entries whose messages may still be kept.
func (x *index) unexpired() []indexEntry {
	return slices.DeleteFunc(slices.Clone(x.entries), func(e indexEntry) bool {
		return !validID(e.ID) || time.Since(x.written)-indexEvery > e.Age
	})
}

// expectOrigins turns each origin that has vanished into a gap, which is repaired or reported like all damage.
func (s *Store) expectOrigins() {
	if err := s.index.read(s.cfg.Dir + IndexSuffix); err != nil {
		s.cfg.Logger.Warn("it is not known whether kept messages have vanished", "err", err)
	}
	for _, e := range s.index.unexpired() {
		lost, err := journal.Expect(s.path(e.ID, ""), e.First, e.Last)
		if lost && err == nil {
			s.cfg.Logger.Warn("kept messages have vanished; other nodes are asked for a copy", "origin", e.ID, "subject", e.Pattern)
			err = s.describe(e.origin)
		}
		if err != nil {
			s.cfg.Logger.Error("kept messages are unreadable", "folder", s.path(e.ID, ""), "err", err)
			s.unreadable[e.ID] = err
		}
	}
}

// saveIndex writes the index if it lists other origins than there are, or if its numbers have lagged for that long.
func (s *Store) saveIndex(lag time.Duration) {
	x := &s.index
	x.mu.Lock()
	defer x.mu.Unlock()
	var entries []indexEntry
	for _, h := range s.all() {
		if stats := h.Stats(); h.Node == s.cfg.Self && stats.Entries > 0 {
			e := indexEntry{h.origin, stats.Last + 1 - stats.Entries, stats.Last}
			e.Limits = stats.Limits
			entries = append(entries, e)
		}
	}
	sameOrigins := slices.EqualFunc(entries, x.entries, func(a, b indexEntry) bool { return a.ID == b.ID })
	if slices.Equal(entries, x.entries) || sameOrigins && time.Since(x.written).Abs() < lag || s.cfg.DiskFull() {
		return
	}
	line, err := json.Marshal(entries)
	if err == nil {
		err = datadir.WriteFile(nil, filepath.Dir(s.cfg.Dir), filepath.Base(s.cfg.Dir)+IndexSuffix, withChecksum(line))
	}
	if err != nil {
		s.cfg.Logger.Warn("write the index of kept messages", "err", err)
		return
	}
	x.entries, x.written = entries, time.Now()
}
