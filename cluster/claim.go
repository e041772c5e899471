package cluster

import "github.com/erwik/erwik/internal/room"

func (h host) OfferClaim(claim room.Claim) {
	if backups, found := h.n.cfg.Greeter.(room.Yielder); found {
		h.n.spawn(func() { backups.YieldTo(h.n.ctx, claim) })
	}
}
