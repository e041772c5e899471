//go:build !foreign

package node

import "testing"

// wordSources are the sources of TestNoWordLeaks that need pandoc, and so the build tag foreign.
func wordSources(*testing.T) []leakSource { return nil }
