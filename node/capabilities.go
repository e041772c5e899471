package node

import (
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/operate/clock"
	"github.com/erwik/erwik/operate/leave"
	"github.com/erwik/erwik/operate/uploadlimit"
	"github.com/erwik/erwik/storage"
)

// supported lists the capabilities of this binary. A name is never removed.
func supported() []string {
	return []string{
		"records", capability.Access, runtimeCapability, capability.Sharing, kvCapability, clock.Capability,
		directory.EpochCapability, capability.Logins, capability.Apps, vouchersCapability, quorum.QuietCapability,
		capability.Mounts, capability.Erase, capability.Together, cluster.PipelineCapability, capability.EraseChoices,
		capability.Volumes,
		capability.H2C,
		quorum.WideVotesCapability,
		capability.LargeFiles,
		capability.Layouts,
		leave.Capability,
		storage.MarkedBansCapability,
		capability.ExternalUsers,
	}
}

func (n *Node) openCapabilities() (err error) {
	if n.capabilities, err = capability.Open(n.store, uniqueNames{n.member}, n.log); err == nil {
		n.onClose(func() error { return excuseFullDisk(n.log, n.capabilities.Close()) })
	}
	return err
}

func (n *Node) openUploadLimit() error {
	n.uploadLimit = uploadlimit.Open(uploadlimit.Config{Store: n.store, Capabilities: n.capabilities, Max: n.cfg.MaxFile, Logger: n.log})
	n.onClose(n.uploadLimit.Close)
	return nil
}

// vouchersCapability says that a node can copy the history of a wiki that was restored under a new key. It is never
// activated, because older nodes misread nothing.
const vouchersCapability = "vouchers"

// warnOfActivations lets the responses of some routes say if their request has ended rollbacks.
func warnOfActivations(routes []route.Route) []route.Route {
	for i, r := range routes {
		routes[i].Handler.Serve = func(c route.Call) error {
			c.R = c.R.WithContext(capability.WithWarning(c.Context(), func(warning string) { c.Warn(warning) }))
			return r.Handler.Serve(c)
		}
	}
	return routes
}
