package runtime

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file finds the port of an image that does not know $PORT. Each instance does that itself, if [version.Exposed] lets it.

const (
	// exposedEvery is how often a host tries the ports of a container that has just started.
	exposedEvery = 500 * time.Millisecond
	// exposedTime is how long $PORT may lag behind an exposed port, which may only serve metrics, before that is used.
	exposedTime = 3 * time.Second
	// unusualTime replaces exposedTime in a trial, for a port that web apps seldom have.
	unusualTime = 45 * time.Second
)

// choosePort sends the calls of a container to a port that its image exposes, for as long as $PORT does not respond.
// It returns when $PORT does, or when the time of a start is over. healthy is closed when the guest has passed a check.
func (i *instance) choosePort(healthy <-chan struct{}) {
	ports := i.guest.Published()
	if len(ports) < 2 || !i.v.Exposed || i.v.isWorker() {
		return
	}
	ctx, cancel := context.WithTimeout(i.ctx, slowStartTime)
	defer cancel()
	exposed, found := i.awaitExposed(ctx, healthy)
	if !found {
		return
	}
	i.log.note("it does not respond on $PORT, so calls go to port %d, which its image exposes", exposed.Number)
	i.guest.UsePort(exposed)
	for task.Sleep(ctx, checkEvery) {
		if i.respondsAt(ctx, ports[0]) {
			i.log.note("it now responds on $PORT, so calls go there")
			i.guest.UsePort(ports[0])
			i.client.CloseIdleConnections()
			return
		}
	}
}

// awaitExposed returns the first exposed port that responds, once $PORT has had its time. It finds none if $PORT
// responds, or healthy is closed, before that.
func (i *instance) awaitExposed(ctx context.Context, healthy <-chan struct{}) (port driver.Port, found bool) {
	ports := i.guest.Published()
	var since time.Time // of the first response
	for task.Sleep(ctx, exposedEvery) {
		select {
		case <-healthy:
			return port, false
		default:
		}
		if !since.IsZero() && time.Since(since) < exposedTime {
			continue
		}
		if i.v.Spec.Check == "" {
			i.log.expectCheck("")
		}
		switch at := slices.IndexFunc(ports, func(p driver.Port) bool { return i.respondsAt(ctx, p) }); {
		case at < 0:
		case at == 0:
			return port, false
		case since.IsZero():
			since = time.Now()
		case time.Since(since) >= i.patienceWith(ports[at]):
			return ports[at], true
		}
	}
	return port, false
}

// patienceWith returns how long $PORT may lag behind the exposed port.
func (i *instance) patienceWith(port driver.Port) time.Duration {
	usual := []int{80, 3000, 4000, 5000, 8000, 50051}
	switch {
	case i.guest.PromisesPort():
		return startTime
	case i.onTrial && !slices.Contains(usual, port.Number):
		return unusualTime
	}
	return exposedTime
}

// respondsAt reports whether the container speaks the service's protocol at port.
func (i *instance) respondsAt(ctx context.Context, port driver.Port) bool {
	ctx, cancel := context.WithTimeout(ctx, suspectTime)
	defer cancel()
	conn, err := port.Dial(ctx)
	if err != nil {
		return false
	}
	defer conn.Close()
	if i.v.Spec.speaksH2C() {
		return h2c.Greets(ctx, conn)
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, "OPTIONS * HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"); err != nil {
		return false
	}
	const wanted = "HTTP/"
	start, _ := bufio.NewReader(conn).Peek(len(wanted)) // shorter after a failure
	return string(start) == wanted
}

// portHint says where a container must listen.
func (i *instance) portHint() string {
	if !i.v.Exposed {
		return "it must listen on 0.0.0.0, at $PORT, as the service has done; for a port that its image names with EXPOSE, stop the service, and run it again"
	}
	exposed := api.Map(i.guest.Published()[1:], func(p driver.Port) string { return strconv.Itoa(p.Number) })
	return "it must listen on 0.0.0.0, at $PORT or at a port that its image names with EXPOSE (" + cmp.Or(words.List(exposed), "there is none") + ")"
}
