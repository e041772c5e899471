package backup

import (
	"context"
	"os"
	"slices"
	"time"
)

// An erasure outdates all backups, so the next one is written early. The old ones stay as long as they would have:
// they are the only way back from an erasure by a stolen node, which could otherwise displace them all.

// Forget has a backup written without what is erased now. It does not wait for it.
func (s *Schedule) Forget(context.Context) error {
	s.erased.Notify()
	return nil
}

// Before returns the files of the backups that began up to a time, the oldest first. It does not touch the directory.
func (s *Schedule) Before(t time.Time) (files []string) {
	for _, e := range s.Status().All {
		if !e.Time.After(t) {
			files = append(files, s.file(e))
		}
	}
	return files
}

// erasedAt ignores a time that a wrong clock has left, which would make every backup outdated.
func (s *Schedule) erasedAt() time.Time {
	if s.cfg.ErasedAt == nil || s.cfg.ErasedAt().After(time.Now()) {
		return time.Time{}
	}
	return s.cfg.ErasedAt()
}

// dueAfter returns when the backup after one is to begin.
func (s *Schedule) dueAfter(last Entry) time.Time {
	if erased := s.erasedAt(); !last.Time.IsZero() && !last.Time.After(erased) {
		return erased.Truncate(time.Second).Add(time.Second)
	}
	return last.Time.Add(s.cfg.Every)
}

// endsEarly reports whether the newest of some backups was written for an erasure.
func (s *Schedule) endsEarly(all []Entry) bool {
	if len(all) < 2 {
		return false
	}
	before, last := all[len(all)-2].Time, all[len(all)-1].Time
	return last.Sub(before) < s.cfg.Every && !before.After(s.erasedAt())
}

// dropEarly removes an early backup that the newest has followed.
func (s *Schedule) dropEarly(all []Entry) ([]Entry, error) {
	last := len(all) - 1
	if !s.endsEarly(all[:last]) || !s.endsEarly(all) || all[last].Incomplete && !all[last-1].Incomplete {
		return all, nil
	}
	if err := os.Remove(s.file(all[last-1])); err != nil {
		return all, err
	}
	return slices.Delete(slices.Clone(all), last-1, last), nil
}
