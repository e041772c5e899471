// Package pullconn multiplexes requests and their responses over one connection between two neighbors, in both
// directions. It is the transport of the protocols erwik-pull and erwik-file.
//
// It knows the frames, but not what requests mean: each type has a [Handler]. The caller runs [Conn.Run] in a
// goroutine, which ends with the connection. Handlers run in goroutines of the [Node].
package pullconn

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// The types of frames. The comment of package cluster has their bodies.
const (
	FrameRequest = 1
	FrameData    = 2
	FrameEnd     = 3
	frameCancel  = 4
	FrameLocate  = 5
	FrameStories = 6
	FramePiece   = 7
	FrameHeads   = 8
	// 9 is retired.
)

// The first byte of an end frame.
const (
	EndComplete = 0
	EndFailed   = 1
)

const (
	// MaxPiece bounds the bytes of one piece of a file.
	MaxPiece = 256 << 10
	// HeaderSize is the size of what precedes the body of a frame: length, type and number of the request.
	HeaderSize = 4 + 1 + 8
	maxFrame   = batch.MaxSize + 64<<10
	// MaxServed bounds the requests of one connection that are answered at the
	// same time. One more is refused.
	MaxServed = 8
	// MaxPieces takes its place on a connection for files. Those requests wait in a queue.
	MaxPieces = 512
	// maxPieceRequest bounds the body of each, in bytes.
	maxPieceRequest = 256
	// CallBuffer is the number of data frames that may wait for the store. Above it,
	// the connection is not read.
	CallBuffer = 4
	// writeTime bounds a write of writeSize bytes, at 250 bytes a second.
	writeTime = 10 * time.Minute
	writeSize = 64 << 10
	// NarrowBuffer is the kernel's send buffer on a thin line. wideBuffer replaces it when the line
	// has become wide, because the kernel no longer adapts the size then.
	NarrowBuffer = 4 << 10
	wideBuffer   = 4 << 20
	// progressEach is how often the progress of a long frame is checked.
	progressEach = 250 * time.Millisecond
)

// ErrClosed ends the open requests of a closed connection.
var ErrClosed = errors.New("cluster: pull connection is closed")

// Node is the node at this end of a connection.
type Node interface {
	// Spawn runs a function in a goroutine for which the node waits when it closes.
	Spawn(func())
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
	// Blame reports a refused message of a neighbor.
	Blame(peer storage.NodeID, reason mesh.Drop)
	// Heard reports that a neighbor has sent bytes, or takes those of a response that it has asked for.
	Heard(peer storage.NodeID)
	// Thin reports whether a few packets to a neighbor would hold up its link. While that is being measured, it waits
	// if there are many bytes to send, and says no otherwise.
	Thin(peer storage.NodeID, bytes int) bool
}

// Limiter bounds the requests of one neighbor, over all its connections.
type Limiter interface {
	// Begin reserves a response, unless too many are running. End releases it. A connection for files needs
	// neither, because it works on one response at a time.
	Begin() bool
	End()
	// Wait delays a neighbor that sends requests too fast, at most until done is closed. It reports whether it did.
	Wait(done <-chan struct{}) bool
}

// Config describes a connection.
type Config struct {
	Peer     storage.NodeID
	Files    bool // the protocol is erwik-file, which has only requests for pieces
	Node     Node
	Limiter  Limiter
	Handlers map[byte]Handler // by the type of a request's frame
	// Received returns the bytes that have arrived, also those of an incomplete TLS record. It may be nil.
	Received func() int64
}

// Conn is a connection for pulls. Both ends may send requests. All methods are safe for concurrent use.
type Conn struct {
	cfg  Config
	conn net.Conn
	in   *bufio.Reader
	done chan struct{}

	write  sync.Mutex // orders frames
	pieces task.Order // of their responses; only Run uses it

	mu       sync.Mutex
	narrowed bool // the kernel's send buffer is small
	err      error
	next     uint64
	asked    map[uint64]*Call
	served   map[uint64]*serving
}

// Frame is a frame without its length and the number of its request.
type Frame struct {
	Kind byte
	Body []byte
}

// New takes over a connection whose far end has proved its key. Nothing is read before Run.
func New(conn net.Conn, cfg Config) *Conn {
	return &Conn{
		cfg: cfg, conn: conn, in: bufio.NewReaderSize(hearing{conn, cfg.Node, cfg.Peer}, 16<<10), done: make(chan struct{}),
		asked: make(map[uint64]*Call), served: make(map[uint64]*serving),
	}
}

// hearing tells a node about each read from its neighbor.
type hearing struct {
	io.Reader
	node Node
	peer storage.NodeID
}

func (h hearing) Read(b []byte) (int, error) {
	n, err := h.Reader.Read(b)
	if n > 0 {
		h.node.Heard(h.peer)
	}
	return n, err
}

// Peer returns the node at the far end.
func (p *Conn) Peer() storage.NodeID { return p.cfg.Peer }

// Done returns a channel that is closed with the connection.
func (p *Conn) Done() <-chan struct{} { return p.done }

// Closed reports whether the connection has ended.
func (p *Conn) Closed() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// transportOf returns the connection below TLS. Closing that sends no alert, and so never waits.
func transportOf(conn net.Conn) net.Conn {
	if secure, ok := conn.(*tls.Conn); ok {
		return secure.NetConn()
	}
	return conn
}

// send writes one frame.
func (p *Conn) send(kind byte, id uint64, body []byte) error {
	b := make([]byte, HeaderSize+len(body))
	copy(b[HeaderSize:], body)
	return p.sendFrame(kind, id, b)
}

// sendFrame writes one frame. b begins with HeaderSize free bytes for the header.
func (p *Conn) sendFrame(kind byte, id uint64, b []byte) error {
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	b[4] = kind
	binary.BigEndian.PutUint64(b[5:], id)
	p.write.Lock()
	defer p.write.Unlock()
	for len(b) > 0 {
		n := min(len(b), writeSize)
		p.conn.SetWriteDeadline(time.Now().Add(writeTime))
		if _, err := p.conn.Write(b[:n]); err != nil {
			p.Close(err)
			return fmt.Errorf("write to %s: %w", p.cfg.Peer.Short(), err)
		}
		b = b[n:]
		// The kernel of a frozen node takes bytes, too. A response ends, or fills its buffer; requests could go on for ever.
		if kind == FrameData || kind == FrameEnd {
			p.cfg.Node.Heard(p.cfg.Peer)
		}
	}
	return nil
}

// Close ends the connection. All requests of this end fail.
func (p *Conn) Close(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.err == nil {
		p.err = errors.Join(ErrClosed, err)
		close(p.done)
		transportOf(p.conn).Close()
	}
}

// Run reads frames until the connection ends.
func (p *Conn) Run() {
	var err error
	for err == nil {
		var f Frame
		var id uint64
		if f, id, err = p.read(); err == nil {
			err = p.handle(f, id)
		}
	}
	p.Close(err)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.served {
		s.cancel()
	}
	p.served = nil
}

func (p *Conn) read() (f Frame, id uint64, err error) {
	var head [HeaderSize]byte
	if _, err := io.ReadFull(p.in, head[:]); err != nil {
		return f, 0, err
	}
	size := binary.BigEndian.Uint32(head[:])
	most := uint32(maxFrame)
	if p.cfg.Files {
		most = 9 + 5 + MaxPiece
	}
	if size < 9 || size > most {
		p.reportMalformed()
		return f, 0, fmt.Errorf("cluster: frame of %d bytes, at most %d", size, most)
	}
	f, id = Frame{head[4], make([]byte, size-9)}, binary.BigEndian.Uint64(head[5:])
	_, err = io.ReadFull(p.in, f.Body)
	return f, id, err
}

// Received returns the bytes that have arrived, also those of an incomplete TLS record.
func (p *Conn) Received() int64 {
	if p.cfg.Received == nil {
		return 0
	}
	return p.cfg.Received()
}

func (p *Conn) handle(f Frame, id uint64) error {
	switch f.Kind {
	case FrameData, FrameEnd:
		p.mu.Lock()
		a := p.asked[id]
		p.mu.Unlock()
		if a == nil {
			return nil // cancelled
		}
		select {
		case a.frames <- f:
		case <-a.gone:
		case <-p.done:
		}
	case frameCancel:
		p.mu.Lock()
		if s := p.served[id]; s != nil {
			s.cancel()
		}
		p.mu.Unlock()
	default:
		return p.serve(f, id)
	}
	return nil
}

// reportMalformed counts a malformed frame.
func (p *Conn) reportMalformed() {
	p.cfg.Node.Count("pull_frame", 1)
	p.cfg.Node.Blame(p.cfg.Peer, mesh.DropPull)
}
