package child

import (
	"bytes"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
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

// SignalDescendants sends signals to all descendants of this process, and counts those that it may signal.
func SignalDescendants(signals ...syscall.Signal) (count int) {
	for _, d := range descendants(os.Getpid()) {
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
