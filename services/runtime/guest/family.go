package guest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/child"
)

const (
	lookEvery = 20 * time.Millisecond
	// killTime bounds the wait for processes that hang in the kernel.
	killTime = 2 * time.Second
)

// family is the commands that this process has started, with all their descendants.
type family struct {
	inherited []*os.File
	spared    map[int]bool // from signals, with their descendants

	mu      sync.Mutex
	started map[int]*os.Process // until they have ended
}

func newFamily() *family { return &family{started: make(map[int]*os.Process)} }

// start starts a command, and returns the ID of its process, or 0. ended must have room for its result.
func (f *family) start(args []string, output *os.File, ended chan<- error) (pid int) {
	report := func(err error) {
		if err != nil {
			err = fmt.Errorf("%s: %w", filepath.Base(args[0]), err)
		}
		ended <- err
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = output, os.Stderr, f.inherited
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := cmd.Start(); err != nil {
		report(err)
		return 0
	}
	f.started[cmd.Process.Pid] = cmd.Process
	go func() {
		err := cmd.Wait()
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.started, cmd.Process.Pid)
		report(err)
	}()
	return cmd.Process.Pid
}

// reapOrphans keeps adopted processes from staying zombies, until stop.
func (f *family) reapOrphans() (stop func() error) {
	exits := make(chan os.Signal, 1)
	signal.Notify(exits, child.ChildEnded)
	group := task.NewGroup(context.Background())
	group.Go(func(ctx context.Context) {
		defer signal.Stop(exits)
		for {
			select {
			case <-exits:
				f.reap()
				task.Sleep(ctx, lookEvery)
			case <-ctx.Done():
				return
			}
		}
	})
	return group.Close
}

func (f *family) reap() {
	f.mu.Lock()
	defer f.mu.Unlock()
	child.Reap(func(pid int) bool { return f.started[pid] != nil })
}

// signal sends signals to all members, and reports whether any is left.
func (f *family) signal(signals ...syscall.Signal) (left bool) {
	f.reap()
	if child.SignalDescendants(f.spared, signals...) > 0 {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.started { // a system without /proc knows only these
		if f.spared[p.Pid] {
			continue
		}
		for _, s := range signals {
			p.Signal(s)
		}
		left = true
	}
	return left
}

// endProgram is end for one command and its descendants, which may need the sidecars until then. A process that has
// already left its parent counts as a sidecar, as a database does that has gone into the background.
func (f *family) endProgram(program int, sidecars []int, grace time.Duration) {
	f.signal(child.Continue)
	f.spared = make(map[int]bool)
	for _, pid := range append(child.Children(), sidecars...) {
		f.spared[pid] = pid != program
	}
	f.end(grace)
	f.spared = nil
}

// end sends SIGTERM to all members, waits for them, and kills those that outlast the grace period.
func (f *family) end(grace time.Duration) {
	if !f.signal(syscall.SIGTERM, child.Continue) || f.await(grace) {
		return
	}
	if grace > 0 {
		fmt.Fprintf(os.Stderr, "erwik: the program is killed, because it still runs %s after SIGTERM\n", grace)
	}
	f.signal(syscall.SIGKILL)
	f.await(killTime, syscall.SIGKILL)
}

// await repeats signals until no member is left, and reports whether that was in time.
func (f *family) await(limit time.Duration, signals ...syscall.Signal) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	for begun := time.Now(); task.Sleep(ctx, min(time.Millisecond+time.Since(begun)/4, 5*lookEvery)); {
		if !f.signal(signals...) {
			return true
		}
	}
	return false
}
