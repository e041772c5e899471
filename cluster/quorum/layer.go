package quorum

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	forRaft   = 'r'
	forSynced = 's'
	// openTime bounds the first byte of a connection, and a question with its answer.
	openTime = 5 * time.Second
	// maxQuestion is the largest question, in bytes.
	maxQuestion = 4 << 20
	// maxName is the longest name of a quorum, in bytes.
	maxName = 128
)

// layer gives Raft its connections. It implements raft.StreamLayer.
type layer struct {
	q      *Quorum
	v      *voter
	conns  chan net.Conn
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
}

func newLayer(q *Quorum, v *voter) *layer {
	l := &layer{q: q, v: v, conns: make(chan net.Conn)}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	return l
}

// voterAddress is the address of a voter: its id.
type voterAddress string

// Network implements net.Addr.
func (voterAddress) Network() string { return "erwik" }

// String implements net.Addr.
func (a voterAddress) String() string { return string(a) }

// Addr implements net.Listener.
func (l *layer) Addr() net.Addr { return voterAddress(l.q.self.String()) }

// Accept implements net.Listener.
func (l *layer) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It also ends Raft's dials, and the connections that they have opened.
func (l *layer) Close() error {
	l.cancel()
	return nil
}

// Dial implements raft.StreamLayer.
func (l *layer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if l.v.catchingUp.Load() {
		return nil, errCatchingUp
	}
	ctx, cancel := context.WithTimeout(l.ctx, timeout)
	defer cancel()
	plain, err := l.q.dial(ctx, string(address), forRaft)
	if err != nil {
		return nil, err
	}
	conn := dialedConn{plain, context.AfterFunc(l.ctx, func() { plain.Close() })}
	if _, err := io.WriteString(conn, l.v.id.String()+"\n"); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// dialedConn is a connection that its layer closes, unless Raft does so earlier.
type dialedConn struct {
	net.Conn
	release func() bool
}

// Close implements net.Conn.
func (c dialedConn) Close() error {
	c.release()
	return c.Conn.Close()
}

// silence is how long a node is not dialed after it did not answer. Its link may be full.
type silence struct {
	until time.Time
	pause time.Duration // doubles each time
}

const (
	minSilence = 5 * time.Second
	maxSilence = 40 * time.Second
)

func (q *Quorum) dial(ctx context.Context, id string, purpose byte) (net.Conn, error) {
	node, err := storage.ParseNodeID(id)
	if err != nil {
		return nil, err
	}
	if err := q.checkVotes(node); err != nil {
		return nil, err
	}
	q.connsMu.Lock()
	last := q.silent[node]
	q.connsMu.Unlock()
	if time.Now().Before(last.until) && q.cfg.Mesh.LinkCost(q.self, node) > quickLink && !q.hasWidePath(node) {
		return nil, fmt.Errorf("node %s did not answer a moment ago", node.Short())
	}
	plain, err := q.cfg.Mesh.DialQuorum(ctx, node)
	q.connsMu.Lock()
	if ctx.Err() != nil {
		pause := min(max(2*last.pause, minSilence), maxSilence)
		q.silent[node] = silence{time.Now().Add(pause), pause}
	} else if err == nil {
		delete(q.silent, node)
	}
	q.connsMu.Unlock()
	if err != nil {
		return nil, err
	}
	conn := q.keep(node, plain)
	if _, err := conn.Write([]byte{purpose}); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// memberConn is a connection with a member. It is closed when the member is banned.
type memberConn struct {
	net.Conn
	q *Quorum
}

// Close implements net.Conn.
func (c *memberConn) Close() error {
	c.q.connsMu.Lock()
	delete(c.q.conns, c)
	c.q.connsMu.Unlock()
	return c.Conn.Close()
}

func (q *Quorum) keep(node storage.NodeID, conn net.Conn) net.Conn {
	c := &memberConn{conn, q}
	q.connsMu.Lock()
	defer q.connsMu.Unlock()
	q.conns[c] = node
	return c
}

// pruneConns closes connections with nodes that can no longer vote with this one.
func (q *Quorum) pruneConns() {
	q.connsMu.Lock()
	var unfit []*memberConn
	for c, node := range q.conns {
		if !q.CanVoteWith(node) {
			unfit = append(unfit, c)
		}
	}
	q.connsMu.Unlock()
	for _, c := range unfit {
		c.Close()
	}
}

// Serve answers a connection of a member until it ends.
func (q *Quorum) Serve(from storage.NodeID, plain net.Conn) {
	conn := q.keep(from, plain)
	var purpose [1]byte
	conn.SetReadDeadline(time.Now().Add(openTime))
	if _, err := io.ReadFull(conn, purpose[:]); err != nil {
		conn.Close()
		return
	}
	conn.SetReadDeadline(time.Time{})
	switch purpose[0] {
	case forSynced:
		stop := context.AfterFunc(q.ctx, func() { conn.Close() })
		defer stop()
		defer conn.Close()
		if err := q.answerSynced(conn); err != nil {
			q.log.Debug("answer a voter", "err", err)
		}
	case forRaft:
		id, err := readQuorum(conn)
		v := q.current()
		// A new voter votes for anybody, so only the leader may add it. Votes of two quorums must not mix.
		leaderOnly := v == nil || v.catchingUp.Load()
		if err != nil || q.Suspended() != nil || leaderOnly && from != q.Status().Leader || v != nil && v.id != id {
			conn.Close()
			return
		}
		l, err := q.join(id)
		if err != nil {
			if q.ctx.Err() == nil {
				q.log.Warn("join the quorum", "err", err)
			}
			conn.Close()
			return
		}
		select {
		case l.conns <- conn:
		case <-l.ctx.Done():
			conn.Close()
		}
	default:
		conn.Close()
	}
}

// readQuorum reads the name of the caller's quorum, byte by byte, because the rest is for Raft.
func readQuorum(conn net.Conn) (format.QuorumID, error) {
	conn.SetReadDeadline(time.Now().Add(openTime))
	defer conn.SetReadDeadline(time.Time{})
	var name []byte
	for b := []byte{0}; len(name) < maxName; name = append(name, b[0]) {
		if _, err := io.ReadFull(conn, b); err != nil {
			return format.QuorumID{}, err
		}
		if b[0] == '\n' {
			return format.ParseQuorumID(string(name))
		}
	}
	return format.QuorumID{}, errors.New("the name of the quorum is too long")
}

// span is a part of a log in a question.
type span struct {
	Log   storage.LogID `json:"log"`
	After uint64        `json:"after"`
	UpTo  uint64        `json:"up_to"`
}

// answer is the answer to a question.
type answer struct {
	Quorum  string   `json:"quorum"` // in which the node can help to elect a leader, or empty
	Ends    []uint64 `json:"ends"`
	Applied uint64   `json:"applied"` // how far the node has Raft's log
}

func (q *Quorum) answerSynced(conn net.Conn) error {
	questions, out := bufio.NewScanner(conn), json.NewEncoder(conn)
	questions.Buffer(nil, maxQuestion)
	for questions.Scan() {
		var spans []span
		if err := json.Unmarshal(questions.Bytes(), &spans); err != nil {
			return err
		}
		a := answer{Ends: make([]uint64, len(spans))}
		if v := q.current(); v.canElect() {
			a.Quorum, a.Applied = v.id.String(), v.raft.AppliedIndex()
		}
		for i, s := range spans {
			var err error
			if a.Ends[i], err = q.cfg.Store.Complete(storage.Span{Log: s.Log, After: s.After, UpTo: s.UpTo}); err != nil {
				return err
			}
		}
		conn.SetWriteDeadline(time.Now().Add(openTime))
		if err := out.Encode(a); err != nil {
			return err
		}
	}
	return questions.Err()
}

// asker asks one voter. It keeps the connection.
type asker struct {
	mu   sync.Mutex
	conn net.Conn
	in   *json.Decoder
}

func (a *asker) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.conn != nil {
		a.conn.Close()
		a.conn = nil
	}
}

// errBusy means that a voter still answers an earlier question.
var errBusy = errors.New("the voter still answers")

// ask returns how far a voter has some logs.
func (q *Quorum) ask(ctx context.Context, voter string, spans []span) (reply answer, err error) {
	q.mu.Lock()
	a := q.askers[voter]
	if a == nil {
		a = &asker{}
		q.askers[voter] = a
	}
	q.mu.Unlock()
	if !a.mu.TryLock() {
		return reply, errBusy
	}
	defer a.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, openTime)
	defer cancel()
	if a.conn == nil {
		if a.conn, err = q.dial(ctx, voter, forSynced); err != nil {
			a.conn = nil
			return reply, err
		}
		a.in = json.NewDecoder(a.conn)
	}
	conn := a.conn // a.conn may be nil by the time ctx ends
	conn.SetDeadline(time.Time{})
	stop := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	if err = json.NewEncoder(conn).Encode(spans); err == nil {
		err = a.in.Decode(&reply)
	}
	if err == nil && len(reply.Ends) != len(spans) {
		err = fmt.Errorf("voter %s: %d answers to %d questions", voter, len(reply.Ends), len(spans))
	}
	if err != nil {
		conn.Close()
		a.conn = nil
	}
	return reply, err
}
