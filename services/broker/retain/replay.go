package retain

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

// headStart is how long a replay waits for one node to catch up before it asks the next one as well. Asking in turn
// spares the transfer of copies.
const headStart = time.Second

// Sink receives a replay. An error ends it.
type Sink interface {
	// Kept must not hold on to the cursor.
	Kept(origin string, e journal.Entry, after Cursor) error
	Warn(message.Notice) error
	// Live is called once, when all reachable nodes have sent what they had.
	Live(message.Notice) error
	Flush() error
}

type sourceState int

const (
	unasked sourceState = iota
	catchingUp
	following
	failed
	retrying
)

// arrival is a part from a node, or the end of its stream.
type arrival struct {
	part
	from  format.NodeID
	ended bool
}

// replay merges the parts of all nodes. Its fields belong to the goroutine of Replay.
type replay struct {
	*Store
	query
	sink      Sink
	arrivals  chan arrival
	sources   sync.WaitGroup
	states    map[format.NodeID]sourceState
	unreached []string
	live      bool
}

// Replay delivers the kept messages after a cursor, and new ones, until ctx ends. Nodes that are unreachable are
// named, and asked when they return.
func (s *Store) Replay(ctx context.Context, pattern string, after Cursor, sink Sink) error {
	r := &replay{Store: s, query: query{Pattern: pattern, After: after}, sink: sink, arrivals: make(chan arrival), states: map[format.NodeID]sourceState{}}
	defer r.sources.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r.ask(ctx, s.cfg.Self, catchingUp)
	err := r.report()
	for tick := time.Tick(headStart); err == nil; {
		if err := sink.Flush(); err != nil {
			return err
		}
		select {
		case a := <-r.arrivals:
			err = r.take(ctx, a)
		case <-tick:
			for _, node := range s.cfg.Mesh.Peers() {
				if r.states[node] == failed {
					r.ask(ctx, node, retrying)
				}
			}
			err = r.askNext(ctx)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return err
}

func (r *replay) take(ctx context.Context, a arrival) error {
	switch {
	case a.ended:
		r.states[a.from] = failed
		return r.askNext(ctx)
	case a.CaughtUp:
		r.states[a.from] = following
		return r.askNext(ctx)
	}
	entries, err := a.Batch.Entries()
	if err == nil && a.Warning != "" {
		err = r.sink.Warn(message.Notice{Detail: a.Warning})
	}
	for _, e := range entries {
		if err == nil && validID(a.Origin) && e.Sequence > r.After[a.Origin] {
			r.After[a.Origin] = e.Sequence
			err = r.sink.Kept(a.Origin, e, r.After)
		}
	}
	return err
}

func (r *replay) askNext(ctx context.Context) error {
	for _, node := range r.cfg.Mesh.Peers() {
		if r.states[node] == unasked {
			r.ask(ctx, node, catchingUp)
			break
		}
	}
	return r.report()
}

// report tells the sink who is missing, and when the replay has become live.
func (r *replay) report() error {
	var unreached []string
	peers := r.cfg.Mesh.Peers()
	for _, node := range slices.Concat(r.cfg.Keepers(), peers) {
		if node != r.cfg.Self && (r.states[node] >= failed || !slices.Contains(peers, node)) {
			unreached = append(unreached, r.cfg.Mesh.NameOf(node))
		}
	}
	slices.Sort(unreached)
	if unreached = slices.Compact(unreached); len(unreached) > 0 && !slices.Equal(unreached, r.unreached) {
		detail := "could not reach " + strings.Join(unreached, ", ") + "; messages published there may be missing for now"
		if err := r.sink.Warn(message.Notice{Detail: detail, Unreached: unreached}); err != nil {
			return err
		}
	}
	if r.unreached = unreached; r.live || slices.Contains(slices.Collect(maps.Values(r.states)), catchingUp) {
		return nil
	}
	r.live = true
	return r.sink.Live(message.Notice{Unreached: unreached})
}

func (r *replay) ask(ctx context.Context, node format.NodeID, state sourceState) {
	r.states[node] = state
	q := query{Pattern: r.Pattern, After: maps.Clone(r.After)}
	arrive := func(a arrival) error {
		select {
		case r.arrivals <- a:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	r.sources.Go(func() {
		err := r.fetch(ctx, node, q, func(p part) error { return arrive(arrival{part: p, from: node}) })
		r.cfg.Logger.Debug("a source of a replay has ended", "node", node.Short(), "err", err)
		arrive(arrival{from: node, ended: true})
	})
}

// fetch runs follow on a node.
func (s *Store) fetch(ctx context.Context, node format.NodeID, q query, deliver func(part) error) error {
	if node == s.cfg.Self {
		return s.follow(ctx, q, deliver)
	}
	conn, err := s.cfg.Mesh.Dial(ctx, node, ReplayStream)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	for err = jsonline.Send(conn, q); err == nil; {
		var p part
		if p, err = jsonline.Receive[part](conn); err == nil {
			err = deliver(p)
		}
	}
	return err
}
