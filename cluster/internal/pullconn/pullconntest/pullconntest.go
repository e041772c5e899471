// Package pullconntest helps to test the users of pull connections. It plays a neighbor that sends arbitrary
// frames, and so it writes them itself.
package pullconntest

import (
	"encoding/binary"
	"io"
	"net"
)

// Raw is the far end of a connection.
type Raw struct{ net.Conn }

// Send writes one frame. The other end notices a failure.
func (r Raw) Send(kind byte, id uint64, body []byte) {
	frame := binary.BigEndian.AppendUint32(nil, uint32(1+8+len(body)))
	frame = binary.BigEndian.AppendUint64(append(frame, kind), id)
	r.Write(append(frame, body...))
}

// Serve calls respond with the number of each frame that arrives, until the connection ends.
func (r Raw) Serve(respond func(r Raw, id uint64)) {
	for {
		var header struct {
			Length uint32
			Kind   byte
			ID     uint64
		}
		if binary.Read(r, binary.BigEndian, &header) != nil {
			return
		}
		if _, err := io.CopyN(io.Discard, r, int64(header.Length)-1-8); err != nil {
			return
		}
		respond(r, header.ID)
	}
}
