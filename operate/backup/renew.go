package backup

import (
	"context"
	"slices"
	"time"
)

// An erasure outdates all backups, so the next one is written early. The old ones stay as long as they would have:
// they are the only way back from an erasure by a stolen node, which could otherwise displace them all.

// maxEarly bounds the early backups between two regular ones.
const maxEarly = 3

// Forget has a backup written without what is erased now. It does not wait for it.
func (s *Schedule) Forget(context.Context) error {
	s.shrunk.Store(true)
	s.wake.Notify()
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

// dueAfter returns when the backup after some is to begin.
func (s *Schedule) dueAfter(all []Entry) time.Time {
	if len(all) == 0 {
		return time.Time{}
	}
	due := s.dueByPlanOrErasure(all)
	if early := s.dueForSetup(all); !early.IsZero() && early.Before(due) {
		return early
	}
	return due
}

// dueByPlanOrErasure is dueAfter for a wiki that is set up, and has a backup.
func (s *Schedule) dueByPlanOrErasure(all []Entry) time.Time {
	last, now := all[len(all)-1].Time, time.Now().Truncate(time.Second)
	switch {
	case !s.isOutdated(last) || s.earlyAtEnd(all) >= maxEarly:
		return last.Add(s.cfg.Every)
	case s.isOutdated(now):
		return now.Add(time.Second)
	}
	return last.Add(time.Second)
}

// earlyAtEnd counts the backups in all that erasures have asked for since the last regular one. Those that are older than
// the erasure were written for the wiki's set-up. At most maxForSetup pass as such, because the clock may have been wrong.
func (s *Schedule) earlyAtEnd(all []Entry) int {
	first := slices.Max(s.regular(all)) + 1
	forSetup := 0
	for i := first; i < len(all) && s.cfg.ErasedAt != nil; i++ {
		erased := s.cfg.ErasedAt(all[i-1].Time).Truncate(time.Second)
		if all[i].Time.Before(erased) {
			forSetup++
		}
	}
	return len(all) - first - min(forSetup, maxForSetup)
}

// regular returns the indexes of the backups that do not follow an outdated one early.
func (s *Schedule) regular(all []Entry) (indexes []int) {
	for i, e := range all {
		if i == 0 || e.Time.Sub(all[i-1].Time) >= s.cfg.Every || !s.isOutdated(all[i-1].Time) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// surplus returns how many of the oldest backups may go. An early one goes with the regular one before it.
func (s *Schedule) surplus(all []Entry) int {
	regular := s.regular(all)
	if len(regular) <= s.cfg.Keep {
		return 0
	}
	return regular[len(regular)-s.cfg.Keep]
}
