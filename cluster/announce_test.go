package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// TestStuckCoreDelaysNoSave: saves finish while the core is locked and its inbox is
// full. The neighbor gets all of them later.
func TestStuckCoreDelaysNoSave(t *testing.T) {
	a := start(t, "a")
	b := start(t, "b", a.address())
	awaitEqual(t, a, b)
	a.coreMu.Lock()
	for range maxInbox {
		a.inbox.add(func(*mesh.Core, mesh.Time) {})
	}
	saved := make(chan struct{})
	go func() {
		defer close(saved)
		for i := range 10 {
			save(t, a.cfg.Store, fmt.Sprintf("Page%d.md", i), strings.Repeat("x", 1<<20))
		}
	}()
	select {
	case <-saved:
	case <-time.After(30 * time.Second):
		t.Error("saves wait for the core")
	}
	a.coreMu.Unlock()
	<-saved
	awaitEqual(t, a, b)
}

// TestQueuedContentIsBounded: above the limit, the inbox keeps no contents.
func TestQueuedContentIsBounded(t *testing.T) {
	var n Node
	n.inbox.init()
	for range 10 {
		n.committed([]storage.Committed{{Commit: &storage.Commit{}, Content: make([]byte, 1<<20)}})
	}
	if got := n.queuedContent.Load(); got != maxQueuedContent || len(n.inbox.take()) != 10 {
		t.Errorf("the queue holds %d bytes of contents", got)
	}
}

// TestInputsKeepTheirOrder: do runs after the inputs that were queued before it.
func TestInputsKeepTheirOrder(t *testing.T) {
	a := start(t, "a")
	last := 0
	for i := 1; i <= 1000; i++ {
		a.put(func(*mesh.Core, mesh.Time) { last = i })
		a.do(func(*mesh.Core, mesh.Time) {
			if last != i {
				t.Fatalf("input %d runs after input %d", i, last)
			}
		})
	}
}
