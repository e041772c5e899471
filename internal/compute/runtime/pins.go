package runtime

import (
	"errors"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/storage"
)

const recordType = "deployment"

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

// tidy removes old leftovers, and machine code that no version needs.
func (r *Runtime) tidy() error {
	expiry := volume.ExpireLeftovers(r.cfg.DataDir, r.cfg.Store.DiskFull())
	pins, err := r.Pins()
	if err != nil {
		return err
	}
	pinned := api.Map(pins, func(pin blob.Pin) blob.ID { return pin.ID })
	return errors.Join(expiry, r.scratch.EvictCode(pinned, slowStartTime)) // a younger module may be on trial
}
