package runtime

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/services/runtime/driver"
)

func TestCommandsThatAreRefused(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		const path, command = "deployments/web/exec", `{"command":["true"]}`
		m.api.Do("POST", path, command).Want(t, 404, "no_deployment")
		m.record(webSpec(), driver.JS)
		m.api.Do("POST", path, command).Want(t, 409, "sandboxed")
		for _, wrong := range []string{`{}`, `{"command":[""]}`, `{"command":["a","\u0000"]}`} {
			m.api.Do("POST", path, wrong).Want(t, 400, "bad_request")
		}
		m.api.SetCaller(routetest.Editor("ann"))
		m.api.Do("POST", path, command).Want(t, 403, "forbidden")
	})
}

func TestCommandAtAHostOfTheMinimumReleaseFails(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		m.deployOn("a", running)
		m.respond(func(_ string, q request) reply {
			if q.Op == opWake {
				return reply{Instance: "i"}
			}
			return reply{Error: `this release does not know the request "exec"`}
		})
		wantText(t, m.change("deployments/web/exec", `{"command":["true"]}`).Error, "a: this release does not know")
	})
}

func TestBackupWaitsForCommands(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		v := &version{Spec: webSpec()}
		v.Spec.Volume = true
		i := newInstance(m.Runtime, v, new(counters))
		close(i.ready)
		m.useOf("web").by = i
		for range maxCommands {
			must(t, i.admitCommand())
		}
		wantText(t, i.admitCommand(), "which is the limit")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := m.hold(ctx, "web"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a wait until the deadline", err)
		}
	})
}
