package backup

import (
	"os"
	"slices"
)

// Earlier returns the files that may have what the node has lost: its backups from before the start, the newest first,
// down to the newest complete one. It reads the directory, which the schedule may not have done yet.
func (s *Schedule) Earlier() (files []string, err error) {
	if s.isUnused() {
		return nil, nil
	}
	entries, err := os.ReadDir(s.cfg.Dir)
	for _, entry := range slices.Backward(entries) {
		e, ours := s.entryOf(entry.Name())
		if !ours || !e.Time.Before(s.began) {
			continue
		}
		files = append(files, s.file(e))
		if !e.Incomplete {
			break
		}
	}
	return files, err
}
