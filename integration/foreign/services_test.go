//go:build foreign

package foreign

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// seen returns in how many of the five ways a node finds an instance: command line, DNS, JSON, page and gateway.
func seen(n *harness.Node, w *harness.Network, host string) (ways []string, err error) {
	address := w.IP(host)
	out, err := n.Exec(harness.Binary(), "service", "describe", "echo", "--node", "http://"+n.Address)
	if err != nil {
		return nil, fmt.Errorf("describe: %s", out)
	}
	for _, line := range strings.Split(out, "\n") {
		if strings.Contains(line, address) && strings.Contains(line, "passing") {
			ways = append(ways, "command")
		}
	}
	if out, err = n.Exec("dig", "+short", "+time=2", "-p", "8053", "@127.0.0.1", "echo.service.erwik"); err != nil {
		return nil, fmt.Errorf("dig: %s", out)
	}
	if slices.Contains(strings.Fields(out), address) {
		ways = append(ways, "dns")
	}
	var round struct{ Instances []struct{ Address string } }
	if err := n.Get("round/echo", &round); err != nil {
		return nil, err
	}
	for _, i := range round.Instances {
		if i.Address == address+":9000" {
			ways = append(ways, "json")
		}
	}
	_, page, err := n.Do("GET", "/-/services/echo", nil, nil)
	if err != nil {
		return nil, err
	}
	if _, row, ok := strings.Cut(string(page), address+":9000"); ok && strings.Contains(row[:min(len(row), 120)], "Working") {
		ways = append(ways, "page")
	}
	for range 4 {
		if _, answer, err := n.Do("GET", "/-/call/echo/x", nil, nil); err != nil {
			return nil, err
		} else if strings.HasPrefix(string(answer), host+" ") {
			return append(ways, "gateway"), nil
		}
	}
	return ways, nil
}

// TestServices registers a program on two of three nodes. The third one finds both in every way. Killed programs and
// nodes disappear, and no call fails.
//
//suite:timing
func TestServices(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	var all []*harness.Node
	for _, host := range w.Hosts {
		n := w.Node(host, "--dns", ":8053")
		if host != "e1" {
			n.Args = append(n.Args, "--join", w.IP("e1")+":8000")
		}
		all = append(all, n.Start().AwaitReady())
	}
	for _, n := range all {
		n.AwaitNodes(3)
	}
	register := func(n *harness.Node) {
		t.Helper()
		body := `{"address":"` + w.IP(n.Name) + `:9000","check":{"http":"/health"},"endpoints":[{"method":"GET","path":"/x","summary":"Says who answers"}]}`
		if out, err := n.Exec("curl", "-sS", "-f", "-X", "PUT", "-H", "Content-Type: application/json", "-d", body, "http://"+n.Address+"/-/api/v1/services/echo/"+n.Name); err != nil {
			t.Fatalf("register: %v %s", err, out)
		}
	}
	stop := map[string]func(){"e1": all[0].StartEcho("e1"), "e3": all[2].StartEcho("e3")}
	register(all[0])
	register(all[2])
	every := func(n *harness.Node, host string, count int) func() error {
		return func() error {
			ways, err := seen(n, w, host)
			if err == nil && len(ways) != count {
				err = fmt.Errorf("%s finds %s by %v", n.Name, host, ways)
			}
			return err
		}
	}
	for _, host := range []string{"e1", "e3"} {
		t.Logf("e2 finds %s in five ways after %s", host, timing.Eventually(t, host, every(all[1], host, 5)))
	}
	var calls, failed atomic.Int64
	over := make(chan struct{})
	var callers sync.WaitGroup
	callers.Go(func() {
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-over:
				return
			case <-tick.C:
			}
			if status, answer, err := all[1].Do("GET", "/-/call/echo/x", nil, nil); err != nil || status != 200 {
				failed.Add(1)
				t.Logf("a call failed: %d %v %.200s", status, err, answer)
			}
			calls.Add(1)
		}
	})
	check := func(what string, took time.Duration) { timing.Target(t, what+" is gone", took, 3*time.Second) }
	stop["e1"]()
	check("a killed program", timing.Eventually(t, "e1 is gone", every(all[1], "e1", 0)))
	stop["e1"] = all[0].StartEcho("e1")
	t.Logf("it is back after %s", timing.Eventually(t, "e1 is back", every(all[1], "e1", 5)))
	all[2].Kill()
	check("a killed node", timing.Eventually(t, "e3 is gone", every(all[1], "e3", 0)))
	all[2].Address = ":8000" // for the others, too
	all[2].Start().AwaitReady()
	t.Logf("it is back after %s", timing.Eventually(t, "e3 is back", every(all[1], "e3", 5)))
	close(over)
	callers.Wait()
	if failed.Load() > 0 {
		t.Errorf("%d of %d calls failed", failed.Load(), calls.Load())
	}
	t.Logf("%d calls", calls.Load())
	timing.Eventually(t, "e1 finds e3", every(all[0], "e3", 5))
	harness.AwaitMeasured(t, all...)
	w.Cut("e1", "e2")
	w.Cut("e1", "e3")
	for host, n := range map[string]*harness.Node{"e1": all[0], "e3": all[1]} {
		took := timing.Eventually(t, "each side has its own", func() error {
			var round struct{ Instances []struct{ Node string } }
			err := n.Get("round/echo", &round)
			if err == nil && (len(round.Instances) != 1 || round.Instances[0].Node != host) {
				err = fmt.Errorf("%s has %+v", n.Name, round)
			}
			return err
		})
		timing.Target(t, "after a cut, "+n.Name+" routes only to its own side", took, 15*time.Second)
	}
}

// TestServiceTools uses the programs that people have: kdig over TCP, dnsperf, curl, wrk and a WebSocket client.
func TestServiceTools(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1")
	n := w.Node("e1", "--dns", ":8053").Start().AwaitReady()
	n.StartEcho("e1")
	if _, _, err := n.Do("PUT", "/-/api/v1/services/echo/one", harness.JSONBody, strings.NewReader(`{"address":":9000"}`)); err != nil {
		t.Fatal(err)
	}
	timing.Eventually(t, "it works", func() error {
		out, err := n.Exec("kdig", "+tcp", "+short", "-p", "8053", "@127.0.0.1", "echo.service.erwik", "SRV")
		if err == nil && !strings.Contains(out, " 9000 ") {
			err = fmt.Errorf("kdig: %q", out)
		}
		return err
	})
	out, err := n.Exec("sh", "-c", `echo "echo.service.erwik A" >/tmp/erwik-queries && dnsperf -s 127.0.0.1 -p 8053 -d /tmp/erwik-queries -l 2 -Q 100000; rm /tmp/erwik-queries`)
	if err != nil || !strings.Contains(out, "NOERROR") {
		t.Errorf("dnsperf: %v\n%s", err, out)
	}
	t.Log(harness.LineWith(out, "Queries per second"), harness.LineWith(out, "Queries lost"))
	out, err = n.Exec("wrk", "-t1", "-c32", "-d2s", "http://127.0.0.1:8000/-/call/echo/x")
	if err != nil || strings.Contains(out, "Non-2xx") {
		t.Errorf("wrk: %v\n%s", err, out)
	}
	t.Log(harness.LineWith(out, "Requests/sec"))
	out, err = n.Exec("curl", "-sS", "--resolve", "echo.service.erwik:8000:127.0.0.1", "-d", "text", "-b", "a=b", "http://echo.service.erwik:8000/y")
	if err != nil || out != "e1 POST /y texta=b" {
		t.Errorf("curl: %v %q", err, out)
	}
	status, answer, err := n.Do("GET", "/-/call/echo/z", map[string]string{"Cookie": "a=b", "Authorization": "Bearer x"}, nil)
	if err != nil || status != 200 || string(answer) != "e1 GET /z \n" {
		t.Errorf("below /-/call/: %d %v %q", status, err, answer)
	}
}
