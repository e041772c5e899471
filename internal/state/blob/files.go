package blob

import (
	"container/heap"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

// This file keeps the list of the blobs on this disk, so that storing one need not read the folders. Whoever calls
// its unexported methods holds the store's mu, unless they say otherwise.

// file is a blob on this disk.
type file struct {
	id     ID
	dir    string // pinnedDir or cachedDir
	size   int64
	used   time.Time
	digest *digest // nil until this run has seen the blob intact
	at     int     // in the store's cached
}

// byUse is a heap of files, the least recently used first.
type byUse []*file

func (h byUse) Len() int           { return len(h) }
func (h byUse) Less(i, j int) bool { return h[i].used.Before(h[j].used) }

func (h byUse) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].at, h[j].at = i, j
}

func (h *byUse) Push(f any) {
	f.(*file).at = len(*h)
	*h = append(*h, f.(*file))
}

func (h *byUse) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

func (s *Store) add(f *file) {
	s.forget(f.id)
	s.files[f.id] = f
	s.bytes += f.size
	if f.dir == cachedDir {
		heap.Push(&s.cached, f)
	}
	s.unplaced[f.id], s.touched[f.id] = true, true
}

func (s *Store) forget(id ID) {
	f := s.files[id]
	if f == nil {
		return
	}
	delete(s.files, id)
	s.bytes -= f.size
	if f.dir == cachedDir {
		heap.Remove(&s.cached, f.at)
	}
	s.touched[id] = true
}

// note lists a file that was seen in a folder, and returns nil if it is gone.
func (s *Store) note(dir string, id ID) *file {
	if f := s.files[id]; f != nil && f.dir == dir {
		return f
	}
	info, err := os.Stat(s.path(dir, id))
	if err != nil {
		s.forget(id)
		return nil
	}
	s.add(&file{id: id, dir: dir, size: info.Size(), used: info.ModTime()})
	return s.files[id]
}

// find returns the path of a blob, or "", and marks it as used. It believes the disk, and corrects the list.
func (s *Store) find(id ID) string {
	if !id.Valid() {
		return ""
	}
	now := time.Now()
	for _, dir := range []string{pinnedDir, cachedDir} {
		if os.Chtimes(s.path(dir, id), time.Time{}, now) != nil {
			continue
		}
		if f := s.note(dir, id); f != nil {
			f.used = now
			if dir == cachedDir {
				heap.Fix(&s.cached, f.at)
			}
			return s.path(dir, id)
		}
	}
	s.forget(id)
	return ""
}

// scan reads the folders, in which others may have added or removed files.
func (s *Store) scan() error {
	seen := make(map[ID]bool, len(s.files))
	for _, dir := range []string{pinnedDir, cachedDir} {
		entries, err := os.ReadDir(s.path(dir, ""))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, entry := range entries {
			if id := ID(entry.Name()); id.Valid() && !seen[id] {
				seen[id] = s.note(dir, id) != nil
			}
		}
	}
	for id := range s.files {
		if !seen[id] {
			s.forget(id)
		}
	}
	s.scanned = true
	return nil
}

// local scans, and returns the blobs on this disk without verifying them. It takes mu.
func (s *Store) local() ([]ID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.scan()
	return slices.AppendSeq([]ID{}, maps.Keys(s.files)), err
}

// Sweep applies the current pins, and evicts other blobs that have not been used for an hour.
func (s *Store) Sweep() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sweep(0)
}

// sweep also makes room for more bytes, by evicting the least recently used blobs.
func (s *Store) sweep(more int64) error {
	if err := s.updatePins(); err != nil {
		return err
	}
	if !s.scanned {
		if err := s.scan(); err != nil {
			return err
		}
	}
	for id := range s.unplaced {
		if err := s.place(id); err != nil {
			return err
		}
	}
	s.unplaced = map[ID]bool{}
	s.evict(more)
	if more > 0 && s.bytes+more > s.cfg.Limit {
		return fmt.Errorf("%w: it holds at most %d MiB", ErrFull, s.cfg.Limit>>20)
	}
	return nil
}

func (s *Store) folderOf(id ID) string {
	if len(s.pins[id]) > 0 {
		return pinnedDir
	}
	return cachedDir
}

// place moves a blob into the folder that fits its pins.
func (s *Store) place(id ID) error {
	f, to := s.files[id], s.folderOf(id)
	if f == nil || f.dir == to {
		return nil
	}
	if err := os.MkdirAll(s.path(to, ""), 0o700); err != nil {
		return err
	}
	err := move(s.path(f.dir, id), s.path(to, id))
	if err != nil {
		s.scanned = false // the file may be in either folder, or in none
		if errors.Is(err, fs.ErrNotExist) {
			s.forget(id)
			return nil
		}
		return err
	}
	moved := *f
	moved.dir = to
	s.add(&moved)
	return nil
}

func (s *Store) evict(more int64) {
	var stuck []*file
	for len(s.cached) > 0 {
		f := s.cached[0]
		if s.bytes+more <= s.cfg.Limit && time.Since(f.used) <= keepTime {
			break
		}
		s.forget(f.id)
		if err := os.Remove(s.path(cachedDir, f.id)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			stuck = append(stuck, f) // Windows removes no open file
			more += f.size
		}
	}
	for _, f := range stuck {
		s.add(f)
	}
}

// admit moves a complete blob from the folder of incoming ones into the store. It takes mu.
func (s *Store) admit(incoming string, d *digest) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.find(d.id) == "" {
		if err := s.sweep(d.size); err != nil {
			return err
		}
	}
	dir := s.folderOf(d.id)
	if known := s.files[d.id]; known != nil {
		dir = known.dir
	}
	if err := move(incoming, s.path(dir, d.id)); err != nil {
		return err
	}
	s.add(&file{id: d.id, dir: dir, size: d.size, used: time.Now(), digest: d})
	return nil
}

// move renames a file durably.
func move(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return datadir.SyncDir(nil, filepath.Dir(to))
}
