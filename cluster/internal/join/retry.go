package join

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

// Run joins the node at an address of Config.Join, and tries until that succeeds. With a shared secret, it goes on
// for the life of the joiner, and joins again whenever another node has taken that place. It sends nothing while a
// path leads to the member there.
func (j *Joiner) Run(address string, token Token) {
	a := Attempt{Address: address, Token: token}
	for attempts := 1; j.life.Err() == nil; attempts++ {
		id, reached := j.reachesAgain(a)
		began := time.Now()
		var err error
		switch {
		case reached:
			j.setOccupant(address, id)
		case j.surveying():
			err = j.survey(a)
		default:
			err = j.Try(a)
		}
		if errors.Is(err, errForeignAccounts) && !a.settled {
			err = j.joinDespiteAccounts(a, err)
		}
		j.cfg.Greeter.KeptOut(address, errors.Is(err, errForeignAccounts))
		switch {
		case errors.Is(err, errOwnAddress):
			j.meet(address)
			j.reachedSelf()
			return
		case errors.Is(err, errSpentToken) && j.isReady():
			j.cfg.Logger.Info("join token expired; this node is already a member", "address", address)
			err = nil
		case err == nil:
			j.meet(address)
			j.joined()
		}
		if err == nil && j.cfg.Secret == "" {
			return
		}
		if err == nil {
			a.Token, a.settled = Token{Secret: j.cfg.Secret}, true
		}
		if reached {
			j.awaitLoss(id)
			attempts = 0
			continue
		}
		pause := j.joinPause(attempts, time.Since(began), err)
		if err != nil {
			j.reportJoin(a, err, pause)
		}
		task.Sleep(j.life, pause/2+rand.N(pause/2))
	}
}

// joinDespiteAccounts follows a refusal of the first join after a start. --join has always led a wiki without accounts
// into one that has some, so it still does, with a warning.
func (j *Joiner) joinDespiteAccounts(a Attempt, refusal error) error {
	greeting, err := j.cfg.Greeter.Greeting(j.life)
	if err != nil || j.cfg.Greeter.HasAccounts(greeting) {
		return refusal
	}
	a.plain = true
	err = j.Try(a)
	if err == nil {
		j.cfg.Logger.Warn("joined a node that has replaced a member and has accounts; its admins are now admins of this wiki: see erwik user ls",
			"address", a.Address)
	}
	return err
}

// joinPause returns the longest pause after an attempt.
func (j *Joiner) joinPause(attempts int, took time.Duration, err error) time.Duration {
	pause := task.Backoff{First: joinRetryMin, Max: joinRetryMax}.After(attempts)
	switch {
	case errors.Is(err, errNoWikiYet), j.surveying():
		return min(pause, foundingRetryMax)
	case j.isReady() && len(j.Unmet()) == 0:
		return max(pause, min(rejoinRest*took, rejoinAfter))
	}
	return pause
}

// reportJoin tells the operator of a failed attempt. That a member is down is reported elsewhere.
func (j *Joiner) reportJoin(a Attempt, err error, pause time.Duration) {
	refused := errors.Is(err, errRefused) || errors.Is(err, ErrVersion)
	if (refused || !a.settled) && !errors.Is(err, errForeignAccounts) {
		j.setJoinError(fmt.Errorf("join %s: %w", a.Address, err))
	}
	level := slog.LevelWarn
	if !refused && j.isReady() || errors.Is(err, errNoWikiYet) {
		level = slog.LevelDebug
	}
	j.cfg.Logger.Log(j.life, level, "join", "address", a.Address, "err", err, "retry_in", pause.String())
}

// reachesAgain waits for a path to the member that was last seen at an address. Then no join is needed, which would
// occupy a slow line for a minute. It gives up if the core does not dial such a member, if a node turns this one away,
// or after rejoinAfter.
func (j *Joiner) reachesAgain(a Attempt) (id storage.NodeID, reached bool) {
	id, found := j.occupant(a.Address)
	sponsor, _ := j.Sponsor()
	if !found || id == j.self || !j.cfg.Store.IsMember(id) || sponsor.IsZero() && !a.settled {
		return id, false
	}
	j.cfg.Node.FoundAt(id, a.Address)
	ctx, cancel := context.WithTimeout(j.life, rejoinAfter)
	defer cancel()
	turnedAway := j.turnedAway.Changed()
	for {
		changed := j.cfg.Node.ListChanged()
		if j.cfg.Node.HasPathTo(id) {
			return id, true
		}
		if len(j.cfg.Node.AddressesOf(id)) == 0 {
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
func (j *Joiner) awaitLoss(id storage.NodeID) {
	for j.life.Err() == nil {
		changed := j.cfg.Node.ListChanged()
		if !j.cfg.Node.HasPathTo(id) {
			return
		}
		task.Wait(j.life, 0, changed)
	}
}
