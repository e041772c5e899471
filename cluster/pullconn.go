package cluster

import (
	"bufio"
	"context"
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
	"github.com/erwik/erwik/storage"
)

// The types of frames. The comment of package cluster has their bodies.
const (
	frameRequest  = 1
	frameData     = 2
	frameEnd      = 3
	frameCancel   = 4
	frameLocate   = 5
	frameStories  = 6
	framePiece    = 7
	frameHeads    = 8
	frameCallBack = 9
)

// The first byte of an end frame.
const (
	endComplete = 0
	endFailed   = 1
)

const (
	// maxPiece bounds the bytes of one piece of a file.
	maxPiece = 256 << 10
	// pullHead is the size of what precedes the body of a frame: length, type and number of the request.
	pullHead     = 4 + 1 + 8
	maxPullFrame = batch.MaxSize + 64<<10
	// maxServedConn bounds the requests of one connection that are answered at the
	// same time. One more is refused.
	maxServedConn = 8
	// pullBuffer is the number of data frames that may wait for the store. Above it,
	// the connection is not read.
	pullBuffer = 4
	// pullWriteTime bounds a write of pullWrite bytes, at 250 bytes a second.
	pullWriteTime = 10 * time.Minute
	pullWrite     = 64 << 10
	// narrowBuffer is the kernel's send buffer on a slow link. wideBuffer is the one
	// on a healthy link.
	narrowBuffer = 4 << 10
	wideBuffer   = 1 << 20
	// progressEach is how often the progress of a long frame is checked.
	progressEach = 2 * time.Second
)

// errPullClosed ends the open requests of a closed connection.
var errPullClosed = errors.New("cluster: pull connection is closed")

// connNode is the node at this end of a connection.
type connNode interface {
	// Spawn runs a function in a goroutine for which the node waits when it closes.
	Spawn(func())
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
	// Blame reports a refused message of a neighbor.
	Blame(peer storage.NodeID, reason mesh.Drop)
	// Heard reports that a connection with a neighbor moves bytes.
	Heard(peer storage.NodeID)
	// Slow reports whether the link to a neighbor is slow.
	Slow(peer storage.NodeID) bool
}

// connLimiter bounds the requests of one neighbor, over all its connections.
type connLimiter interface {
	// Begin reserves a response, unless too many are running. End releases it.
	Begin() bool
	End()
	// Wait delays a neighbor that sends requests too fast, at most until done is closed. It reports whether it did.
	Wait(done <-chan struct{}) bool
}

// connConfig describes a connection.
type connConfig struct {
	Peer     storage.NodeID
	Files    bool // the protocol is erwik-file, which has only requests for pieces
	Node     connNode
	Limiter  connLimiter
	Handlers map[byte]requestHandler // by the type of a request's frame
	// Received returns the bytes that have arrived, also those of an incomplete TLS record. It may be nil.
	Received func() int64
}

// pullConn is a connection for pulls. Both ends may send requests. All methods are safe for concurrent use.
type pullConn struct {
	cfg  connConfig
	conn net.Conn
	in   *bufio.Reader
	done chan struct{}

	write sync.Mutex // orders frames

	mu       sync.Mutex
	narrowed bool // the kernel's send buffer is small
	err      error
	next     uint64
	asked    map[uint64]*openRequest
	served   map[uint64]*serving
}

// serving is a request of the far end. A cancelled one stays until its answer has
// ended.
type serving struct {
	stop    chan struct{} // closed by cancel
	stopped bool
	piece   bool // a request for a piece of a file
}

// cancel stops the answer. The caller holds pullConn.mu.
func (s *serving) cancel() {
	if !s.stopped {
		s.stopped = true
		close(s.stop)
	}
}

// openRequest is a request of this end that waits for answers.
type openRequest struct {
	conn   *pullConn
	id     uint64
	frames chan pullFrame
	gone   chan struct{} // closed when the answer is not needed
}

// pullFrame is a frame without its length and the number of its request.
type pullFrame struct {
	kind byte
	body []byte
}

// newPullConn takes over a connection whose far end has proved its key. Nothing is read before Run.
func newPullConn(conn net.Conn, cfg connConfig) *pullConn {
	return &pullConn{
		cfg: cfg, conn: conn, in: bufio.NewReaderSize(conn, 16<<10), done: make(chan struct{}),
		asked: make(map[uint64]*openRequest), served: make(map[uint64]*serving),
	}
}

// Peer returns the node at the far end.
func (p *pullConn) Peer() storage.NodeID { return p.cfg.Peer }

// Done returns a channel that is closed with the connection.
func (p *pullConn) Done() <-chan struct{} { return p.done }

// Closed reports whether the connection has ended.
func (p *pullConn) Closed() bool {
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
func (p *pullConn) send(kind byte, id uint64, body []byte) error {
	b := make([]byte, pullHead+len(body))
	copy(b[pullHead:], body)
	return p.sendFrame(kind, id, b)
}

// sendFrame writes one frame. b begins with pullHead free bytes for the header.
func (p *pullConn) sendFrame(kind byte, id uint64, b []byte) error {
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	b[4] = kind
	binary.BigEndian.PutUint64(b[5:], id)
	p.write.Lock()
	defer p.write.Unlock()
	for len(b) > 0 {
		n := min(len(b), pullWrite)
		p.conn.SetWriteDeadline(time.Now().Add(pullWriteTime))
		if _, err := p.conn.Write(b[:n]); err != nil {
			p.close(err)
			return fmt.Errorf("write to %s: %w", p.cfg.Peer.Short(), err)
		}
		b = b[n:]
		p.cfg.Node.Heard(p.cfg.Peer)
	}
	return nil
}

// close ends the connection. All requests of this end fail.
func (p *pullConn) close(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.err == nil {
		p.err = errors.Join(errPullClosed, err)
		close(p.done)
		transportOf(p.conn).Close()
	}
}

// ask sends a request. The caller must end it with Forget or Cancel.
func (p *pullConn) ask(kind byte, body []byte) (*openRequest, error) {
	p.mu.Lock()
	if p.err != nil {
		p.mu.Unlock()
		return nil, p.err
	}
	p.next++
	a := &openRequest{conn: p, id: p.next, frames: make(chan pullFrame, pullBuffer), gone: make(chan struct{})}
	p.asked[a.id] = a
	p.mu.Unlock()
	if err := p.send(kind, a.id, body); err != nil {
		a.forget()
		return nil, err
	}
	return a, nil
}

// request sends a request that has one answer, and returns the answer.
func (p *pullConn) request(ctx context.Context, kind byte, body []byte) ([]byte, error) {
	a, err := p.ask(kind, body)
	if err != nil {
		return nil, err
	}
	defer a.forget()
	f, err := a.await(ctx, nil)
	if err == nil {
		err = endError(f.body)
	}
	if err != nil {
		return nil, err
	}
	return f.body[1:], nil
}

// Frames returns the frames of the response, for a caller that cannot wait in Await.
func (a *openRequest) Frames() <-chan pullFrame { return a.frames }

// forget drops the rest of the response. It may be called repeatedly.
func (a *openRequest) forget() {
	p := a.conn
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.asked[a.id] == a {
		delete(p.asked, a.id)
		close(a.gone)
	}
}

// Cancel is Forget, and asks the far end to send no more.
func (a *openRequest) Cancel() {
	a.forget() // first, so that no unread frame blocks the connection
	a.conn.send(frameCancel, a.id, nil)
}

// run reads frames until the connection ends.
func (p *pullConn) run() {
	var err error
	for err == nil {
		var f pullFrame
		var id uint64
		if f, id, err = p.read(); err == nil {
			err = p.handle(f, id)
		}
	}
	p.close(err)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.served {
		s.cancel()
	}
	p.served = nil
}

func (p *pullConn) read() (f pullFrame, id uint64, err error) {
	var head [pullHead]byte
	if _, err := io.ReadFull(p.in, head[:]); err != nil {
		return f, 0, err
	}
	size := binary.BigEndian.Uint32(head[:])
	most := uint32(maxPullFrame)
	if p.cfg.Files {
		most = 9 + 5 + maxPiece
	}
	if size < 9 || size > most {
		p.reportMalformed()
		return f, 0, fmt.Errorf("cluster: frame of %d bytes, at most %d", size, most)
	}
	f, id = pullFrame{head[4], make([]byte, size-9)}, binary.BigEndian.Uint64(head[5:])
	_, err = io.ReadFull(p.in, f.body)
	return f, id, err
}

// received returns the bytes that have arrived, also those of an incomplete TLS record.
func (p *pullConn) received() int64 {
	if p.cfg.Received == nil {
		return 0
	}
	return p.cfg.Received()
}

func (p *pullConn) handle(f pullFrame, id uint64) error {
	switch f.kind {
	case frameData, frameEnd:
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
