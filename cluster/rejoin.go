package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	joinRetryMin = 200 * time.Millisecond
	joinRetryMax = 30 * time.Second
	// foundingRetryMax is the longest pause while the far end is empty, too: its survey soon ends.
	foundingRetryMax = 2 * time.Second
	// rejoinAfter is how long a member waits for a path before it tries a join as well, and its longest pause.
	rejoinAfter = 5 * time.Minute
	// rejoinRest is how many times the duration of its last attempt a member pauses, to spare slow lines.
	rejoinRest = 20
)

// join joins the node at an address of Config.Join. With a shared secret, it does so again whenever another node has
// taken its place. It sends nothing while a path leads to the member there.
func (n *Node) join(address string, token Token) {
	a := joinAttempt{address: address, token: token}
	for attempts := 1; n.ctx.Err() == nil; attempts++ {
		id, reached := n.reachesAgain(a)
		began := time.Now()
		var err error
		switch {
		case reached:
			n.setOccupant(address, id)
		case n.surveying():
			err = n.survey(a)
		default:
			err = n.joinOnce(a)
		}
		if errors.Is(err, errForeignAccounts) && !a.settled {
			err = n.joinDespiteAccounts(a, err)
		}
		n.strangers().KeptOut(address, errors.Is(err, errForeignAccounts))
		switch {
		case errors.Is(err, errOwnAddress):
			n.meet(address)
			n.reachedSelf()
			return
		case errors.Is(err, errSpentToken) && n.Joined():
			n.log.Info("join token expired; this node is already a member", "address", address)
			err = nil
		case err == nil:
			n.meet(address)
			n.joined()
		}
		if err == nil && n.cfg.Secret == "" {
			return
		}
		if err == nil {
			a.token, a.settled = Token{Secret: n.cfg.Secret}, true
		}
		if reached {
			n.awaitLoss(id)
			attempts = 0
			continue
		}
		pause := n.joinPause(attempts, time.Since(began), err)
		if err != nil {
			n.reportJoin(a, err, pause)
		}
		task.Sleep(n.ctx, pause/2+rand.N(pause/2))
	}
}

// joinDespiteAccounts follows a refusal of the first join after a start. --join has always led a wiki without accounts
// into one that has some, so it still does, with a warning.
func (n *Node) joinDespiteAccounts(a joinAttempt, refusal error) error {
	greeting, err := n.greeter().Greeting(n.ctx)
	if err != nil || n.strangers().HasAccounts(greeting) {
		return refusal
	}
	a.plain = true
	err = n.joinOnce(a)
	if err == nil {
		n.log.Warn("joined a node that has replaced a member and has accounts; its admins are now admins of this wiki: see erwik user ls",
			"address", a.address)
	}
	return err
}

// joinPause returns the longest pause after an attempt.
func (n *Node) joinPause(attempts int, took time.Duration, err error) time.Duration {
	pause := task.Backoff{First: joinRetryMin, Max: joinRetryMax}.After(attempts)
	switch {
	case errors.Is(err, errNoWikiYet), n.surveying():
		return min(pause, foundingRetryMax)
	case n.Joined() && len(n.unmet()) == 0:
		return max(pause, min(rejoinRest*took, rejoinAfter))
	}
	return pause
}

// reportJoin tells the operator of a failed attempt. That a member is down is reported elsewhere.
func (n *Node) reportJoin(a joinAttempt, err error, pause time.Duration) {
	refused := errors.Is(err, errRefused) || errors.Is(err, ErrVersion)
	if (refused || !a.settled) && !errors.Is(err, errForeignAccounts) {
		n.setJoinError(fmt.Errorf("join %s: %w", a.address, err))
	}
	level := slog.LevelWarn
	if !refused && n.Joined() || errors.Is(err, errNoWikiYet) {
		level = slog.LevelDebug
	}
	n.log.Log(n.ctx, level, "join", "address", a.address, "err", err, "retry_in", pause.String())
}

// reachesAgain waits for a path to the member that was last seen at an address. Then no join is needed, which would
// occupy a slow line for a minute. It gives up if the core does not dial such a member, if a node turns this one away,
// or after rejoinAfter.
func (n *Node) reachesAgain(a joinAttempt) (id storage.NodeID, reached bool) {
	id, found := n.occupant(a.address)
	sponsor, _ := n.state.sponsor()
	if !found || id == n.self || !n.cfg.Store.IsMember(id) || sponsor.IsZero() && !a.settled {
		return id, false
	}
	n.foundAt(id, a.address)
	ctx, cancel := context.WithTimeout(n.ctx, rejoinAfter)
	defer cancel()
	turnedAway := n.turnedAway.Changed()
	for {
		changed := n.ListChanged()
		if n.hasPathTo(id) {
			return id, true
		}
		if len(n.AddressesOf(id)) == 0 {
			return id, false
		}
		select {
		case <-changed:
		case <-turnedAway:
			return id, false
		case <-ctx.Done():
			return id, false
		}
	}
}

// awaitLoss returns when no path leads to a node.
func (n *Node) awaitLoss(id storage.NodeID) {
	for n.ctx.Err() == nil {
		changed := n.ListChanged()
		if !n.hasPathTo(id) {
			return
		}
		task.Wait(n.ctx, 0, changed)
	}
}

func (n *Node) hasPathTo(id storage.NodeID) bool { return !n.pathTo(id).Next.IsZero() }
