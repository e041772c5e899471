package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

func hourly(t *testing.T) Config {
	return Config{
		Plan: Plan{Dir: t.TempDir(), Every: time.Hour, Keep: 2}, Node: "a", Logger: slog.New(slog.DiscardHandler),
		Write:  func(context.Context, io.Writer) error { return nil },
		Verify: func(io.Reader) (int, error) { return 0, nil },
	}
}

// run lets a schedule work for a simulated time, which begins on 2000-01-01, and checks its finding.
func run(t *testing.T, cfg Config, d time.Duration, level, text string) {
	t.Helper()
	s := Start(cfg)
	defer s.Close()
	<-time.After(d)
	synctest.Wait()
	if f := s.Findings(); f[0].Level != level || !strings.Contains(fmt.Sprint(f), text) {
		t.Errorf("got %+v, want %s with %q", f, level, text)
	}
}

func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if got := api.Map(entries, os.DirEntry.Name); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestRotationAcrossRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		const future, foreign = "erwik-a-20990101T000000Z.backup", "erwik-b-19990101T000000Z.backup"
		for _, name := range []string{future, foreign, ".erwik-a-partial"} {
			if err := os.WriteFile(filepath.Join(cfg.Dir, name), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		for range 8 {
			run(t, cfg, 25*time.Minute, api.LevelOK, "never removed: "+future)
		}
		wantFiles(t, cfg.Dir, "erwik-a-20000101T020000Z.backup", "erwik-a-20000101T030000Z.backup", future, foreign)
	})
}

// TestFirstBackupWaitsForTheWiki: a backup without the wiki must not be the newest one in the directory.
func TestFirstBackupWaitsForTheWiki(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const foreign = "erwik-b-19990101T000000Z.backup"
		yes, unknown := func() bool { return true }, func() map[string]bool { return nil }
		copying, lost, fresh := hourly(t), hourly(t), hourly(t)
		copying.Copying = yes
		lost.Empty, lost.Known = yes, unknown
		fresh.Empty, fresh.Known = yes, unknown
		if err := os.WriteFile(filepath.Join(lost.Dir, foreign), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		run(t, fresh, time.Minute, api.LevelOK, " old")
		for _, cfg := range []Config{copying, lost} {
			run(t, cfg, 20*time.Minute, api.LevelNote, "there is none")
			run(t, cfg, 40*time.Minute, api.LevelOK, " old") // a copy that never ends must not keep its saves from backups
		}
	})
}

func TestFailuresKeepOldBackups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		good := hourly(t)
		run(t, good, time.Minute, api.LevelOK, " old")
		full, damaged, hanging, unmounted, incomplete := good, good, good, good, good
		full.Write = func(context.Context, io.Writer) error { return errors.New("disk full") }
		damaged.Verify = func(io.Reader) (int, error) { return 0, errors.New("wrong checksum") }
		hanging.Write = func(ctx context.Context, _ io.Writer) error { <-ctx.Done(); return ctx.Err() }
		unmounted.Dir = filepath.Join(good.Dir, "disk", "wiki")
		incomplete.Verify = func(io.Reader) (int, error) { return 2, nil }
		run(t, hanging, 2*time.Hour, api.LevelAct, "overdue")
		run(t, full, time.Hour, api.LevelAct, "failed: disk full")
		run(t, damaged, time.Minute, api.LevelAct, "read back: wrong checksum")
		run(t, unmounted, time.Minute, api.LevelAct, "no such file")
		wantFiles(t, good.Dir, "erwik-a-20000101T000000Z.backup")
		run(t, incomplete, 150*time.Minute, api.LevelNote, "lacks the content")
		wantFiles(t, good.Dir, "erwik-a-20000101T000000Z.backup",
			"erwik-a-20000101T040300Z.incomplete.backup", "erwik-a-20000101T050300Z.incomplete.backup")
	})
}

func TestLackOfOwnVolumeFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		good := hourly(t)
		lacking := good
		lacking.BoundsFiles = true
		lacking.Verify = func(io.Reader) (int, error) { return 1, nil }
		lacking.LackingVolumes = func(io.Reader) ([]storage.BackupItem, error) {
			return []storage.BackupItem{{Names: []string{"shop"}, Why: "permission denied"}}, nil
		}
		for range 2 { // the second start writes no backup
			run(t, lacking, time.Minute, api.LevelAct, "volume of shop (permission denied)")
		}
		lacking.Verify = good.Verify
		run(t, lacking, time.Hour, api.LevelOK, " old")
	})
}

func TestErasuresDisplaceNoBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		run(t, cfg, 70*time.Minute, api.LevelOK, " old")
		for range maxEarly + 1 {
			erased := time.Now()
			cfg.Outdated = func(began time.Time) bool { return !began.After(erased) }
			run(t, cfg, time.Minute, api.LevelOK, " old")
		}
		all := api.Map([]string{"000000", "010000", "011001", "011101", "011201", "021201", "031201"}, func(at string) string {
			return "erwik-a-20000101T" + at + "Z.backup"
		})
		wantFiles(t, cfg.Dir, all[:5]...)
		run(t, cfg, time.Hour, api.LevelOK, " old")
		wantFiles(t, cfg.Dir, all[1:6]...)
		run(t, cfg, time.Hour, api.LevelOK, " old")
		wantFiles(t, cfg.Dir, all[5:]...)
	})
}

func TestErasureAfterTheSetupGetsItsBackups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		cfg.Keep = 7
		s := Start(cfg)
		for range maxEarly {
			<-time.After(time.Minute)
			s.NoteSetup(FirstRule)
		}
		<-time.After(time.Minute)
		s.Close()

		var erasures []time.Time
		cfg.Outdated = func(began time.Time) bool { return slices.ContainsFunc(erasures, began.Before) }
		cfg.ErasedAt = func(began time.Time) time.Time { return erasures[slices.IndexFunc(erasures, began.Before)] }
		for _, want := range []int{5, 6, 7, 7} {
			erasures = append(erasures, time.Now())
			run(t, cfg, time.Minute, api.LevelOK, " old")
			if files, err := os.ReadDir(cfg.Dir); err != nil || len(files) != want {
				t.Errorf("erasure %d: got %d backups and %v, want %d", len(erasures), len(files), err, want)
			}
		}
	})
}

func TestRequestsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		cfg.Keep = 10
		s := Start(cfg)
		defer s.Close()
		for range 2 * maxRequests {
			synctest.Wait()
			s.Request()
			<-time.After(2 * time.Second)
		}
		if got := s.Status(); len(got.Files) != 1+maxRequests || got.TakesRequest || got.IsRequested {
			t.Errorf("got %+v, want the first backup and %d more, and no further request", got, maxRequests)
		}
		<-time.After(cfg.Every)
		if !s.Status().TakesRequest {
			t.Error("after an interval, it takes no request")
		}
	})
}
