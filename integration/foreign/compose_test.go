//go:build foreign

package foreign

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// containers counts those of docker-compose.yml: three nodes, and a shaper at each end of the slow link.
const containers = 5

// TestContainers runs `make image` and the shipped compose file, unchanged, on an engine of
// its own. Saves avoid the throttled link, which outlasts the restart of any container. The
// compose file of the first release works with the same image and volumes. The one with two sites runs meanwhile.
func TestContainers(t *testing.T) {
	e := newEngine(t)
	mark := time.Now()
	lap := func(what string, args ...any) {
		e.did = fmt.Sprintf(what, args...)
		t.Logf("%6.1f s  %s", time.Since(mark).Seconds(), e.did)
		mark = time.Now()
	}
	e.must("install", "-D", harness.Binary(), "bin/erwik")
	e.must("make", "--old-file=build", "--old-file=web-libs", "image")
	lap("make image")
	e.must("docker-compose", "up", "--detach")
	lap("docker-compose up")
	all := []*harness.Node{e.node("e1", "8001"), e.node("e2", "8002"), e.node("e3", "8003")}
	e1 := all[0]
	e.awaitWell(all)
	e.awaitHealthy()
	lap("all healthy, each node lists all three")
	page := e1.MustPut("Home", "# Home\n")
	harness.AwaitEqual(t, all...)
	if p, err := e.node("e1", "8000").Page("Home"); err != nil || p.Text != "# Home\n" {
		t.Errorf("e1 on port 8000: %+v, %v", p, err)
	}
	e.checkImage()
	checkSites := e.startSites()
	t.Parallel() // only now, so that the slow link comes up while this test waits for its turn
	mark = time.Now()

	e.followManual()
	lap("the commands of the README")
	e.awaitSlow(all)
	lap("the link is slow: %v", costs(t, e1))
	harness.AwaitRelayed(t, e1, all[2])
	lap("scenario")
	checkSites()
	lap("two sites")

	for i, restart := range []struct {
		what, service string
		how           func(container string)
	}{
		{"docker restart", "e2", func(c string) { e.must("docker", "restart", c) }},
		{"docker restart", "e1", func(c string) { e.must("docker", "restart", c) }},
		{"docker restart", "e3", func(c string) { e.must("docker", "restart", c) }},
		{"docker restart", "e1-shape", func(c string) { e.must("docker", "restart", c) }},
		{"kill -9 of its process", "e3-shape", func(string) { e.kill("e3-shape") }},
		{"kill -9 of its process", "e1", func(string) { e.kill("e1") }},
		{"docker kill, docker start", "e3", func(c string) { e.must("docker", "kill", c); e.must("docker", "start", c) }},
		{"docker stop, docker start", "e1", e.stopAndStart},
		{"docker-compose restart of all nodes", "e1", func(string) { e.must("docker-compose", "restart", "e1", "e2", "e3") }},
	} {
		before := e.started(restart.service)
		restart.how(e.container(restart.service))
		timing.Eventually(t, restart.service+" runs again", func() error {
			if at := e.started(restart.service); at == before {
				return fmt.Errorf("it has run since %s", at)
			}
			return nil
		})
		e.awaitWell(all)
		all[i%3].MustPut(fmt.Sprintf("After-%d", i), restart.what)
		harness.AwaitEqual(t, all...)
		lap("%s: %s, healed", restart.service, restart.what)
	}
	e.awaitHealthy()
	e.awaitSlow(all)
	lap("all healthy, the link is slow again: %v", costs(t, e1))

	harness.AwaitEqual(t, all...)
	digest := e1.MustStatus().Digest
	e.must("docker-compose", "down")
	e.must("docker-compose", "--file", "integration/foreign/testdata/compose-6f13a3f.yml", "--file", "integration/foreign/testdata/compose-open.yml",
		"--project-directory", ".", "up", "--detach")
	e.awaitWell(all)
	e.awaitHealthy()
	for _, n := range all {
		p, err := n.Page("Home")
		if s := n.MustStatus(); err != nil || s.Digest != digest || !slices.Equal(p.Heads, page.Heads) {
			t.Errorf("%s after down and up: %+v, %v, digest %.8s, was %.8s", n.Name, p, err, s.Digest, digest)
		}
	}
	lap("down, and up with the file of 6f13a3f: the volumes kept all")

	e.must("env", "ERWIK_LINK_RATE=64000", "docker-compose", "up", "--detach")
	e.awaitShaped("64Kbit")
	lap("another rate")
}

// followManual runs the manual's proof, until it shows a save that came through e2 and whose late notice was discarded.
func (e *engine) followManual() {
	e.t.Helper()
	page, err := os.ReadFile("../../docs/operate/lab.md")
	script := regexp.MustCompile("(?s)```sh\n(commits=.*?)```").FindSubmatch(page)
	if script == nil {
		e.t.Fatalf("the manual has no such commands: %v", err)
	}
	timing.Within(e.t, 3*timing.Patience, "the manual's proof", func() error {
		out := e.must("nsenter", "--net=/run/netns/"+e.space, "sh", "-ec", string(script[1]))
		e.t.Log("\n" + out)
		if !strings.Contains(out, "from e2, late notices of e1 discarded: 1") {
			return errors.New(out)
		}
		return nil
	})
}

// stopAndStart keeps e1 down until its shaper has noticed. The shaper must not exit
// before e1 is back, because the engine would not start it again.
func (e *engine) stopAndStart(container string) {
	e.t.Helper()
	waits := func() int {
		return strings.Count(e.must("docker", "logs", e.container("e1-shape")), "waits until it runs again")
	}
	before := waits()
	e.must("docker", "stop", container)
	timing.Eventually(e.t, "e1-shape notices that its node is down", func() error {
		if waits() == before {
			return errors.New("it has logged nothing")
		}
		return nil
	})
	timing.Pause(2 * time.Second)
	e.must("docker", "start", container)
}

// kill ends the first process of a container as a crash would.
func (e *engine) kill(service string) {
	e.t.Helper()
	if out, err := e.inside("kill", "-KILL", e.process(service)); err != nil {
		e.t.Fatalf("kill %s: %v: %s", service, err, out)
	}
}

// started is when a container's process began.
func (e *engine) started(service string) string {
	e.t.Helper()
	return strings.TrimSpace(e.must("docker", "inspect", "-f", "{{.State.StartedAt}}", e.container(service)))
}

// awaitWell waits until every node lists all nodes as alive, and the link is throttled.
func (e *engine) awaitWell(all []*harness.Node) {
	e.t.Helper()
	for _, n := range all {
		n.AwaitNodes(len(all))
	}
	e.awaitShaped("2Kbit")
}

// awaitHealthy waits until every container's own check says so.
func (e *engine) awaitHealthy() {
	e.t.Helper()
	timing.Eventually(e.t, "all containers are healthy", func() error {
		said := strings.Split(strings.TrimSpace(e.must("docker", "ps", "--all", "--filter", "label=com.docker.compose.project=erwik", "--format", "{{.Names}} {{.Status}}")), "\n")
		well := func(line string) bool { return strings.HasSuffix(line, "(healthy)") }
		if len(said) != containers || slices.ContainsFunc(said, func(line string) bool { return !well(line) }) {
			return fmt.Errorf("%q", said)
		}
		return nil
	})
}

type linkRow struct {
	From, To, State string
	Cost            float64 `json:"cost_ms"`
}

// costs are those of all links as a node knows them.
func costs(t testing.TB, n *harness.Node) map[string]float64 {
	t.Helper()
	var rows []linkRow
	if err := n.Get("network/links", &rows); err != nil {
		t.Fatalf("%s: %v", n.Name, err)
	}
	found := make(map[string]float64)
	for _, l := range rows {
		found[l.From+"-"+l.To] = l.Cost
	}
	return found
}

// awaitSlow waits until every node lists the link of e1 and e3 as slow, and all others
// as fast. Both nodes save a page each second, because a link without traffic has no
// rate. A link that looked slow while the machine was busy is tested again after four minutes.
func (e *engine) awaitSlow(all []*harness.Node) {
	e.t.Helper()
	saved, saves := time.Now(), 0
	for _, n := range all {
		timing.Within(e.t, 6*timing.Patience, n.Name+" sees the slow link", func() error {
			if time.Since(saved) > time.Second {
				saves++
				saved = time.Now()
				all[0].MustPut("Traffic-of-e1", fmt.Sprint(saves))
				all[2].MustPut("Traffic-of-e3", fmt.Sprint(saves))
			}
			var rows []linkRow
			if err := n.Get("network/links", &rows); err != nil {
				return err
			}
			if len(rows) != 6 {
				return fmt.Errorf("%d directions of links, want 6: %+v", len(rows), rows)
			}
			for _, l := range rows {
				slow := l.From != "e2" && l.To != "e2"
				if l.State == "down" || slow && l.Cost < 500 || !slow && l.Cost >= 250 {
					return fmt.Errorf("%+v", rows)
				}
			}
			_, text, err := n.Do("GET", "/-/nodes", nil, nil)
			for _, row := range []string{"<td>e1<td>e3<td>slow<", "<td>e3<td>e1<td>slow<"} {
				if err == nil && (!harness.Contains(text, row) || strings.Count(string(text), "<td>slow<") != 2) {
					err = fmt.Errorf("/-/nodes does not say that these links are slow: %s", text)
				}
			}
			return err
		})
	}
}

// checkImage: a node runs unprivileged and can read root certificates; the secret is not in the image.
func (e *engine) checkImage() {
	e.t.Helper()
	roots := "/proc/" + e.process("e1") + "/root/etc/ssl/certs/ca-certificates.crt"
	if pem, err := e.inside("find", roots, "-perm", "-o=r", "-exec", "cat", "{}", ";"); err != nil || !x509.NewCertPool().AppendCertsFromPEM([]byte(pem)) {
		e.t.Errorf("the image has no readable root certificates: %v: %.200s", err, pem)
	}
	if user := strings.TrimSpace(e.must("docker", "inspect", "-f", "{{.Config.User}}", e.container("e1"))); user != "65532:65532" {
		e.t.Errorf("a node runs as user %q", user)
	}
	secret, err := os.ReadFile(e.tree + "/.env")
	if err != nil || len(secret) < len("ERWIK_SECRET=")+16 {
		e.t.Errorf(".env: %q, %v", secret, err)
	}
	if info, err := os.Stat(e.tree + "/.env"); err == nil && info.Mode().Perm() != 0o600 {
		e.t.Errorf(".env has mode %v", info.Mode())
	}
	if text := e.must("docker", "history", "--no-trunc", "erwik"); strings.Contains(text, strings.TrimSpace(string(secret))) {
		e.t.Error("the image's history holds the secret")
	}
	if out, err := e.try("docker", "exec", e.container("e2"), "/erwik", "status", "--node", "http://e1:8000"); err != nil || !strings.Contains(out, "ready") {
		e.t.Errorf("erwik status of e1 in e2: %v: %s", err, out)
	}
}
