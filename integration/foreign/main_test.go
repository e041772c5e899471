//go:build foreign

// Package foreign tests erwik together with programs that others wrote: Docker, compilers, and servers for mail, DNS
// and certificates. It needs the build tag foreign, root on Linux, and what `make test-deps` installs.
package foreign

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMain(m *testing.M) {
	os.Setenv("CGO_ENABLED", "0") // the container image has no C library
	os.Exit(harness.Main(m, 6))
}
