//go:build foreign

package foreign

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestManual runs the console blocks of the documents, each document in a shell of its own.
func TestManual(t *testing.T) {
	t.Parallel()
	followManual(t, "../..", nil)
}

// TestManualOfLastRelease runs the console blocks of the last release with the binary under test. It changes only the
// commands whose upgrade step the changelog has.
//
//suite:long
func TestManualOfLastRelease(t *testing.T) {
	t.Parallel()
	upgrades := map[string]string{
		"erwik together":                 "",
		"erwik farm serve":               "erwik farm serve --open",
		"erwik import copy --no-history": "erwik import copy --no-history --with-private",
	}
	changelog := string(harness.ContentOf(t, "../../CHANGELOG.md"))
	unreleased, _, _ := strings.Cut(changelog[strings.Index(changelog, "\n## ")+1:], "\n## ")
	harness.WantText(t, unreleased, slices.Collect(maps.Keys(upgrades))...)
	followManual(t, harness.ReleaseSource(t, harness.LastRelease), upgrades)
}

// upgraded returns a command after its upgrade step, or "" if it is gone.
func upgraded(command string, upgrades map[string]string) string {
	for begin, replacement := range upgrades {
		rest, isConcerned := strings.CutPrefix(command, begin)
		switch {
		case isConcerned && replacement == "":
			return ""
		case isConcerned:
			return replacement + rest
		}
	}
	return command
}

// followManual follows the guides below the folder root, after the upgrade steps of the changelog. upgrades maps the
// beginning of a command to what replaces that, or to "" if the command is gone.
func followManual(t *testing.T, root string, upgrades map[string]string) {
	follow := func(name string, files ...string) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shell := newManualShell(t)
			for _, file := range files {
				for _, step := range manualSteps(t, filepath.Join(root, file)) {
					if step.command = upgraded(step.command, upgrades); step.command != "" {
						shell.follow(step)
					}
				}
			}
		})
	}
	follow("README.md", "README.md")
	// These start their own nodes.
	for _, name := range []string{
		"operate/backup",
		"operate/farm",
		"operate/mesh",
		"operate/moving",
		"operate/sharing",
		"operate/troubleshooting",
		"services/credits",
		"services/messaging",
		"services/runtime",
		"services/services",
		"services/volumes",
		"tutorial",
	} {
		follow(filepath.Base(name)+".md", "docs/"+name+".md")
	}
	if upgrades == nil { // the last release lacks these
		follow("apps.md", "docs/services/apps.md")
		follow("webdav.md", "docs/README.md", "docs/use/webdav.md")
	}
	// These use the node that the index of the manual starts.
	for _, name := range []string{
		"operate/access",
		"operate/carry",
		"operate/erase",
		"operate/logins",
		"operate/operating",
		"operate/security",
		"operate/sso",
		"use/git",
		"use/import",
		"use/mcp",
		"use/team",
		"use/writing",
	} {
		follow(filepath.Base(name)+".md", "docs/README.md", "docs/"+name+".md")
	}
}

// TestNightlyScriptReportsFailures runs the guide's script for restic, whose exit status is all that a scheduler sees.
func TestNightlyScriptReportsFailures(t *testing.T) {
	t.Parallel()
	shell := newManualShell(t)
	for _, step := range manualSteps(t, "../../docs/operate/backup.md") {
		if strings.Contains(step.command, "RESTIC_") || strings.Contains(step.command, "restic.password") ||
			step.command == "restic init" || strings.HasPrefix(step.command, "cat >nightly.sh") {
			shell.follow(step)
		}
	}
	if out, err := shell.run("sh nightly.sh"); err == nil || !bytes.Contains(out, []byte("erwik: ")) {
		t.Errorf("without a data directory: %v, want a failure of erwik:\n%s", err, out)
	}
	shell.follow(manualStep{"restic snapshots --json", []string{"[]"}})

	// This is what erwik does with an incomplete backup: it keeps the file, and fails.
	const incomplete = `erwik() { echo pages >"$2"; return 1; }; . ./nightly.sh`
	if out, err := shell.run(incomplete); err == nil || bytes.Contains(out, []byte("Applying Policy")) {
		t.Errorf("with an incomplete backup: %v, want a failure before old snapshots are deleted:\n%s", err, out)
	}
	shell.follow(manualStep{"test ! -e nightly.backup", nil})
	shell.follow(manualStep{"restic backup --quiet restic.password", nil})
	shell.follow(manualStep{"restic dump --path /wiki.backup latest wiki.backup", []string{"pages"}})
}

// manualStep is a command and lines of its output, in any order. An ellipsis matches any text.
// If the output begins as erwik's errors do, the command must fail.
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
	for _, block := range regexp.MustCompile("(?s)( *)```console(\n.*?)\n *```").FindAllStringSubmatch(string(text), -1) {
		body := strings.ReplaceAll(block[2], "\n"+block[1], "\n") // a block in a list is indented
		for _, step := range strings.Split(body, "\n$ ")[1:] {
			lines := strings.Split(step, "\n")
			end := 1
			if strings.HasSuffix(lines[0], "<<'EOF'") {
				end = slices.Index(lines, "EOF") + 1
			}
			if end == 0 {
				t.Fatalf("%s: %s lacks its EOF", file, lines[0])
			}
			steps = append(steps, manualStep{strings.Join(lines[:end], "\n"), lines[end:]})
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
	jobs        []func() // each ends a background command; the first is %1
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
	}, nil}
}

func (s *manualShell) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "ip", "netns", "exec", s.space, "bash", "-o", "pipefail", "-ec", line)
	cmd.Dir, cmd.Env = s.home, s.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// follow takes one step. A command must work at the first try, unless the guide tells its reader to repeat it.
// Each command gets a new bash, so jobs and variables are kept here.
func (s *manualShell) follow(step manualStep) {
	s.t.Helper()
	if line, ok := strings.CutSuffix(step.command, " &"); ok {
		s.start(line)
	} else if job, ok := strings.CutPrefix(step.command, "kill %"); ok {
		number, err := strconv.Atoi(job)
		if err != nil || number < 1 || number > len(s.jobs) {
			s.t.Fatalf("%s: there are %d jobs", step.command, len(s.jobs))
		}
		s.jobs[number-1]()
	} else if assignment, ok := strings.CutPrefix(step.command, "export "); ok {
		s.export(assignment)
	} else if strings.Contains(step.command, " # repeat until ") {
		timing.Eventually(s.t, step.command, func() error { return s.check(step) })
	} else if err := s.check(step); err != nil {
		s.t.Fatalf("%s: %v", step.command, err)
	}
}

// start runs a command as a job, at most until the test ends. Like a reader, it waits until a node is ready.
func (s *manualShell) start(line string) {
	s.t.Helper()
	log, err := os.Create(filepath.Join(s.t.TempDir(), "log"))
	harness.NoError(s.t, err)
	defer log.Close()
	cmd := s.command(s.t.Context(), line)
	cmd.Stdout, cmd.Stderr = log, log
	harness.NoError(s.t, cmd.Start())
	wait := sync.OnceValue(cmd.Wait)
	s.t.Cleanup(func() {
		if err := wait(); s.t.Failed() {
			s.t.Logf("%s: %v\n%s", line, err, harness.ContentOf(s.t, log.Name()))
		}
	})
	s.jobs = append(s.jobs, func() {
		harness.NoError(s.t, cmd.Process.Signal(syscall.SIGTERM))
		harness.NoError(s.t, wait())
	})
	if strings.HasPrefix(line, "erwik serve ") {
		timing.Until(s.t, line, func() bool { return bytes.Contains(harness.ContentOf(s.t, log.Name()), []byte("ready node=")) })
	}
}

// export sets a variable for all later commands.
func (s *manualShell) export(assignment string) {
	s.t.Helper()
	name, _, _ := strings.Cut(assignment, "=")
	out, err := s.run(assignment + `; printf '\n%s' "$` + name + `"`)
	if err != nil {
		s.t.Fatalf("%s: %v: %s", assignment, err, out)
	}
	s.env = append(s.env, name+"="+string(out[bytes.LastIndexByte(out, '\n')+1:]))
}

func (s *manualShell) run(line string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), timing.Patience)
	defer cancel()
	return s.command(ctx, line).CombinedOutput()
}

func (s *manualShell) check(step manualStep) error {
	out, err := s.run(step.command)
	refusal := len(step.output) > 0 && strings.HasPrefix(step.output[0], "erwik: ")
	if refusal && err == nil {
		return fmt.Errorf("it should fail: %s", out)
	}
	if !refusal && err != nil {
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
