//go:build network && !compat

package compat

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.MainInNamespaces(m, 3)) }
