//go:build browser

// Package browser tests the web interface in Chromium and Firefox. It needs the build tag browser, those programs,
// and what `make test LANES=browser` fetches with npm.
package browser

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMain(m *testing.M) {
	os.Setenv("ERWIK_OPEN", "true") // many tests put a proxy before a node, to delay or cut its responses
	status := harness.Main(m, 3)
	chromium.close()
	os.Exit(status)
}
