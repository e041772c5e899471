package storage

import (
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
)

func TestChunksYieldToPagesButNotToFiles(t *testing.T) {
	a := openTest(t, vfs.NewMem(), "a")
	b := openTest(t, vfs.NewMem(), "b")
	mustAdmit(t, b, a)
	b = reopen(t, b) // so that it is idle
	mustSave(t, a, upload(t, a, "photo.jpg", "pixels"))
	if got := mustReceive(t, b, records(t, a, nil)); got.Accepted != 1 || a.Busy() || b.Busy() {
		t.Errorf("after a file, %d commits are accepted; busy: sender %v, receiver %v", got.Accepted, a.Busy(), b.Busy())
	}
	pages := 0
	timing.Eventually(t, "a page makes both busy", func() error { // on a loaded machine, that may be over before the look
		pages++
		mustSave(t, a, page(fmt.Sprint("Page", pages, ".md"), "text"))
		mustReceive(t, b, records(t, a, nil))
		if !a.Busy() || !b.Busy() {
			return errors.New("one is idle")
		}
		return nil
	})
}
