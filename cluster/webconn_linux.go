package cluster

import (
	"net"

	"golang.org/x/sys/unix"
)

// progressLooks is how often a blocked write looks for progress before it gives up.
const progressLooks = 10

// limitUnsent keeps a client that reads nothing from holding megabytes of the kernel's memory. Unlike a small send
// buffer, it does not limit the bytes that are on their way.
func limitUnsent(conn net.Conn, bytes int) {
	withDescriptor(conn, func(fd int) {
		_ = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, bytes) // or the send buffer is the limit
	})
}

// acknowledgedBytes returns how much the client has received, or 0 if that is unknown.
func acknowledgedBytes(conn net.Conn) (bytes uint64) {
	withDescriptor(conn, func(fd int) {
		if info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			bytes = info.Bytes_acked
		}
	})
	return bytes
}

// withDescriptor calls use if conn is an open TCP connection.
func withDescriptor(conn net.Conn, use func(fd int)) {
	tcp, isTCP := conn.(*net.TCPConn)
	if !isTCP {
		return
	}
	if raw, err := tcp.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { use(int(fd)) })
	}
}
