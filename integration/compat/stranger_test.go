//go:build compat

package compat

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatStranger replaces the founder by an empty node. One of the two sides runs the last release.
//
//suite:long
func TestCompatStranger(t *testing.T) {
	t.Parallel()
	withReleases(t, checkStranger, supportedReleases...)
}

func checkStranger(t *testing.T, old release) {
	for _, oldMember := range []bool{false, true} {
		t.Run(fmt.Sprint("old member=", oldMember), func(t *testing.T) {
			all := harness.Mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.MustPut("Staff/Plan", "closed\n")
			token := member.AddUser("ann", "reader")
			member.Restrict("Staff", "users", "users")
			stranger.LoseDisk()
			if oldMember { // it joins only when it starts
				member.Stop()
				member.Binary = old.binary
				stranger.Start()
				member.Start()
			} else {
				stranger.Binary = old.binary
				stranger.Start()
			}
			stranger.AwaitStatus(http.StatusOK, "/Staff/Plan.md", token)
			if status, _, _ := stranger.Do("GET", "/Staff/Plan.md", nil, nil); status == http.StatusOK {
				t.Error("a visitor has read the closed page")
			}
			if !oldMember {
				member.MustOperate("network", "ban", stranger.MustStatus().Node)
			}
		})
	}
}
