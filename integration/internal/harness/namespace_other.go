//go:build !linux

package harness

import (
	"errors"
	"testing"
)

var errNoNamespaces = errors.New("network namespaces need Linux")

// MainInNamespaces fails on this system.
func MainInNamespaces(*testing.M, int) int { return fail(errNoNamespaces) }
