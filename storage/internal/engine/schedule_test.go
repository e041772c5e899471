package engine

import (
	"fmt"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// A compaction that never gets its turn blocks its caller, and then all writes.
func TestEveryCompactionGetsItsTurn(t *testing.T) {
	opts := &pebble.Options{FS: vfs.NewMem(), L0CompactionThreshold: 2, L0StopWritesThreshold: 4}
	CompactOneAtATime(opts)
	db, err := pebble.Open("db", opts)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var writers sync.WaitGroup
	for writer := range byte(4) {
		writers.Go(func() {
			for i := range 50 {
				err := db.Set([]byte{writer, 0}, fmt.Append(nil, i), nil)
				if err == nil && i%10 == 9 {
					err = db.Compact(t.Context(), []byte{writer}, []byte{writer, 1}, true)
				} else if err == nil {
					err = db.Flush()
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	if m := db.Metrics(); m.Compact.Count == 0 {
		t.Errorf("nothing was compacted:\n%s", m)
	}
}
