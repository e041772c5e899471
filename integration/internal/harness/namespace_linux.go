package harness

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// insideVariable tells a test binary that MainInNamespaces has started it.
const insideVariable = "ERWIK_TEST_NAMESPACES"

// MainInNamespaces is Main for tests that make networks or mount disks. It runs the test binary again in namespaces
// of its own, where any user is root and no other network can be reached. What the tests leave there ends with them.
func MainInNamespaces(m *testing.M, parallel int) int {
	if os.Getenv(echoVariable) != "" {
		return Main(m, parallel)
	}
	if os.Getenv(insideVariable) == "" {
		return withBinary(restartInNamespaces)
	}
	if err := prepareNamespaces(); err != nil {
		return fail(fmt.Errorf("these tests need iproute2, and root or user namespaces: %w", err))
	}
	return Main(m, parallel)
}

func restartInNamespaces() int {
	// Tests that build a command can fetch no module in there.
	out, err := exec.Command("go", "list", "-buildvcs=false", "-deps", module+"/cmd/...").CombinedOutput()
	if err != nil {
		return fail(fmt.Errorf("fetch modules: %w\n%s", err, out))
	}
	cmd := restartCommand()
	addUserNamespace(cmd.SysProcAttr)
	err = cmd.Start()
	if err != nil && os.Geteuid() == 0 {
		cmd = restartCommand()
		err = cmd.Start()
	}
	if err != nil {
		return fail(fmt.Errorf("these tests need root or user namespaces: %w", err))
	}
	return ExitStatus(cmd.Wait())
}

func restartCommand() *exec.Cmd {
	cmd := exec.Command(os.Args[0], os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	// Debian keeps tc and nft off the path of ordinary users.
	cmd.Env = append(os.Environ(), insideVariable+"=1", "PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin")
	cmd.SysProcAttr = DieWithParent()
	cmd.SysProcAttr.Cloneflags = unix.CLONE_NEWNET | unix.CLONE_NEWNS
	return cmd
}

func addUserNamespace(attributes *syscall.SysProcAttr) {
	size := 1
	if os.Geteuid() == 0 {
		size = math.MaxInt32 // under sudo, the clone belongs to another user
	}
	attributes.Cloneflags |= unix.CLONE_NEWUSER
	attributes.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: size}}
	attributes.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: size}}
}

// prepareNamespaces gives `ip netns` a folder that it may write, and brings loopback up.
func prepareNamespaces() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make the mounts private: %w", err)
	}
	if err := unix.Mount("tmpfs", "/run", "tmpfs", 0, ""); err != nil {
		return fmt.Errorf("mount /run: %w", err)
	}
	// The first `ip netns add` makes that folder a mount point, which must not happen in two tests at once.
	for _, line := range []string{"link set lo up", "netns add first"} {
		out, err := exec.Command("ip", strings.Fields(line)...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("ip %s: %w: %s", line, err, out)
		}
	}
	return nil
}
