//go:build foreign

package foreign

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// office is a node with a synced folder, and somebody's LibreOffice beside it.
type office struct {
	t        *testing.T
	node     *harness.Node
	dir      string
	commands io.Writer
	answers  *bufio.Scanner
	log      *harness.Tail
}

func openOffice(t *testing.T, network *harness.Network, name string, args ...string) *office {
	dir := t.TempDir()
	return officeAt(t, network.Node(name, append(args, "--folder", dir+"=Drive")...).Start().AwaitReady(), dir)
}

func officeAt(t *testing.T, node *harness.Node, dir string) *office {
	o := &office{t: t, node: node, dir: dir, log: &harness.Tail{}}
	pipe := rand.Text()
	program := exec.Command("localc", "--headless", "--norestore", "--nodefault", "-env:UserInstallation=file://"+t.TempDir(), "--accept=pipe,name="+pipe+";urp;")
	program.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // its launcher starts another process
	harness.NoError(t, program.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-program.Process.Pid, syscall.SIGKILL) // it may have ended
		_ = program.Wait()
	})
	ctx, cancel := context.WithTimeout(t.Context(), 5*timing.Patience)
	person := exec.CommandContext(ctx, "/usr/bin/python3", "testdata/calc.py", pipe)
	person.Stderr = o.log
	commands, commandsErr := person.StdinPipe()
	answers, answersErr := person.StdoutPipe()
	harness.NoError(t, commandsErr, answersErr, person.Start())
	t.Cleanup(func() {
		cancel()
		_ = person.Wait() // it has been killed
	})
	o.commands, o.answers = commands, bufio.NewScanner(answers)
	return o
}

// do runs a command of testdata/calc.py.
func (o *office) do(command, want string) {
	o.t.Helper()
	if _, err := fmt.Fprintln(o.commands, command); err != nil || !o.answers.Scan() {
		o.t.Fatalf("%s in %s: got no answer, want %q: %v\n%s", command, o.node.Name, want, err, o.log)
	}
	if got := o.answers.Text(); got != want {
		o.t.Fatalf("%s in %s: got %q, want %q", command, o.node.Name, got, want)
	}
}

func (o *office) budget() string { return filepath.Join(o.dir, "Budget.xlsx") }

func (o *office) open(file, mode string, cells ...string) {
	o.t.Helper()
	o.do("open "+file, strings.Join(append([]string{mode}, cells...), " "))
}

// awaitEntries waits until the folder has exactly the files want, apart from its marker.
func (o *office) awaitEntries(want ...string) {
	o.t.Helper()
	timing.Eventually(o.t, "the files in "+o.node.Name, func() error {
		entries, err := os.ReadDir(o.dir)
		var got []string
		for _, e := range entries {
			if e.Name() != ".erwik.folder" {
				got = append(got, e.Name())
			}
		}
		if err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

// awaitBudgetOf waits until the folder has the same spreadsheet as another.
func (o *office) awaitBudgetOf(other *office) {
	o.t.Helper()
	timing.Eventually(o.t, "the spreadsheet in "+o.node.Name, func() error {
		got, err := os.ReadFile(o.budget())
		if want := harness.ContentOf(o.t, other.budget()); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("got %d bytes, want the %d of %s", len(got), len(want), other.node.Name)
		}
		return err
	})
}

func TestLibreOfficesTakeTurns(t *testing.T) {
	t.Parallel()
	network := harness.NewNetwork(t, "north", "south")
	north := openOffice(t, network, "north")
	south := openOffice(t, network, "south", "--join", network.IP("north")+":8000")
	north.do("create "+north.budget(), "done")
	south.awaitBudgetOf(north)
	var cells []string
	writer, reader := north, south
	for turn := range 10 {
		writer.awaitEntries("Budget.xlsx")
		writer.open(writer.budget(), "writable", cells...)
		reader.awaitEntries(".~lock.Budget.xlsx#", "Budget.xlsx")
		reader.open(reader.budget(), "read-only", cells...)
		reader.do("close", "done")
		cells = append(cells, fmt.Sprint("turn", turn))
		writer.do("add "+cells[turn], "done")
		writer.do("close", "done")
		reader.awaitBudgetOf(writer)
		writer, reader = reader, writer
	}
	if got := north.node.Command("file", "log", "Drive/Budget.xlsx"); len(strings.Split(strings.TrimSpace(got), "\n")) != 11 {
		t.Errorf("got these revisions, want 11:\n%s", got)
	}

	south.awaitEntries("Budget.xlsx")
	north.awaitEntries("Budget.xlsx")
	north.open(north.budget(), "writable", cells...)
	south.awaitEntries(".~lock.Budget.xlsx#", "Budget.xlsx")
	network.Cut("north", "south")
	south.awaitEntries("Budget.xlsx") // no office is blocked
	south.open(south.budget(), "writable", cells...)
	for _, o := range []*office{north, south} {
		o.do("add "+o.node.Name, "done")
		o.do("close", "done")
		o.node.AwaitBody("/-/files/Drive/Budget.xlsx", string(harness.ContentOf(t, o.budget())))
	}
	network.Heal("north", "south")
	for o, other := range map[*office]string{north: "south", south: "north"} {
		otherVersion := "Budget (conflicted copy, " + other + ").xlsx"
		o.awaitEntries(otherVersion, "Budget.xlsx")
		o.open(filepath.Join(o.dir, otherVersion), "writable", append(cells, other)...)
		o.do("close", "done")
		o.node.AwaitOutput("in conflict: 1 file", "status")
	}
	harness.NoError(t, os.Remove(north.budget()))
	north.awaitBudgetOf(south)
	south.awaitEntries("Budget.xlsx")
	north.awaitEntries("Budget.xlsx")
	north.open(north.budget(), "writable", append(cells, "south")...)
}
