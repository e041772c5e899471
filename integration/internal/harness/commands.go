package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// Run runs a command of erwik and returns what it prints.
func Run(args ...string) (string, error) {
	cmd := exec.Command(Binary(), args...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// ExitStatus returns the exit status of a finished command.
func ExitStatus(err error) int {
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode()
	}
	if err != nil {
		return -1
	}
	return 0
}

// program prepares a program to run where the node runs.
func (n *Node) program(ctx context.Context, args ...string) *exec.Cmd {
	if n.Namespace != "" {
		args = append([]string{"ip", "netns", "exec", n.Namespace}, args...)
	}
	return exec.CommandContext(ctx, args[0], args[1:]...)
}

// Exec runs a program where a node runs, and returns what it prints.
func (n *Node) Exec(args ...string) (string, error) {
	out, err := n.program(context.Background(), args...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// ExecWithin is Exec for a program that may not end by itself. It is killed after the limit.
func (n *Node) ExecWithin(limit time.Duration, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	out, err := n.program(ctx, args...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// Command runs the node's own binary beside the node, and returns what it prints.
func (n *Node) Command(args ...string) string {
	n.T.Helper()
	out, err := n.Exec(append([]string{n.Executable()}, args...)...)
	if err != nil {
		n.T.Fatalf("%s: erwik %s: %v: %s", n.Name, strings.Join(args, " "), err, out)
	}
	return out
}

// Operate runs a command with the node's operator key.
func (n *Node) Operate(args ...string) (string, error) {
	args = slices.Concat([]string{Binary()}, args, []string{"--data", n.Dir})
	out, err := n.program(context.Background(), args...).CombinedOutput()
	return string(out), err
}

// MustOperate is Operate for a command that has to succeed.
func (n *Node) MustOperate(args ...string) string {
	n.T.Helper()
	out, err := n.Operate(args...)
	if err != nil {
		n.T.Fatalf("erwik %v: %v\n%s", args, err, out)
	}
	return out
}

// WantRefusal demands that an operator's command fails and prints a pattern.
func (n *Node) WantRefusal(pattern string, args ...string) {
	n.T.Helper()
	if out, err := n.Operate(args...); err == nil || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
		n.T.Errorf("erwik %v: %v, want a failure with %q:\n%s", args, err, pattern, out)
	}
}

// AwaitOutput repeats an operator's command until it prints a text, whatever its exit status.
func (n *Node) AwaitOutput(want string, args ...string) {
	n.T.Helper()
	timing.Eventually(n.T, fmt.Sprint(args, " prints ", want), func() error {
		if out, _ := n.Operate(args...); !strings.Contains(out, want) {
			return fmt.Errorf("%.2000s", out)
		}
		return nil
	})
}

// WantOutput runs a command of the operator, and checks its exit status and what it prints.
func (n *Node) WantOutput(status int, pattern string, args ...string) string {
	n.T.Helper()
	out, err := Run(append(args, "--node", "http://"+n.Address, "--data", n.Dir)...)
	if ExitStatus(err) != status || !regexp.MustCompile(pattern).MatchString(out) {
		n.T.Fatalf("%v: %v, want status %d and %s: %s", args, err, status, pattern, out)
	}
	return out
}

// AwaitCommand repeats an operator's command until it succeeds and prints a pattern.
func (n *Node) AwaitCommand(pattern string, args ...string) {
	n.T.Helper()
	timing.Eventually(n.T, fmt.Sprint(n.Name, args), func() error {
		if out, err := n.Operate(args...); err != nil || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
			return fmt.Errorf("%v, want %q:\n%s", err, pattern, out)
		}
		return nil
	})
}

// AwaitFinding waits until doctor prints a line, and returns the remedy below it.
func (n *Node) AwaitFinding(pattern string) (remedy string) {
	n.T.Helper()
	line := regexp.MustCompile(`(?m)^` + pattern + `.*\n(?: +last error: .*\n)?(?: +do: (.*))?`)
	timing.Eventually(n.T, n.Name+" finds "+pattern, func() error {
		out, _ := n.Operate("doctor")
		match := line.FindStringSubmatch(out)
		if match == nil {
			return fmt.Errorf("%s", out)
		}
		remedy = match[1]
		return nil
	})
	return remedy
}

// AwaitWell waits until doctor finds nothing.
func (n *Node) AwaitWell() { n.T.Helper(); n.AwaitFinding("all is well") }

// BackUp returns the file, its description, and the warnings.
func (n *Node) BackUp(flags ...string) (file string, about storage.Backup, warnings string) {
	n.T.Helper()
	file = filepath.Join(n.T.TempDir(), "backup")
	warnings, text, _ := strings.Cut(n.MustOperate(append([]string{"backup", file, "--json", "--strict=false"}, flags...)...), "{")
	var output struct{ Backup storage.Backup }
	if err := json.Unmarshal([]byte("{"+text), &output); err != nil {
		n.T.Fatal(err)
	}
	return file, output.Backup, warnings
}

// AsOperator runs a command of the node's own binary with its operator key.
func (n *Node) AsOperator(args ...string) string {
	n.T.Helper()
	return n.Command(append(args, "--data", n.Dir)...)
}

// AwaitOperator repeats an idempotent command until it succeeds.
func (n *Node) AwaitOperator(args ...string) {
	n.T.Helper()
	line := slices.Concat([]string{n.Executable()}, args, []string{"--data", n.Dir})
	timing.Eventually(n.T, fmt.Sprint(n.Name, args), func() error {
		if out, err := n.Exec(line...); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}
