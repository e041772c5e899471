//go:build !linux

package harness

import (
	"strconv"
	"syscall"
)

// DieWithParent returns no attributes: on this system only the clean-up of a test ends its processes.
func DieWithParent() *syscall.SysProcAttr { return nil }

// Memory returns the resident memory of the node's process, in bytes.
func (n *Node) Memory() int {
	n.T.Helper()
	out, err := n.Exec("ps", "-o", "rss=", "-p", strconv.Itoa(n.Cmd.Process.Pid))
	NoError(n.T, err)
	kibibytes, err := strconv.Atoi(out)
	NoError(n.T, err)
	return kibibytes << 10
}
