package backup

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBackupsOfUnknownNodes(t *testing.T) {
	const newest = "erwik-lost-20260102T000000Z.backup"
	dir, known := t.TempDir(), map[string]bool{"peer": true}
	for _, name := range []string{"erwik-lost-20260101T000000Z.backup", newest, "erwik-peer-20260103T000000Z.backup", "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := &Schedule{cfg: Config{
		Plan: Plan{Dir: dir}, Node: "self", Known: func() map[string]bool { return known }, Logger: slog.New(slog.DiscardHandler),
	}}
	s.noteOthers()
	if got := s.Findings(); len(got) != 2 || !strings.Contains(got[1].Do, newest) {
		t.Errorf("got %+v", got)
	}
	known["lost"] = true
	if got := s.Findings(); len(got) != 1 {
		t.Errorf("after a join: %+v", got)
	}
}

func TestJoiningNodeDoesNotJudgeBackups(t *testing.T) {
	dir, copying := t.TempDir(), true
	if err := os.WriteFile(filepath.Join(dir, "erwik-peer-20260103T000000Z.backup"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	s := &Schedule{cfg: Config{
		Plan: Plan{Dir: dir}, Node: "self", Known: func() map[string]bool { return nil }, Copying: func() bool { return copying },
		Logger: slog.New(slog.NewTextHandler(&log, nil)),
	}}
	s.noteOthers()
	if got := s.foreignFindings(); len(got) > 0 || log.Len() > 0 {
		t.Errorf("during the copy: %+v, and the log has %q", got, &log)
	}
	copying = false
	s.noteOthers()
	s.noteOthers()
	if got := s.foreignFindings(); len(got) != 1 || strings.Count(log.String(), "does not know") != 1 {
		t.Errorf("after the copy: %+v, and the log has %q", got, &log)
	}
}
