package runtime

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/services/runtime/build"
)

// diskEvery is how often a host looks at its disk.
const diskEvery = time.Second

// offer describes this node as a host.
func (r *Runtime) offer() hostFact {
	return hostFact{Offer: r.cfg.Offer, Platform: build.Platform, DiskFull: r.cfg.Store.DiskFull()}
}

// shareOffer tells the mesh if the offer has changed: the disk may have filled up, or an operator has copied a volume.
func (r *Runtime) shareOffer(context.Context) error {
	r.offering.Lock()
	defer r.offering.Unlock()
	offer := r.offer()
	volumes, err := r.volumes.List()
	volumes = slices.DeleteFunc(volumes, func(name string) bool { return !validService(name) })
	offer.Volumes = volumes[:min(len(volumes), maxDeployments)]
	return errors.Join(err, r.facts.Put("", hostEntry{host: &offer}))
}
