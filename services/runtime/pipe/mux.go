package pipe

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
)

// A frame is a kind (1 byte), a stream (4) and an argument (2), in big-endian order.
const (
	frameOpen  = iota // the argument is a port
	frameData         // the argument is the length of the data that follows
	frameAck          // half a window of data frames was delivered
	frameClose        // the sender neither reads nor writes any more
)

const (
	headerSize = 7
	maxData    = 4<<10 - headerSize
	// window bounds the undelivered data frames of a stream, so that a slow reader delays no other stream.
	window     = 16
	maxStreams = 8192
)

var errProtocol = errors.New("pipe: the other end broke the protocol")

// Session is one end of a pipe. Its goroutines end with their connections, which Serve closes when it returns.
type Session struct {
	writing sync.Mutex
	out     io.Writer

	mu      sync.Mutex
	last    uint32 // odd in the guest, even in the host
	streams map[uint32]*stream
}

type stream struct {
	id      uint32
	inbox   chan []byte
	unacked chan struct{}
	closed  chan struct{} // by the other end, together with inbox
}

// NewSession returns the guest's or the host's end.
func NewSession(out io.Writer, guest bool) *Session {
	s := &Session{out: out, streams: make(map[uint32]*stream)}
	if guest {
		s.last = 1
	}
	return s
}

// send fills in the header of a frame. If the pipe is broken, Serve reports it.
func (s *Session) send(frame []byte, kind byte, id uint32, argument uint16) {
	frame[0] = kind
	binary.BigEndian.PutUint32(frame[1:], id)
	binary.BigEndian.PutUint16(frame[5:], argument)
	s.writing.Lock()
	defer s.writing.Unlock()
	s.out.Write(frame)
}

func (s *Session) signal(kind byte, id uint32, argument uint16) {
	s.send(make([]byte, headerSize), kind, id, argument)
}

// add returns nil if the ID is taken, or if there are limit streams. The caller holds mu.
func (s *Session) add(id uint32, limit int) *stream {
	if s.streams == nil || s.streams[id] != nil || len(s.streams) >= limit {
		return nil
	}
	s.streams[id] = &stream{id, make(chan []byte, window), make(chan struct{}, window), make(chan struct{})}
	return s.streams[id]
}

// Forward leads the connections of a listener to a port at the other end, until the listener is closed.
func (s *Session) Forward(listener net.Listener, port uint16) error {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		s.mu.Lock()
		s.last += 2
		st := s.add(s.last, maxStreams)
		s.mu.Unlock()
		if st == nil {
			conn.Close()
			continue
		}
		s.signal(frameOpen, st.id, port)
		go s.carry(st, conn)
	}
}

// carry copies in both directions until either end closes.
func (s *Session) carry(st *stream, conn net.Conn) {
	go s.deliver(st, conn)
	defer s.signal(frameClose, st.id, 0)
	for frame := make([]byte, headerSize+maxData); ; {
		n, err := conn.Read(frame[headerSize:])
		if n > 0 {
			select {
			case st.unacked <- struct{}{}:
				s.send(frame[:headerSize+n], frameData, st.id, uint16(n))
			case <-st.closed:
				return
			}
		}
		if err != nil {
			return
		}
	}
}

func (s *Session) deliver(st *stream, conn net.Conn) {
	defer conn.Close()
	delivered := 0
	for data := range st.inbox {
		conn.Write(data) // carry notices a broken connection, after it has read the rest
		if delivered++; delivered%(window/2) == 0 {
			s.signal(frameAck, st.id, 0)
		}
	}
}

// Serve reads the frames of the other end until the first error. dial decides where its ports lead.
func (s *Session) Serve(from io.Reader, dial func(port uint16) (net.Conn, error)) error {
	defer s.closeAll()
	in, header := bufio.NewReaderSize(from, 64<<10), make([]byte, headerSize)
	for {
		if _, err := io.ReadFull(in, header); err != nil {
			return err
		}
		kind, id, argument := header[0], binary.BigEndian.Uint32(header[1:]), binary.BigEndian.Uint16(header[5:])
		var err error
		switch {
		case kind == frameOpen:
			err = s.accept(id, func() (net.Conn, error) { return dial(argument) })
		case kind == frameData && argument <= maxData:
			data := make([]byte, argument)
			if _, err = io.ReadFull(in, data); err == nil {
				err = s.dispatch(kind, id, data)
			}
		case kind == frameAck || kind == frameClose:
			err = s.dispatch(kind, id, nil)
		default:
			err = errProtocol
		}
		if err != nil {
			return err
		}
	}
}

func (s *Session) accept(id uint32, dial func() (net.Conn, error)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.add(id, 2*maxStreams) // both ends may open streams at once
	if st == nil {
		return errProtocol
	}
	go func() {
		if conn, err := dial(); err == nil {
			s.carry(st, conn)
		} else {
			s.signal(frameClose, id, 0)
		}
	}()
	return nil
}

// dispatch never blocks.
func (s *Session) dispatch(kind byte, id uint32, data []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch st := s.streams[id]; {
	case st == nil: // an acknowledgment may follow the close
	case kind == frameData && len(st.inbox) < window:
		st.inbox <- data
	case kind == frameAck && len(st.unacked) >= window/2:
		for i := 0; i < window/2; i++ { // the guest's module may ask for an old version of Go
			<-st.unacked
		}
	case kind == frameClose:
		s.remove(st)
	default:
		return errProtocol
	}
	return nil
}

func (s *Session) remove(st *stream) {
	delete(s.streams, st.id)
	close(st.inbox)
	close(st.closed)
}

func (s *Session) closeAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, st := range s.streams {
		s.remove(st)
	}
	s.streams = nil
}
