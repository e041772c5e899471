package harness

import (
	"fmt"
	"strings"
	"syscall"
)

// DieWithParent returns the attributes of a process that ends with the test binary, also after a panic or timeout.
func DieWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// Memory returns the anonymous memory of the node's process, in bytes.
func (n *Node) Memory() int {
	n.T.Helper()
	status := ContentOf(n.T, fmt.Sprintf("/proc/%d/status", n.Cmd.Process.Pid))
	_, rest, _ := strings.Cut(string(status), "RssAnon:")
	var kibibytes int
	_, err := fmt.Sscan(rest, &kibibytes)
	NoError(n.T, err)
	return kibibytes << 10
}
