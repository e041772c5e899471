package child

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"github.com/landlock-lsm/go-landlock/landlock"
	landlocksys "github.com/landlock-lsm/go-landlock/landlock/syscall"
)

func attributes(sandbox bool) *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Setsid: true}
	if sandbox { // an endless loop keeps it from noticing the end of its input
		a.Pdeathsig = syscall.SIGKILL
	}
	return a
}

// KillGroup kills a child, and those of its descendants that have stayed in its process group.
func KillGroup(leader *os.Process) { syscall.Kill(-leader.Pid, syscall.SIGKILL) }

// Memory returns the private resident bytes of a sandbox, or of a child's commands. It is 0 on other systems.
func (p *Process) Memory() (size int64) {
	leader := p.cmd.Process.Pid
	if p.sandbox {
		return resident(leader)
	}
	for _, d := range descendants(leader) {
		size += resident(d.pid)
	}
	return size
}

// Exceeds reports whether the child uses more than some bytes. Memory counts the pages that forked workers share once
// for each. The exact figure takes a walk through all pages, so it only confirms.
func (p *Process) Exceeds(memory int64) bool {
	if p.Memory() <= memory {
		return false
	}
	if p.sandbox {
		return true
	}
	var size int64
	for _, d := range descendants(p.cmd.Process.Pid) {
		size += proportional(d.pid)
	}
	return size > memory
}

// proportional is resident with each page divided among its users, if the kernel tells that.
func proportional(pid int) int64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
	_, rest, _ := strings.Cut(string(text), "\nPss_Anon:")
	var kib int64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return resident(pid)
	}
	return kib << 10
}

func resident(pid int) int64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid)) // a process that has ended uses nothing
	var mapped, pages, shared int64
	fmt.Sscan(string(text), &mapped, &pages, &shared)
	return (pages - shared) * int64(os.Getpagesize())
}

// LimitData bounds the memory that this process can map.
func LimitData(size int64) error { return limit(syscall.RLIMIT_DATA, size) }

// LimitFiles bounds the size of each file that this process and its descendants write.
func LimitFiles(size int64) error { return limit(syscall.RLIMIT_FSIZE, size) }

func limit(resource int, size int64) error {
	var old syscall.Rlimit
	if err := syscall.Getrlimit(resource, &old); err != nil {
		return err
	}
	value := min(uint64(size), old.Max)
	return syscall.Setrlimit(resource, &syscall.Rlimit{Cur: value, Max: value})
}

// CanConfine reports whether the kernel enforces a [Confinement] of files. That of ports needs Linux 6.7.
func CanConfine() bool {
	version, err := landlocksys.LandlockGetABIVersion()
	return err == nil && version >= 2 // with version 1, BestEffort would answer WithRefer by enforcing nothing
}

// Apply confines this process and its descendants. Missing paths are ignored.
func (c *Confinement) Apply() error {
	if !CanConfine() {
		return errors.New("builds need Landlock, in Linux 5.19 or later")
	}
	rules := []landlock.Rule{landlock.RWFiles(os.DevNull), landlock.RWDirs(c.Write...).WithRefer()}
	for _, path := range c.Read {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			rules = append(rules, landlock.RODirs(path))
		} else if err == nil {
			rules = append(rules, landlock.ROFiles(path))
		}
	}
	for _, port := range c.Ports {
		rules = append(rules, landlock.ConnectTCP(port))
	}
	return landlock.V6.BestEffort().Restrict(rules...)
}
