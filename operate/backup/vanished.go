package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// If a disk is not mounted, its mount point takes the backups. They go on, because one on the wrong disk is better
// than none. A file in the new directory keeps the warning: mounting the disk hides both.

const (
	warningName = "DISK-NOT-MOUNTED.txt"
	warningText = "This directory had vanished with its backups, and erwik has made it again.\n" +
		"Mount the disk. If this is the right place, delete this file.\n"
)

// Memory keeps the directory of the last backup, on another disk than that.
type Memory interface {
	LastDir() string
	SetLastDir(string) error
}

func (s *Schedule) hadBackups() bool {
	return s.cfg.Memory != nil && s.cfg.Memory.LastDir() == s.cfg.Dir
}

// makeDir creates no parents: a missing one is probably a disk that is not mounted.
func (s *Schedule) makeDir() error {
	err := os.Mkdir(s.cfg.Dir, 0o700)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err != nil || !s.hadBackups() {
		return err
	}
	s.cfg.Logger.Error("the directory of the backups has vanished; is its disk mounted?", "dir", s.cfg.Dir)
	return os.WriteFile(filepath.Join(s.cfg.Dir, warningName), []byte(warningText), 0o600)
}

// noteVanished compares the backups that were just listed with what is remembered.
func (s *Schedule) noteVanished(status *Status) {
	_, err := os.Stat(filepath.Join(s.cfg.Dir, warningName))
	status.remade = err == nil
	isEarlier := func(e Entry) bool { return e.Time.Before(status.emptied) }
	switch {
	case status.remade || slices.ContainsFunc(status.All, isEarlier):
		status.emptied = time.Time{}
	case len(status.All)+len(status.Future) == 0 && s.hadBackups():
		status.emptied = time.Now().Truncate(time.Second)
	}
}

func (s *Schedule) rememberDir() {
	if s.cfg.Memory == nil || s.hadBackups() {
		return
	}
	if err := s.cfg.Memory.SetLastDir(s.cfg.Dir); err != nil { // the next step tries again
		s.cfg.Logger.Warn("store the directory of the backups", "err", err)
	}
}

func (s *Schedule) vanishedFindings() []api.Finding {
	switch status := s.Status(); {
	case status.remade:
		return []api.Finding{{
			Level: api.LevelAct, About: "backup", Text: s.cfg.Dir + " had vanished with the earlier backups, so new ones may be on the wrong disk",
			Do: "mount its disk. If this is the right place, delete " + words.Quote(filepath.Join(s.cfg.Dir, warningName)) + "; the node looks once a minute",
		}}
	case !status.emptied.IsZero(): // a script may take them away on purpose
		return []api.Finding{{
			Level: api.LevelNote, About: "backup", Text: "the earlier backups have vanished from " + s.cfg.Dir,
			Do: "unless you have moved them, check that its disk is mounted",
		}}
	}
	return nil
}
