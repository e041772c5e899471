package node

import "github.com/erwik/erwik/storage/datadir"

// noteAddress tells commands that know only the data directory where the node is. The node also serves without that.
func (n *Node) noteAddress() error {
	if err := datadir.WriteAddresses(n.cfg.Data, n.cfg.Advertise, n.Addr()); err != nil {
		n.log.Warn("cannot write the address file", "err", err)
	}
	return nil
}
