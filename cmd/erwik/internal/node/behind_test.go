package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"syscall"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

func TestBehindMarkOutlastsRestarts(t *testing.T) {
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	m := openBehindMark(dir, false, log)
	for _, step := range []struct {
		name                                  string
		restart, alone, behind, refuses, want bool
	}{
		{name: "full, but up to date", refuses: true},
		{name: "behind, with space", behind: true},
		{name: "behind and full", behind: true, refuses: true, want: true},
		{name: "caught up", refuses: true},
		{name: "restarted after that", restart: true, refuses: true},
		{name: "behind again", behind: true, refuses: true, want: true},
		{name: "restarted", restart: true, refuses: true, want: true},
		{name: "with space"},
		{name: "full again, and restarted", restart: true, refuses: true},
		{name: "behind once more", behind: true, refuses: true, want: true},
		{name: "without other members", restart: true, alone: true, refuses: true},
	} {
		if step.restart {
			m = openBehindMark(dir, step.alone, log)
		}
		if got := m.stuck(step.behind, func() bool { return step.refuses }); got != step.want {
			t.Errorf("%s: stuck is %v", step.name, got)
		}
	}
}

func TestFullDiskHidesNoOtherError(t *testing.T) {
	full := &os.PathError{Op: "write", Path: "log", Err: syscall.ENOSPC}
	for _, c := range []struct {
		err  error
		want bool
	}{
		{nil, false},
		{syscall.EIO, false},
		{full, true},
		{errors.Join(datadir.WrapFull(full), storage.ErrDiskFull), true},
		{fmt.Errorf("close: %w", errors.Join(full, syscall.EIO)), false},
	} {
		if got := onlyDiskFull(c.err); got != c.want {
			t.Errorf("%v: got %v", c.err, got)
		}
	}
}
