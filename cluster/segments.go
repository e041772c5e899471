package cluster

import "net"

// A shaper lets the first packets of a connection pass at once, so TCP takes a slow line for a fast one. It then
// repeats the next segment after 0.2, 0.4, 0.8 s and so on, while that still waits in the queue. With segments of
// full size, those repetitions cost more than the handshake itself.
const (
	shortSegment = 256  // bytes
	shortStart   = 2048 // bytes of a connection that are sent in short segments: both handshakes
)

// segmenter writes the start of a connection in short segments. The zero value leaves it to the connection.
// Writes must not overlap.
type segmenter struct {
	socket *net.TCPConn
	left   int
}

// segmentsOf returns a segmenter for conn, which does something only if conn is a socket.
func segmentsOf(conn net.Conn) segmenter {
	socket, isSocket := conn.(*net.TCPConn)
	if !isSocket {
		return segmenter{}
	}
	return segmenter{socket: socket, left: shortStart}
}

// write writes b to conn, which is the socket or wraps it.
func (s *segmenter) write(conn net.Conn, b []byte) (written int, err error) {
	for s.left > 0 && written < len(b) {
		n, err := writeSegment(s.socket, b[written:min(written+shortSegment, len(b))])
		written += n
		s.left -= n
		if err != nil {
			return written, err
		}
	}
	if written == len(b) {
		return written, nil
	}
	n, err := conn.Write(b[written:])
	return written + n, err
}
