package volume

import (
	"os"

	"golang.org/x/sys/unix"
)

// LackedByRoot names the capabilities that this process needs to keep the files of other users, if it runs as root
// and lacks them, as under a unit of systemd that bounds them.
func LackedByRoot() (names []string) {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	if err != nil || os.Geteuid() != 0 {
		return nil
	}
	for _, needed := range []struct {
		name string
		bit  int
	}{{"CAP_CHOWN", unix.CAP_CHOWN}, {"CAP_DAC_OVERRIDE", unix.CAP_DAC_OVERRIDE}, {"CAP_FOWNER", unix.CAP_FOWNER}} {
		if sets[0].Effective&(1<<needed.bit) == 0 {
			names = append(names, needed.name)
		}
	}
	return names
}
