//go:build compat

package compat

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func tool(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stderr, cmd.Env = dir, &stderr, append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// restartAs restarts a node in a namespace with another binary; "" is the one under test.
func restartAs(n *harness.Node, binary string) *harness.Node {
	n.T.Helper()
	n.Stop()
	n.Binary, n.Address = binary, ":8000"
	return n.Start().AwaitReady()
}

// withReleases runs a check against each of some releases in turn.
func withReleases(t *testing.T, check func(*testing.T, release), commits ...string) {
	for _, commit := range commits {
		t.Run(commit, func(t *testing.T) { check(t, buildRelease(t, commit)) })
	}
}

// TestCompatBuilds builds the supported releases before any other test starts a node.
//
//suite:releases
func TestCompatBuilds(t *testing.T) {
	for _, commit := range supportedReleases {
		r := buildRelease(t, commit)
		harness.NoError(t, harness.Holds(tool(t, ".", r.binary, "version"), commit))
	}
}

func TestCompatRollingFeatures(t *testing.T) {
	t.Parallel()
	withReleases(t, checkRollingFeatures, supportedReleases...)
}

func TestCompatRollingUpgrade(t *testing.T) {
	t.Parallel()
	withReleases(t, func(t *testing.T, old release) { checkRollingUpgrade(t, old, allLinked) }, supportedReleases...)
}

//suite:long
func TestCompatRollingUpgradeOverRelay(t *testing.T) {
	t.Parallel()
	withReleases(t, func(t *testing.T, old release) { checkRollingUpgrade(t, old, founderRelays) }, supportedReleases...)
}

func TestCompatFeaturesBegunByNewNode(t *testing.T) {
	t.Parallel()
	withReleases(t, checkFeaturesBegunByNewNode, supportedReleases...)
}

func TestCompatMixedBehindNAT(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMixedBehindNAT, supportedReleases...)
}

//suite:long
func TestCompatFreshData(t *testing.T) {
	t.Parallel()
	withReleases(t, checkFreshData, secondRelease, thirdRelease)
}

//suite:long
func TestCompatReopenedData(t *testing.T) {
	t.Parallel()
	withReleases(t, checkReopenedData, firstRelease)
}

//suite:long
func TestCompatFreshFeatures(t *testing.T) {
	t.Parallel()
	for _, sample := range featureSamples {
		if sample.commit == thirdRelease || *thorough || *update {
			t.Run(sample.name(), func(t *testing.T) { checkFreshFeatures(t, sample) })
		}
	}
}

// checkMixedBehindNAT: calls to a hidden node work whichever of the two ends is upgraded first.
func checkMixedBehindNAT(t *testing.T, old release) {
	for _, binaries := range [][2]string{{old.binary, ""}, {"", old.binary}} {
		w := harness.NewNetwork(t, "pub", "home")
		pub := restartAs(w.Node("pub"), binaries[0])
		pub.MustPut("Page", harness.Prose(8000))
		laptop := restartAs(w.BehindNAT("home", "laptop", "--join", w.IP("pub")+":8000"), binaries[1])
		laptop.StartEcho("laptop")
		laptop.Command("service", "register", "hidden", "--address", ":9000")
		harness.AwaitEqual(t, pub, laptop)
		pub.AwaitCall("hidden", "laptop GET /")
	}
}
