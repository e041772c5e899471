package backup

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// The disk holds 75 bytes. Five backups have 10 each, so 25 are spare, and 27 fit beside the next backup at best.
func TestOldBackupsGiveWayToFiles(t *testing.T) {
	const all = "000000Z 010000Z 020000Z 030000Z 040000Z"
	measured := func(size int64, err error) func(*Config) {
		return func(c *Config) { c.Measure = func(context.Context) (int64, error) { return size, err } }
	}
	for name, c := range map[string]struct {
		file   int64
		change func(*Config)
		span   time.Duration
		want   string
	}{
		"the file fits anyway":       {25, func(*Config) {}, 10 * time.Minute, all},
		"one is enough":              {27, func(*Config) {}, 10 * time.Minute, "010000Z 020000Z 030000Z 040000Z"},
		"the next leaves it room":    {27, func(*Config) {}, time.Hour, "020000Z 030000Z 040000Z 050000Z"},
		"the next would not fit":     {28, func(*Config) {}, 10 * time.Minute, all},
		"the wiki has grown":         {27, measured(12, nil), 10 * time.Minute, all},
		"its size is not known":      {27, measured(0, errors.New("broken")), 10 * time.Minute, all},
		"the data has another disk":  {27, func(c *Config) { c.Data = "" }, 10 * time.Minute, all},
		"backups are switched off":   {27, func(c *Config) { c.Off = true }, 10 * time.Minute, all},
		"they may have lost saves":   {27, func(c *Config) { c.Lost = func() bool { return true } }, 10 * time.Minute, all},
		"they could undo an erasure": {27, func(c *Config) { c.Outdated = func(time.Time) bool { return true } }, 10 * time.Minute, all},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := sized(hourly(t), 10, 75)
				cfg.Data = t.TempDir()
				run(t, cfg, 270*time.Minute, api.LevelOK, " old")
				c.change(&cfg)
				s := Start(cfg)
				defer s.Close()
				s.YieldTo(func(_ context.Context, free, atMost int64) int64 {
					if c.file <= free || c.file > atMost {
						return 0
					}
					return c.file
				})
				<-time.After(c.span)
				synctest.Wait()
				wantBackups(t, cfg, c.want)
			})
		})
	}
}
