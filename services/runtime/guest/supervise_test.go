//go:build linux

package guest

import (
	"bufio"
	"io"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == child.Argument {
		os.Exit(Main())
	}
	os.Exit(m.Run())
}

func shell(script string) [][]string { return [][]string{{"/bin/sh", "-c", script}} }

// supervised starts commands, and returns their first line, and a function that stops them and returns the rest.
func supervised(t *testing.T, c child.Commands) (first string, stop func() string) {
	t.Parallel()
	c.Dir, c.Env = t.TempDir(), []string{"PATH=/usr/bin:/bin"}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	p, err := child.Start(child.Job{Commands: &c}, w)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Stop(); r.Close() })
	output := bufio.NewReader(r)
	first, _ = output.ReadString('\n')
	return strings.TrimSpace(first), func() string {
		p.Stop()
		r.SetReadDeadline(time.Now().Add(time.Second)) // a survivor holds the pipe open
		rest, _ := io.ReadAll(output)
		return string(rest)
	}
}

func wantEnded(t *testing.T, process string) {
	t.Helper()
	pid, err := strconv.Atoi(process)
	if err != nil {
		t.Fatal(err)
	}
	if syscall.Kill(pid, 0) == nil {
		syscall.Kill(pid, syscall.SIGKILL)
		t.Error("a process has outlived its supervisor")
	}
}

func TestProgramBelowAShellGetsItsGracePeriod(t *testing.T) {
	const program = `sh -c 'trap "sleep 0.2; echo saved; exit" TERM; echo up; while :; do sleep 1 & wait; done'; echo unreachable`
	_, stop := supervised(t, child.Commands{Daemons: shell(program), Grace: time.Minute})
	if rest := stop(); rest != "saved\n" {
		t.Errorf("after SIGTERM: %q", rest)
	}
}

const deafOrphan = `(setsid sh -c 'trap "" TERM; echo $$; exec sleep 600' &); sleep 600`

func TestOrphanThatIgnoresSIGTERMIsKilled(t *testing.T) {
	pid, stop := supervised(t, child.Commands{Daemons: shell(deafOrphan), Grace: 50 * time.Millisecond})
	if rest := stop(); !strings.Contains(rest, "still runs 50ms after SIGTERM") {
		t.Errorf("after SIGTERM: %q", rest)
	}
	wantEnded(t, pid)
}

func TestConfinedStepsLeaveNothingBehind(t *testing.T) {
	system := &child.Confinement{Read: []string{"/usr", "/bin", "/lib", "/lib64", "/etc"}}
	pid, stop := supervised(t, child.Commands{Steps: shell(deafOrphan), Confine: system})
	stop()
	wantEnded(t, pid)
}

func TestOrphansAreReaped(t *testing.T) {
	const program = `pid=$(sleep 0.1 >/dev/null & echo $!); for i in $(seq 400); do [ -e /proc/$pid ] || break; sleep 0.05; done; ls -d /proc/$pid`
	if first, _ := supervised(t, child.Commands{Daemons: shell(program)}); !strings.Contains(first, "No such file") {
		t.Errorf("a zombie has stayed: %s", first)
	}
}

func TestSidecarsEndAfterTheirProgram(t *testing.T) {
	const idle = `while :; do sleep 1 & wait; done`
	const program = `until [ -e ready ]; do sleep 0.01; done; sh -c 'trap "sleep 0.1; echo program; exit" TERM; echo up; ` + idle + `'; true`
	const sidecar = `(setsid sh -c 'trap "echo sidecar; exit" TERM; touch ready; ` + idle + `' &); sleep 600`
	_, stop := supervised(t, child.Commands{Daemons: append(shell(program), shell(sidecar)...), Grace: time.Minute})
	if rest := stop(); rest != "program\nsidecar\n" {
		t.Errorf("after SIGTERM: %q", rest)
	}
}
