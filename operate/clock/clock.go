// Package clock compares this node's clock with those of other nodes. It does so only when asked, so an idle mesh
// pays nothing, and both sides of a difference see it without a save.
package clock

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage/format"
)

const (
	// Stream names the protocol: one line of JSON each way, with the sender's time.
	Stream = "erwik-clock"
	// Tolerance is the difference that is of no concern. Commit times are whole seconds.
	Tolerance = 5 * time.Second

	exchangeTime = 2 * time.Minute
	// A node is asked at most this often, over a fast or a slow path.
	nearPause, farPause = 10 * time.Second, 10 * time.Minute
)

// Peer is a reachable node that serves [Stream].
type Peer struct {
	Node format.NodeID
	Name string
	Run  uint64 // changes when it starts again
	Near bool   // a fast path leads there
}

// Config configures a [Watch].
type Config struct {
	Peers func() []Peer
	Open  rpc.OpenFunc
	Now   func() time.Time
}

type reading struct {
	Now time.Time `json:"now"`
}

// comparison is the last one with a node.
type comparison struct {
	run   uint64
	began time.Time
	done  chan struct{}
	// Both are set before done is closed.
	ahead time.Duration // at least; negative if it is behind
	valid bool
}

// Watch is safe for concurrent use.
type Watch struct {
	cfg    Config
	asking *task.Group

	mu   sync.Mutex
	last map[format.NodeID]*comparison
}

// New returns a watch, which the caller must Close.
func New(cfg Config) *Watch {
	return &Watch{cfg: cfg, asking: task.NewGroup(context.Background()), last: map[format.NodeID]*comparison{}}
}

// Close ends the comparisons that are running.
func (w *Watch) Close() error { return w.asking.Close() }

// Serve responds to another node, and closes the stream.
func (w *Watch) Serve(_ format.NodeID, stream net.Conn) {
	answer := func(context.Context, reading) (reading, error) { return reading{w.cfg.Now()}, nil }
	_ = rpc.Handle(context.Background(), stream, rpc.Limits{Time: exchangeTime}, answer) // the other node notices a failure
}

// Check compares the clocks. It waits for near nodes until ctx ends; the others count in later findings.
func (w *Watch) Check(ctx context.Context) {
	var near []*comparison
	for _, peer := range w.cfg.Peers() {
		if c := w.begin(peer); c != nil && peer.Near {
			near = append(near, c)
		}
	}
	for _, c := range near {
		select {
		case <-c.done:
		case <-ctx.Done():
		}
	}
}

// begin returns a recent or running comparison, or nil after Close.
func (w *Watch) begin(peer Peer) *comparison {
	w.mu.Lock()
	defer w.mu.Unlock()
	pause := farPause
	if peer.Near {
		pause = nearPause
	}
	if c := w.last[peer.Node]; c != nil && c.run == peer.Run && time.Since(c.began) < pause {
		return c
	}
	c := &comparison{run: peer.Run, began: time.Now(), done: make(chan struct{})}
	started := w.asking.Go(func(ctx context.Context) {
		defer close(c.done)
		ahead, err := w.compare(ctx, peer.Node)
		c.ahead, c.valid = ahead, err == nil
	})
	if !started {
		return nil
	}
	w.last[peer.Node] = c
	return c
}

// compare returns the least difference that the time of the round trip allows. It reads the clock once the stream
// is open, so that a slow handshake does not count.
func (w *Watch) compare(ctx context.Context, node format.NodeID) (ahead time.Duration, err error) {
	stream, err := rpc.Open(ctx, w.cfg.Open, node, Stream)
	if err != nil {
		return 0, err
	}
	defer stream.Close()
	sent := w.cfg.Now()
	theirs, err := jsonline.Ask[reading](jsonline.New(stream), reading{sent}, exchangeTime)
	if err != nil {
		return 0, err
	}
	if theirs.Now.Before(sent) {
		return theirs.Now.Sub(sent), nil
	}
	return max(0, theirs.Now.Sub(w.cfg.Now())), nil
}

// Ahead returns how far a node's clock was ahead at least, or behind if negative.
func (w *Watch) Ahead(node format.NodeID) (ahead time.Duration, known bool) {
	w.mu.Lock()
	c := w.last[node]
	w.mu.Unlock()
	if c == nil {
		return 0, false
	}
	select {
	case <-c.done:
		return c.ahead, c.valid
	default:
		return 0, false
	}
}

// Findings reports the differences of the last Check. If several nodes agree against this one, it names this one.
func (w *Watch) Findings() (all []api.Finding) {
	var differences []time.Duration
	for _, peer := range w.cfg.Peers() {
		ahead, known := w.Ahead(peer.Node)
		if !known {
			continue
		}
		differences = append(differences, ahead)
		if ahead.Abs() > Tolerance {
			all = append(all, wrong("the clock of "+peer.Name+" is "+direction(ahead)+" this node's", "set both clocks with NTP"))
		}
	}
	if len(all) < 2 || len(all) < len(differences) || slices.Max(differences)-slices.Min(differences) > 2*Tolerance {
		return all
	}
	text := fmt.Sprintf("this node's clock is %s those of %s", direction(-differences[0]), words.Count(len(all), "other node"))
	return []api.Finding{wrong(text, "set it with NTP")}
}

func direction(ahead time.Duration) string {
	if ahead < 0 {
		return words.Duration(-ahead) + " behind"
	}
	return words.Duration(ahead) + " ahead of"
}

func wrong(text, do string) api.Finding {
	return api.Finding{
		Level: api.LevelAct, About: "clock", Text: text,
		Do: do + ". Until then, histories have wrong times, inboxes miss edits, and logins and kept messages expire at the wrong time",
	}
}
