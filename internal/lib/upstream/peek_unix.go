//go:build unix

package upstream

import (
	"net"
	"syscall"
)

const canPeek = true

// quiet reports whether a socket is open, and has nothing to read.
func quiet(conn net.Conn) (empty bool) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	err = raw.Control(func(fd uintptr) {
		var one [1]byte
		_, err := syscall.Read(int(fd), one[:])
		empty = err == syscall.EAGAIN
	})
	return err == nil && empty
}
