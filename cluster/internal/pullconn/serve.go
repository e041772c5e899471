package pullconn

import (
	"errors"
	"fmt"
	"net"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// serving is a request of the far end. A cancelled one stays until its answer has
// ended.
type serving struct {
	stop    chan struct{} // closed by cancel
	stopped bool
	piece   bool // a request for a piece of a file
}

// cancel stops the answer. The caller holds Conn.mu.
func (s *serving) cancel() {
	if !s.stopped {
		s.stopped = true
		close(s.stop)
	}
}

// Handler responds to a request, in a goroutine of its own. Its result becomes the last frame of the
// response, unless it has sent that itself.
type Handler func(r *Request) (response []byte, err error)

// Request is a request of the far end.
type Request struct {
	Body []byte

	conn  *Conn
	id    uint64
	stop  <-chan struct{}
	ended bool
}

// Peer returns the node that asks.
func (r *Request) Peer() storage.NodeID { return r.conn.cfg.Peer }

// Done returns a channel that is closed with the connection.
func (r *Request) Done() <-chan struct{} { return r.conn.done }

// Cancelled reports whether nobody waits for the response any more.
func (r *Request) Cancelled() bool {
	select {
	case <-r.stop:
		return true
	default:
		return r.conn.Closed()
	}
}

// SendData sends a part of the response. frame begins with HeaderSize free bytes, which spares a copy.
func (r *Request) SendData(frame []byte) error { return r.conn.sendFrame(FrameData, r.id, frame) }

// SendEnd is SendData for the last frame.
func (r *Request) SendEnd(frame []byte) error {
	r.ended = true
	return r.conn.sendFrame(FrameEnd, r.id, frame)
}

// OnlyPieces reports whether all running requests of the far end on this connection are for pieces of files.
func (r *Request) OnlyPieces() bool {
	p := r.conn
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.served {
		if !s.piece {
			return false
		}
	}
	return true
}

// FitBuffer reduces the kernel's send buffer on a thin line. A full buffer would delay
// the frames of the link, and the link would seem dead. bytes is the size of the response so far.
func (r *Request) FitBuffer(bytes int) {
	p := r.conn
	thin := p.cfg.Node.Thin(p.cfg.Peer, bytes)
	tcp := tcpOf(p.conn)
	p.mu.Lock()
	defer p.mu.Unlock()
	if thin == p.narrowed || tcp == nil {
		return
	}
	size := wideBuffer
	if thin {
		size = NarrowBuffer
	}
	if tcp.SetWriteBuffer(size) == nil {
		p.narrowed = thin
	}
}

// tcpOf returns the TCP connection inside conn, or nil.
func tcpOf(conn net.Conn) *net.TCPConn {
	for {
		if tcp, ok := conn.(*net.TCPConn); ok {
			return tcp
		}
		below, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return nil
		}
		conn = below.NetConn()
	}
}

// serve admits a request, and starts its handler. An error ends the connection.
func (p *Conn) serve(f Frame, id uint64) error {
	handle := p.cfg.Handlers[f.Kind]
	switch {
	case handle == nil:
		p.reportMalformed()
		return fmt.Errorf("cluster: frame of unknown type %d", f.Kind)
	case p.cfg.Files && f.Kind != FramePiece:
		p.reportMalformed()
		return fmt.Errorf("cluster: frame of type %d on a connection for files", f.Kind)
	case p.cfg.Files && len(f.Body) > maxPieceRequest:
		p.reportMalformed()
		return fmt.Errorf("cluster: request of %d bytes for a piece", len(f.Body))
	}
	s := &serving{stop: make(chan struct{}), piece: f.Kind == FramePiece}
	p.mu.Lock()
	_, twice := p.served[id]
	free := !twice && p.reserve()
	if free {
		p.served[id] = s
	}
	p.mu.Unlock()
	if twice {
		p.reportMalformed()
		return errors.New("cluster: request number is already in use")
	}
	if p.cfg.Limiter.Wait(p.done) {
		p.cfg.Node.Blame(p.cfg.Peer, mesh.DropFlood)
	}
	if !free {
		return p.send(FrameEnd, id, append([]byte{EndFailed}, "too many pulls at once"...))
	}
	if s.piece {
		handle = inTurn(p.pieces.Next(), handle)
	}
	p.cfg.Node.Spawn(func() { p.respond(handle, &Request{Body: f.Body, conn: p, id: id, stop: s.stop}) })
	return nil
}

// reserve reports whether there is a place for another request. The caller holds mu.
func (p *Conn) reserve() bool {
	if p.cfg.Files {
		return len(p.served) < MaxPieces
	}
	return len(p.served) < MaxServed && p.cfg.Limiter.Begin()
}

// inTurn makes a handler wait for those before it. So pieces leave in the order of their requests, and a connection
// holds only one in memory.
func inTurn(turn task.Turn, handle Handler) Handler {
	return func(r *Request) ([]byte, error) {
		turn.Wait()
		defer turn.End()
		return handle(r)
	}
}

// respond runs a handler, ends its response, and releases the request's place.
func (p *Conn) respond(handle Handler, r *Request) {
	response, err := handle(r)
	switch {
	case r.ended:
	case err != nil:
		p.send(FrameEnd, r.id, fmt.Appendf([]byte{EndFailed}, "%.200s", err))
	default:
		p.send(FrameEnd, r.id, append([]byte{EndComplete}, response...))
	}
	p.mu.Lock()
	delete(p.served, r.id)
	p.mu.Unlock()
	if !p.cfg.Files {
		p.cfg.Limiter.End()
	}
}
