//go:build !race

// Each case copies over a thousand commits, which takes too long with the race detector.

package storage

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/erwik/erwik/internal/lib/testsize"
)

func TestBulkStopsBeforeAnIrregularCommit(t *testing.T) {
	h := newHistory(t, 1300)
	at := 1100 + slices.IndexFunc(h.deltas(t)[1100:], func(d Delta) bool { return d.Kind == KindPage && d.Start > 0 && d.Size() > d.Start })
	spoilers := map[string]func(all []Delta){
		"signature":    func(all []Delta) { all[at].Signature[3] ^= 1 },
		"hash":         func(all []Delta) { all[at].Hash[3] ^= 1 },
		"no hash":      func(all []Delta) { all[at].Hash = Hash{} },
		"text":         func(all []Delta) { all[at].Middle = []byte("other") },
		"unknown base": func(all []Delta) { all[at].Base = Hash{1} },
		"short base":   func(all []Delta) { all[at].End = 100_000 },
		"huge":         func(all []Delta) { all[at].End = 1 << 28 },
		"path":         func(all []Delta) { all[at].Path = all[0].Path + "\x00a" },
		"known":        func(all []Delta) { all[at] = all[at-1] },
		"stranger":     func(all []Delta) { all[at].Log.Node[0] ^= 1 },
	}
	for _, name := range testsize.Sample(t, 3, slices.Sorted(maps.Keys(spoilers))) {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewMem()
			s, deltas := h.receiver(t, disk), h.deltas(t)
			spoilers[name](deltas)
			mustBulk(t, s, deltas, at)
			wantNoTemporaries(t, disk, name)
			checkWhole(t, s, name)
			mustReceive(t, s, h.records[at:])
			if s.Stats().Digest != h.source.Stats().Digest {
				t.Error("the rest does not complete the copy")
			}
		})
	}
}

// TestBulkCrashAtEveryFileOperation crashes before each file operation, and keeps in turn none, half or all of the
// unsynced data. Each run must be there whole or not at all, and the copy must be able to go on.
func TestBulkCrashAtEveryFileOperation(t *testing.T) {
	h := newHistory(t, 2*minRun)
	w := &crashWorld{t: t, mem: vfs.NewCrashableMem()}
	type crash struct {
		fs    *vfs.MemFS
		acked []*Commit
		when  string
	}
	var mu sync.Mutex
	var crashes []crash
	var copying atomic.Bool
	rng := rand.New(rand.NewPCG(7, 7))
	inject := errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite && copying.Load() {
			share := []int{0, 50, 100}[len(crashes)%3]
			acked := w.acknowledged()
			left := w.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: share, RNG: rng})
			crashes = append(crashes, crash{left, acked, fmt.Sprintf("before %v of %s, %d %% kept", op.Kind, op.Path, share)})
		}
		return nil
	})
	s, deltas := h.receiver(t, errorfs.Wrap(cloneable{w.mem, &mu}, inject)), h.deltas(t)
	copying.Store(true)
	for _, run := range [][]Delta{deltas[:minRun], deltas[minRun:]} {
		mustBulk(t, s, run, len(run))
		w.ack(run[0].Commit, run[len(run)-1].Commit)
		w.ack(mustSave(t, s, page("Own.md", "between"))...)
	}
	s.Close()
	copying.Store(false)

	repaired := map[int]bool{}
	outcomes := map[int]int{} // commits of the runs → crashes
	for _, c := range testsize.Sample(t, 5, crashes) {
		w.check(c.fs, c.acked, c.when)
		wantNoTemporaries(t, c.fs, c.when)
		again := openTest(t, c.fs, "e1")
		held, entries := 0, 0
		for log, sequence := range again.Vector() {
			if log.Node != again.Node() {
				held += int(sequence)
			}
		}
		for key := range allKeys(t, again) {
			if key[0] == keyPage && key[len(key)-9] == partEntry {
				entries++
			}
		}
		if _, damaged := c.fs.Stat("/data/" + damagedName); damaged == nil || uint64(entries) != again.LastArrival() {
			t.Fatalf("%s: %d entries for %d commits, or a repair", c.when, entries, again.LastArrival())
		}
		if outcomes[held]++; outcomes[held] == 1 {
			mustReceive(t, again, h.records[held:])
			checkWhole(t, again, c.when)
		}
		if strings.Contains(c.when, incomingName) && !repaired[held] {
			repaired[held] = true
			wantRepairKeepsSave(t, again, c.fs)
		}
		again.Close()
	}
	if got := slices.Sorted(maps.Keys(outcomes)); !slices.Equal(got, []int{0, minRun, len(deltas)}) {
		t.Errorf("after %d crashes, the store held %v commits of the runs", len(crashes), outcomes)
	}
	t.Logf("%d crashes: %v", len(crashes), outcomes)
}
