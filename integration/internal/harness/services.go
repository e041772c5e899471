package harness

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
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

// StartEcho starts an echo service where a node runs. stop kills it.
func (n *Node) StartEcho(name string) (stop func()) {
	n.T.Helper()
	cmd := n.program(context.Background(), os.Args[0])
	cmd.Env = append(os.Environ(), echoVariable+"="+name+"=0.0.0.0:9000")
	return StartProgram(n.T, cmd)
}

// AwaitCall waits until a call of a service has a response that begins with want.
func (n *Node) AwaitCall(service, want string) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+" calls "+service, func() error {
		status, body, err := n.Do("GET", "/-/call/"+service+"/", nil, nil)
		if err == nil && !strings.HasPrefix(string(body), want) {
			err = fmt.Errorf("status %d: %.300s", status, body)
		}
		return err
	})
}

// HostMesh starts the nodes e1, e2, … with the given drivers. They share the compiled standard library and
// modules with other tests and runs.
func HostMesh(t *testing.T, drivers ...string) (all []*Node) {
	t.Helper()
	for i, list := range drivers {
		n := NewNode(t, fmt.Sprint("e", i+1), "--runtime", list, "--runtime-cache", Cached(t, "runtime"))
		if i > 0 {
			n.Args = append(n.Args, "--join", all[0].Address)
		}
		all = append(all, n.Start().AwaitReady())
	}
	for _, n := range all {
		n.AwaitNodes(len(all))
	}
	return all
}

// checkCall calls SERVICE/PATH. header holds names and values in turn.
func (n *Node) checkCall(target string, status int, want string, header ...string) error {
	fields := make(map[string]string)
	for pair := range slices.Chunk(header, 2) {
		fields[pair[0]] = pair[1]
	}
	got, body, err := n.Do("GET", "/-/call/"+target, fields, nil)
	if err == nil && (got != status || !Contains(body, want)) {
		err = fmt.Errorf("%s through %s: %d %.300q, want %d %q", target, n.Name, got, body, status, want)
	}
	return err
}

// WantCall reports the error of CheckCall.
func (n *Node) WantCall(target string, status int, want string, header ...string) {
	n.T.Helper()
	if err := n.checkCall(target, status, want, header...); err != nil {
		n.T.Error(err)
	}
}

// AwaitServed repeats a call until it succeeds with a text.
func (n *Node) AwaitServed(target, want string) {
	n.T.Helper()
	timing.Eventually(n.T, target, func() error { return n.checkCall(target, 200, want) })
}

// AwaitRunning waits until a service has exactly count running instances, none of them on the nodes named.
func (n *Node) AwaitRunning(service string, count int, without ...string) (running []api.DeployedInstance) {
	n.T.Helper()
	timing.Eventually(n.T, fmt.Sprint(count, " instances of ", service), func() error {
		var list api.List[api.Deployment]
		err := n.Get("deployments", &list)
		running = nil
		for _, d := range list.Items {
			for _, i := range d.Instances {
				if i.Service == service && i.State == "running" && !slices.Contains(without, i.Node) {
					running = append(running, i)
				}
			}
		}
		if err == nil && len(running) != count {
			err = fmt.Errorf("%+v", list.Items)
		}
		return err
	})
	return running
}

// KeepCalling fails the test with the first call that fails before stop.
func (n *Node) KeepCalling(clients int, target, want string) (stop func()) {
	ctx, cancel := context.WithCancel(n.T.Context())
	var calling sync.WaitGroup
	for range clients {
		calling.Go(func() {
			for ; ctx.Err() == nil; timing.Pause(10 * time.Millisecond) {
				if err := n.checkCall(target, 200, want); err != nil {
					n.T.Error(err)
					return
				}
			}
		})
	}
	n.T.Cleanup(calling.Wait)
	return func() { cancel(); calling.Wait() }
}

// Returning returns the source of a JavaScript function that responds with a text.
func Returning(text string) string { return fmt.Sprintf("function handle() { return %q }\n", text) }

// CommitSource makes the files of a folder the next commit of a bare repository.
func CommitSource(t testing.TB, repository, dir string) {
	Git(t, repository, "init", "-q", "--bare", "-b", "main")
	Git(t, dir, "--git-dir", repository, "--work-tree", ".", "add", "-A")
	Git(t, dir, "--git-dir", repository, "--work-tree", ".", "commit", "-qm", "next")
}

// diarist notes its start and its slow end in its volume, and serves that. With FRAGILE, it fails on old data.
const diarist = `
import http.server, os, signal, time
os.chdir(os.environ["DATA_DIR"])
if os.environ.get("FRAGILE") and os.path.exists("diary"): raise SystemExit("cannot migrate")
def note(text):
    with open("diary", "a") as diary: diary.write(text + os.environ["V"] + " ")
def finish(*_): time.sleep(float(os.environ.get("SLOW", "0.2"))); note("end"); os._exit(0)
signal.signal(signal.SIGTERM, finish); note("start")
class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(*_): pass
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// RunDiarist returns the arguments that deploy diarist.
func RunDiarist(t *testing.T, flags ...string) []string {
	return append([]string{
		"run", SourceDir(t, "app.py", diarist), "--name", "diarist", "--driver", "process", "--command", "python3 app.py", "--volume",
	}, flags...)
}
