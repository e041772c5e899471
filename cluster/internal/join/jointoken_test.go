package join

import (
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// TestTokensMadeAtOnceAreAllKept: concurrent calls lose no token.
func TestTokensMadeAtOnceAreAllKept(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if _, err := IssueToken(dir, format.NodeID{1}, time.Hour, 1, now); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if all, err := readTokens(dir); err != nil || len(all) != 20 {
		t.Errorf("%d tokens, %v", len(all), err)
	}
}
