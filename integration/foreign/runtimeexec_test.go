//go:build foreign

package foreign

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestRuntimeExecBesideContainers has a worker with a web server as its sidecar.
func TestRuntimeExecBesideContainers(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	buildImages(t, e)
	n := e.host("8001")
	settings := harness.SourceDir(t, "service.toml", "protocol = 'none'\nsidecars = [{image = 'web'}]") + "/service.toml"
	n.MustOperate("run", "image:db", "--file", settings, "--mount", "/db", "--env", "MODE=live", "--grace", "1s")
	n.WantRefusal("exited with status 5", "run", "image:db", "--name", "brief", "--protocol", "none", "--command", "exit 5")
	command := func(script string) []string {
		return []string{harness.Binary(), "service", "exec", "db", "--data", n.Dir, "--", "sh", "-c", script}
	}

	out, err := n.Exec(command("echo $MODE $(id -u) $(cat /db/store/log) $(wget -qO- 127.0.0.1); printf mine >/db/store/new; exit 3")...)
	if got, want := fmt.Sprint(harness.ExitStatus(err), " ", out), "3 live 1000 start, hello"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	harness.NoError(t, harness.Same(e.must("cat", n.Dir+"/volumes/db/db/store/new"), "mine"))

	n.MustOperate("run", "image:web")
	out, err = n.Exec(harness.Binary(), "service", "exec", "web", "--data", n.Dir, "--", "touch", "/www/lost")
	harness.NoError(t, err)
	harness.WantText(t, out, "outside the mounts: /www/lost")

	endless := exec.CommandContext(t.Context(), "ip", append([]string{"netns", "exec", e.space}, command("echo begun; sleep 1000")...)...)
	stdout, err := endless.StdoutPipe()
	harness.NoError(t, err, endless.Start())
	_, err = fmt.Fscan(stdout, new(string))
	harness.NoError(t, err, endless.Process.Kill())
	endless.Wait()
	timing.Eventually(t, "the command ends with its caller", func() error {
		containers := strings.Fields(e.must("docker", "ps", "--all", "--quiet", "--filter", "label=erwik.service=db"))
		return harness.Same(fmt.Sprint(len(containers)), "2")
	})
}
