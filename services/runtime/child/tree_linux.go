package child

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/internal/lib/task"
)

// Signals that not all systems have.
const (
	Continue   = syscall.SIGCONT
	ChildEnded = syscall.SIGCHLD
)

// Adopt makes this process the parent of all its descendants that lose theirs, so that none leaves its tree.
func Adopt() error { return unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// relative is a process in a tree.
type relative struct {
	pid, parent int
	state       byte // as in proc(5)
}

// descendants lists the tree below a process, parents first.
func descendants(root int) []relative {
	children := make(map[int][]relative)
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		if r, ok := readRelative(entry.Name()); ok {
			children[r.parent] = append(children[r.parent], r)
		}
	}
	tree := children[root]
	delete(children, root)
	for i := 0; i < len(tree); i++ {
		tree = append(tree, children[tree[i].pid]...)
		delete(children, tree[i].pid) // reused IDs could form a cycle
	}
	return tree
}

func readRelative(name string) (r relative, ok bool) {
	pid, err := strconv.Atoi(name)
	if err != nil {
		return r, false
	}
	text, _ := os.ReadFile("/proc/" + name + "/stat") // it may have ended
	fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
	if len(fields) < 2 {
		return r, false
	}
	parent, err := strconv.Atoi(string(fields[1]))
	return relative{pid, parent, fields[0][0]}, err == nil
}

// Children returns those of this process, also the adopted ones.
func Children() (pids []int) {
	for _, d := range descendants(os.Getpid()) {
		if d.parent == os.Getpid() {
			pids = append(pids, d.pid)
		}
	}
	return pids
}

// SignalDescendants sends signals to the descendants of this process, and counts those that it may signal. It spares
// some, and adds their descendants to them.
func SignalDescendants(spared map[int]bool, signals ...syscall.Signal) (count int) {
	for _, d := range descendants(os.Getpid()) {
		if spared[d.pid] || spared[d.parent] {
			spared[d.pid] = true
			continue
		}
		for _, signal := range signals {
			syscall.Kill(d.pid, signal)
		}
		if syscall.Kill(d.pid, 0) == nil {
			count++
		}
	}
	return count
}

// Reap releases the children of this process that have ended, except those for which it waits elsewhere.
func Reap(awaited func(pid int) bool) {
	for _, d := range descendants(os.Getpid()) {
		if d.parent == os.Getpid() && d.state == 'Z' && !awaited(d.pid) {
			syscall.Wait4(d.pid, nil, syscall.WNOHANG, nil)
		}
	}
}

// Pause returns when all threads of all commands have stopped.
func (p *Process) Pause(ctx context.Context) error {
	for calm := 0; calm < 2; { // a process may have forked while the first look went by
		calm++
		for _, d := range descendants(p.cmd.Process.Pid) {
			if !atRest(d.pid) {
				syscall.Kill(d.pid, syscall.SIGSTOP)
				calm = 0
			}
		}
		if !task.Sleep(ctx, time.Millisecond) {
			return context.Cause(ctx)
		}
	}
	return nil
}

func atRest(pid int) bool {
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid)) // it may have ended
	for _, thread := range threads {
		if r, ok := readRelative(thread.Name()); ok && !strings.ContainsRune("TtZX", rune(r.state)) {
			return false
		}
	}
	return true
}

// Resume ends a pause.
func (p *Process) Resume() {
	for _, d := range slices.Backward(descendants(p.cmd.Process.Pid)) { // no parent sees a stopped child
		syscall.Kill(d.pid, syscall.SIGCONT)
	}
}

// Lock locks a file until all copies of the result are closed. It waits for an earlier holder, unless ctx ends.
func Lock(ctx context.Context, path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDONLY, 0o644)
	if err != nil {
		return nil, err
	}
	for {
		err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return file, nil
		}
		if err != syscall.EWOULDBLOCK || !task.Sleep(ctx, 20*time.Millisecond) {
			file.Close()
			return nil, fmt.Errorf("lock %s, which an earlier process may hold: %w", filepath.Base(path), err)
		}
	}
}
