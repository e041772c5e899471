package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

// This file keeps backups within the room that background work has on their disk.

// growthShare says that a backup may be one part in so many larger than it was measured, because saves go on.
const growthShare = 100

var errNoRoom = errors.New("the next backup does not fit, and is skipped")

// measurement is the room that a backup needed at some time. The zero value means that this is not known.
type measurement struct {
	bytes int64
	at    time.Time
}

func (s *Schedule) disk() storage.Disk {
	if s.cfg.Disk != nil {
		return s.cfg.Disk()
	}
	return datadir.NewSpace(nil, s.cfg.Dir).Usage()
}

// spare returns how many more bytes any background work may take on the disk of the backups. It may be negative.
func (s *Schedule) spare() int64 { return diskspace.Spare(s.disk()) }

// nextSize returns the size of the next backup, as far as it is known without measuring.
func (s *Schedule) nextSize(status *Status) int64 { return max(s.needed.bytes, s.sizeOf(status.Last)) }

// measure notes the size of the next backup. It reads the whole wiki.
func (s *Schedule) measure(ctx context.Context) error {
	size, err := s.cfg.Measure(ctx)
	if err != nil {
		return err
	}
	s.needed = measurement{bytes: size + size/growthShare, at: time.Now()}
	return nil
}

// boundedWriter asks for room before each write, because others fill the same disk meanwhile.
type boundedWriter struct {
	to      io.Writer
	disk    func() storage.Disk
	written int64
}

// Write returns errNoRoom, and writes nothing, if b does not fit.
func (w *boundedWriter) Write(b []byte) (int, error) {
	if !diskspace.FitsFurther(w.disk(), w.written, int64(len(b))) {
		return 0, errNoRoom
	}
	n, err := w.to.Write(b)
	w.written += int64(n)
	return n, err
}

// sizeOf adds up the files of some backups. One that has vanished counts as empty.
func (s *Schedule) sizeOf(backups ...Entry) (bytes int64) {
	for _, e := range backups {
		if info, err := os.Stat(s.file(e)); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// writeFitting writes the next backup. If that needs the room of older ones, it removes these from the disk and from
// status. If even that would not be enough, it removes none, and returns errNoRoom.
func (s *Schedule) writeFitting(ctx context.Context, status *Status) (Entry, error) {
	os.Remove(s.partialFile()) // a crash may have left it
	if diskspace.Fits(s.disk(), s.nextSize(status)) {
		written, err := s.write(ctx)
		if !errors.Is(err, errNoRoom) {
			return written, err
		}
	}
	if err := s.makeRoom(ctx, status); err != nil {
		return Entry{}, err
	}
	return s.write(ctx)
}

// makeRoom measures the next backup, and removes as few of those in status as let it fit. Measuring reads the whole
// wiki, so a size that does not fit is believed until the next interval or erasure.
func (s *Schedule) makeRoom(ctx context.Context, status *Status) error {
	mayHaveShrunk := s.shrunk.Swap(false) || time.Since(s.needed.at) >= s.cfg.Every
	if _, err := s.inTheWay(status.All); err != nil && !mayHaveShrunk {
		return err
	}
	if err := s.measure(ctx); err != nil {
		return err
	}
	going, err := s.inTheWay(status.All)
	if err != nil || len(going) == 0 {
		return err
	}
	return s.removeEarly(going, status, "the next backup")
}

// inTheWay returns the oldest of all backups that must go for the measured one to fit, or else errNoRoom.
func (s *Schedule) inTheWay(all []Entry) ([]Entry, error) {
	going, lacking := s.oldestFor(diskspace.Lacking(s.disk(), s.needed.bytes), all)
	if lacking > 0 {
		return nil, fmt.Errorf("%w: it takes %s, and needs %s more room", errNoRoom, words.Size(uint64(s.needed.bytes)), words.Size(uint64(lacking)))
	}
	return going, nil
}

// oldestFor returns as few of the backups that may go early as free some bytes, and how many are lacking even so.
func (s *Schedule) oldestFor(bytes int64, all []Entry) (going []Entry, lacking int64) {
	for i, e := range all {
		if bytes > 0 && s.mayGoEarly(e, all[i+1:]) {
			going = append(going, e)
			bytes -= s.sizeOf(e)
		}
	}
	return going, bytes
}

// mayGoEarly reports whether the backup e, which is followed by those in later, may give up its room.
func (s *Schedule) mayGoEarly(e Entry, later []Entry) bool {
	isNewest := len(later) == 0
	mayHaveLostSaves := s.hasLost() && e.Time.Before(s.began)
	return !s.removedInVain && !isNewest && !isLastComplete(e, later) && !mayHaveLostSaves && !s.undoesErasure(e)
}

// undoesErasure reports whether the backup e is still kept as a way back from an erasure. That lasts for a whole
// rotation. It has to end, or a disk that never holds a whole rotation would keep the erased content for ever.
func (s *Schedule) undoesErasure(e Entry) bool {
	if s.cfg.Outdated == nil || !s.cfg.Outdated(e.Time) {
		return false
	}
	return s.cfg.ErasedAt == nil || s.isWithinRotation(s.cfg.ErasedAt(e.Time))
}

// isWithinRotation reports whether a backup of the time at would still be kept on a disk with enough room.
func (s *Schedule) isWithinRotation(at time.Time) bool {
	return int64(time.Since(at)/s.cfg.Every) < int64(s.cfg.Keep)
}

// removeEarly removes the backups in going from the disk and from status. A snapshot or a hard link may keep their room
// taken. Then no others go until a backup has been written, or each retry would cost some more.
func (s *Schedule) removeEarly(going []Entry, status *Status, forWhat string) error {
	expected := s.spare() + s.sizeOf(going...)/2
	for _, e := range going {
		if err := os.Remove(s.file(e)); err != nil {
			return err
		}
		s.cfg.Logger.Warn("an old backup was removed early, to make room for "+forWhat, "file", s.file(e))
		status.All = slices.DeleteFunc(slices.Clone(status.All), func(other Entry) bool { return other == e })
		status.removedEarly = time.Now()
	}
	s.removedInVain = s.spare() < expected
	s.report(*status)
	return nil
}

// roomFindings has a note for as long as a backup that was removed early might still have been kept.
func (s *Schedule) roomFindings() []api.Finding {
	status := s.Status()
	if status.removedEarly.IsZero() || !s.isWithinRotation(status.removedEarly) {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "backup",
		Text: fmt.Sprintf("old backups were removed early to make room; %s has %d of %d", s.cfg.Dir, len(status.All), s.cfg.Keep),
		Do:   "put --backup-dir on a larger disk, or lower --backup-keep",
	}}
}
