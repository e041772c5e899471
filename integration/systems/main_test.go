//go:build systems

package systems

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m, 2)) }

// system is the path of a program that runs erwik there.
type system string

// mustRun runs a tool, and returns what it prints.
func mustRun(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return strings.TrimSpace(string(out))
}

// build compiles as `make release` does. The binary stays, so that it is linked only after a change.
func build(t *testing.T, goos, goarch, name string) string {
	binary, err := filepath.Abs("../../bin/systems/" + name)
	harness.NoError(t, err)
	cmd := exec.Command("deploy/binary", goos, goarch, "-s -w", binary)
	cmd.Dir = "../.."
	mustRun(t, cmd)
	return binary
}

// through returns the system on which erwik begins with these words.
func through(t *testing.T, words ...string) system {
	text := "#!/bin/sh\nexec"
	for _, word := range words {
		text += " '" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	script := filepath.Join(t.TempDir(), "erwik")
	harness.NoError(t, os.WriteFile(script, []byte(text+" \"$@\"\n"), 0o755))
	return system(script)
}

func native() system { return system(harness.Binary()) }

// node describes a node on the system. A test that fails prints the end of its log.
func (s system) node(t *testing.T, name string, args ...string) *harness.Node {
	n := harness.NewNode(t, name, args...)
	n.Binary, n.Level = string(s), "info"
	t.Cleanup(func() {
		if log := n.Log.String(); t.Failed() {
			t.Logf("%s: %s", name, log[max(0, len(log)-3000):])
		}
	})
	return n
}

func (s system) start(t *testing.T, name string, args ...string) *harness.Node {
	return s.node(t, name, args...).Start().AwaitReady()
}

// command prepares one of the operator of a node.
func (s system) command(n *harness.Node, args ...string) *exec.Cmd {
	cmd := exec.Command(string(s), append(args, "--data", n.Dir)...)
	cmd.Env = append(os.Environ(), "ERWIK_NODE=http://"+n.Address)
	return cmd
}

// operate runs a command on the system of a node, as its operator.
func operate(n *harness.Node, args ...string) string {
	n.T.Helper()
	return operateWith("", n, args...)
}

func operateWith(input string, n *harness.Node, args ...string) string {
	n.T.Helper()
	cmd := system(n.Binary).command(n, args...)
	cmd.Stdin = strings.NewReader(input)
	return mustRun(n.T, cmd)
}

// awaitPrinted repeats such a command until it prints a text, whatever its exit status.
func awaitPrinted(n *harness.Node, want string, args ...string) {
	n.T.Helper()
	timing.Eventually(n.T, fmt.Sprint(n.Name, args), func() error {
		out, _ := system(n.Binary).command(n, args...).CombinedOutput()
		if !harness.Contains(out, want) {
			return fmt.Errorf("no %q in:\n%s", want, out)
		}
		return nil
	})
}

// interrupt stops a node as Ctrl-C does, which every system has.
func interrupt(n *harness.Node) {
	n.T.Helper()
	harness.NoError(n.T, n.Cmd.Process.Signal(os.Interrupt))
	select {
	case <-n.Ended:
	case <-time.After(timing.Patience):
		n.T.Fatalf("%s does not stop", n.Name)
	}
	n.Client.CloseIdleConnections()
	harness.NoError(n.T, harness.Same(n.Cmd.ProcessState.ExitCode(), 0))
}

func awaitPage(n *harness.Node, page, want string) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+" has "+page, func() error {
		got, err := n.Page(page)
		return cmp.Or(err, harness.Same(got.Text, want))
	})
}
