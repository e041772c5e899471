package backup

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/diskspace"
)

// Files come before old backups on the same disk: a missing file may have only one other copy, and every backup would
// be incomplete without it.

// claimShare says that attempts which free nothing take one part in so many of the time, because they use the network.
const claimShare = 20

// YieldTo makes old backups give way to the files that claim asks room for, from the next look at the directory on.
func (s *Schedule) YieldTo(claim diskspace.Claim) { s.claim.Store(&claim) }

// yieldToFiles removes the backups that are in the way of files from the disk and from status. A backup that is due gets
// its room, too, or it would take that of the files. A failure does not keep that backup from being written.
func (s *Schedule) yieldToFiles(ctx context.Context, status *Status, isDue bool) {
	claim, began := s.claim.Load(), time.Now()
	if claim == nil || !status.SharesDisk || began.Before(s.claimAgain) {
		return
	}
	going, err := s.inTheWayOfFiles(ctx, *claim, status, isDue)
	if len(going) > 0 {
		err = s.removeEarly(going, status, "missing files")
	}
	if err != nil && ctx.Err() == nil {
		s.cfg.Logger.Warn("make room for missing files", "err", err)
	}
	if err != nil || len(going) == 0 {
		s.claimAgain = time.Now().Add(claimShare * time.Since(began))
	}
}

// inTheWayOfFiles returns the oldest backups that must go for the claimed files to fit.
func (s *Schedule) inTheWayOfFiles(ctx context.Context, claim diskspace.Claim, status *Status, isDue bool) ([]Entry, error) {
	free, atMost := s.roomForFiles(status, isDue)
	if atMost <= 0 {
		return nil, nil
	}
	claimed := claim(ctx, free, atMost)
	if claimed <= max(free, 0) {
		return nil, nil
	}
	if err := s.measure(ctx); err != nil { // the wiki may have grown since the last backup
		return nil, err
	}
	free, atMost = s.roomForFiles(status, isDue)
	if claimed > atMost { // the next attempt knows that
		return nil, nil
	}
	going, _ := s.oldestFor(claimed-free, status.All)
	return going, nil
}

// roomForFiles returns the bytes that files may take now, and at most, after all backups that may go. atMost is 0 if
// none may.
func (s *Schedule) roomForFiles(status *Status, isDue bool) (free, atMost int64) {
	mayGo, _ := s.oldestFor(diskspace.Unlimited, status.All)
	if len(mayGo) == 0 {
		return 0, 0
	}
	free, next := s.spare(), s.nextSize(status)
	atMost = (free + s.sizeOf(mayGo...) - next) / 2 // the next backup has the files once more
	if isDue {
		free -= next
	}
	return free, atMost
}
