package node

import (
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/commons/toll"
	"github.com/erwik/erwik/internal/compute/runtime"
	"github.com/erwik/erwik/internal/operate/clock"
	"github.com/erwik/erwik/internal/operate/erase"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/internal/team/access/directory"
	"github.com/erwik/erwik/internal/team/together"
)

// supported lists the capabilities of this binary. A name is never removed.
func supported() []string {
	return []string{
		"records", directory.Capability, runtimeCapability, toll.Capability, kvCapability, clock.Capability,
		directory.EpochCapability, directory.LoginsCapability, runtime.Capability, vouchersCapability, quorum.QuietCapability,
		runtime.MountsCapability, erase.Capability, together.Capability, cluster.PipelineCapability,
	}
}

func (n *Node) openCapabilities() (err error) {
	if n.capabilities, err = capability.Open(n.store, uniqueNames{n.member}, n.log); err == nil {
		n.onClose(n.capabilities.Close)
	}
	return err
}

// vouchersCapability says that a node can copy the history of a wiki that was restored under a new key. It is never
// activated, because older nodes misread nothing.
const vouchersCapability = "vouchers"
