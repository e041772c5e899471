package runtime

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/volume"
)

func boundTo(host, id string, binding int) deployment {
	h := &home{Node: idOf(host), Name: host}
	return deployment{Current: &version{ID: id, Spec: webSpec(), Home: h}, Home: h, Binding: binding}
}

func TestOnlyABindingChangesTheHost(t *testing.T) {
	for name, c := range map[string]struct {
		winner, other deployment
		want          string
	}{
		"a deployment at the old host":   {boundTo("b", "v3", 0), boundTo("a", "v1", 1), "v3 a"},
		"a deployment at the new host":   {boundTo("a", "v3", 1), boundTo("b", "v2", 0), "v3 a"},
		"a stop at the old host":         {boundTo("b", "", 0).stopped(), boundTo("a", "v1", 1), " a"},
		"a deletion at the old host":     {deployment{Binding: 1}, boundTo("a", "v1", 1), " a"},
		"two rebinds":                    {boundTo("a", "v3", 1), boundTo("c", "v1", 1), "v3 c"},
		"two rebinds, the other way":     {boundTo("c", "v3", 1), boundTo("a", "v1", 1), "v3 c"},
		"two first deployments, as ever": {boundTo("a", "v1", 0), boundTo("c", "v2", 0), "v1 a"},
	} {
		r := record.Record[deployment]{Concurrent: []record.Version[deployment]{{Value: c.other}}}
		r.Value = c.winner
		d := withLastBinding(r).Value
		if got := d.id() + " " + d.Home.Name; got != c.want || d.Current != nil && !sameHome(d.Current.Home, d.Home) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNewerSpareIsNeverGivenUp(t *testing.T) {
	at := func(hour int) time.Time { return wireTime.Add(time.Duration(hour) * time.Hour) }
	for want, c := range map[string]struct {
		spare, bound reply
		mayGo        bool
	}{
		"written 2000-01-01 02:00:00 UTC); that is NEWER": {measured(at(2), 0), measured(at(1), 0), false},
		"cannot be compared":                              {measured(at(1), 3), reply{Error: "no"}, false},
		"not known":                                       {reply{Error: "no"}, measured(at(2), 0), false},
		"a move has left it":                              {measured(at(1), 3), measured(at(2), 0), true},
		"may have other writes":                           {measured(at(1), 2), measured(at(2), 0), true}, // from before a rebind
	} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			d := boundTo("a", "v1", 3)
			d.Home.Moves = 1
			must(t, m.table.Put(t.Context(), "web", d))
			m.hasVolume("a")
			m.hasVolume("b")
			m.respond(func(host string, _ request) reply { return map[string]reply{"a": c.bound, "b": c.spare}[host] })
			m.Volumes.Check(t.Context())
			got := fmt.Sprint(m.Findings())
			wantText(t, got, want)
			wantText(t, got, "only one copy, on a")
			wantText(t, m.Volumes.ForgetWarning(idOf("a")), "1 volume: web")
			if strings.Contains(got, "volume rm") != c.mayGo || m.Volumes.ForgetWarning(idOf("b")) != "" {
				t.Error(got)
			}
		})
	}
}

func measured(written time.Time, move int) reply {
	return reply{Found: true, Room: 100, Usage: volume.Usage{Bytes: 10, Written: written, Move: move}}
}

func TestMoveRefusesBeforeItStopsAnything(t *testing.T) {
	for want, target := range map[string]reply{
		"this deletes the spare on b":   measured(wireTime, 0),
		"last written 2000-01-01 01:00": measured(wireTime.Add(time.Hour), 1),
		"b has room for":                {Room: 9},
		"nothing has moved: b: old":     {Error: "old"},
	} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			must(t, m.table.Put(t.Context(), "web", boundTo("a", "v1", 0)))
			m.addHosts("a", "b")
			m.respond(func(host string, q request) reply {
				wantText(t, q.Op, opMeasureVolume)
				return map[string]reply{"a": measured(wireTime, 0), "b": target}[host]
			})
			wantText(t, m.change("volumes/web/move", `{"node":"b"}`).Error, want)
			m.api.Do(http.MethodPost, "volumes/web/move", `{"node":"c"}`).Want(t, 404, "no_host")
		})
	}
}

func TestArrivingVolumeIsNotDeleted(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		must(t, m.table.Put(t.Context(), "web", boundTo("a", "v1", 0)))
		for _, copied := range []time.Time{{}, time.Now()} {
			m.host.setArrival("web", arrival{binding: 1, copied: copied})
			wantText(t, m.host.removeVolume(t.Context(), "web"), "is moving there")
		}
		m.host.setArrival("web", arrival{binding: 1, copied: time.Now().Add(-bindingTime)})
		must(t, m.host.removeVolume(t.Context(), "web"))
	})
}

func TestFetchedVolumeIsChecked(t *testing.T) {
	var part bytes.Buffer
	zip := gzip.NewWriter(&part)
	io.WriteString(zip, "archive")
	zip.Close()
	for want, end := range map[string]func(*mesh, *jsonline.Conn){
		"another checksum":     func(_ *mesh, c *jsonline.Conn) { jsonline.Send(c, reply{Final: true, SHA256: "00"}) },
		"the connection ended": func(*mesh, *jsonline.Conn) {},
		"has gone away": func(m *mesh, c *jsonline.Conn) {
			m.shared.Hide(idOf("a"), true)
			io.Copy(io.Discard, c)
		},
	} {
		inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
			m.addHosts("a")
			m.serve = func(_ string, conn net.Conn) {
				lines := jsonline.New(conn)
				jsonline.Receive[request](lines)
				partWriter{lines}.Write(part.Bytes())
				end(m, lines)
			}
			wantText(t, m.host.fetchVolume(t.Context(), idOf("a"), request{}, func(archive io.Reader) error {
				_, err := io.ReadAll(archive)
				return err
			}), want)
		})
	}
}

func TestStopWaitsForAProgramWithAVolume(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		v := boundTo("a", "v1", 0).Current
		m.hasVolume("a")
		m.runs("a", "v1", draining)
		begun := time.Now()
		time.AfterFunc(5*time.Second, func() { m.say("a", "web", "[]") })
		if warnings := awaitLastWrite(t.Context(), m.Runtime, v); warnings != nil || time.Since(begun) < 5*time.Second {
			t.Errorf("%q after %s", warnings, time.Since(begun))
		}
		m.shared.Hide(idOf("a"), true)
		wantText(t, awaitLastWrite(t.Context(), m.Runtime, v), "a has the volume, and is away")
	})
}

func TestRestartKeepsTheWayBack(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		const bad = `{"name":"web","from":"image:web","external":true,"env":{"KEY":"secret"}}`
		restart := func() api.DeployEvent { return m.change("deployments/web/redeploy?base="+m.current(), bad) }
		m.addHosts("a")
		m.obey()
		good := m.change("deployments", webRequest).Version
		m.change("deployments", bad)
		wantText(t, restart().Version, "v3-")
		m.respond(func(host string, q request) reply {
			m.runs(host, q.Version.ID, failed)
			return reply{}
		})
		wantText(t, restart().Error, "v3-")
		m.runs("a", good, running)
		said := m.api.Do(http.MethodPost, "deployments/web/rollback", "").Body
		wantText(t, said, "changes external: true")
		wantText(t, said, "changes env KEY: removed")
		wantText(t, m.current(), good)
	})
}
