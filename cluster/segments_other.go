//go:build !linux

package cluster

import "net"

// writeSegment writes b. The kernel may join it with later bytes.
func writeSegment(socket *net.TCPConn, b []byte) (written int, err error) { return socket.Write(b) }
