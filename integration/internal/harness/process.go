package harness

import (
	"os/exec"
	"sync"
	"testing"
)

// Tail keeps the end of what a process says.
type Tail struct {
	mu   sync.Mutex
	text []byte
}

func (l *Tail) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, b...)
	if len(l.text) > 256<<10 {
		l.text = l.text[len(l.text)-128<<10:]
	}
	return len(b), nil
}

func (l *Tail) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return string(l.text)
}

// StartProgram starts a program that a test needs besides erwik. stop kills it. A test that fails logs what it printed.
func StartProgram(t testing.TB, cmd *exec.Cmd) (stop func()) {
	t.Helper()
	log := &Tail{}
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = DieWithParent()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cmd.Process.Kill()
		cmd.Wait()
		if t.Failed() {
			t.Logf("%s: %s", cmd.Path, log)
		}
	})
	t.Cleanup(stop)
	return stop
}
