//go:build compat

// Package compat tests that the programs and data of earlier releases keep working. The tests with the build tag
// network open stored samples. Those with the tag compat build the releases, and need root and the git history.
package compat

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestMain stays in this machine's network, because the builds of releases fetch modules.
func TestMain(m *testing.M) { os.Exit(harness.Main(m, 4)) }
