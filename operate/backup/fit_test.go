package backup

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

// sparing returns a disk with so many spare bytes, and no headroom.
func sparing(bytes int64) storage.Disk {
	const reserve = 1 << 20
	return storage.Disk{Size: 1, Free: uint64(reserve + bytes), Reserve: reserve}
}

// sized returns cfg with backups of size bytes, on a disk that has the given room for all of them.
func sized(cfg Config, size, room int64) Config {
	cfg.Keep = 7
	cfg.Disk = func() storage.Disk { return sparing(room - datadir.Size(cfg.Dir)) }
	cfg.Measure = func(context.Context) (int64, error) { return size, nil }
	cfg.Write = func(_ context.Context, w io.Writer) (err error) {
		for i := int64(0); i < size && err == nil; i++ {
			_, err = w.Write([]byte{0})
		}
		return err
	}
	return cfg
}

// wantBackups demands the files of the first day that have the given endings, such as "010000Z".
func wantBackups(t *testing.T, cfg Config, endings string) {
	t.Helper()
	wantFiles(t, cfg.Dir, api.Map(strings.Fields(endings), func(at string) string { return "erwik-a-20000101T" + at + ".backup" })...)
}

func TestOldBackupsGoOnlyIfTheNextFits(t *testing.T) {
	const all = "000000Z 010000Z 020000Z"
	for name, c := range map[string]struct {
		size        int64
		change      func(*Config)
		level, want string
	}{
		"one is enough":    {10, func(*Config) {}, api.LevelOK, "010000Z 020000Z 030000Z"},
		"it has grown":     {20, func(*Config) {}, api.LevelOK, "020000Z 030000Z"},
		"the newest stays": {26, func(*Config) {}, api.LevelAct, all},
		"saves are lost":   {10, func(c *Config) { c.Lost = func() bool { return true } }, api.LevelAct, all},
		"after an erasure": {10, func(c *Config) { c.Outdated = time.Now().After }, api.LevelAct, all},
		"a snapshot keeps the room": {10, func(c *Config) {
			c.Disk = func() storage.Disk { return sparing(5) }
			c.Write = func(_ context.Context, w io.Writer) error { _, err := w.Write(make([]byte, 10)); return err }
		}, api.LevelAct, "010000Z 020000Z"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := sized(hourly(t), 10, 35)
				run(t, cfg, 150*time.Minute, api.LevelOK, " old")
				cfg = sized(cfg, c.size, 35)
				c.change(&cfg)
				run(t, cfg, time.Hour, c.level, map[string]string{api.LevelOK: "removed early", api.LevelAct: "does not fit"}[c.level])
				wantBackups(t, cfg, c.want)
			})
		})
	}
}

func TestSkippedBackupLeavesNothingAndIsMeasuredOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, measured := sized(hourly(t), 40, 35), 0
		cfg.Measure = func(context.Context) (int64, error) { measured++; return 40, nil }
		run(t, cfg, 50*time.Minute, api.LevelAct, "does not fit")
		wantBackups(t, cfg, "")
		if measured != 1 {
			t.Errorf("got %d measurements in one interval, want 1", measured)
		}
	})
}

func TestBoundedNodeKeepsItsLastCompleteBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := sized(hourly(t), 10, 35)
		run(t, cfg, time.Minute, api.LevelOK, " old")
		cfg.BoundsFiles = true
		cfg.Verify = func(io.Reader) (int, error) { return 1, nil }
		run(t, cfg, 5*time.Hour, api.LevelNote, "--file-space")
		wantBackups(t, cfg, "000000Z 040000Z.incomplete 050000Z.incomplete")
	})
}

func TestErasureProtectsForOneRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := sized(hourly(t), 10, 35)
		run(t, cfg, 30*time.Minute, api.LevelOK, " old")
		erased := time.Now()
		cfg.Outdated = erased.After
		cfg.ErasedAt = func(time.Time) time.Time { return erased }
		run(t, cfg, 6*time.Hour+time.Minute, api.LevelOK, "removed early")
		wantBackups(t, cfg, "000000Z 053000Z 063000Z")
		run(t, cfg, time.Hour, api.LevelOK, "removed early")
		wantBackups(t, cfg, "053000Z 063000Z 073000Z")
	})
}

func TestSmallBackupsNeedNoSpareRoom(t *testing.T) {
	for size, want := range map[int64]string{100: "000000Z", 101: ""} {
		synctest.Test(t, func(t *testing.T) {
			cfg := sized(hourly(t), size, 0)
			cfg.Disk = func() storage.Disk {
				return storage.Disk{Size: 1 << 30, Free: uint64(5000 - datadir.Size(cfg.Dir))}
			}
			s := Start(cfg)
			defer s.Close()
			synctest.Wait()
			wantBackups(t, cfg, want)
		})
	}
}
