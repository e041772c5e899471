package runtime

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// spareModules is how many modules keep their machine code without a deployment.
const spareModules = 4

var errDiskFull = errors.New("the node's disk is nearly full")

func workRoot(dataDir string) string { return filepath.Join(dataDir, "runtime", "work") }

func (r *Runtime) workRoot() string { return workRoot(r.cfg.DataDir) }

func (r *Runtime) codeCache(artifact blob.ID) string {
	return filepath.Join(r.cfg.CacheDir, "code", string(artifact))
}

// inFolder gives do an empty folder, and removes it afterwards.
func (r *Runtime) inFolder(do func(dir string) error) error {
	if r.cfg.Store.DiskFull() {
		return errDiskFull
	}
	if err := os.MkdirAll(r.workRoot(), 0o700); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(r.workRoot(), "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return do(dir)
}

const recordType = "deployment"

// RecordPrefix begins the paths of the commits after which Pins may have another result.
const RecordPrefix = ".erwik/records/" + recordType + "/"

// Pins returns the blobs of all current and previous versions.
func (r *Runtime) Pins() ([]blob.Pin, error) { return pinsOf(r.table) }

// ReadPins is Pins for a node that does not run.
func ReadPins(store *storage.Store) ([]blob.Pin, error) {
	table := record.Open[deployment](store, recordType)
	defer table.Close()
	return pinsOf(table)
}

func pinsOf(table *record.Table[deployment]) (pins []blob.Pin, err error) {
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

// evictCode removes machine code that no version needs.
func (r *Runtime) evictCode() error {
	pins, err := r.Pins()
	if err != nil {
		return err
	}
	pinned := api.Map(pins, func(pin blob.Pin) blob.ID { return pin.ID })
	entries, _ := os.ReadDir(r.codeCache("")) // it appears with the first module
	var spare []fs.FileInfo
	for _, entry := range entries {
		id := blob.ID(entry.Name())
		if info, err := entry.Info(); err == nil && id.Valid() && !slices.Contains(pinned, id) {
			spare = append(spare, info)
		}
	}
	slices.SortFunc(spare, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range spare[min(len(spare), spareModules):] {
		if time.Since(info.ModTime()) > slowStartTime { // otherwise it may be on trial
			err = errors.Join(err, os.RemoveAll(r.codeCache(blob.ID(info.Name()))))
		}
	}
	return err
}
