package behind

import (
	"log/slog"
	"testing"
)

func TestBehindMarkOutlastsRestarts(t *testing.T) {
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	m := Open(dir, false, log)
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
			m = Open(dir, step.alone, log)
		}
		if got := m.Stuck(step.behind, func() bool { return step.refuses }); got != step.want {
			t.Errorf("%s: stuck is %v", step.name, got)
		}
	}
}
