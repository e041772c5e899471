//go:build !unix

package upstream

import (
	"net"
)

const canPeek = false

func quiet(net.Conn) bool { return false }
