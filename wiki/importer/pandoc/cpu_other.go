//go:build !linux && !windows

package pandoc

import (
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// cpuTime returns how long a running process has computed. On macOS, the call behind ps would need cgo.
func cpuTime(pid int) (time.Duration, error) {
	output, err := exec.Command("/bin/ps", "-o", "time=", "-p", strconv.Itoa(pid)).Output()
	if err != nil {
		return 0, err
	}
	minutes, seconds, _ := strings.Cut(strings.TrimSpace(string(output)), ":")
	return time.ParseDuration(minutes + "m" + seconds + "s")
}
