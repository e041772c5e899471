package cluster

import (
	"github.com/erwik/erwik/cluster/mesh"
)

// updateVouched tells the core which logs the store takes on the word of a voucher. The caller holds membersMu.
func (n *Node) updateVouched() {
	vouched, err := n.cfg.Store.Vouched()
	if err != nil {
		if n.ctx.Err() == nil {
			n.log.Error("read the vouchers", "err", err)
		}
		return
	}
	n.do(func(c *mesh.Core, now mesh.Time) { c.SetVouched(now, vouched.Nodes, vouched.Incomplete) })
}
