package node

import (
	"log"
	"os"
	"runtime/debug"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/guest"
	"github.com/erwik/erwik/wiki/extract"
)

// TestMain lets the test binary evaluate policies. Tests on the real clock overlap, because they wait for the disk.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == child.Argument {
		os.Exit(guest.Main())
	}
	if len(os.Args) == 2 && os.Args[1] == extract.Argument {
		os.Exit(extract.Main())
	}
	if err := timing.Overlap(4); err != nil {
		log.Fatal(err)
	}
	debug.SetGCPercent(300) // the heap is small, and nodes leave much garbage when they start
	m.Run()
}
