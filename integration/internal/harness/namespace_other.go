//go:build !linux

package harness

import (
	"context"
	"errors"
	"net"
	"testing"
)

var errNoNamespaces = errors.New("network namespaces need Linux")

// DialIn fails on this system.
func DialIn(context.Context, string, string) (net.Conn, error) { return nil, errNoNamespaces }

// MainInNamespaces fails on this system.
func MainInNamespaces(*testing.M, int) int { return fail(errNoNamespaces) }
