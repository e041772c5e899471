//go:build network

package network

import (
	"errors"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/integration/internal/wan"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestRuntimePartition: even with --max 1, each side runs the service until they meet again.
func TestRuntimePartition(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1", "--runtime", "js").Start().AwaitReady()
	e2 := w.Node("e2", "--runtime", "js", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.AwaitNodes(2)
	e1.MustOperate("run", harness.SourceDir(t, "a.js", harness.Returning("here")), "--name", "one", "--max", "1", "--prefer", "node=e1")
	e2.AwaitRunning("one", 1, "e2")
	w.Cut("e1", "e2")
	e2.AwaitRunning("one", 1, "e1")
	e1.WantCall("one/", 200, "here")
	stop := e2.KeepCalling(1, "one/", "here")
	w.Heal("e1", "e2")
	e2.AwaitRunning("one", 0, "e1")
	stop()
}

// TestCallOutlivesLostReset: a relay gives up, and a cut that is too short to end the link swallows its reset.
// The caller must find that out by itself, long before the five minutes after which any stream is probed.
func TestCallOutlivesLostReset(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	w.Cut("e1", "e3")
	e2 := w.Node("e2")
	e2.Level = "debug"
	e2.Start().AwaitReady()
	e1 := w.Node("e1", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	e3 := w.Node("e3", "--runtime", "js", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	e1.AwaitNodes(3)
	e3.MustOperate("run", harness.SourceDir(t, "a.js", harness.Returning("here")), "--name", "one")
	timing.Eventually(t, "e1 knows the instance", func() error { // a call would leave a connection for the next one
		return harness.Holds(e1.Exchange("", "GET", "services/one", ""), `"passing"`)
	})

	nft := func(command string) { w.Sh("ip netns exec %s nft %s", w.Namespace("e2"), command) }
	nft("add table ip loss")
	nft("add chain ip loss out { type filter hook output priority 0 ; }")
	nft("add rule ip loss out ip daddr " + w.IP("e3") + " tcp flags syn drop")
	statuses := make(chan int, 1)
	go func() { // it ends with e1, at the latest
		status, _, _ := e1.Do("POST", "/-/call/one/", nil, strings.NewReader(harness.Prose(20_000)))
		statuses <- status
	}()
	givesUp := func() error { return harness.Holds(e2.Log.String(), "open erwik-call to node") }
	timing.Eventually(t, "the relay has the call", func() error {
		if givesUp() == nil { // this test was too slow to cut in time
			return nil
		}
		sockets := w.Sh("ip netns exec %s ss -Htn state established", w.Namespace("e2"))
		if !regexp.MustCompile(`(?m)^\d{5} `).MatchString(sockets) { // the first column counts unread bytes
			return errors.New(sockets)
		}
		return nil
	})
	w.Cut("e1", "e2")
	timing.Eventually(t, "the relay gives up", givesUp)
	w.Heal("e1", "e2")
	nft("delete table ip loss")
	select {
	case status := <-statuses:
		if status != http.StatusBadGateway {
			t.Errorf("got status %d", status)
		}
	case <-time.After(timing.Patience):
		t.Fatal("the call still waits")
	}
	e1.AwaitServed("one/", "here")
}

// TestCallsStayInTheirCity: two cities are 150 ms apart, and each has an instance.
func TestCallsStayInTheirCity(t *testing.T) {
	t.Parallel()
	all := farApart(harness.NewInternet(t, wan.Ordinary(150*time.Millisecond), "east", "west"), "--runtime", "process")
	east := all[0]
	east.AwaitNodes(2)
	const program = `echo $$ >pid; exec python3 -m http.server --bind 127.0.0.1 $PORT`
	east.AwaitOperator("run", harness.SourceDir(t, "empty", ""), "--name", "who", "--driver", "process", "--per-node", "--command", program)
	call := func(n *harness.Node) (pid string) {
		status, body, err := n.Do("GET", "/-/call/who/pid", nil, nil)
		if err != nil || status != http.StatusOK {
			t.Fatalf("a call at %s: got %d %s, %v; want 200", n.Name, status, body, err)
		}
		return strings.TrimSpace(string(body))
	}
	for _, n := range all {
		timing.Eventually(t, "both instances work", func() error { return harness.Holds(n.Exchange("", "GET", "services", ""), `"healthy":2`) })
	}
	near, far := call(east), call(all[1])
	for i := range 100 {
		if got := call(east); got != near || got == far {
			t.Fatalf("call %d went to process %s, want %s, and not %s", i, got, near, far)
		}
	}
	harness.NoError(t, exec.Command("sh", "-c", "kill -9 "+near).Run())
	for range 20 {
		call(east)
	}
}
