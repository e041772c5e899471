//go:build foreign

package foreign

import (
	"fmt"
	"strings"
	"sync"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// startSites starts the compose file with two sites, unchanged, beside the other one. check waits for it, and
// then ends it: each health check of its containers starts several processes.
func (e *engine) startSites() (check func()) {
	compose := func(args ...string) (string, error) {
		return e.try("docker-compose", append([]string{"--project-name", "sites", "--file", "docker-compose.sites.yml"}, args...)...)
	}
	var up sync.WaitGroup
	var out string
	var err error
	up.Go(func() { out, err = compose("up", "--detach") }) // returns when b1 has joined across the line
	e.t.Cleanup(func() {
		up.Wait()
		if e.t.Failed() {
			logs, _ := compose("logs", "--no-color", "--tail", "40")
			e.t.Logf("logs of the two sites:\n%s", logs)
		}
		compose("kill")
	})
	return func() {
		e.t.Helper()
		up.Wait()
		if err != nil {
			e.t.Fatalf("start the two sites: %v: %s", err, out)
		}
		e.checkSites()
		if out, err := compose("kill"); err != nil {
			e.t.Fatalf("end the two sites: %v: %s", err, out)
		}
	}
}

// checkSites: saves cross the throttled line in both directions, over one link.
func (e *engine) checkSites() {
	e.t.Helper()
	all := []*harness.Node{e.node("a1", "8011"), e.node("a2", "8012"), e.node("b1", "8013"), e.node("b2", "8014")}
	a2, b2 := all[1], all[3]
	for _, n := range []*harness.Node{a2, b2} {
		timing.Eventually(e.t, n.Name+" takes a save", func() error {
			_, _, err := n.Put("From-"+n.Name, "The pump works again.\n")
			return err
		})
	}
	timing.Within(e.t, 6*timing.Patience, "both saves are on all nodes, and one link crosses the line", func() error {
		ends, digests := 0, map[string]bool{}
		for _, n := range all {
			s, err := n.Status()
			if err != nil || s.Pages != 2 {
				return fmt.Errorf("%s has %d pages: %v", n.Name, s.Pages, err)
			}
			digests[s.Digest] = true
			for _, neighbor := range s.Neighbors {
				if !strings.HasPrefix(neighbor.Name, n.Name[:1]) {
					ends++
				}
			}
		}
		if len(digests) != 1 || ends != 2 {
			return fmt.Errorf("%d digests, %d ends of links across the line", len(digests), ends)
		}
		return nil
	})
	for _, site := range []string{"site-a", "site-b"} {
		out, err := e.inside("nsenter", "--net=/proc/"+e.process(site)+"/ns/net", "tc", "-s", "class", "show", "dev", "eth0")
		if err != nil || !strings.Contains(out, "rate 2Kbit") || strings.Contains(out, "Sent 0 bytes") {
			e.t.Errorf("%s sends nothing through a queue of 2,000 bit/s: %v: %s", site, err, out)
		}
	}
}
