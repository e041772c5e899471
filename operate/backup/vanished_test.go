package backup

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

type memory struct{ dir string }

func (m *memory) LastDir() string { return m.dir }

func (m *memory) SetLastDir(dir string) error {
	m.dir = dir
	return nil
}

func TestVanishedBackupsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		cfg.Dir, cfg.Memory = filepath.Join(cfg.Dir, "wiki"), &memory{}
		for _, step := range []struct{ name, removed, want string }{
			{"first start", ".", ""},
			{"emptied", "erwik-a-20000101T000000Z.backup", api.LevelNote},
			{"not mounted", ".", api.LevelAct},
			{"restart", "nothing", api.LevelAct},
			{"confirmed", warningName, ""},
		} {
			if err := os.RemoveAll(filepath.Join(cfg.Dir, step.removed)); err != nil {
				t.Fatal(err)
			}
			s := Start(cfg)
			<-time.After(5 * time.Minute)
			synctest.Wait()
			if got := append(s.Findings(), api.Finding{}); got[0].Level != api.LevelOK || got[1].Level != step.want {
				t.Errorf("%s: got %+v, want a backup and %q", step.name, got, step.want)
			}
			s.Close()
		}
	})
}

func TestLossKeepsEarlierBackups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := hourly(t)
		run(t, cfg, 90*time.Minute, api.LevelOK, " old")
		cfg.Lost = func() bool { return true }
		run(t, cfg, 4*time.Hour, api.LevelOK, " old")
		at := func(hour string) string { return "erwik-a-20000101T" + hour + "0000Z.backup" }
		wantFiles(t, cfg.Dir, at("00"), at("01"), at("04"), at("05"))
		cfg.Lost = nil
		run(t, cfg, time.Minute, api.LevelOK, " old")
		wantFiles(t, cfg.Dir, at("04"), at("05"))
	})
}
