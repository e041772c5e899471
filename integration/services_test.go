package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// echoVariable makes this test program an echo service on the address that it holds.
const echoVariable = "ERWIK_TEST_ECHO"

// echo answers with its name until it is killed.
func echo(address string) error {
	name, address, _ := strings.Cut(address, "=")
	mux := http.NewServeMux()
	mux.HandleFunc("/health", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "ok\n") })
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "x=y")
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s %s%s%s\n", name, r.Method, r.URL.Path, body, r.Header.Get("Cookie"), r.Header.Get("Authorization"))
	})
	return http.ListenAndServe(address, mux)
}

// program starts an echo service where a node runs. stop kills it.
func (n *node) program(name string) (stop func()) {
	n.t.Helper()
	args := []string{os.Args[0]}
	if n.space != "" {
		args = append([]string{"ip", "netns", "exec", n.space}, args...)
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), echoVariable+"="+name+"=0.0.0.0:9000")
	return startProgram(n.t, cmd)
}

// startProgram starts a program that a test needs besides erwik. stop kills it. A test that fails logs what it printed.
func startProgram(t testing.TB, cmd *exec.Cmd) (stop func()) {
	t.Helper()
	log := &tail{}
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cmd.Process.Kill()
		cmd.Wait()
		if t.Failed() {
			t.Logf("%s: %s", cmd.Path, log)
		}
	})
	t.Cleanup(stop)
	return stop
}

// here runs a program where a node runs, and returns what it prints.
func (n *node) here(args ...string) (string, error) {
	if n.space != "" {
		args = append([]string{"ip", "netns", "exec", n.space}, args...)
	}
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// seen returns in how many of the five ways a node finds an instance: command line, DNS, JSON, page and gateway.
func (n *node) seen(w *network, host string) (ways []string, err error) {
	address := w.ip(host)
	out, err := n.here(erwik, "service", "describe", "echo", "--node", "http://"+n.address)
	if err != nil {
		return nil, fmt.Errorf("describe: %s", out)
	}
	for _, line := range strings.Split(out, "\n") {
		if strings.Contains(line, address) && strings.Contains(line, "passing") {
			ways = append(ways, "command")
		}
	}
	if out, err = n.here("dig", "+short", "+time=2", "-p", "8053", "@127.0.0.1", "echo.service.erwik"); err != nil {
		return nil, fmt.Errorf("dig: %s", out)
	}
	if slices.Contains(strings.Fields(out), address) {
		ways = append(ways, "dns")
	}
	var round struct{ Instances []struct{ Address string } }
	if err := n.get("round/echo", &round); err != nil {
		return nil, err
	}
	for _, i := range round.Instances {
		if i.Address == address+":9000" {
			ways = append(ways, "json")
		}
	}
	_, page, err := n.do("GET", "/-/services/echo", nil, nil)
	if err != nil {
		return nil, err
	}
	if _, row, ok := strings.Cut(string(page), address+":9000"); ok && strings.Contains(row[:min(len(row), 120)], "Working") {
		ways = append(ways, "page")
	}
	for range 4 {
		if _, answer, err := n.do("GET", "/-/call/echo/x", nil, nil); err != nil {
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
	w := newNetwork(t, "e1", "e2", "e3")
	var all []*node
	for _, host := range w.hosts {
		n := w.node(host, "--dns", ":8053")
		if host != "e1" {
			n.args = append(n.args, "--join", w.ip("e1")+":8000")
		}
		all = append(all, n.start().awaitReady())
	}
	for _, n := range all {
		n.awaitNodes(3)
	}
	register := func(n *node) {
		t.Helper()
		body := `{"address":"` + w.ip(n.name) + `:9000","check":{"http":"/health"},"endpoints":[{"method":"GET","path":"/x","summary":"Says who answers"}]}`
		if out, err := n.here("curl", "-sS", "-f", "-X", "PUT", "-H", "Content-Type: application/json", "-d", body, "http://"+n.address+"/-/api/v1/services/echo/"+n.name); err != nil {
			t.Fatalf("register: %v %s", err, out)
		}
	}
	stop := map[string]func(){"e1": all[0].program("e1"), "e3": all[2].program("e3")}
	register(all[0])
	register(all[2])
	every := func(n *node, host string, count int) func() error {
		return func() error {
			ways, err := n.seen(w, host)
			if err == nil && len(ways) != count {
				err = fmt.Errorf("%s finds %s by %v", n.name, host, ways)
			}
			return err
		}
	}
	for _, host := range []string{"e1", "e3"} {
		t.Logf("e2 finds %s in five ways after %s", host, eventually(t, host, every(all[1], host, 5)))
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
			if status, answer, err := all[1].do("GET", "/-/call/echo/x", nil, nil); err != nil || status != 200 {
				failed.Add(1)
				t.Logf("a call failed: %d %v %.200s", status, err, answer)
			}
			calls.Add(1)
		}
	})
	check := func(what string, took time.Duration) { timing.Target(t, what+" is gone", took, 3*time.Second) }
	stop["e1"]()
	check("a killed program", eventually(t, "e1 is gone", every(all[1], "e1", 0)))
	stop["e1"] = all[0].program("e1")
	t.Logf("it is back after %s", eventually(t, "e1 is back", every(all[1], "e1", 5)))
	all[2].kill()
	check("a killed node", eventually(t, "e3 is gone", every(all[1], "e3", 0)))
	all[2].address = ":8000" // for the others, too
	all[2].start().awaitReady()
	t.Logf("it is back after %s", eventually(t, "e3 is back", every(all[1], "e3", 5)))
	close(over)
	callers.Wait()
	if failed.Load() > 0 {
		t.Errorf("%d of %d calls failed", failed.Load(), calls.Load())
	}
	t.Logf("%d calls", calls.Load())
	eventually(t, "e1 finds e3", every(all[0], "e3", 5))
	awaitMeasured(t, all...)
	w.cut("e1", "e2")
	w.cut("e1", "e3")
	for host, n := range map[string]*node{"e1": all[0], "e3": all[1]} {
		took := eventually(t, "each side has its own", func() error {
			var round struct{ Instances []struct{ Node string } }
			err := n.get("round/echo", &round)
			if err == nil && (len(round.Instances) != 1 || round.Instances[0].Node != host) {
				err = fmt.Errorf("%s has %+v", n.name, round)
			}
			return err
		})
		timing.Target(t, "after a cut, "+n.name+" routes only to its own side", took, 15*time.Second)
	}
}

// awaitMeasured waits until all nodes have links to one another, and have used them. Before that, a link has the long
// timeout of a slow one.
func awaitMeasured(t *testing.T, all ...*node) {
	t.Helper()
	for _, n := range all {
		eventually(t, n.name+" has all links", func() error {
			if links := n.mustStatus().Neighbors; len(links) != len(all)-1 {
				return fmt.Errorf("%+v", links)
			}
			return nil
		})
	}
	for round := range 3 {
		for _, n := range all {
			n.mustPut(n.name, fmt.Sprintln(round))
			awaitEqual(t, all...)
		}
	}
}

// TestServiceTools uses the programs that people have: kdig over TCP, dnsperf, curl, wrk and a WebSocket client.
func TestServiceTools(t *testing.T) {
	w := newNetwork(t, "e1")
	n := w.node("e1", "--dns", ":8053").start().awaitReady()
	n.program("e1")
	if _, _, err := n.do("PUT", "/-/api/v1/services/echo/one", jsonBody, strings.NewReader(`{"address":":9000"}`)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it works", func() error {
		out, err := n.here("kdig", "+tcp", "+short", "-p", "8053", "@127.0.0.1", "echo.service.erwik", "SRV")
		if err == nil && !strings.Contains(out, " 9000 ") {
			err = fmt.Errorf("kdig: %q", out)
		}
		return err
	})
	out, err := n.here("sh", "-c", `echo "echo.service.erwik A" >/tmp/erwik-queries && dnsperf -s 127.0.0.1 -p 8053 -d /tmp/erwik-queries -l 2 -Q 100000; rm /tmp/erwik-queries`)
	if err != nil || !strings.Contains(out, "NOERROR") {
		t.Errorf("dnsperf: %v\n%s", err, out)
	}
	t.Log(lineWith(out, "Queries per second"), lineWith(out, "Queries lost"))
	out, err = n.here("wrk", "-t1", "-c32", "-d2s", "http://127.0.0.1:8000/-/call/echo/x")
	if err != nil || strings.Contains(out, "Non-2xx") {
		t.Errorf("wrk: %v\n%s", err, out)
	}
	t.Log(lineWith(out, "Requests/sec"))
	out, err = n.here("curl", "-sS", "--resolve", "echo.service.erwik:8000:127.0.0.1", "-d", "text", "-b", "a=b", "http://echo.service.erwik:8000/y")
	if err != nil || out != "e1 POST /y texta=b" {
		t.Errorf("curl: %v %q", err, out)
	}
	status, answer, err := n.do("GET", "/-/call/echo/z", map[string]string{"Cookie": "a=b", "Authorization": "Bearer x"}, nil)
	if err != nil || status != 200 || string(answer) != "e1 GET /z \n" {
		t.Errorf("below /-/call/: %d %v %q", status, err, answer)
	}
}

func lineWith(text, part string) string {
	for _, line := range strings.Split(text, "\n") {
		if strings.Contains(line, part) {
			return strings.Join(strings.Fields(line), " ")
		}
	}
	return ""
}

// TestHostileRegistrations: no client can make a node check or call a third party, or fill it.
func TestHostileRegistrations(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	put := func(id, body string) (int, string) {
		status, answer, err := n.do("PUT", "/-/api/v1/services/echo/"+id, jsonBody, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		var p struct{ Code string }
		json.Unmarshal(answer, &p)
		return status, p.Code
	}
	for body, want := range map[string]string{
		`{"address":"192.0.2.1:80"}`:                                     "foreign_address",
		`{"address":"example.org:80"}`:                                   "bad_request",
		`{"address":"nothing"}`:                                          "bad_request",
		`{"address":":9000","check":{"http":"http://192.0.2.1/"}}`:       "bad_request",
		`{"address":":9000","check":{"interval":"1ns"}}`:                 "bad_request",
		`{"address":":9000","weight":1000}`:                              "bad_request",
		`{"address":":9000","doc":"` + strings.Repeat("x", 1<<14) + `"}`: "bad_request",
		`{`: "bad_request",
	} {
		if status, code := put("x", body); status/100 != 4 || code != want && status != 413 {
			t.Errorf("%.100s: %d %s, want %s", body, status, code, want)
		}
	}
	refused := 0
	for i := range 600 { // they all pass: one that has failed for a minute would give way
		if status, _ := put(fmt.Sprint("i", i), `{"address":":9","check":{"interval":"1h","ttl":"1h"}}`); status == 429 {
			refused++
		}
	}
	if refused != 100 {
		t.Errorf("%d of 600 instances of one client were refused, want 100", refused)
	}
}
