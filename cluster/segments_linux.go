package cluster

import (
	"net"
	"os"
	"syscall"
)

// writeSegment writes a part or all of b, so that the kernel joins it with no later bytes, not even to repeat it.
func writeSegment(socket *net.TCPConn, b []byte) (written int, err error) {
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0, err
	}
	var failure error
	err = raw.Write(func(fd uintptr) (done bool) {
		for {
			written, failure = syscall.SendmsgN(int(fd), b, nil, nil, syscall.MSG_EOR|syscall.MSG_NOSIGNAL)
			if failure != syscall.EINTR {
				return failure != syscall.EAGAIN
			}
		}
	})
	switch {
	case err != nil:
		return 0, err
	case failure != nil:
		failure = os.NewSyscallError("sendmsg", failure)
		return 0, &net.OpError{Op: "write", Net: "tcp", Source: socket.LocalAddr(), Addr: socket.RemoteAddr(), Err: failure}
	}
	return written, nil
}
