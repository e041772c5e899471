package integration

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

func execCommand(n *harness.Node, service string, command ...string) *exec.Cmd {
	return exec.CommandContext(n.T.Context(), harness.Binary(), append([]string{"service", "exec", service, "--data", n.Dir, "--"}, command...)...)
}

// wantExec checks the whole standard output, and a part of the standard error.
func wantExec(n *harness.Node, status int, stdout, stderr string, command ...string) {
	n.T.Helper()
	var out, errs strings.Builder
	cmd := execCommand(n, "app", command...)
	cmd.Stdout, cmd.Stderr = &out, &errs
	if got := harness.ExitStatus(cmd.Run()); got != status || out.String() != stdout || !strings.Contains(errs.String(), stderr) {
		n.T.Errorf("%q at %s: got %d, %.200q (%d bytes) and %q; want %d, %.200q (%d bytes) and %q",
			command, n.Name, got, &out, out.Len(), &errs, status, stdout, len(stdout), stderr)
	}
}

// startEndless returns when a command runs that never ends by itself.
func startEndless(n *harness.Node) (cmd *exec.Cmd, pid int, stderr *strings.Builder) {
	cmd, stderr = execCommand(n, "app", "sh", "-c", "echo $$; exec sleep 1000"), new(strings.Builder)
	cmd.Stderr = stderr
	stdout, err := cmd.StdoutPipe()
	harness.NoError(n.T, err, cmd.Start())
	_, err = fmt.Fscan(stdout, &pid)
	harness.NoError(n.T, err)
	return cmd, pid, stderr
}

func isAlive(pid int) bool {
	process, err := os.FindProcess(pid)
	return err == nil && process.Signal(syscall.Signal(0)) == nil
}

func TestRuntimeExec(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "", "process")
	n, host := all[0], all[1]
	source := harness.SourceDir(t, "Procfile", "worker: echo app >data/log; exec sleep 1000", "version", "one\n")
	n.AwaitCommand("is running", "run", source, "--name", "app", "--driver", "process", "--mount", "data", "--env", "MODE=live", "--grace", "1s")
	for _, asked := range all {
		wantExec(asked, 3, "one\napp\nlive\n", "complaint", "sh", "-c", "cat version data/log; echo $MODE; echo complaint >&2; exit 3")
		wantExec(asked, 0, strings.Repeat("\x00", 3<<20), "", "head", "-c", "3145728", "/dev/zero")
	}
	wantExec(n, 127, "", "not found", "absent", "hunter2")
	wantExec(n, 137, "", "killed", "sh", "-c", "kill -9 $$")
	_, log, err := n.Do("GET", route.V1+"access/audit", n.OperatorHeader(), nil)
	if err != nil || !harness.Contains(log, "ran absent in v1-") || harness.Contains(log, "hunter2") {
		t.Errorf("got the audit log %s, %v; want the program without its argument", log, err)
	}
	status, body, err := n.Do("POST", route.V1+"deployments/app/exec", harness.JSONBody, strings.NewReader(`{"command":["true"]}`))
	if status != 401 && status != 403 {
		t.Errorf("without the right to deploy: got %d %s, %v; want 401 or 403", status, body, err)
	}

	interrupted, pid, _ := startEndless(n)
	harness.NoError(t, interrupted.Process.Kill())
	interrupted.Wait()
	timing.Until(t, "the command ends with its caller", func() bool { return !isAlive(pid) })

	outlasting, pid, stderr := startEndless(host)
	n.MustOperate("stop", "app")
	if isAlive(pid) {
		t.Error("got a running command after the stop, want none")
	}
	if got, want := harness.ExitStatus(outlasting.Wait()), "has ended with its instance"; got != 1 || !strings.Contains(stderr.String(), want) {
		t.Errorf("got %d and %q, want 1 and %q", got, stderr, want)
	}
}
