package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// stampLayout ends a file's name. It sorts by time, and has no colon, which some file systems refuse.
const stampLayout = "20060102T150405Z.backup"

func (s *Schedule) prefix() string { return "erwik-" + s.cfg.Node + "-" }

func (s *Schedule) file(at time.Time) string {
	return filepath.Join(s.cfg.Dir, s.prefix()+at.UTC().Format(stampLayout))
}

// list returns the times of this node's backups, oldest first. It omits those from the future, which
// a wrong clock has left: they would suspend the schedule, and displace newer ones.
func (s *Schedule) list() (times []time.Time, err error) {
	// Parents are not created: a missing one is probably a disk that is not mounted.
	if err := os.Mkdir(s.cfg.Dir, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return nil, err
	}
	entries, err := os.ReadDir(s.cfg.Dir)
	for _, entry := range entries {
		stamp, ours := strings.CutPrefix(entry.Name(), s.prefix())
		if at, err := time.Parse(stampLayout, stamp); ours && err == nil && entry.Type().IsRegular() && !at.After(time.Now()) {
			times = append(times, at)
		}
	}
	return times, err
}

func (s *Schedule) write(ctx context.Context, at time.Time) (lacking int, err error) {
	partial := filepath.Join(s.cfg.Dir, "."+s.prefix()+"partial")
	os.Remove(partial) // a crash may have left it
	file, err := os.OpenFile(partial, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return 0, err
	}
	defer os.Remove(partial)
	defer context.AfterFunc(ctx, func() { file.Close() })()
	lacking, err = s.fill(ctx, file)
	if err := errors.Join(err, file.Close()); err != nil {
		return 0, err
	}
	if err := os.Rename(partial, s.file(at)); err != nil {
		return 0, err
	}
	return lacking, syncDir(s.cfg.Dir)
}

func (s *Schedule) fill(ctx context.Context, file *os.File) (lacking int, err error) {
	if lacking, err = s.cfg.Write(ctx, file); err != nil {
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
	return lacking + incomplete, nil
}

func syncDir(name string) error {
	if runtime.GOOS == "windows" { // it cannot sync directories
		return nil
	}
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func (s *Schedule) prune(times []time.Time) error {
	for _, at := range times[:max(0, len(times)-s.cfg.Keep)] {
		if err := os.Remove(s.file(at)); err != nil {
			return err
		}
	}
	return nil
}
