package cluster

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

// probeTime is the time within which a probe begins to try all addresses of a node. The core soon abandons it.
const probeTime = 600 * time.Millisecond

// errAbandoned ends a dial that the core no longer wants.
var errAbandoned = errors.New("no quick answer")

// linkDials holds the latest dial of each node. Node.coreMu guards it.
type linkDials map[storage.NodeID]context.CancelCauseFunc

func (dials linkDials) abandon(id storage.NodeID) {
	if cancel := dials[id]; cancel != nil {
		cancel(errAbandoned)
		delete(dials, id)
	}
}

// startDial dials a neighbor for the core. The caller holds coreMu.
func (n *Node) startDial(d mesh.Dial) {
	ctx, cancel := context.WithCancelCause(n.ctx)
	n.dials[d.Node] = cancel
	// report gives an input to the core, unless it has abandoned the dial by then.
	report := func(in input) {
		n.put(func(c *mesh.Core, now mesh.Time) {
			if context.Cause(ctx) != errAbandoned {
				in(c, now)
			}
		})
	}
	n.spawn(func() {
		defer cancel(nil)
		answered := new(atomic.Bool)
		err := n.dialLink(ctx, d, func(in input) {
			answered.Store(true)
			report(in)
		})
		if err == nil {
			return
		}
		n.log.Debug("dial", "node", d.Node.Short(), "probe", d.Probe, "patient", d.Patient, "err", err)
		if context.Cause(ctx) == errAbandoned {
			if d.Patient && !answered.Load() { // a probe proves nothing
				n.health.failed(d.Node, strings.Join(d.Addresses, ", "), os.ErrDeadlineExceeded)
			}
			return
		}
		n.noteDialFailure(d, err)
		report(func(c *mesh.Core, now mesh.Time) { c.DialFailed(now, d.Node) })
	})
}

// dialLink makes a link, and passes its steps to progress.
func (n *Node) dialLink(ctx context.Context, d mesh.Dial, progress func(input)) error {
	if _, up := n.hub.UpSince(d.Node); up {
		return errLinked
	}
	stagger := redialAfter
	if d.Probe {
		stagger = probeTime / time.Duration(max(len(n.candidates(d.Node, d.Addresses)), 1))
	}
	if d.Probe || d.Patient {
		ctx = sparing(ctx)
	}
	conn, err := n.dialInTurn(ctx, d.Node, d.Addresses, protoLink, stagger, func(took time.Duration) {
		progress(func(c *mesh.Core, now mesh.Time) { c.DialAnswered(now, d.Node, took) })
	})
	if err != nil {
		return err
	}
	if _, up := n.hub.UpSince(d.Node); up {
		// The neighbor was faster. A second link would replace the first, and the neighbor would dial again.
		conn.Close()
		return errLinked
	}
	progress(func(c *mesh.Core, now mesh.Time) { c.DialVerified(now, d.Node) })
	return n.hub.Dial(ctx, d.Node, conn)
}

func (n *Node) noteDialFailure(d mesh.Dial, err error) {
	if errors.Is(err, errLinked) {
		return
	}
	err = markAlert(err)
	n.health.failed(d.Node, strings.Join(d.Addresses, ", "), err)
	if isTLSAlert(err) {
		n.put(func(c *mesh.Core, _ mesh.Time) { c.Refused(d.Node) })
	}
	if errors.Is(err, cause.ErrTurnedAway) || errors.Is(err, cause.ErrHandshake) && !timedOut(err) {
		n.joiner.TurnedAway()
	}
}
