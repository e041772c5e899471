package storage

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/voucher"
)

// Saves and chunks stop where the reserve of the disk begins. Its first half is for commits that may take
// rights away: urgent saves, and all that neighbors send, because a log has no gaps. It also pays for
// admissions, because a new node rescues an only copy. The second half is left to the databases.

// reserveUse remembers whether received commits fit.
type reserveUse struct {
	mu      sync.Mutex
	refused int       // the largest batch that did not fit and still would not, in bytes
	checked time.Time // when full was computed
	full    bool
}

const (
	// refusalEvery is for how long [Store.RefusesCommits] keeps its result.
	refusalEvery = 250 * time.Millisecond
	// startSlack is what a start writes besides the content of the write-ahead logs, in bytes.
	startSlack = 4 << 20
)

// checkDrafts returns ErrDiskFull, or the error of [Config].MaySave, if drafts of n bytes may not be saved.
func (s *Store) checkDrafts(drafts []Draft, n int) error {
	for i := range drafts {
		if s.isUrgent(&drafts[i]) {
			continue
		}
		if s.cfg.MaySave != nil && drafts[i].Kind != KindDecision {
			if err := s.cfg.MaySave(); err != nil {
				return err
			}
		}
		return s.dir.checkSpace(n)
	}
	return s.dir.checkUrgent(n)
}

func (s *Store) isUrgent(d *Draft) bool {
	if d.Urgent || d.Kind == KindBan || d.Kind == KindAdmit || d.Kind == KindRecord && strings.HasPrefix(d.Path, voucher.Folder()) {
		return true
	}
	return slices.ContainsFunc(s.cfg.Urgent, func(prefix string) bool { return strings.HasPrefix(d.Path, prefix) })
}

// checkReceived returns ErrDiskFull if received commits of n bytes may not be stored.
func (s *Store) checkReceived(n int) error {
	err := s.dir.checkUrgent(n)
	if err != nil {
		r := &s.reserve
		r.mu.Lock()
		defer r.mu.Unlock()
		r.refused, r.checked = max(r.refused, n), time.Time{}
	}
	return err
}

// RefusesCommits reports whether the store cannot take what neighbors send: half of the reserve is used, a
// batch that they have sent would use more, or a write has failed.
func (s *Store) RefusesCommits() bool {
	r, now := &s.reserve, s.cfg.Clock()
	r.mu.Lock()
	defer r.mu.Unlock()
	age := now.Sub(r.checked)
	if age >= 0 && age < refusalEvery {
		return r.full
	}
	r.checked, r.full = now, s.Failed() != nil || s.dir.checkUrgent(r.refused) != nil
	if !r.full {
		r.refused = 0
	}
	return r.full
}

// ReadOnly reports whether Open found the disk too full to write. Then every write returns ErrDiskFull.
// reopen is whether there is enough space by now, which only another Open can use.
func (s *Store) ReadOnly() (readOnly, reopen bool) {
	return s.dir.readOnly, s.dir.readOnly && s.dir.shortage() == 0
}

// Disk is the space of the file system that holds the store.
type Disk = datadir.Usage

// Disk returns the space of the file system, or zeros if it does not report it.
func (s *Store) Disk() Disk { return s.dir.space.Usage() }

// DiskFull reports whether saves are refused because the disk is nearly full.
func (s *Store) DiskFull() bool { return s.dir.checkSpace(0) != nil }
