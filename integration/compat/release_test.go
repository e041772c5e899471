//go:build compat

package compat

import (
	"flag"
	"slices"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
)

// The commits that count as releases.
const (
	firstRelease   = "6f13a3f"  // 0.1.0
	secondRelease  = "b2de6ee"  // 0.2.0, the first one that upgrades node by node
	thirdRelease   = "f1db717"  // 0.3.0
	fourthRelease  = "924e44bb" // 0.4.0
	fifthRelease   = "85bb5bed" // 0.5.0
	sixthRelease   = "f3909b2e" // 0.6.0
	seventhRelease = "df45e76c" // 0.7.0
	eighthRelease  = "3922c293" // 0.8.0
	lastRelease    = harness.LastRelease
)

// releasesSince returns a release and all later ones at the full size, and otherwise only the last. A test that is only
// about older releases belongs to the suite long instead.
func releasesSince(t *testing.T, oldest string) []string {
	all := []string{firstRelease, secondRelease, thirdRelease, fourthRelease, fifthRelease, sixthRelease, seventhRelease, eighthRelease}
	return testsize.Pick(t, []string{lastRelease}, all[slices.Index(all, oldest):])
}

var thorough = flag.Bool("thorough", false, "let the releases record every sample of the features anew, and open it")

// release is a commit of this repository, built from history.
type release struct{ commit, binary string }

func buildRelease(t *testing.T, commit string) release {
	t.Helper()
	return release{commit, harness.BuildRelease(t, commit)}
}
