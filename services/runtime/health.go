package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
)

// engineSlack is the memory that a sandbox needs for connections and buffers, beside its guest.
const engineSlack = 32 << 20

// watchProcess returns why the guest must end: its process has exited, or has exceeded its memory.
func (i *instance) watchProcess(healthy <-chan struct{}) error {
	limit, errMemory := i.v.Spec.memory(), child.OutOfMemory(i.v.Spec.Memory, i.v.Spec.memory())
	sandboxed := driver.Sandboxed(i.v.Plan.Driver)
	var measure <-chan time.Time // Docker enforces the limit itself
	if i.v.Plan.Driver == driver.Process {
		measure = time.Tick(time.Second)
	}
	for {
		select {
		case <-healthy:
			if healthy = nil; sandboxed { // neither the compiler nor the machine code counts
				limit, measure = limit+i.guest.Memory()+engineSlack, time.Tick(reconcileEvery)
			}
		case <-measure:
			if i.guest.Exceeds(limit) {
				return errMemory
			}
		case <-i.guest.Done():
			if i.log.Close(); i.log.outOfMemory() {
				return errMemory
			}
			return cmp.Or(i.guest.Wait(), errors.New("the program has exited"))
		}
	}
}

func (i *instance) awaitHealth() error {
	limit := startTime
	if d := i.v.Plan.Driver; d == driver.Wasm || d == driver.Container {
		limit = slowStartTime
	}
	ctx, cancel := context.WithTimeout(i.ctx, limit)
	defer cancel()
	if i.v.isWorker() {
		return i.awaitLife(ctx)
	}
	var loaded time.Time
	explained := driver.Sandboxed(i.v.Plan.Driver)
	for begun := time.Now(); ; {
		// Once a guest is loaded, the timeout of its calls bounds the rest.
		if loaded.IsZero() && i.guest.Loaded() {
			loaded = time.Now()
			defer time.AfterFunc(max(i.v.Spec.timeout(), 5*suspectTime), cancel).Stop()
		}
		err := errNoResponse
		switch {
		case i.v.Probes && i.v.Plan.Driver == driver.Process: // for a container, Docker's proxy would answer
			if i.probe() {
				return nil
			}
		case !loaded.IsZero() || !driver.Sandboxed(i.v.Plan.Driver):
			err = i.check(ctx)
		}
		if err == nil {
			return nil
		}
		if err == errNoResponse && !explained && time.Since(begun) > explainTime {
			explained = true
			if cause, _, _ := i.explainSilence(); cause != "" {
				i.log.note("still waiting: %v%s", err, cause)
			}
		}
		if !task.Sleep(ctx, min(2*time.Millisecond+time.Since(begun)/20, reconcileEvery)) {
			if err == errNoResponse && !driver.Sandboxed(i.v.Plan.Driver) {
				err = i.silenceError()
			}
			return cmp.Or(context.Cause(i.ctx), fmt.Errorf("not healthy after %s: %w", time.Since(begun).Round(time.Second), err))
		}
	}
}

// explainTime is after how long a start says what it waits for. It goes on, as a program may open other ports first.
const explainTime = 5 * time.Second

// silenceError is errNoResponse with its explanation.
func (i *instance) silenceError() error {
	cause, hint, isFault := i.explainSilence()
	err := fmt.Errorf("%w%s; %s", errNoResponse, cause, hint)
	if isFault {
		return child.Blame(err)
	}
	return err
}

// explainSilence continues the text of errNoResponse with what is known, and says what may help. isFault says that
// the program would be as silent on any other host.
func (i *instance) explainSilence() (cause, hint string, isFault bool) {
	const otherVariable = "if it reads its port from another variable, add --env 'NAME=$PORT'"
	const noHTTP = "if it speaks no HTTP, add --protocol " + api.NoProtocol
	ctx, cancel := context.WithTimeout(i.ctx, probeTime)
	defer cancel()
	conn, err := i.guest.Dial(ctx)
	if err != nil {
		if ports := i.guest.Ports(); len(ports) > 0 {
			cause = ", but listens on port " + words.List(api.Map(ports, strconv.Itoa))
			return cause, "make it use $PORT, or " + otherVariable, len(ports) > len(i.v.Spec.Sidecars) // each may have one
		}
		return "", otherVariable + "; " + noHTTP, false
	}
	switch greets := h2c.Greets(ctx, conn); {
	case greets && !i.v.Spec.speaksH2C():
		return " to HTTP/1.1, but to HTTP/2", "for gRPC, add --protocol h2c", true
	case !greets && i.v.Spec.speaksH2C():
		return " to HTTP/2 without TLS", "a server of HTTP/1.1 needs --protocol http", true
	case i.v.Plan.Driver == driver.Container:
		return "", i.portHint() + "; " + otherVariable + "; " + noHTTP, true
	}
	return "", otherVariable, false
}

// withCaveat adds the guest's caveat, if it has one, to err, the result of its start. The failure then no longer counts
// as the program's fault, because another host may run it as its image asks.
func (i *instance) withCaveat(err error) error {
	if !child.IsFault(err) || i.guest.Caveat() == "" {
		return err
	}
	return fmt.Errorf("%v (%s)", err, i.guest.Caveat())
}

// staysHealthy is part of a trial. A program may answer once while it starts, and then hang or exit.
func (i *instance) staysHealthy() error {
	if d := i.v.Plan.Driver; d == driver.JS || d == driver.Static { // erwik's own server answers the checks
		return nil
	}
	ctx, cancel := context.WithTimeout(i.ctx, max(i.v.Spec.timeout(), 5*suspectTime))
	defer cancel()
	for range trialChecks {
		task.Sleep(ctx, trialPause)
		i.client.CloseIdleConnections()
		if err := i.check(ctx); err != nil {
			task.Sleep(i.ctx, exitTime)
			return cmp.Or(context.Cause(i.ctx), fmt.Errorf("it was healthy only for a moment: %w", err))
		}
	}
	return nil
}

// watchHealth returns nil when the instance is retired. A guest may be busy for as long as a call may take, so it
// only loses its traffic at first.
func (i *instance) watchHealth() error {
	patience := i.v.Spec.timeout() + suspectTime
	for passed, suspect := time.Now(), false; ; {
		select {
		case <-time.After(checkEvery):
		case <-i.retired:
			return nil
		case <-i.ctx.Done():
			return context.Cause(i.ctx)
		}
		var err error
		if !i.v.Probes || suspect || i.traffic.unansweredSince(passed) || !i.probe() {
			ctx, cancel := context.WithTimeout(i.ctx, suspectTime)
			err = i.check(ctx)
			cancel()
		}
		if err != nil && i.pauses.since(passed) { // a backup has held it
			passed = time.Now()
			continue
		}
		if err == errNoResponse && i.traffic.respondedSince(passed) { // the check is only queued behind calls
			err = nil
		}
		switch {
		case i.ctx.Err() != nil:
		case err == nil:
			if passed = time.Now(); suspect {
				i.mark("passing", "")
			}
		case time.Since(passed) > checkEvery+patience && i.traffic.prolonged.Load() == 0:
			return fmt.Errorf("unhealthy for longer than the timeout of %s: %w", i.v.Spec.Timeout, err)
		case !suspect:
			i.mark("failing", err.Error())
		}
		suspect = err != nil
	}
}
