package runtime

import (
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/build"
)

// diskEvery is how often a host looks at its disk.
const diskEvery = time.Second

// offer describes this node as a host.
func (r *Runtime) offer() hostFact {
	return hostFact{Offer: r.cfg.Offer, Platform: build.Platform, DiskFull: r.cfg.Store.DiskFull()}
}

// followDisk shares the offer again whenever the disk fills up or has space again, until Close.
func (r *Runtime) followDisk(shared hostFact) {
	for sleep(r.ctx, diskEvery) {
		now := r.offer()
		if now.DiskFull == shared.DiskFull {
			continue
		}
		if err := r.share("", now); err != nil {
			r.cfg.Logger.Error("share the state of the disk", "err", err)
			continue
		}
		shared = now
	}
}
