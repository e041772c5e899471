package cluster

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

const (
	frameRequest = 1
	frameData    = 2
	frameEnd     = 3
	frameCancel  = 4
	frameLocate  = 5
	frameStories = 6
	// frameCallBack asks for a connection for calls; see dialback.go.
	frameCallBack = 9

	pullHead     = 4 + 1 + 8
	maxPullFrame = maxBatch + 64<<10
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

var errPullClosed = errors.New("cluster: pull connection is closed")

// pullConn is a connection for pulls. Both ends may send requests.
type pullConn struct {
	node *Node
	peer storage.NodeID
	from *peerLimits // limits of the neighbor, for all its connections
	conn *tls.Conn
	in   *bufio.Reader
	done chan struct{}
	file bool // the protocol is erwik-file, which has only requests for pieces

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
	frames chan pullFrame
	gone   chan struct{} // closed when the answer is not needed
}

type pullFrame struct {
	kind byte
	body []byte
}

func newPullConn(n *Node, peer storage.NodeID, conn *tls.Conn) *pullConn {
	return &pullConn{
		node: n, peer: peer, from: n.conns.limitsOf(peer), conn: conn, in: bufio.NewReaderSize(conn, 16<<10), done: make(chan struct{}),
		asked: make(map[uint64]*openRequest), served: make(map[uint64]*serving),
	}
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
			return fmt.Errorf("write to %s: %w", p.peer.Short(), err)
		}
		b = b[n:]
		p.node.heard(p.peer)
	}
	return nil
}

// heard reports to the core that a connection with a neighbor moves bytes. So a slow link is not
// taken for dead while its frames wait behind a long answer.
func (n *Node) heard(peer storage.NodeID) {
	if n.conns.limitsOf(peer).moved() {
		n.put(func(c *mesh.Core, now mesh.Time) { c.Heard(now, peer) })
	}
}

// close ends the connection. All requests of this end fail.
func (p *pullConn) close(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.err == nil {
		p.err = errors.Join(errPullClosed, err)
		close(p.done)
		p.conn.NetConn().Close()
	}
}

// ask sends a request.
func (p *pullConn) ask(kind byte, body []byte) (uint64, *openRequest, error) {
	p.mu.Lock()
	if p.err != nil {
		p.mu.Unlock()
		return 0, nil, p.err
	}
	p.next++
	id, a := p.next, &openRequest{frames: make(chan pullFrame, pullBuffer), gone: make(chan struct{})}
	p.asked[id] = a
	p.mu.Unlock()
	if err := p.send(kind, id, body); err != nil {
		p.forget(id, a)
		return 0, nil, err
	}
	return id, a, nil
}

// request sends a request that has one answer, and returns the answer.
func (p *pullConn) request(ctx context.Context, kind byte, body []byte) ([]byte, error) {
	id, a, err := p.ask(kind, body)
	if err != nil {
		return nil, err
	}
	defer p.forget(id, a)
	f, err := a.await(ctx, p, nil)
	if err == nil {
		err = endError(f.body)
	}
	if err != nil {
		return nil, err
	}
	return f.body[1:], nil
}

func (p *pullConn) forget(id uint64, a *openRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.asked[id] == a {
		delete(p.asked, id)
		close(a.gone)
	}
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
	if p.file {
		most = 9 + 5 + maxPiece
	}
	if size < 9 || size > most {
		p.wrong()
		return f, 0, fmt.Errorf("cluster: frame of %d bytes, at most %d", size, most)
	}
	f, id = pullFrame{head[4], make([]byte, size-9)}, binary.BigEndian.Uint64(head[5:])
	_, err = io.ReadFull(p.in, f.body)
	return f, id, err
}

// received returns the bytes that have arrived, also those of an incomplete TLS record.
func (p *pullConn) received() int64 {
	if c, ok := p.conn.NetConn().(*countedConn); ok {
		return c.received.Load()
	}
	return 0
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
	case frameRequest, frameLocate, frameStories, framePiece, frameHeads, frameCallBack:
		if p.file && f.kind != framePiece {
			p.wrong()
			return fmt.Errorf("cluster: frame of type %d on a connection for files", f.kind)
		}
		return p.serve(f, id)
	case frameCancel:
		p.mu.Lock()
		if s := p.served[id]; s != nil {
			s.cancel()
		}
		p.mu.Unlock()
	default:
		p.wrong()
		return fmt.Errorf("cluster: frame of unknown type %d", f.kind)
	}
	return nil
}
