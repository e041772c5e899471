package runtime

import (
	"context"
	"errors"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

const recordType = "deployment"

// undeployedImageTime is how long the image of a version that was never deployed stays. The next build uses its layers.
const undeployedImageTime = time.Hour

// RecordPrefix begins the paths of the commits after which Pins may have another result.
const RecordPrefix = ".erwik/records/" + recordType + "/"

// Pins returns the blobs of all current and previous versions.
func (r *Runtime) Pins() ([]blob.Pin, error) { return pinsOf(r.table) }

// ReadPins is Pins for a node that does not run.
func ReadPins(store *storage.Store) ([]blob.Pin, error) {
	table := openDeployments(store)
	defer table.Close()
	return pinsOf(table)
}

func pinsOf(table deploymentTable) (pins []blob.Pin, err error) {
	records, err := table.All() // also those that only a newer release can run
	for _, r := range records {
		for _, v := range r.Value.versions() {
			pin := blob.Pin{
				Kind: "service version", Name: r.Key + " " + v.ID, AnyPath: true,
				Remedy: "deploy its source again with  erwik run,  or remove it with  erwik stop SERVICE",
			}
			if v != r.Value.Current {
				pin.Spare, pin.Remedy = true, "no rollback can reach it, and the next deployment replaces it"
			}
			for _, pin.ID = range v.blobs() {
				pins = append(pins, pin)
			}
		}
	}
	return pins, err
}

// tidy removes old leftovers, and the machine code and images that no version needs.
func (r *Runtime) tidy() error {
	expiry := volume.ExpireLeftovers(r.cfg.DataDir, r.cfg.Store.DiskFull())
	pins, err := r.Pins()
	if err != nil {
		return err
	}
	pinned := api.Map(pins, func(pin blob.Pin) blob.ID { return pin.ID })
	return errors.Join(expiry, r.dropImages(r.ctx), r.scratch.EvictCode(pinned, slowStartTime)) // a younger module may be on trial
}

// dropImages removes the images of builds that no current or previous version has. A start would load them again.
func (r *Runtime) dropImages(ctx context.Context) error {
	r.dropping.Lock() // with older records than another call, this one would remove a new version's image
	defer r.dropping.Unlock()
	records, err := r.table.All()
	if err != nil {
		return err
	}
	var needed []string
	for _, record := range records {
		for _, v := range record.Value.versions() {
			needed = append(needed, v.Image)
			for _, sidecar := range v.Spec.Sidecars {
				needed = append(needed, sidecar.Image)
			}
		}
	}
	return r.containers.DropBuilt(ctx, needed, undeployedImageTime)
}
