package runtime

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

const withVolume = `{"name":"web","from":"image:web","volume":true}`

func (m *mesh) hasVolume(host string) {
	m.say(host, "", `{"drivers":["container"],"capacity":2,"cost":9,"volumes":["web"]}`)
}

func TestVolumeMovesOnlyByRebinding(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a", "b")
		m.obey()
		wantText(t, m.change("deployments", withVolume).Version, "v1-")
		wantText(t, m.Findings(), "its volume is missing on a")
		m.hasVolume("a")
		wantText(t, m.change("deployments", withVolume).Version, "v2-")
		rebind := func(status int, want string) {
			t.Helper()
			m.api.Do(http.MethodPut, "volumes/web", `{"node":"b"}`).Want(t, status, want)
		}
		rebind(404, "no_volume")
		m.hasVolume("b")
		rebind(409, "in_use")

		m.shared.Hide(idOf("a"), true)
		wantText(t, m.Findings(), "it is down: its volume is on a")
		m.api.Do(http.MethodDelete, "deployments/web", "").Want(t, 204, "")
		wantText(t, m.change("deployments", withVolume).Error, "its volume is on a")
		rebind(200, "")
		wantText(t, m.change("deployments", withVolume).Version, "v1-")
		wantText(t, m.change("deployments", withVolume).Version, "v2-")

		m.shared.Hide(idOf("a"), false)
		m.shared.Hide(idOf("b"), true)
		m.api.Do(http.MethodPut, "volumes/web", `{"node":"a"}`).Want(t, 200, "")
		if d, _ := m.deployment("web"); d.Current.Home.Name != "a" || d.Previous.Home.Name != "a" {
			t.Errorf("a rollback would return to %+v", d.Previous.Home)
		}
	})
}

func TestNodeWithAVolumeSaysThatItLacksRuntime(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		here := &home{Node: m.self, Name: "self"}
		v := &version{ID: "v1", Spec: webSpec(), Home: here}
		must(t, m.replace("web", deployment{}, deployment{Current: v, Home: here}, record.Note{}))
		wantText(t, m.Findings(), "its volume is on this node, self, which runs without --runtime")
	})
}

func TestHostTakesBackAVersionThatHasDisplacedAnother(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		here := &home{Node: m.self, Name: "self"}
		old, broken := &version{ID: "v1", Spec: webSpec(), Home: here}, &version{ID: "v2", Spec: webSpec(), Home: here}
		must(t, m.replace("web", deployment{}, deployment{Current: broken, Previous: old, Home: here, Seen: "commit"}, record.Note{}))
		must(t, m.host.takeBack(&hosted{name: "web"}, broken, errors.New("it has recovered")))
		wantText(t, m.current(), "v2")
		must(t, m.host.takeBack(&hosted{name: "web", displacedBy: "v2"}, broken, errors.New("cannot migrate")))
		if d, _ := m.deployment("web"); d.id() != "v1" || d.Home == nil || d.Seen != "commit" || d.Failure != "v2: cannot migrate" {
			t.Errorf("%+v", d)
		}
	})
}

func TestDomains(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.cfg.OwnNames = []string{"wiki.example"}
		m.addHosts("a")
		m.obey()
		wantText(t, m.change("deployments", `{"name":"web","from":"image:web","external":true,"hosts":["shop.example","wiki.example"]}`).Version, "v1-")
		for host, want := range map[string]bool{"SHOP.example.:8443": true, "wiki.example": false, "a.shop.example": false} {
			if m.Serves(host) != want {
				t.Errorf("%s leads to the service: %t", host, !want)
			}
		}
		wantText(t, m.Findings(), "wiki.example is a name of the node")
		for hosts, status := range map[string]int{
			`"shop.example"`: 409, `"shop"`: 400, `"127.0.0.1"`: 400, `"a.example:80"`: 400, `"*.example"`: 400, `"web.service.erwik"`: 400,
		} {
			code := map[int]string{400: "bad_request", 409: "host_taken"}[status]
			m.api.Do(http.MethodPost, "deployments", `{"name":"other","from":"image:a","external":true,"hosts":[`+hosts+`]}`).Want(t, status, code)
		}
		m.api.Do(http.MethodPost, "deployments", `{"name":"other","from":"image:a","external":true,"hosts":["a.example"],"allow":["ann"]}`).Want(t, 400, "bad_request")
	})
}

// A version may have changed the data before its host goes away, so only a reported failure brings the old one back.
func TestVersionStaysIfItsHostGoesAwayWhileItStarts(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.hasVolume("a")
		m.obey()
		wantText(t, m.change("deployments", withVolume).Version, "v1-")

		m.respond(func(host string, q request) reply {
			m.runs(host, q.Version.ID, starting)
			return reply{}
		})
		time.AfterFunc(time.Second, func() { m.shared.Hide(idOf("a"), true) })
		wantText(t, m.change("deployments", withVolume).Error, "is deployed, but a, which has its volume, went away")
		wantText(t, m.current(), "v2-")

		notes := m.notes()
		wantText(t, m.change("deployments/web/rollback", "").Error, "no host could start it: its volume is on a")
		wantText(t, m.current(), "v2-")
		if got := m.notes(); got != notes || strings.Contains(got, "took back") {
			t.Errorf("the audit log says:\n%s", got)
		}
	})
}

// The offer of a node arrives a moment after it has joined, and a volume stays where it is first put.
func TestFirstDeploymentWaitsForThePreferredHost(t *testing.T) {
	const preferringB = `{"name":"web","from":"image:web","volume":true,"prefer":{"node":"b"}}`
	for delay, want := range map[time.Duration]string{placement.Period / 2: "b", 2 * placement.Period: "a"} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			m.addHosts("a")
			m.obey()
			defer time.AfterFunc(delay, func() { m.addHosts("a", "b") }).Stop()
			output := m.api.Do(http.MethodPost, "deployments", preferringB).Body
			wantText(t, output, "its volume will be on "+want)
			if warned := strings.Contains(output, "warning: no host with room has all that --prefer names"); warned != (want == "a") {
				t.Errorf("with the host after %s:\n%s", delay, output)
			}
		})
	}
}

func TestBanOfTheHome(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		d := boundTo("a", "v1", 1)
		d.Current.Spec.Env = map[string]string{"TOKEN": "hunter2", "MODE": "live"}
		must(t, m.table.Put(t.Context(), "web", d))
		must(t, m.cfg.Store.Ban(t.Context(), storage.BanTarget{Node: idOf("a"), Name: "a"}))
		renewals, err := m.Renewals()
		must(t, err)
		wantText(t, renewals, "the service web (MODE, TOKEN)")
		wantText(t, m.Findings(), "its volume is on a, which is banned")
		if said := fmt.Sprint(renewals, m.Findings()); strings.Contains(said, "hunter2") || strings.Contains(said, "back up a") {
			t.Error(said)
		}
	})
}
