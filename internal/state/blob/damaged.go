package blob

import (
	"errors"
	"os"
	"path/filepath"
)

// A damaged blob waits in Config.DamagedDir until an intact copy replaces it. If it was the only one, most of it
// may still be of use.

var errDamaged = errors.New("it is damaged")

func (s *Store) damagedPath(id ID) string { return filepath.Join(s.cfg.DamagedDir, string(id)) }

func (s *Store) setAside(id ID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.Wake()
	path := s.find(id)
	if path == "" {
		return nil
	}
	s.forget(id)
	if os.MkdirAll(s.cfg.DamagedDir, 0o700) == nil && move(path, s.damagedPath(id)) == nil {
		return nil
	}
	return os.Remove(path) // it must not count as a copy
}

func (s *Store) isDamaged(id ID) bool {
	_, err := os.Stat(s.damagedPath(id))
	return err == nil
}

func (s *Store) damaged() (ids []ID) {
	entries, _ := os.ReadDir(s.cfg.DamagedDir) // it appears with the first
	for _, entry := range entries {
		if id := ID(entry.Name()); id.Valid() {
			ids = append(ids, id)
		}
	}
	return ids
}

// replaced notes that an intact copy has arrived.
func (s *Store) replaced(id ID) {
	if os.Remove(s.damagedPath(id)) == nil {
		s.restored.Add(1)
	}
}
