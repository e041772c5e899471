package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// TestRuntimeFaults: each fault has a clear error, and disturbs neither the wiki nor another service.
func TestRuntimeFaults(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "wasm,js,process")[0]
	private := filepath.Join(n.dir, "private.h")
	if err := os.WriteFile(private, []byte("int main() {}"), 0o644); err != nil {
		t.Fatal(err)
	}
	n.mustOperate("run", sourceDir(t, "a.js", returning("steady")), "--name", "steady")
	stop := n.keepCalling(1, "steady/", "steady")
	for _, c := range [][]string{
		{"SyntaxError.*:2:20", sourceDir(t, "a.js", "\nfunction handle( {]")},
		{"boom.*failed to start", sourceDir(t, "a.js", `throw new Error("boom")`)},
		{"a.c:1.*error.*build failed", sourceDir(t, "a.c", "int main( {")},
		{"Permission denied", sourceDir(t, "a.c", fmt.Sprintf("#include %q", private))},
		{"does not load", sourceDir(t, "a.wasm", "not a module")},
		{"last words.*exit status 3", sourceDir(t, "a", ""), "--driver", "process", "--command", "printf 'last words'; exit 3"},
		{"e1: it is full", sourceDir(t, "a.js", returning("big")), "--cost", "33"},
		{"lacks the container driver", "image:none"},
		{"nothing to run", sourceDir(t, "README", "")},
		{"not appear to be a git repository", "file://" + t.TempDir()},
		{"no saved page", "wiki:Missing"},
	} {
		n.wantRefusal(c[0], append([]string{"run", "--name", "steady"}, c[1:]...)...)
	}
	deploy := func(name string, args ...string) {
		n.mustOperate(append([]string{"run", "testdata/runtime/faults." + name, "--name", name}, args...)...)
	}
	deploy("js", "--env", "SECRET=hush", "--concurrency", "1", "--timeout", "2m")
	n.wantCall("js/deep?n=1000", 200, "depth 1000")
	n.wantCall("js/deep?n=1100", 508, "depth limit")
	n.wantCall("js/caller", 200, "caller undefined", "Erwik-Calling-Service", "forged")
	n.wantCall("js/ask?service=js&path=/caller", 200, "caller js")
	n.wantCall("js/ask?service=..&path=/api/v1/status", 404, "no service")
	n.wantCall("js/throw", 500, "erwik logs")
	n.awaitOutput("thrown with hush", "logs", "js")
	n.wantCall("js/flood", 200, "flooded")
	n.awaitOutput("dropped", "logs", "js")
	n.wantCall("js/hog", 502, "out of memory")
	n.awaitServed("js/", "fine")

	deploy("c", "--env", "FILE="+private, "--timeout", "2m")
	n.wantCall("c/deep/1000", 200, "bottom")
	n.wantCall("c/file", 200, "no such file")
	deploy("c", "--memory", "8MiB")
	n.wantCall("c/hog", 500, "out of memory")
	for _, name := range []string{"js", "c"} {
		deploy(name, "--timeout", "1s")
		n.wantCall(name+"/loop", 504, "timeout of 1s")
	}
	n.awaitOutput("restarted after a failure", "ps")
	n.awaitServed("c/", "bottom")
	n.mustPut("Still", "working")
	stop()
}

func TestRuntimeToolchains(t *testing.T) {
	t.Parallel()
	bare := newNode(t, "bare", "--runtime", "wasm", "--label", "site=a")
	bare.env = append(bare.env, "PATH="+t.TempDir())
	bare.start().awaitReady()
	bare.wantRefusal("bare: missing toolchain: go is not installed", "run", "../examples/hello-go")
	newNode(t, "builder", "--runtime", "wasm", "--capacity", "0", "--join", bare.address).start().awaitReady()
	bare.awaitOutput("is ready", "run", "../examples/hello-c", "--prefer", "site=a")
	bare.awaitRunning("hello-c", 1, "builder")
	bare.wantCall("hello-c/", 200, "Hello from C")
}

func TestRuntimeProcess(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "process")[0]
	settings := sourceDir(t, "service.toml", "timeout = '1s'\n[[sidecars]]\ncommand = './erwik-service helper & wait'")
	n.mustOperate("run", "testdata/runtime/server.c", "--driver", "process", "--env", "A=b", "--file", settings+"/service.toml")
	n.awaitServed("server/", "A=b\n")
	if _, env, _ := n.do("GET", "/-/call/server/", nil, nil); contains(env, "ERWIK_SECRET") {
		t.Errorf("the guest has inherited the node's environment: %s", env)
	}
	n.awaitOutput("helper is up", "logs", "server")

	supervisor, _ := exec.Command("pgrep", "-P", fmt.Sprint(n.cmd.Process.Pid)).Output()
	server, _ := exec.Command("pgrep", "-x", "-P", strings.TrimSpace(string(supervisor)), "erwik-service").Output()
	pid, err := strconv.Atoi(strings.TrimSpace(string(server)))
	if err != nil {
		t.Fatal(err)
	}
	syscall.Kill(pid, syscall.SIGSTOP)
	n.awaitOutput("restarted after a failure: unhealthy", "ps")
	n.awaitServed("server/", "A=b\n")
	n.killWithGuests()
}

func TestRuntimeContainer(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	source := sourceDir(t, "Dockerfile", "FROM scratch\nCOPY server /\nSTOPSIGNAL KILL\nCMD [\"/server\"]",
		"service.toml", "name = 'boxed'\nenv = {ANY = 1}\nsidecars = [{command = ['/server', 'helper']}]")
	e.must("gcc", "-static", "-o", source+"/server", "integration/testdata/runtime/server.c")
	n := e.node("e1", "8000")
	n.space, n.env = e.space, append(n.env, e.env...)
	n.start("--runtime", "container").awaitReady()
	n.mustOperate("run", source, "--file", source+"/service.toml")
	n.wantCall("boxed/", 200, "PORT=8080")
	n.awaitOutput("helper is up", "logs", "boxed")
	image := strings.TrimSpace(e.must("docker", "images", "--format", "{{.Repository}}:{{.Tag}}", "erwik-build"))
	n.mustOperate("run", "image:"+image, "--env", "ANY=2", "--volume")
	n.wantCall("erwik-build/", 200, "ANY=2")
	n.wantCall("erwik-build/", 200, "DATA_DIR=/data")
	if out := n.mustOperate("backup", filepath.Join(t.TempDir(), "backup")); strings.Contains(out, "lacks") {
		t.Errorf("the container was not paused for its backup:\n%s", out)
	}
	n.wantCall("erwik-build/", 200, "ANY=2")
	n.killWithGuests()
	if left := e.must("docker", "ps", "--all", "--quiet"); left != "" {
		t.Errorf("containers have outlived their node: %s", left)
	}
}

// TestRuntimePartition: even with --max 1, each side runs the service until they meet again.
func TestRuntimePartition(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2")
	e1 := w.node("e1", "--runtime", "js").start().awaitReady()
	e2 := w.node("e2", "--runtime", "js", "--join", w.ip("e1")+":8000").start().awaitReady()
	e1.awaitNodes(2)
	e1.mustOperate("run", sourceDir(t, "a.js", returning("here")), "--name", "one", "--max", "1", "--prefer", "node=e1")
	e2.awaitRunning("one", 1, "e2")
	w.cut("e1", "e2")
	e2.awaitRunning("one", 1, "e1")
	e1.wantCall("one/", 200, "here")
	stop := e2.keepCalling(1, "one/", "here")
	w.heal("e1", "e2")
	e2.awaitRunning("one", 0, "e1")
	stop()
}

// TestRuntimeScripts checks what a function may reach, and that what it lacks fails its trial.
func TestRuntimeScripts(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "js")[0]
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "from outside") }))
	defer outside.Close()
	proxy := sourceDir(t, "package.json", "{}", "index.js", `export default async function () {
		return fetch(env.TO).then((response) => response.text(), (error) => error.message)
	}`)
	host := strings.TrimPrefix(outside.URL, "http://")
	n.mustOperate("run", proxy, "--name", "proxy", "--env", "TO="+outside.URL)
	n.awaitServed("proxy/", "--allow-host "+host)
	n.wantRefusal("without a scheme", "run", proxy, "--name", "proxy", "--allow-host", outside.URL)
	n.mustOperate("run", proxy, "--name", "proxy", "--env", "TO="+outside.URL, "--allow-host", host)
	n.awaitServed("proxy/", "from outside")
	n.wantRefusal("lacks Buffer", "run", sourceDir(t, "index.js", `const a = Buffer.from("a"); handle = () => a`), "--name", "proxy")
	n.wantCall("proxy/", 200, "from outside")
	rare := sourceDir(t, "index.js", `handle = r => r.query.rare ? Buffer.from("a") : "fine"`)
	noError(t, holds(n.mustOperate("run", rare, "--name", "proxy"), "calls may fail: the js driver lacks Buffer"))
	n.awaitServed("proxy/", "fine")
}
