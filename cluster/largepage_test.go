//go:build !race

package cluster

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/erwik/erwik/storage"
)

// TestManySmallEditsOfALargePageArrive: short deltas can expand to more text than one
// call of Receive accepts.
func TestManySmallEditsOfALargePageArrive(t *testing.T) {
	a := start(t, "a")
	body := bytes.Repeat([]byte("a line that stays as it is\n"), 16<<10)
	var last []storage.Hash
	for i := range 90 {
		last = []storage.Hash{save(t, a.cfg.Store, "Large.md", fmt.Sprintf("%srevision %d\n", body, i), last...).Hash}
	}
	b := start(t, "b", a.address())
	awaitEqual(t, a, b)
}
