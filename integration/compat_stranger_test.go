//go:build compat

package integration

import (
	"fmt"
	"net/http"
	"testing"
)

// TestCompatStranger replaces the founder by an empty node. One of the two sides runs the last release.
func TestCompatStranger(t *testing.T) {
	t.Parallel()
	withReleases(t, checkStranger, lastRelease)
}

func checkStranger(t *testing.T, old release) {
	for _, oldMember := range []bool{false, true} {
		t.Run(fmt.Sprint("old member=", oldMember), func(t *testing.T) {
			all := mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.mustPut("Staff/Plan", "closed\n")
			token := member.newReader("ann")
			member.restrict("Staff", "users", "users")
			stranger.loseDisk()
			if oldMember { // it joins only when it starts
				member.stop()
				member.binary = old.binary
				stranger.start()
				member.start()
			} else {
				stranger.binary = old.binary
				stranger.start()
			}
			stranger.awaitStatus(http.StatusOK, "/Staff/Plan.md", token)
			if status, _, _ := stranger.do("GET", "/Staff/Plan.md", nil, nil); status == http.StatusOK {
				t.Error("a visitor has read the closed page")
			}
			if !oldMember {
				member.mustOperate("network", "ban", stranger.mustStatus().Node)
			}
		})
	}
}
