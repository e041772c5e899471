//go:build !linux && !windows

package ownprocess

import (
	"os/exec"
	"syscall"
)

const niceness = 10

// StartInBackground starts cmd at a low priority, where the system permits that.
func StartInBackground(cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, cmd.Process.Pid, niceness)
	return nil
}
