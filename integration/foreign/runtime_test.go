//go:build foreign

package foreign

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// killWithGuests is kill -9, after which all descendants must end.
func killWithGuests(n *harness.Node) {
	n.T.Helper()
	out, err := exec.Command("pgrep", "-d,", "-P", fmt.Sprint(n.Cmd.Process.Pid)).Output()
	if err != nil {
		n.T.Fatalf("%s has no guests: %v", n.Name, err)
	}
	n.Kill()
	timing.Eventually(n.T, "the guests die with their node", func() error {
		if left, _ := exec.Command("pgrep", "-a", "-r", "RSD", "-s", strings.TrimSpace(string(out))).Output(); len(left) > 0 {
			return errors.New(string(left))
		}
		return nil
	})
}

// TestRuntimeGo: a Go server from git outlives redeployments, its repository and its author's node.
func TestRuntimeGo(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "wasm,js", "wasm,js", "wasm,js")
	e1, e3, repository := all[0], all[2], t.TempDir()
	harness.CommitSource(t, repository, "../../examples")
	deploy := []string{"run", "file://" + repository + "#main:hello-go", "--file", "../../examples/hello-go/service.toml", "--prefer", "node=e1"}
	e1.MustOperate(deploy...)
	e3.AwaitServed("hello-go/", "Good day from Go")

	e3.MustOperate("run", "../../examples/hello-c", "--min", "0")
	e3.AwaitServed("hello-go/ask/hello-c", "Hello from C")
	e3.WantCall("hello-c/ask/hello-go", 200, "from Go")
	if _, size, err := e3.Do("POST", "/-/call/hello-go/count", nil, bytes.NewReader(make([]byte, 3e6))); string(size) != "3000000\n" {
		t.Errorf("an upload of 3 MB arrived as %q, %v", size, err)
	}

	stop := e3.KeepCalling(3, "hello-go/", "from Go")
	for i := range 10 {
		host := []string{"", "0.0.0.0", "localhost", "127.0.0.1", "::"}[i%5]
		e1.MustOperate(append(deploy, "--env", "HOST="+host, "--env", fmt.Sprint("GREETING=Number ", i))...)
		e1.AwaitServed("hello-go/", fmt.Sprint("Number ", i))
	}
	if first := e3.AwaitRunning("hello-go", 2)[0]; !strings.Contains(first.Reason, "preferred for node=e1") {
		t.Errorf("want an instance on the preferred host: %+v", first)
	}
	os.RemoveAll(repository)
	killWithGuests(e1)
	e3.AwaitRunning("hello-go", 2, "e1")
	e3.MustOperate("rollback", "hello-go")
	e3.AwaitServed("hello-go/", "Number 8")
	stop()
	e3.AwaitOutput(" e2 v10-", "logs", "hello-go")
}

func TestRuntimeScales(t *testing.T) {
	t.Parallel()
	e1 := harness.HostMesh(t, "js,wasm", "js,wasm", "js,wasm")[0]
	slow := "#include <stdio.h>\n#include <unistd.h>\nint main() { usleep(200000); puts(\"\\nrested\"); }"
	e1.MustOperate("run", harness.SourceDir(t, "slow.c", slow), "--name", "slow", "--concurrency", "2", "--cooldown", "2s")
	e1.AwaitRunning("slow", 1)
	stop := e1.KeepCalling(8, "slow/", "rested")
	e1.AwaitRunning("slow", 3)
	stop()
	e1.AwaitRunning("slow", 1)

	source := harness.SourceDir(t, "a.js", `function handle(request) { console.log(request.path); return "awake" }`)
	e1.MustOperate("run", source, "--name", "lazy", "--min", "0", "--cooldown", "1s", "--prefer", "node=e2")
	for _, path := range []string{"/first", "/second"} {
		e1.AwaitRunning("lazy", 0)
		e1.WantCall("lazy"+path, 200, "awake")
		// The instance may be gone a second later, but its log stays.
		e1.AwaitOutput(path, "logs", "lazy")
		if log := e1.MustOperate("logs", "lazy"); !regexp.MustCompile(` e2 v1-\S+ ` + path).MatchString(log) {
			t.Errorf("the preferred host did not serve %s:\n%s", path, log)
		}
	}
	e1.MustOperate("run", source, "--name", "lazy", "--per-node")
	e1.AwaitRunning("lazy", 3)
}
