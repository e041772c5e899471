// Package backup writes a node's backups on a schedule. A file gets its name only after it was synced
// and read back whole, and only then are older ones removed, unless it needs their room. The files decide what is due.
package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

const (
	retryAfter = 5 * time.Minute
	// Timers stand still while a machine sleeps, so the clock and the directory are read at least this often.
	checkEvery = time.Minute
	leastGrace = time.Minute
)

// Plan says where backups go, how often, and how many stay.
type Plan struct {
	Dir      string
	Every    time.Duration // at least a second
	Keep     int           // at least 1
	Messages bool          // they include kept messages
	Volumes  bool          // and the volumes of other hosts
}

// Config configures a [Schedule].
type Config struct {
	Plan
	Off  bool   // at the start; see [Schedule.Switch]
	Node string // part of the file names; files of other nodes are left alone
	Data string // the node's data directory, for advice
	// Known returns the nodes of this wiki, as in file names. Backups of others get a warning. Nil: none do.
	Known func() map[string]bool
	// Copying reports whether the node still gets the wiki from others, and Empty whether it has no pages. Both may be nil.
	Copying, Empty func() bool
	// Lost reports whether the node lacks saves that it has had. It may be nil, as may both memories.
	Lost        func() bool
	Memory      Memory
	SetupMemory SetupMemory
	// BoundsFiles says that the node fetches only some files, by its operator's choice.
	BoundsFiles bool
	// Disk returns the space of the file system that holds Dir. Nil means that the machine is asked.
	Disk func() storage.Disk
	// Measure returns how many bytes Write would write now.
	Measure func(context.Context) (int64, error)
	// Write writes a backup, and Verify reads one. It counts what the backup lacks.
	Write  func(context.Context, io.Writer) error
	Verify func(io.Reader) (lacking int, err error)
	// LackingVolumes returns those of this host that a backup lacks. It may be nil.
	LackingVolumes func(io.Reader) ([]storage.BackupItem, error)
	// Outdated reports whether a backup may have content that the node has destroyed since. It may be nil.
	Outdated func(began time.Time) bool
	// ErasedAt returns when such a backup became outdated. It may be nil.
	ErasedAt func(began time.Time) time.Time
	Logger   *slog.Logger
}

// Status is the state of a [Schedule].
type Status struct {
	Last       Entry     // the newest backup; zero without one
	All        []Entry   // the oldest first
	Overdue    time.Time // when the next one is half an interval late
	Failure    error     // of the last attempt
	Future     []string  // files that are dated later than now
	Bytes      int64     // of the files of All
	Off        bool      // no backups are written or removed
	SharesDisk bool      // the directory is known to be on the file system of the data
	Files      []File    // All, the newest first
	// IsRequested says that a backup which an admin has asked for is not finished. See [Schedule.Request].
	IsRequested, TakesRequest bool

	lackingVolumes []storage.BackupItem // of this host, in Last
	remade         bool                 // the directory had vanished; see vanished.go
	emptied        time.Time            // when its backups were found missing, or zero
	removedEarly   time.Time            // when a backup last gave its room to the next or to files, or zero
}

// Schedule makes backups until it is closed.
type Schedule struct {
	cfg     Config
	began   time.Time
	running *task.Group
	wake    task.Signal // a backup may be due earlier

	// Only step uses these.
	warned        bool        // of the backups of unknown nodes
	needed        measurement // by the backup that is due
	removedInVain bool        // see removeEarly
	examined      examination // see lackingVolumes
	claimAgain    time.Time   // see yieldToFiles

	shrunk    atomic.Bool // an erasure has followed that measurement
	lastBegun atomic.Pointer[time.Time]
	claim     atomic.Pointer[diskspace.Claim]

	mu          sync.Mutex
	status      Status
	off         bool
	requests    []time.Time // within the last interval
	isRequested bool
	switchedOn  time.Time         // zero unless that has happened since the start
	others      map[string]stored // the newest backup of each other node
	setup       map[SetupStep]setupProgress
}

// Start begins with a backup, unless the directory has a recent one, or the node lacks the wiki.
// It does not fail, because a missing backup disk must not keep the wiki down: see [Schedule.Status].
func Start(cfg Config) *Schedule {
	s := &Schedule{cfg: cfg, began: time.Now(), running: task.NewGroup(context.Background())}
	s.loadSetup()
	s.off = cfg.Off
	s.running.Go(func(ctx context.Context) {
		for ctx.Err() == nil {
			woken := s.wake.Changed()
			task.Wait(ctx, s.step(ctx), woken)
		}
	})
	return s
}

// Switch turns the schedule on or off. While it is off, it still lists the backups that exist, because erasures and
// repairs must know of them. A running backup is finished.
func (s *Schedule) Switch(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if on && s.off {
		s.switchedOn = time.Now()
	}
	s.off, s.isRequested = !on, s.isRequested && on
	s.wake.Notify()
}

// Close abandons a running backup.
func (s *Schedule) Close() error { return s.running.Close() }

// step makes a backup if one is due, and returns the time until the next step.
func (s *Schedule) step(ctx context.Context) time.Duration {
	s.noteOthers()
	s.rememberSetup()
	status := s.Status()
	earlier, future, err := s.list()
	status.Future, status.SharesDisk = future, s.sharesDisk()
	if err == nil {
		if status.Last = (Entry{}); len(earlier) > 0 {
			status.Last = earlier[len(earlier)-1]
		}
		status.All = earlier
		s.noteVanished(&status)
		s.report(status)
	}
	if status.Off {
		status.Failure = err
		s.report(status)
		return checkEvery
	}
	if err == nil && len(earlier) == 0 && s.tooEarly() {
		return time.Second
	}
	now := time.Now().Truncate(time.Second)
	if status.IsRequested && !now.After(status.Last.Time) { // the names of backups differ by their seconds
		return time.Second
	}
	isDue := status.IsRequested || !now.Before(s.dueAfter(earlier))
	if err == nil {
		s.yieldToFiles(ctx, &status, isDue)
		earlier = status.All
	}
	if err == nil && isDue {
		var written Entry
		if written, err = s.writeFitting(ctx, &status); err == nil {
			s.cfg.Logger.Info("backup written", "file", s.file(written))
			status.Last = written
			earlier = append(status.All, written)
			s.needed, s.removedInVain = measurement{}, false
		}
	}
	if err == nil {
		s.rememberDir()
		status.All, err = s.pruneSparing(earlier)
	}
	status.Failure = err
	s.report(status)
	if status.IsRequested {
		s.endRequest()
	}
	if err != nil && ctx.Err() == nil {
		s.cfg.Logger.Error("backup failed", "err", err)
		return min(retryAfter, s.cfg.Every)
	}
	return min(max(time.Until(s.dueAfter(status.All)), time.Second), checkEvery)
}

// tooEarly reports whether the first backup should wait, at most until it is overdue. It would be the newest in the
// directory, and so the one that gets restored, although the wiki is not here yet, or may be lost with a disk.
func (s *Schedule) tooEarly() bool {
	copying := s.copying()
	lost := s.cfg.Empty != nil && s.cfg.Empty() && len(s.foreignFindings()) > 0
	return (copying || lost) && time.Now().Before(s.Status().Overdue)
}

// sharesDisk reports whether the directory, or the place where it will be made, is on the file system of the data.
func (s *Schedule) sharesDisk() bool {
	same, err := filesys.SameVolume(s.cfg.Dir, s.cfg.Data)
	if err != nil {
		same, err = filesys.SameVolume(filepath.Dir(s.cfg.Dir), s.cfg.Data)
	}
	return err == nil && same
}

func (s *Schedule) copying() bool { return s.cfg.Copying != nil && s.cfg.Copying() }

func (s *Schedule) report(status Status) {
	status.Files = s.filesOf(status.All)
	status.Bytes, status.lackingVolumes = s.sizeOf(status.All...), s.lackingVolumes(status.Last)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status = status
}

// Status does not touch the directory, so it responds while that hangs.
func (s *Schedule) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	status, due := s.status, s.began
	if !status.Last.Time.IsZero() {
		due = status.Last.Time.Add(s.cfg.Every)
	}
	if s.switchedOn.After(due) {
		due = s.switchedOn
	}
	status.Off, status.IsRequested, status.TakesRequest = s.off, s.isRequested, s.takesRequest()
	status.Overdue = due.Add(max(s.cfg.Every/2, leastGrace))
	return status
}

// Findings describes the status for erwik doctor.
func (s *Schedule) Findings() []api.Finding {
	if s.Status().Off {
		return nil
	}
	all := slices.Concat([]api.Finding{s.finding()}, s.roomFindings(), s.vanishedFindings())
	if future := s.Status().Future; len(future) > 0 {
		all = append(all, api.Finding{
			Level: api.LevelNote, About: "backup", Text: "dated in the future, and so never removed: " + words.List(future),
			Do: "if this node's clock is right, delete them from " + s.cfg.Dir,
		})
	}
	return append(all, s.foreignFindings()...)
}

func (s *Schedule) finding() api.Finding {
	status := s.Status()
	f := api.Finding{Level: api.LevelNote, About: "backup", Text: "there is none in " + s.cfg.Dir + " yet"}
	if !status.Last.Time.IsZero() {
		f.Level, f.Text = api.LevelOK, fmt.Sprintf("%s is %s old", s.file(status.Last), words.Duration(time.Since(status.Last.Time)))
	}
	switch {
	case errors.Is(status.Failure, errNoRoom):
		f.Level, f.Text = api.LevelAct, fmt.Sprintf("failed: %v; %s", status.Failure, f.Text)
		f.Do = "free space on its disk, move old backups away, or put --backup-dir on a larger disk; it retries within five minutes"
	case status.Failure != nil:
		f.Level, f.Text = api.LevelAct, fmt.Sprintf("failed: %v; %s", status.Failure, f.Text)
		f.Do = "make that directory exist, with free space and writable for this node; it retries within five minutes"
	case time.Now().After(status.Overdue):
		f.Level, f.Text, f.Do = api.LevelAct, "overdue: "+f.Text, "check that its disk responds, or raise --backup-every"
	case len(status.lackingVolumes) > 0:
		f.Level, f.Text = api.LevelAct, f.Text+", and lacks this host's volume of "+describeVolumes(status.lackingVolumes)
		f.Do = "remove that cause; for a denied permission, see: erwik help install.md#the-node-as-root. " +
			"Only the next scheduled backup ends this finding; to be safe before that:  erwik backup FILE"
	case status.Last.Incomplete && s.cfg.BoundsFiles:
		f.Level, f.Do = api.LevelNote, "also back up a node that has all files"
		f.Text += ", and is incomplete; this node fetches only the files that --file-space allows"
	case status.Last.Incomplete:
		f.Level, f.Do = api.LevelNote, "start the nodes that have them, and see that this one has space to fetch them"
		f.Text += ", and lacks the content of some pages, files, objects or services, or a volume"
	}
	return f
}
