//go:build network && nightly

package network

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

const (
	largeBulk  = 200_000 // bytes; they would take a quarter of an hour or more
	smallBulk  = 12_000
	objectPath = "/-/api/v1/kv/films/intro"
)

// TestLineBulk: attachments and objects leave a line of 2,000 bit/s usable for pages.
//
//suite:lines
func TestLineBulk(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]func(*twoSites){
		"attachment":   (*twoSites).savesPassAttachment,
		"object":       (*twoSites).savesPassObject,
		"crosses once": (*twoSites).attachmentCrossesOnce,
		"idle object":  (*twoSites).objectStaysHome,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTwoSites(t, 2, 2, "--nats", "127.0.0.1:4222", "--runtime", "js")
			s.restartBehindLine(1540)
			s.bothWays(linePatience)
			s.awaitQuiet()
			check(s)
			s.wantGit()
		})
	}
}

// awaitQuiet waits until the sites have exchanged all that follows a start.
func (s *twoSites) awaitQuiet() {
	const seconds = 15
	s.awaitOneLink(linePatience)
	took := timing.Within(s.t, linePatience, "the line is quiet", func() error {
		before := s.line.carried()
		timing.Pause(seconds * time.Second)
		after := s.line.carried()
		if rate := max(after[0]-before[0], after[1]-before[1]) / seconds; rate > 80 {
			return fmt.Errorf("it carries %d B/s", rate)
		}
		return nil
	})
	s.t.Logf("the line was quiet after %v", took.Round(time.Second))
}

func (s *twoSites) savesPassAttachment() {
	s.near[1].PutFile("film.bin", harness.RandomBytes(largeBulk))
	s.savesPass()
	s.checkStatus(s.near, "Waiting for e.: no commits")
	s.checkStatus(s.far, `\d+\.\d KiB of 1 file, about \d+ minutes`)
}

// checkStatus wants all nodes of a site to see both sites, and what waits for the line, and to find no fault.
func (s *twoSites) checkStatus(site []*harness.Node, waiting string) {
	for _, n := range site {
		out, _ := n.Operate("doctor")
		faults := strings.Count(out, "\nACT ")
		s.t.Logf("doctor on %s:\n%s", n.Name, out)
		sites := "here: " + site[0].Name + ", " + site[1].Name + "; behind a slow line: e., e.\n"
		if faults > 0 || !regexp.MustCompile("(?s)"+sites+".*"+waiting).MatchString(out) {
			s.t.Errorf("want %q and %q, and no fault", sites, waiting)
		}
		_, page, err := n.Do("GET", "/-/nodes", nil, nil)
		for _, want := range []string{"Pages on 4 nodes, files on 2", "<h2>Sites</h2>", "<th>Line<th>Waiting"} {
			if !bytes.Contains(page, []byte(want)) {
				s.t.Errorf("%s: the page of nodes lacks %q: %v", n.Name, want, err)
			}
		}
	}
}

func (s *twoSites) savesPassObject() {
	s.putObject(s.near[1])
	asker := s.far[0]
	if asker == s.awaitOneLink(linePatience)[1] { // the other one needs a tunnel
		asker = s.far[1]
	}
	ctx, cancel := context.WithCancel(s.t.Context())
	var asking sync.WaitGroup
	defer asking.Wait()
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, "GET", "http://"+asker.Address+objectPath, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	asking.Go(func() {
		response, err := asker.Client.Do(request)
		if err == nil {
			defer response.Body.Close()
			text, _ := io.ReadAll(response.Body)
			s.t.Errorf("the request for the object has ended early: %s: %.300q", response.Status, text)
		} else if ctx.Err() == nil {
			s.t.Errorf("the request for the object has failed: %v", err)
		}
	})
	s.savesPass()
}

// putObject stores a large object, and waits until the far site knows of it.
func (s *twoSites) putObject(n *harness.Node) {
	s.t.Helper()
	status, answer, err := n.Do("PUT", objectPath, nil, bytes.NewReader(harness.RandomBytes(largeBulk)))
	if err != nil || status != http.StatusOK {
		s.t.Fatalf("PUT of the object: %d, %v: %.300s", status, err, answer)
	}
	s.crossing(linePatience, n)
}

// savesPass makes short saves at both sites in turn, while something large is crossing.
func (s *twoSites) savesPass() {
	began, before := time.Now(), s.line.carried()
	ends := s.awaitOneLink(linePatience)
	var slowest time.Duration
	for i := range 6 {
		timing.Pause(15 * time.Second)
		site := [][]*harness.Node{s.near, s.far}[i%2]
		took := s.crossing(linePatience, site[i/2%len(site)])
		s.t.Logf("save %d took %v", i+1, took.Round(100*time.Millisecond))
		slowest = max(slowest, took)
		if across := s.linksAcross(); len(across) != 1 || across[0] != ends {
			s.t.Errorf("the link has not stayed: %d cross the line", len(across))
		}
	}
	rate := float64(s.line.carried()[0]-before[0]) / time.Since(began).Seconds()
	timing.Bound(s.t, rate >= 60, fmt.Sprintf("meanwhile the line carried %.0f B/s to the far site (a running transfer: at least 60)", rate))
	timing.Target(s.t, "the slowest save", slowest, 30*time.Second)
}

func (s *twoSites) attachmentCrossesOnce() {
	before, content := s.line.carried(), harness.RandomBytes(smallBulk)
	s.near[1].PutFile("plan.bin", content)
	for _, n := range s.far {
		took := timing.Within(s.t, 2*linePatience, n.Name+" has the attachment", func() error { return holdsFile(n, "plan.bin") })
		s.t.Logf("%s has it after %v more", n.Name, took.Round(time.Second))
		n.AwaitFile("plan.bin", content)
	}
	carried := s.line.carried()[0] - before[0]
	s.t.Logf("the line carried %d bytes for %d", carried, smallBulk)
	if carried >= 3*smallBulk { // headers and acknowledgements add more than half to each copy
		s.t.Error("that is enough for two copies")
	}
}

func holdsFile(n *harness.Node, name string) error {
	f, err := n.File(name)
	if err == nil && f.Missing > 0 {
		return errors.New("parts are missing")
	}
	return err
}

// objectStaysHome measures over the time in which the repair looks for blobs that a node lacks.
func (s *twoSites) objectStaysHome() {
	s.putObject(s.near[1])
	timing.Pause(20 * time.Second)
	s.line.wantIdle("with an object", 3*time.Minute, 80)
}
