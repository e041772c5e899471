//go:build compat

package compat

import (
	"flag"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// The commits that count as releases.
const (
	firstRelease   = "6f13a3f"  // 0.1.0
	secondRelease  = "b2de6ee"  // 0.2.0
	thirdRelease   = "f1db717"  // 0.3.0
	fourthRelease  = "924e44bb" // 0.4.0
	seventhRelease = "df45e76c" // 0.7.0
	lastRelease    = harness.LastRelease
)

// supportedReleases are those with which a node must work in one mesh: the minimum release, and all later ones. Earlier
// ones only record samples, or are refused.
var supportedReleases = []string{eighthRelease}

var thorough = flag.Bool("thorough", false, "let the releases record every sample of the features anew, and open it")

// release is a commit of this repository, built from history.
type release struct{ commit, binary string }

func buildRelease(t *testing.T, commit string) release {
	t.Helper()
	return release{commit, harness.BuildRelease(t, commit)}
}
