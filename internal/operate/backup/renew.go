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

// listed returns the backups that the directory had last, also those from the future.
func (s *Schedule) listed() []Entry {
	status := s.Status()
	all := slices.Clone(status.All)
	for _, name := range status.Future {
		e, _ := s.entryOf(name) // it was listed as one
		all = append(all, e)
	}
	return all
}

// Existing returns when each backup began, with the last one that was begun. It returns nothing if the directory may have
// others. Like [Schedule.Files], it does not touch the directory.
func (s *Schedule) Existing() (all []time.Time) {
	if s.Status().Failure != nil {
		return nil
	}
	if began := s.lastBegun.Load(); began != nil {
		all = append(all, *began)
	}
	for _, e := range s.listed() {
		all = append(all, e.Time)
	}
	return all
}

// Files returns those of the backups that are wanted, by their dates.
func (s *Schedule) Files(isWanted func(began time.Time) bool) (files []string) {
	for _, e := range s.listed() {
		if isWanted(e.Time) {
			files = append(files, s.file(e))
		}
	}
	return files
}

// isOutdated is false while a wrong clock would make the next backup outdated too.
func (s *Schedule) isOutdated(began time.Time) bool {
	return s.cfg.Outdated != nil && s.cfg.Outdated(began) && !s.cfg.Outdated(time.Now().Add(time.Second))
}

// dueAfter returns when the backup after one is to begin.
func (s *Schedule) dueAfter(last Entry) time.Time {
	now := time.Now().Truncate(time.Second)
	switch {
	case last.Time.IsZero() || !s.isOutdated(last.Time):
		return last.Time.Add(s.cfg.Every)
	case s.isOutdated(now):
		return now.Add(time.Second)
	}
	return last.Time.Add(time.Second)
}

// endsEarly reports whether the newest of some backups was written for an erasure.
func (s *Schedule) endsEarly(all []Entry) bool {
	if len(all) < 2 {
		return false
	}
	before, last := all[len(all)-2].Time, all[len(all)-1].Time
	return last.Sub(before) < s.cfg.Every && s.isOutdated(before)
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
