//go:build foreign

package foreign

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestRuntimeFaults: each fault has a clear error, and disturbs neither the wiki nor another service.
func TestRuntimeFaults(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "wasm,js,process")[0]
	private := filepath.Join(n.Dir, "private.h")
	if err := os.WriteFile(private, []byte("int main() {}"), 0o644); err != nil {
		t.Fatal(err)
	}
	n.MustOperate("run", harness.SourceDir(t, "a.js", harness.Returning("steady")), "--name", "steady")
	stop := n.KeepCalling(1, "steady/", "steady")
	for _, c := range [][]string{
		{"SyntaxError.*:2:20", harness.SourceDir(t, "a.js", "\nfunction handle( {]")},
		{"boom.*failed to start", harness.SourceDir(t, "a.js", `throw new Error("boom")`)},
		{"a.c:1.*error.*build failed", harness.SourceDir(t, "a.c", "int main( {")},
		{"Permission denied", harness.SourceDir(t, "a.c", fmt.Sprintf("#include %q", private))},
		{"does not load", harness.SourceDir(t, "a.wasm", "not a module")},
		{"last words.*exit status 3", harness.SourceDir(t, "a", ""), "--driver", "process", "--command", "printf 'last words'; exit 3"},
		{"e1: it is full", harness.SourceDir(t, "a.js", harness.Returning("big")), "--cost", "33"},
		{"lacks the container driver", "image:none"},
		{"nothing to run", harness.SourceDir(t, "README", "")},
		{"not appear to be a git repository", "file://" + t.TempDir()},
		{"no saved page", "wiki:Missing"},
	} {
		n.WantRefusal(c[0], append([]string{"run", "--name", "steady"}, c[1:]...)...)
	}
	deploy := func(name string, args ...string) {
		n.MustOperate(append([]string{"run", "testdata/runtime/faults." + name, "--name", name}, args...)...)
	}
	deploy("js", "--env", "SECRET=hush", "--concurrency", "1", "--timeout", "2m")
	n.WantCall("js/deep?n=1000", 200, "depth 1000")
	n.WantCall("js/deep?n=1100", 508, "depth limit")
	n.WantCall("js/caller", 200, "caller undefined", "Erwik-Calling-Service", "forged")
	n.WantCall("js/ask?service=js&path=/caller", 200, "caller js")
	n.WantCall("js/ask?service=..&path=/api/v1/status", 404, "no service")
	n.WantCall("js/throw", 500, "erwik logs")
	n.AwaitOutput("thrown with hush", "logs", "js")
	n.WantCall("js/flood", 200, "flooded")
	n.AwaitOutput("dropped", "logs", "js")
	n.WantCall("js/hog", 502, "out of memory")
	n.AwaitServed("js/", "fine")

	deploy("c", "--env", "FILE="+private, "--timeout", "2m")
	n.WantCall("c/deep/1000", 200, "bottom")
	n.WantCall("c/file", 200, "no such file")
	deploy("c", "--memory", "8MiB")
	n.WantCall("c/hog", 500, "out of memory")
	for _, name := range []string{"js", "c"} {
		deploy(name, "--timeout", "1s")
		n.WantCall(name+"/loop", 504, "timeout of 1s")
	}
	n.AwaitOutput("restarted after a failure", "ps")
	n.AwaitServed("c/", "bottom")
	n.MustPut("Still", "working")
	stop()
}

func TestRuntimeToolchains(t *testing.T) {
	t.Parallel()
	bare := harness.NewNode(t, "bare", "--runtime", "wasm", "--label", "site=a")
	bare.Env = append(bare.Env, "PATH="+t.TempDir())
	bare.Start().AwaitReady()
	bare.WantRefusal("bare: missing toolchain: go is not installed", "run", "../../examples/hello-go")
	harness.NewNode(t, "builder", "--runtime", "wasm", "--capacity", "0", "--join", bare.Address).Start().AwaitReady()
	bare.AwaitOutput("is ready", "run", "../../examples/hello-c", "--prefer", "site=a")
	bare.AwaitRunning("hello-c", 1, "builder")
	bare.WantCall("hello-c/", 200, "Hello from C")
}

func TestRuntimeProcess(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	settings := harness.SourceDir(t, "service.toml", "timeout = '1s'\n[[sidecars]]\ncommand = './erwik-service helper & wait'")
	n.MustOperate("run", "testdata/runtime/server.c", "--driver", "process", "--env", "A=b", "--file", settings+"/service.toml")
	n.AwaitServed("server/", "A=b\n")
	if _, env, _ := n.Do("GET", "/-/call/server/", nil, nil); harness.Contains(env, "ERWIK_SECRET") {
		t.Errorf("the guest has inherited the node's environment: %s", env)
	}
	n.AwaitOutput("helper is up", "logs", "server")

	supervisor, _ := exec.Command("pgrep", "-P", fmt.Sprint(n.Cmd.Process.Pid)).Output()
	server, _ := exec.Command("pgrep", "-x", "-P", strings.TrimSpace(string(supervisor)), "erwik-service").Output()
	pid, err := strconv.Atoi(strings.TrimSpace(string(server)))
	if err != nil {
		t.Fatal(err)
	}
	syscall.Kill(pid, syscall.SIGSTOP)
	n.AwaitOutput("restarted after a failure: unhealthy", "ps")
	n.AwaitServed("server/", "A=b\n")
	killWithGuests(n)
}

func TestRuntimeContainer(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	source := harness.SourceDir(t, "Dockerfile", "FROM scratch\nCOPY server /\nSTOPSIGNAL KILL\nCMD [\"/server\"]",
		"service.toml", "name = 'boxed'\nenv = {ANY = 1}\nsidecars = [{command = ['/server', 'helper']}]")
	e.must("gcc", "-static", "-o", source+"/server", "integration/foreign/testdata/runtime/server.c")
	n := e.host("8000")
	n.MustOperate("run", source, "--file", source+"/service.toml")
	n.WantCall("boxed/", 200, "PORT=8080")
	n.AwaitOutput("helper is up", "logs", "boxed")
	image := strings.TrimSpace(e.must("docker", "images", "--format", "{{.Repository}}:{{.Tag}}", "erwik-build"))
	n.MustOperate("run", "image:"+image, "--env", "ANY=2", "--volume")
	n.WantCall("erwik-build/", 200, "ANY=2")
	n.WantCall("erwik-build/", 200, "DATA_DIR=/data")
	if out := n.MustOperate("backup", filepath.Join(t.TempDir(), "backup")); strings.Contains(out, "lacks") {
		t.Errorf("the container was not paused for its backup:\n%s", out)
	}
	n.WantCall("erwik-build/", 200, "ANY=2")
	checkContainerMounts(t, e, n)
	killWithGuests(n)
	if left := e.must("docker", "ps", "--quiet"); left != "" {
		t.Errorf("containers have outlived their node: %s", left)
	}
	n.Start().AwaitReady() // it saves their files before it removes them
	timing.Eventually(t, "no containers", func() error { return harness.Same(e.must("docker", "ps", "--all", "--quiet"), "") })
}
