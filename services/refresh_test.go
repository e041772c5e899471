package services

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

// TestFollowSleepsUntilAChange: the facts are read after each change and at each full minute, and not between.
func TestFollowSleepsUntilAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMesh().node(t, "a")
		n.Close()
		var changed task.Signal
		var reads atomic.Int32
		s, err := Open(Config{
			Store: n.store, Mesh: n, Logger: slog.New(slog.DiscardHandler),
			FactsHash: func() uint64 { reads.Add(1); return 1 }, FactsChanged: changed.Changed,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		time.Sleep(time.Second)
		for _, step := range []struct {
			what     string
			do       func()
			wantRead bool
		}{
			{"nothing", func() { time.Sleep(30 * time.Second) }, false},
			{"a fact", changed.Notify, true},
			{"a list", func() { s.SetList("Page", "echo 192.0.2.1:80") }, true},
			{"a minute", func() { time.Sleep(time.Minute) }, true},
		} {
			before := reads.Load()
			step.do()
			time.Sleep(2 * followEvery)
			if read := reads.Load() > before; read != step.wantRead {
				t.Errorf("after %s: read is %t", step.what, read)
			}
		}
	})
}
