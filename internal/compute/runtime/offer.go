package runtime

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/build"
)

// diskEvery is how often a host looks at its disk.
const diskEvery = time.Second

// offer describes this node as a host.
func (r *Runtime) offer() hostFact {
	return hostFact{Offer: r.cfg.Offer, Platform: build.Platform, DiskFull: r.cfg.Store.DiskFull()}
}

// shareOffer tells the mesh if the offer has changed: the disk may have filled up, or have space again.
func (r *Runtime) shareOffer(context.Context) error {
	return r.facts.Put("", hostEntry{host: new(r.offer())})
}
