package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage/datadir"
)

// Entry identifies a backup.
type Entry struct {
	Time       time.Time // when it began
	Incomplete bool      // it lacks something that it should have
}

// layout ends a file's name. It sorts by time, and has no colon, which some file systems refuse.
func (e Entry) layout() string {
	if e.Incomplete {
		return "20060102T150405Z.incomplete.backup"
	}
	return "20060102T150405Z.backup"
}

func (s *Schedule) prefix() string { return "erwik-" + s.cfg.Node + "-" }

func (s *Schedule) file(e Entry) string {
	return filepath.Join(s.cfg.Dir, s.prefix()+e.Time.UTC().Format(e.layout()))
}

// list returns this node's backups, oldest first. It sets those from the future apart, which a wrong clock has
// left: they would suspend the schedule, and displace newer ones. They are not pruned, because it may be the
// present clock that is wrong.
func (s *Schedule) list() (all []Entry, future []string, err error) {
	if s.isUnused() {
		return nil, nil, nil
	}
	if err := s.makeDir(); err != nil {
		return nil, nil, err
	}
	entries, err := os.ReadDir(s.cfg.Dir)
	for _, entry := range entries {
		e, ours := s.entryOf(entry.Name())
		switch {
		case !ours || !entry.Type().IsRegular():
		case e.Time.After(time.Now()):
			future = append(future, entry.Name())
		default:
			all = append(all, e)
		}
	}
	return all, future, err
}

// entryOf reports false for the name of any file but a backup of this node.
func (s *Schedule) entryOf(name string) (Entry, bool) {
	stamp, ours := strings.CutPrefix(name, s.prefix())
	e := Entry{Incomplete: strings.Contains(stamp, "incomplete")}
	at, err := time.Parse(e.layout(), stamp)
	e.Time = at
	return e, ours && err == nil
}

// partialFile returns where a backup lies until it is verified.
func (s *Schedule) partialFile() string { return filepath.Join(s.cfg.Dir, "."+s.prefix()+"partial") }

// write adds a backup to the directory. If the room ends meanwhile, it leaves nothing, and returns errNoRoom.
func (s *Schedule) write(ctx context.Context) (Entry, error) {
	at := time.Now().Truncate(time.Second)
	s.lastBegun.Store(&at)
	partial := s.partialFile()
	file, err := os.OpenFile(partial, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return Entry{}, err
	}
	defer os.Remove(partial)
	defer context.AfterFunc(ctx, func() { file.Close() })()
	lacking, err := s.fill(ctx, file)
	if err := errors.Join(err, file.Close()); err != nil {
		return Entry{}, err
	}
	written := Entry{at, lacking > 0}
	if err := os.Rename(partial, s.file(written)); err != nil {
		return Entry{}, err
	}
	return written, datadir.SyncDir(nil, s.cfg.Dir)
}

func (s *Schedule) fill(ctx context.Context, file *os.File) (lacking int, err error) {
	if err := filesys.Restrict(file.Name()); err != nil {
		return 0, err
	}
	if err := s.cfg.Write(ctx, &boundedWriter{to: file, disk: s.disk}); err != nil {
		return 0, err
	}
	if err := file.Sync(); err != nil {
		return 0, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return 0, err
	}
	incomplete, err := s.cfg.Verify(file)
	if err != nil {
		return 0, fmt.Errorf("read back: %w", err)
	}
	return incomplete, nil
}

// Best returns the file of the newest complete backup, or else of the newest from before the start, or "".
func (s *Schedule) Best() string {
	all := s.Status().All
	for _, e := range slices.Backward(all) {
		if !e.Incomplete {
			return s.file(e)
		}
	}
	if count := s.countEarlier(all); count > 0 {
		return s.file(all[count-1])
	}
	return ""
}

// countEarlier counts the backups from before the start.
func (s *Schedule) countEarlier(all []Entry) (count int) {
	for count < len(all) && all[count].Time.Before(s.began) {
		count++
	}
	return count
}

// pruneSparing spares the backups that may have what the node has lost. It finds a loss at its start.
func (s *Schedule) pruneSparing(all []Entry) ([]Entry, error) {
	spared := 0
	if s.hasLost() {
		spared = s.countEarlier(all)
	}
	if spared == len(all) {
		return all, nil
	}
	kept, err := s.prune(all[spared:])
	return slices.Concat(all[:spared], kept), err
}

// prune removes the oldest backups, but never the newest complete one. It returns those that stay.
func (s *Schedule) prune(all []Entry) (kept []Entry, err error) {
	surplus := s.surplus(all)
	for i, e := range all {
		goes := i < surplus && !isLastComplete(e, all[i+1:])
		if !goes {
			kept = append(kept, e)
		} else if err := os.Remove(s.file(e)); err != nil {
			return append(kept, all[i:]...), err
		}
	}
	return kept, nil
}

// isLastComplete reports whether the backup e is complete, and none of the later ones is.
func isLastComplete(e Entry, later []Entry) bool {
	return !e.Incomplete && !slices.ContainsFunc(later, func(e Entry) bool { return !e.Incomplete })
}

func (s *Schedule) hasLost() bool { return s.cfg.Lost != nil && s.cfg.Lost() }

// isUnused reports whether the schedule is off and has no directory. It then makes none.
func (s *Schedule) isUnused() bool {
	_, err := os.Stat(s.cfg.Dir)
	return errors.Is(err, os.ErrNotExist) && s.Status().Off
}
