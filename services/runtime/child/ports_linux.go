package child

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Ports returns the TCP ports on which the child's commands are known to listen.
func (p *Process) Ports() (ports []int) {
	listening := listeningSockets()
	for _, d := range descendants(p.cmd.Process.Pid) {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", d.pid)) // it may have ended
		for _, file := range files {
			target, _ := os.Readlink(file)
			if port, found := listening[target]; found {
				ports = append(ports, port)
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// listeningSockets returns their ports, by the names that they have as open files.
func listeningSockets() map[string]int {
	const address, state, inode, listens = 1, 3, 9, "0A" // see proc_net(5)
	ports := make(map[string]int)
	for _, table := range []string{"/proc/self/net/tcp", "/proc/self/net/tcp6"} {
		text, _ := os.ReadFile(table) // IPv6 may be off
		for line := range strings.Lines(string(text)) {
			fields := strings.Fields(line)
			if len(fields) <= inode || fields[state] != listens {
				continue
			}
			_, digits, _ := strings.Cut(fields[address], ":")
			if port, err := strconv.ParseUint(digits, 16, 16); err == nil {
				ports["socket:["+fields[inode]+"]"] = int(port)
			}
		}
	}
	return ports
}
