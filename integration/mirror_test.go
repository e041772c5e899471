package integration

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestDoctorFailsForAPublicMirror: a second wiki plays the host from which anybody can clone.
func TestDoctorFailsForAPublicMirror(t *testing.T) {
	t.Parallel()
	host := harness.NewNode(t, "host").Start().AwaitReady()
	host.MustOperate("access", "set", "/", "--read", "everyone", "--write", "everyone")
	n := harness.NewNode(t, "elm", "--mirror", "http://"+host.Address+"/wiki.git").Start().AwaitReady()
	n.MustOperate("access", "set", "/", "--read", "everyone", "--write", "everyone")
	n.MustPut("Lunch", "Soup.\n")
	host.AwaitBody("/Lunch", "Soup.")
	n.MustOperate("access", "set", "HR", "--read", "admins", "--write", "admins")
	n.AwaitOutput("anybody can clone it", "doctor")
	n.WantOutput(1, "make that repository private", "doctor")
}
