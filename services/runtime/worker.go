package runtime

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file has what differs for a worker: a program that speaks no HTTP, and is healthy while it stays alive.

// aliveTime is how long a worker must run before it counts as started.
const aliveTime = 3 * time.Second

func (v *version) isWorker() bool { return v.Spec.isWorker(v.Plan) }

func (s *spec) isWorker(plan build.Plan) bool { return s.Protocol == api.NoProtocol || plan.Worker }

// flagForCalls returns the first setting that makes sense only for a program which takes calls, or "".
func (s *spec) flagForCalls() string {
	for _, setting := range []struct {
		flag  string
		isSet bool
	}{
		{"--protocol " + s.Protocol, s.Protocol != "" && s.Protocol != api.NoProtocol},
		{"--check", s.Check != ""},
		{"--host", len(s.Hosts) > 0},
		{"--external", s.External},
		{"--schedule", s.Schedule != ""},
		{"--on", s.On != ""},
		{"--price", s.Price > 0},
		{"--stateful", s.Stateful},
		{"--min 0", s.Min == 0 && !s.PerNode},
	} {
		if setting.isSet {
			return setting.flag
		}
	}
	return ""
}

func (s *spec) checkWorker(plan build.Plan) error {
	switch flag := s.flagForCalls(); {
	case !s.isWorker(plan):
		return nil
	case driver.Sandboxed(plan.Driver):
		return fmt.Errorf("--protocol %s needs --driver process or container", api.NoProtocol)
	case flag != "":
		return fmt.Errorf("a program that speaks no HTTP takes no calls, and so no %s", flag)
	}
	return nil
}

// expectsCalls reports whether a Procfile without the line web must not make a worker of a service. A new commit never
// does that to one that takes calls. earlier is its current version, or nil.
func (s *spec) expectsCalls(earlier *version) bool {
	return s.Protocol != api.NoProtocol && (s.flagForCalls() != "" || earlier != nil && !earlier.isWorker())
}

// awaitLife is awaitHealth for a worker. The end of its program ends ctx.
func (i *instance) awaitLife(ctx context.Context) error {
	var since time.Time
	for task.Sleep(ctx, reconcileEvery) {
		switch {
		case !i.guest.IsRunning(ctx):
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		case time.Since(since) >= aliveTime:
			return nil
		}
	}
	return cmp.Or(context.Cause(i.ctx), fmt.Errorf("it has not run for %s in a row", aliveTime))
}

// refuseCall is the response of a worker. Its status is none that counts against an instance.
func (i *instance) refuseCall(r *http.Request) *http.Response {
	return textResponse(r, http.StatusNotFound, i.v.Spec.Name+" speaks no HTTP, and takes no calls\n")
}
