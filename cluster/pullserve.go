package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

const (
	requestNoDeltas = 1
	spanSize        = storage.LogIDSize + 16
	maxLocate       = 64

	endComplete = 0
	endFailed   = 1
)

// serve answers a request in its own goroutine.
func (p *pullConn) serve(f pullFrame, id uint64) error {
	s := &serving{stop: make(chan struct{}), piece: f.kind == framePiece}
	p.mu.Lock()
	_, twice := p.served[id]
	free := len(p.served) < maxServedConn && (twice || p.from.begin())
	if free && !twice {
		p.served[id] = s
	}
	p.mu.Unlock()
	if twice {
		p.wrong()
		return errors.New("cluster: request number is already in use")
	}
	if p.from.wait(p.done) {
		p.node.blame(p.peer, mesh.DropFlood)
	}
	if !free {
		return p.send(frameEnd, id, append([]byte{endFailed}, "too many pulls at once"...))
	}
	p.node.spawn(func() {
		end := []byte{endComplete}
		var err error
		sent := false
		switch f.kind {
		case frameLocate:
			end, err = p.locate(f.body)
		case frameStories:
			end, err = p.stories(f.body)
		case frameHeads:
			end, err = p.heads(f.body)
		case frameCallBack:
			err = p.callBack(f.body)
		case framePiece:
			sent, err = p.piece(id, f.body)
		default:
			err = p.answer(f.body, id, s.stop)
		}
		if err != nil {
			end = fmt.Appendf([]byte{endFailed}, "%.200s", err)
		}
		if !sent {
			p.send(frameEnd, id, end)
		}
		p.mu.Lock()
		delete(p.served, id)
		p.mu.Unlock()
		p.from.end()
	})
	return nil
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

// answer sends the records of the spans, parents first.
func (p *pullConn) answer(body []byte, id uint64, stop chan struct{}) error {
	if len(body) == 0 || body[0]&^requestNoDeltas != 0 {
		return errors.New("cluster: unknown flags in a request")
	}
	spans, err := parseSpans(body[1:])
	if err != nil {
		return err
	}
	encode := func(dst []byte, r storage.Record, base func(storage.Hash) ([]byte, bool)) []byte {
		if body[0]&requestNoDeltas != 0 {
			base = nil
		}
		return appendRecord(dst, r, base)
	}
	var batch, frame []byte
	looked := false
	flush := func() error {
		frame = p.node.packer.pack(append(frame[:0], make([]byte, pullHead)...), batch)
		if len(frame) > narrowBuffer && !looked {
			looked = true
			p.narrow()
		}
		batch = batch[:0]
		return p.sendFrame(frameData, id, frame)
	}
	var failed error
	err = p.node.cfg.Store.Sweep(spans, encode, func(record []byte) bool {
		select {
		case <-stop:
			return false
		case <-p.done:
			return false
		default:
		}
		if len(batch) > 0 && len(batch)+len(record) > maxBatch {
			if failed = flush(); failed != nil {
				return false
			}
		}
		batch = append(batch, record...)
		if len(batch) >= batchTarget || record == nil { // even an empty frame keeps the receiver from asking elsewhere
			failed = flush()
		}
		return failed == nil
	})
	if err == nil {
		err = failed
	}
	if err == nil && len(batch) > 0 {
		err = flush()
	}
	return err
}

// narrow reduces the kernel's send buffer on a slow link. A full buffer would delay
// the frames of the link, and the link would seem dead.
func (p *pullConn) narrow() {
	slow := false
	p.node.do(func(c *mesh.Core, _ mesh.Time) { slow = c.Slow(p.peer) })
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

// locate answers with the logs and sequences of commits.
func (p *pullConn) locate(body []byte) ([]byte, error) {
	if len(body)%20 != 0 || len(body) > 20*maxLocate {
		return nil, errors.New("cluster: malformed list of hashes")
	}
	end := []byte{endComplete}
	for ; len(body) > 0; body = body[20:] {
		c, err := p.node.cfg.Store.Commit(storage.Hash(body[:20]))
		if err != nil {
			continue
		}
		at, err := p.node.cfg.Store.Place(c)
		if err != nil {
			return nil, err
		}
		end = appendSpan(end, storage.Span{Log: at.Log, UpTo: at.Sequence})
	}
	return end, nil
}
