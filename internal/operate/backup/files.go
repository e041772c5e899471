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
	// Parents are not created: a missing one is probably a disk that is not mounted.
	if err := os.Mkdir(s.cfg.Dir, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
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

func (s *Schedule) write(ctx context.Context, at time.Time) (Entry, error) {
	s.lastBegun.Store(&at)
	partial := filepath.Join(s.cfg.Dir, "."+s.prefix()+"partial")
	os.Remove(partial) // a crash may have left it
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
	if err := s.cfg.Write(ctx, file); err != nil {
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

// prune removes the oldest backups, but never the newest complete one. It returns those that stay.
func (s *Schedule) prune(all []Entry) (kept []Entry, err error) {
	surplus := len(all) - s.cfg.Keep
	if s.endsEarly(all) {
		surplus--
	}
	for i, e := range all {
		goes := i < surplus && (e.Incomplete || slices.ContainsFunc(all[i+1:], func(later Entry) bool { return !later.Incomplete }))
		if !goes {
			kept = append(kept, e)
		} else if err := os.Remove(s.file(e)); err != nil {
			return append(kept, all[i:]...), err
		}
	}
	return kept, nil
}
