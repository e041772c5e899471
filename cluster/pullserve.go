package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

const (
	requestNoDeltas = 1
	spanSize        = storage.LogIDSize + 16
	maxLocate       = 64
)

// requestHandler responds to a request, in a goroutine of its own. Its result becomes the last frame of the
// response, unless it has sent that itself.
type requestHandler func(r *peerRequest) (response []byte, err error)

// peerRequest is a request of the far end.
type peerRequest struct {
	Body []byte

	conn  *pullConn
	id    uint64
	stop  <-chan struct{}
	ended bool
}

// Peer returns the node that asks.
func (r *peerRequest) Peer() storage.NodeID { return r.conn.cfg.Peer }

// Done returns a channel that is closed with the connection.
func (r *peerRequest) Done() <-chan struct{} { return r.conn.done }

// Cancelled reports whether nobody waits for the response any more.
func (r *peerRequest) Cancelled() bool {
	select {
	case <-r.stop:
		return true
	default:
		return r.conn.Closed()
	}
}

// SendData sends a part of the response. frame begins with HeaderSize free bytes, which spares a copy.
func (r *peerRequest) SendData(frame []byte) error { return r.conn.sendFrame(frameData, r.id, frame) }

// SendEnd is SendData for the last frame.
func (r *peerRequest) SendEnd(frame []byte) error {
	r.ended = true
	return r.conn.sendFrame(frameEnd, r.id, frame)
}

// OnlyPieces reports whether all running requests of the far end on this connection are for pieces of files.
func (r *peerRequest) OnlyPieces() bool {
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

// serve admits a request, and starts its handler. An error ends the connection.
func (p *pullConn) serve(f pullFrame, id uint64) error {
	handle := p.cfg.Handlers[f.kind]
	switch {
	case handle == nil:
		p.reportMalformed()
		return fmt.Errorf("cluster: frame of unknown type %d", f.kind)
	case p.cfg.Files && f.kind != framePiece:
		p.reportMalformed()
		return fmt.Errorf("cluster: frame of type %d on a connection for files", f.kind)
	}
	s := &serving{stop: make(chan struct{}), piece: f.kind == framePiece}
	p.mu.Lock()
	_, twice := p.served[id]
	free := len(p.served) < maxServedConn && (twice || p.cfg.Limiter.Begin())
	if free && !twice {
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
		return p.send(frameEnd, id, append([]byte{endFailed}, "too many pulls at once"...))
	}
	p.cfg.Node.Spawn(func() { p.respond(handle, &peerRequest{Body: f.body, conn: p, id: id, stop: s.stop}) })
	return nil
}

// respond runs a handler, ends its response, and releases the request's place.
func (p *pullConn) respond(handle requestHandler, r *peerRequest) {
	response, err := handle(r)
	switch {
	case r.ended:
	case err != nil:
		p.send(frameEnd, r.id, fmt.Appendf([]byte{endFailed}, "%.200s", err))
	default:
		p.send(frameEnd, r.id, append([]byte{endComplete}, response...))
	}
	p.mu.Lock()
	delete(p.served, r.id)
	p.mu.Unlock()
	p.cfg.Limiter.End()
}

func parseSpans(body []byte) ([]storage.Span, error) {
	if len(body)%spanSize != 0 || len(body) > mesh.MaxRanges*spanSize {
		return nil, fmt.Errorf("cluster: malformed list of spans, %d bytes", len(body))
	}
	spans := make([]storage.Span, 0, len(body)/spanSize)
	for ; len(body) > 0; body = body[spanSize:] {
		spans = append(spans, storage.Span{
			Log:   storage.LogIDFromBytes(body),
			After: binary.BigEndian.Uint64(body[storage.LogIDSize:]),
			UpTo:  binary.BigEndian.Uint64(body[storage.LogIDSize+8:]),
		})
	}
	return spans, nil
}

func appendSpan(dst []byte, s storage.Span) []byte {
	dst, _ = s.Log.AppendBinary(dst)
	dst = binary.BigEndian.AppendUint64(dst, s.After)
	return binary.BigEndian.AppendUint64(dst, s.UpTo)
}

// pullServer responds to the pulls of neighbors.
type pullServer struct {
	Store  *storage.Store
	Packer *batch.Packer
}

// ServeSpans sends the records of the spans, parents first.
func (s *pullServer) ServeSpans(request *peerRequest) ([]byte, error) {
	body := request.Body
	if len(body) == 0 || body[0]&^requestNoDeltas != 0 {
		return nil, errors.New("cluster: unknown flags in a request")
	}
	spans, err := parseSpans(body[1:])
	if err != nil {
		return nil, err
	}
	encode := func(dst []byte, r storage.Record, base func(storage.Hash) ([]byte, bool)) []byte {
		if body[0]&requestNoDeltas != 0 {
			base = nil
		}
		return batch.AppendRecord(dst, r, base)
	}
	var unpacked, frame []byte
	looked := false
	flush := func() error {
		frame = s.Packer.Pack(append(frame[:0], make([]byte, pullHead)...), unpacked)
		if len(frame) > narrowBuffer && !looked {
			looked = true
			request.FitBuffer()
		}
		unpacked = unpacked[:0]
		return request.SendData(frame)
	}
	var failed error
	err = s.Store.Sweep(spans, encode, func(record []byte) bool {
		if request.Cancelled() {
			return false
		}
		if len(unpacked) > 0 && len(unpacked)+len(record) > batch.MaxSize {
			if failed = flush(); failed != nil {
				return false
			}
		}
		unpacked = append(unpacked, record...)
		if len(unpacked) >= batch.TargetSize || record == nil { // even an empty frame keeps the receiver from asking elsewhere
			failed = flush()
		}
		return failed == nil
	})
	if err == nil {
		err = failed
	}
	if err == nil && len(unpacked) > 0 {
		err = flush()
	}
	return nil, err
}

// FitBuffer reduces the kernel's send buffer on a slow link. A full buffer would delay
// the frames of the link, and the link would seem dead.
func (r *peerRequest) FitBuffer() {
	p := r.conn
	slow := p.cfg.Node.Slow(p.cfg.Peer)
	tcp := tcpOf(p.conn)
	p.mu.Lock()
	defer p.mu.Unlock()
	if slow == p.narrowed || tcp == nil {
		return
	}
	size := wideBuffer
	if slow {
		size = narrowBuffer
	}
	if tcp.SetWriteBuffer(size) == nil {
		p.narrowed = slow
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

// ServeLocate responds with the logs and sequences of commits.
func (s *pullServer) ServeLocate(request *peerRequest) ([]byte, error) {
	body := request.Body
	if len(body)%20 != 0 || len(body) > 20*maxLocate {
		return nil, errors.New("cluster: malformed list of hashes")
	}
	var spans []byte
	for ; len(body) > 0; body = body[20:] {
		c, err := s.Store.Commit(storage.Hash(body[:20]))
		if err != nil {
			continue
		}
		at, err := s.Store.Place(c)
		if err != nil {
			return nil, err
		}
		spans = appendSpan(spans, storage.Span{Log: at.Log, UpTo: at.Sequence})
	}
	return spans, nil
}
