//go:build foreign

package foreign

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestManual runs the console blocks of the documents. Replication and health checks are asynchronous,
// so a command is repeated until it succeeds with the documented output.
func TestManual(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"../../README.md", "../../docs/SERVICES.md", "../../docs/RUNTIME.md", "../../docs/MESSAGING.md"} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			shell := newManualShell(t)
			for _, step := range manualSteps(t, file) {
				if line, background := strings.CutSuffix(step.command, " &"); background {
					shell.start(line)
				} else {
					timing.Eventually(t, step.command, func() error { return shell.check(step) })
				}
			}
		})
	}
}

// manualStep is a command and lines of its output, in any order. An ellipsis matches any text.
type manualStep struct {
	command string
	output  []string
}

func manualSteps(t *testing.T, file string) (steps []manualStep) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range regexp.MustCompile("(?s)```console(\n.*?)\n```").FindAllStringSubmatch(string(text), -1) {
		for _, step := range strings.Split(block[1], "\n$ ")[1:] {
			lines := strings.Split(step, "\n")
			steps = append(steps, manualStep{lines[0], lines[1:]})
		}
	}
	if len(steps) == 0 {
		t.Fatalf("%s has no console block", file)
	}
	return steps
}

// manualShell runs commands in an empty home directory and a network namespace.
type manualShell struct {
	t           *testing.T
	space, home string
	env         []string
}

func newManualShell(t *testing.T) *manualShell {
	t.Helper()
	home, bin := t.TempDir(), t.TempDir()
	binary, err := filepath.Abs(harness.Binary())
	if err == nil {
		err = os.Symlink(binary, filepath.Join(bin, "erwik"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return &manualShell{t, harness.NewNetwork(t, "reader").Namespace("reader"), home, []string{
		"PATH=" + bin + ":" + os.Getenv("PATH"), "HOME=" + home, "USER=ann",
		"GIT_CONFIG_NOSYSTEM=1", "GIT_AUTHOR_NAME=ann", "GIT_COMMITTER_NAME=ann", "EMAIL=ann@example.org",
	}}
}

func (s *manualShell) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "ip", "netns", "exec", s.space, "bash", "-o", "pipefail", "-ec", line)
	cmd.Dir, cmd.Env = s.home, s.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// start runs a command until the test ends.
func (s *manualShell) start(line string) {
	s.t.Helper()
	var out strings.Builder
	cmd := s.command(s.t.Context(), line)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		if err := cmd.Wait(); s.t.Failed() {
			s.t.Logf("%s: %v\n%s", line, err, &out)
		}
	})
}

func (s *manualShell) check(step manualStep) error {
	ctx, cancel := context.WithTimeout(s.t.Context(), timing.Patience)
	defer cancel()
	out, err := s.command(ctx, step.command).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	for _, line := range step.output {
		pattern := strings.Join(strings.Fields(regexp.QuoteMeta(line)), " +")
		if !regexp.MustCompile("(?m)^" + strings.ReplaceAll(pattern, "…", ".*") + " *$").Match(out) {
			return fmt.Errorf("no line %q in:\n%s", line, out)
		}
	}
	return nil
}
