package ownprocess

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// niceness leaves a child about a tenth of a core that others want.
const niceness = 10

// StartInBackground starts cmd at a low priority, where the system permits that.
// On Linux, the child also dies with this process, and is the first to be killed
// when memory runs out.
func StartInBackground(cmd *exec.Cmd) error {
	// Each thread has its own priority. A process group names them all.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	_ = syscall.Setpriority(syscall.PRIO_PGRP, cmd.Process.Pid, niceness)
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid), []byte("1000"), 0)
	return nil
}
