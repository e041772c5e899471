package node

import (
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/operate/uploadlimit"
)

func (n *Node) openCapabilities() error {
	n.capabilities = capability.Open(n.store, n.member, n.log)
	n.onClose(n.capabilities.Close)
	n.uploadLimit = &uploadlimit.Limit{Switches: n.capabilities, Max: n.cfg.MaxFile}
	return nil
}
