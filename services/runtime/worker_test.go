package runtime

import (
	"net/http"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

func TestWorkerNeedsTheMeshVersion(t *testing.T) {
	const worker = `{"name":"web","from":"image:web","protocol":"none"}`
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		m.heldBack = api.Refuse(http.StatusConflict, "mesh_version", "", "laptop is old")
		web := m.deployOn("a", running)
		if got := m.change("deployments", worker); got.Code != "mesh_version" || m.current() != web.Version {
			t.Fatalf("got %+v and %s, want a refusal and %s", got, m.current(), web.Version)
		}

		m.heldBack = nil
		m.respond(func(string, request) reply { return reply{Error: "it has exited", Faulty: true} })
		wantText(t, m.change("deployments", worker).Error, "it has exited")
		if m.usesOfVersion != 0 {
			t.Fatalf("got %d uses of the mesh version before a worker has passed its trial, want 0", m.usesOfVersion)
		}

		m.respond(func(_ string, q request) reply {
			m.runs("a", q.Version.ID, running)
			return reply{}
		})
		if got := m.change("deployments", worker); !got.Worker || m.usesOfVersion != 1 {
			t.Errorf("got %+v and %d uses of the mesh version, want a worker and 1", got, m.usesOfVersion)
		}
	})
}

func TestWorkerRefusesSettingsForCalls(t *testing.T) {
	for want, change := range map[string]func(*spec){
		"no --check":         func(s *spec) { s.Check = "/" },
		"no --min 0":         func(s *spec) { s.Min = 0 },
		"no --on":            func(s *spec) { s.On = "jobs" },
		"no --protocol http": func(s *spec) { s.Protocol = api.HTTP1 },
	} {
		s := webSpec()
		change(&s)
		wantText(t, s.checkFor(build.Plan{Driver: driver.Process, Start: "w", Worker: true}), want)
	}
	s := webSpec()
	s.Protocol = api.NoProtocol
	wantText(t, s.checkFor(build.Plan{Driver: driver.JS}), "needs --driver process or container")
}
