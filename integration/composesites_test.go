package integration

import (
	"fmt"
	"strings"
	"sync"
)

// startSites starts the compose file with two sites, unchanged, beside the other one. check waits for it.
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
	}
}

// checkSites: saves cross the throttled line in both directions, over one link.
func (e *engine) checkSites() {
	e.t.Helper()
	all := []*node{e.node("a1", "8011"), e.node("a2", "8012"), e.node("b1", "8013"), e.node("b2", "8014")}
	a2, b2 := all[1], all[3]
	for _, n := range []*node{a2, b2} {
		eventually(e.t, n.name+" takes a save", func() error {
			_, _, err := n.put("From-"+n.name, "The pump works again.\n")
			return err
		})
	}
	within(e.t, 6*patience, "both saves are on all nodes, and one link crosses the line", func() error {
		ends, digests := 0, map[string]bool{}
		for _, n := range all {
			s, err := n.status()
			if err != nil || s.Pages != 2 {
				return fmt.Errorf("%s has %d pages: %v", n.name, s.Pages, err)
			}
			digests[s.Digest] = true
			for _, neighbor := range s.Neighbors {
				if !strings.HasPrefix(neighbor.Name, n.name[:1]) {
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
