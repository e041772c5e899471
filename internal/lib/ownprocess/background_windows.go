package ownprocess

import (
	"os/exec"
	"syscall"
)

const belowNormalPriorityClass = 0x4000

// StartInBackground starts cmd at a low priority.
func StartInBackground(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: belowNormalPriorityClass}
	return cmd.Start()
}
