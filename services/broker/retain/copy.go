package retain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

const (
	exchangeTime = 3 * time.Second
	// copyTime outlasts the 12 s in which the mesh notices a silent link.
	copyTime  = 25 * time.Second
	retryTime = 200 * time.Millisecond
)

var (
	errRefused = errors.New("it refuses the copy")
	errForked  = fmt.Errorf("%w: its copy is longer than the journal here", errRefused)
)

// copyOffer begins a copy stream.
type copyOffer struct {
	origin
	Now time.Time `json:"now,omitzero"` // by the sender's clock, which dates the messages
}

// check refuses a copy that would count as expired on arrival.
func (o copyOffer) check() error {
	behind := time.Since(o.Now)
	if o.Now.IsZero() || behind < max(o.Age, time.Minute) {
		return nil
	}
	return fmt.Errorf("the clocks differ by %s, so it would expire at once; set both with NTP", words.Duration(behind))
}

// copyAck responds to the origin with which a copy stream begins, and to each batch.
type copyAck struct {
	Last  uint64 `json:"last"` // synced up to here
	Error string `json:"error,omitempty"`
}

func (a copyAck) refusal() error {
	if a.Error == "" {
		return nil
	}
	return fmt.Errorf("%w: %.200s", errRefused, a.Error)
}

// copier is the state of a journal's copy. Whoever has the turn sends the messages of all who wait for it.
type copier struct {
	turn   chan struct{}
	node   format.NodeID
	conn   *jsonline.Conn // nil: not connected
	reader *journal.Reader
	copied uint64
	// sent is the highest sequence number that a copy can have, unless the journal was put back to an older state.
	sent   uint64
	forked bool
}

func newCopier() *copier { return &copier{turn: make(chan struct{}, 1)} }

func (c *copier) disconnect() {
	if c.conn != nil {
		c.conn.Close()
	}
	c.conn, c.copied = nil, 0
}

func (c *copier) close() {
	c.turn <- struct{}{}
	c.disconnect()
	<-c.turn
}

// reset makes the copier begin again, after a copy has given the journal its end back.
func (c *copier) reset(last uint64) {
	c.turn <- struct{}{}
	c.disconnect()
	c.sent, c.forked = max(c.sent, last), false
	<-c.turn
}

// Copy waits until a fast neighbor has synced a message, or there is none. It returns how many disks have it.
func (s *Store) Copy(ctx context.Context, r Receipt) (copies int, err error) {
	if len(s.cfg.Mesh.Neighbors()) == 0 {
		return 1, nil
	}
	ctx, cancel := context.WithTimeout(ctx, copyTime)
	defer cancel()
	for {
		if copies, err = s.copyOnce(ctx, r.journal, r.Sequence); err == nil || errors.Is(err, errRefused) {
			return copies, err
		}
		if !task.Sleep(ctx, retryTime) {
			return 1, err
		}
	}
}

// CopyAll copies the messages that nobody waits for, and replaces the copies of a lost neighbor.
func (s *Store) CopyAll(ctx context.Context) (failure error) {
	for _, h := range s.all() {
		if stats := h.Stats(); h.Node == s.cfg.Self && stats.Bytes > 0 {
			if _, err := s.copyOnce(ctx, h, stats.Last); !errors.Is(err, errForked) {
				failure = errors.Join(failure, err)
			}
		}
	}
	s.noteCopying(failure)
	return failure
}

// noteCopying keeps a failure for Findings, once it has outlasted the loss of a link.
func (s *Store) noteCopying(failure error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case failure == nil:
		s.copyFailure, s.failingSince = nil, time.Time{}
	case s.failingSince.IsZero():
		s.failingSince = time.Now()
	case time.Since(s.failingSince) > copyTime:
		s.copyFailure = failure
	}
}

// copyOnce tries each neighbor, beginning with the one that it used last.
func (s *Store) copyOnce(ctx context.Context, h *held, sequence uint64) (copies int, err error) {
	c := h.copier
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return 1, ctx.Err()
	}
	neighbors := s.cfg.Mesh.Neighbors()
	first := slices.Index(neighbors, c.node)
	if first < 0 {
		c.disconnect()
	}
	for i := range neighbors {
		c.node = neighbors[(max(0, first)+i)%len(neighbors)]
		if err = s.send(ctx, h, sequence); err == nil {
			return 2, nil
		}
		c.disconnect()
		err = fmt.Errorf("node %s: %w", s.cfg.Mesh.NameOf(c.node), err)
	}
	return 1, err
}

func (s *Store) send(ctx context.Context, h *held, sequence uint64) error {
	c := h.copier
	if c.forked {
		return errForked
	}
	if c.conn == nil {
		if err := s.connect(ctx, h); err != nil {
			return err
		}
	}
	return s.sendBatches(h, sequence)
}

func (s *Store) connect(ctx context.Context, h *held) (err error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTime)
	defer cancel()
	c, o := h.copier, h.origin
	if c.conn, err = s.cfg.Mesh.Dial(ctx, c.node, CopyStream); err != nil {
		return err
	}
	o.Limits = h.Stats().Limits
	ack, err := jsonline.Ask[copyAck](c.conn, copyOffer{o, time.Now()}, exchangeTime)
	if err = cmp.Or(ack.refusal(), err); err != nil {
		return err
	}
	c.copied = ack.Last
	if c.forked = c.copied > c.sent; c.forked {
		return errors.Join(errForked, s.retire(h))
	}
	c.reader = h.Read(c.copied)
	return nil
}

// ServeCopy stores what a neighbor sends on a [CopyStream], until that ends.
func (s *Store) ServeCopy(from format.NodeID, conn *jsonline.Conn) {
	o, err := jsonline.Receive[copyOffer](conn)
	if err != nil {
		return
	}
	var h *held
	if err = o.check(); err == nil {
		h, err = s.copyOf(from, o.origin)
	}
	for err == nil {
		err = s.receive(h, conn)
	}
	jsonline.Send(conn, copyAck{Error: err.Error()})
}

func (s *Store) receive(h *held, conn *jsonline.Conn) error {
	if err := jsonline.Send(conn, copyAck{Last: h.Stats().Last}); err != nil {
		return err
	}
	batch, err := jsonline.Receive[journal.Batch](conn)
	if err != nil {
		return err
	}
	entries, err := batch.Entries()
	if err == nil {
		_, err = s.store(h, entries)
	}
	return err
}

func (s *Store) copyOf(from format.NodeID, o origin) (*held, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch h := s.byID[o.ID]; {
	case !validID(o.ID) || o.Node != from || h != nil && h.Node != from:
		return nil, errors.New("a node may only send its own origins")
	case h != nil:
		return h, nil
	}
	return s.create(o)
}
