package runtime

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

// deployOn deploys "web" with a host whose instance gets into a state.
func (m *mesh) deployOn(host, state string) api.DeployEvent {
	m.respond(func(_ string, q request) reply {
		m.runs(host, q.Version.ID, state)
		return reply{}
	})
	return m.change("deployments", webRequest)
}

// record deploys a version without building it.
func (m *mesh) record(s spec, driver string) *version {
	time.Sleep(time.Second)
	v := &version{ID: "v1", Time: time.Now(), Spec: s, Plan: build.Plan{Driver: driver}}
	must(m.t, m.replace(s.Name, deployment{}, deployment{Current: v}, record.Note{}))
	synctest.Wait()
	return v
}

// notes returns what the audit log says about deployments.
func (m *mesh) notes() (all string) {
	must(m.t, m.cfg.Store.RecordCommits(RecordPrefix, func(r storage.Revision, _ []byte) error {
		all += r.Author.Name + " " + r.Message + "\n"
		return nil
	}))
	return all
}

func TestDeployUpgradeRollBackAndStop(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		first := m.deployOn("a", running)
		m.api.Do("POST", "deployments/web/rollback", "").Want(t, 409, "no_previous_version")
		second := m.deployOn("a", running)
		if !strings.HasPrefix(first.Version, "v1-") || !strings.HasPrefix(second.Version, "v2-") || len(m.reserved) != 1 {
			t.Fatalf("%+v, then %+v", first, second)
		}
		m.runs("a", first.Version, running)
		if back := m.change("deployments/web/rollback", ""); back.Version != first.Version || m.current() != first.Version {
			t.Errorf("%+v", back)
		}
		wantText(t, m.deployOn("a", running).Version, "v3-")
		m.api.SetCaller(routetest.Visitor())
		list := routetest.Decode[api.List[api.Deployment]](t, m.api.Do("GET", "deployments", "")).Items
		if len(list) != 1 || len(list[0].Versions) != 2 || list[0].Instances[0].Node != "a" || list[0].Spec != nil {
			t.Errorf("a visitor sees %+v", list)
		}
		m.api.SetCaller(routetest.Operator())
		m.api.Do("DELETE", "deployments/web", "").Want(t, 204, "")
		m.api.Do("DELETE", "deployments/web", "").Want(t, 404, "no_deployment")
		synctest.Wait()
		if len(m.reserved) > 0 {
			t.Error("the name stays reserved")
		}
		wantText(t, m.notes(), "operator deployed "+second.Version+" of the service web")
		wantText(t, m.notes(), "operator rolled the service web back to "+first.Version)
	})
}

func TestVersionThatStartsNowhereIsTakenBack(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		good := m.deployOn("a", running)
		wantText(t, m.deployOn("a", failed).Error, "no host could start it: a: the instance failed: why")
		if m.current() != good.Version {
			t.Errorf("%s is deployed", m.current())
		}
		wantText(t, m.notes(), "operator took back v2-")
	})
}

func TestBuildMovesOnUnlessTheVersionIsFaulty(t *testing.T) {
	for faulty, want := range map[bool]string{
		false: "no host can build and start it: a: a fails; b: b fails", true: "a fails",
	} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			m.addHosts("a", "b")
			m.respond(func(host string, _ request) reply { return reply{Error: host + " fails", Faulty: faulty} })
			if got := m.change("deployments", webRequest).Error; got != want || m.current() != "" {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestDeploymentWaitsForRoom(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		wantText(t, m.deployOn("a", running).Error, "no reachable node hosts services")
		m.say("a", "", `{"drivers":["js"],"capacity":1}`)
		m.say("b", "", `{"drivers":["container"],"capacity":0}`)
		m.say("c", "", `{"drivers":["container"],"capacity":1,"disk_full":true}`)
		wantText(t, m.deployOn("a", running).Error, "a: its --runtime lacks the container driver; "+
			"b: it is full: 0 of its capacity of 0 is used, and the service costs 1; c: its disk is nearly full")
		time.AfterFunc(placement.Period/2, func() { m.addHosts("a") })
		wantText(t, m.deployOn("a", running).Version, "v1-")
	})
}

func TestRolloutThatDoesNotEnd(t *testing.T) {
	for want, meanwhile := range map[string]func(*mesh){
		"is deployed, but still starting after 10m": func(*mesh) {},
		errOvertaken.Error():                        func(m *mesh) { m.api.Do("DELETE", "deployments/web", "") },
		"no host could start it":                    func(m *mesh) { m.shared.Hide(idOf("a"), true) },
	} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			m.addHosts("a")
			result := make(chan api.DeployEvent)
			go func() { result <- m.deployOn("a", starting) }()
			time.Sleep(time.Second)
			wantText(t, m.change("deployments", webRequest).Error, errBusy.Error())
			meanwhile(m)
			wantText(t, (<-result).Error, want)
		})
	}
}

func TestDeploymentIsRefused(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.api.Do("POST", "deployments", `{"name":"Web"}`).Want(t, 400, "bad_request")
		admin := routetest.Operator()
		admin.Grants, admin.Reads = admin.Grants.Without(authz.Operate), authz.NewScope(map[string]bool{"HR": false})
		m.api.SetCaller(admin)
		m.api.Do("POST", "deployments", `{"name":"web","from":"file:///srv/code"}`).Want(t, 403, "local_source")
		m.api.Do("POST", "deployments", `{"name":"web","from":"wiki:HR/Code"}`).Want(t, 403, "forbidden")
		for i := range maxDeployments {
			s := webSpec()
			s.Name = fmt.Sprint("s", i)
			must(t, m.table.Put(t.Context(), s.Name, deployment{Current: &version{Spec: s}}))
		}
		m.api.Do("POST", "deployments", webRequest).Want(t, 429, "too_many_deployments")
		m.api.Do("POST", "deployments", `{"name":"s0","from":"image:"}`).Want(t, 200, "")
		m.api.SetCaller(routetest.Editor("ann"))
		for _, request := range []string{
			"POST deployments", "DELETE deployments/s0", "POST deployments/s0/rollback",
			"GET deployments/s0/logs", "POST blobs",
		} {
			method, path, _ := strings.Cut(request, " ")
			m.api.Do(method, path, webRequest).Want(t, 403, "forbidden")
		}
	})
}

func TestWakeAsksTheReadiestHostFirst(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.record(webSpec(), "container")
		wantText(t, m.Findings(), "it runs nowhere")
		m.addHosts("a", "b", "c")
		m.runs("c", "v1", running)
		wantText(t, m.Findings(), "1 deployed service, with room")
		var asked []string
		m.respond(func(host string, _ request) reply {
			asked = append(asked, host)
			if host != "b" {
				return reply{Error: "no"}
			}
			return reply{Instance: "i1"}
		})
		node, id, err := m.wake(t.Context(), "web")
		if err != nil || node != idOf("b") || id != "i1" || fmt.Sprint(asked) != "[c a b]" {
			t.Errorf("%s, %v, after asking %v", id, err, asked)
		}
		if all, here := m.Occupancy(); all != (api.Capacity{Offered: 6, Used: 1}) || len(here) > 0 {
			t.Errorf("%+v, %+v", all, here)
		}
	})
}

// reversing is a policy that turns the built-in order around.
type reversing struct{}

func (reversing) Grade(string) int { return 60 }

func (reversing) Order(c api.Candidates) (order []int) {
	for i := range slices.Backward(c.Hosts) {
		order = append(order, i)
	}
	return order
}

func TestPolicyReordersTheBuiltInRank(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		s := webSpec()
		s.Prefer = map[string]string{"node": "b"}
		v := m.record(s, "container")
		m.addHosts("c", "a", "b")
		name := func(h placement.Host) string { return h.Labels["node"] }
		wantText(t, api.Map(m.rank(m.hosts(), v), name), "[b c a]")
		m.cfg.Ranker = reversing{}
		wantText(t, api.Map(m.rank(m.hosts(), v), name), "[a c b]")
		c, err := m.Candidates("web")
		if err != nil || c.Service.Prefer["node"] != "b" || c.Hosts[0].Name != "b" || c.Hosts[0].Reputation != 60 {
			t.Errorf("%+v, %v", c, err)
		}
		_, err = m.Candidates("other")
		wantText(t, err, "no service")
	})
}

// The versions in the following tests have no artifact, so each start fails before any guest runs.

func TestFailingInstanceBacksOffUntilItIsStopped(t *testing.T) {
	inMesh(t, Offer{Drivers: []string{"js"}, Capacity: 1}, func(t *testing.T, m *mesh) {
		m.record(webSpec(), "js")
		var pauses []time.Duration
		for failures, last := int64(1), time.Now(); len(pauses) < 9; {
			time.Sleep(reconcileEvery)
			synctest.Wait()
			if now := m.Usage()[0].Failures; now > failures {
				pauses = append(pauses, time.Since(last))
				failures, last = now, time.Now()
			}
		}
		for i, pause := range pauses {
			if want := min(minBackoff<<i, time.Minute); pause < want || pause > want+2*reconcileEvery {
				t.Fatalf("pauses: %v", pauses)
			}
		}
		wantText(t, m.Findings(), "it runs nowhere: self: the instance failed")
		_, _, err := m.wake(t.Context(), "web")
		wantText(t, err, "self: the instance failed")
		m.api.Do("DELETE", "deployments/web", "").Want(t, 204, "")
		synctest.Wait()
		if len(m.Usage()) > 0 || len(m.cfg.Facts.List()) != 1 {
			t.Errorf("left over: %+v, %s", m.Usage(), m.cfg.Facts.List())
		}
	})
}

func TestRestartedHostLooksAroundBeforeItStarts(t *testing.T) {
	inMesh(t, Offer{Drivers: []string{"js"}, Capacity: 1}, func(t *testing.T, m *mesh) {
		m.record(webSpec(), "js")
		m.Close()
		m.open(m.cfg)
		time.Sleep(placement.Period - reconcileEvery)
		synctest.Wait()
		if len(m.reserved) != 1 || len(m.Usage()) > 0 {
			t.Errorf("%v, %+v", m.reserved, m.Usage())
		}
		time.Sleep(2 * reconcileEvery)
		synctest.Wait()
		if usage := m.Usage(); len(usage) != 1 || usage[0].Failures == 0 {
			t.Errorf("it has not tried: %+v", usage)
		}
	})
}

func TestDrainedHostStartsNothing(t *testing.T) {
	inMesh(t, Offer{Drivers: []string{"js"}, Capacity: 1}, func(t *testing.T, m *mesh) {
		m.Drain(time.Second)
		m.record(webSpec(), "js")
		_, _, err := m.wake(t.Context(), "web")
		wantText(t, err, "it is draining")
	})
}

func TestGuestThatGainsItsFilesGetsAWarning(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		packed := bundle.Reader(fstest.MapFS{"main.wasm": {}}, ".")
		defer packed.Close()
		id, err := m.cfg.Blobs.Put(packed)
		must(t, err)
		s := webSpec()
		s.From, s.Upload = "web", string(id)
		for _, hadFiles := range []bool{false, true} {
			old := deployment{Current: &version{Spec: s, Plan: build.Plan{Driver: "wasm", Tree: hadFiles}}}
			said := ""
			_, err := m.deploy(t.Context(), old, order{spec: s}, func(line string) { said += line })
			wantText(t, err, "no host has room")
			if strings.Contains(said, "can read the files") == hadFiles {
				t.Errorf("had files: %t: %s", hadFiles, said)
			}
		}
	})
}

func TestFailureOfSeveralHostsIsReportedOnce(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a", "b")
		m.respond(func(string, request) reply { return reply{Error: "exit status 1"} })
		wantText(t, m.change("deployments", webRequest).Error, "start it: a, b: exit status 1")
	})
}
