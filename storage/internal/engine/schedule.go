package engine

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// CompactOneAtATime lets a database begin a compaction when the last one ends. Pebble's usual scheduler also wakes ten
// times a second, to see whether more may run at once. That never changes here.
func CompactOneAtATime(opts *pebble.Options) {
	opts.CompactionConcurrencyRange = func() (lower, upper int) { return 1, 1 }
	opts.Experimental.CompactionScheduler = &scheduler{}
}

// scheduler has one permission to give, and is also the handle of it. As Pebble demands, it never calls the
// database while it holds mu.
type scheduler struct {
	db      pebble.DBForCompaction
	calling sync.WaitGroup

	mu      sync.Mutex
	taken   bool
	refused bool // the database has asked in vain since the last offer
	closed  bool
}

func (s *scheduler) Register(_ int, db pebble.DBForCompaction) { s.db = db }

func (s *scheduler) Unregister() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.calling.Wait()
}

func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken || s.closed {
		s.refused = true
		return false, nil
	}
	s.taken = true
	return true, s
}

// Done passes the permission on. No timer asks later, so a request during an offer gets another offer.
func (s *scheduler) Done() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for again := true; again && !s.closed; again = s.refused {
		s.refused = false
		s.calling.Add(1)
		s.mu.Unlock()
		waiting, _ := s.db.GetWaitingCompaction()
		accepted := waiting && s.db.Schedule(s)
		s.calling.Done()
		s.mu.Lock()
		if accepted {
			return
		}
	}
	s.taken = false
}

func (*scheduler) UpdateGetAllowedWithoutPermission()                {}
func (*scheduler) Started()                                          {}
func (*scheduler) MeasureCPU(pebble.CompactionGoroutineKind)         {}
func (*scheduler) CumulativeStats(pebble.CompactionGrantHandleStats) {}
