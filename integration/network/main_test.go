//go:build network

// Package network tests nodes whose links are slow, cut or behind NAT, and whose disks are full. It needs the build
// tag network, Linux with user namespaces or root, iproute2, nftables and Python.
package network

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.MainInNamespaces(m, 10)) }
