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

// errDiskFull means that the rest of the disk is reserved for the wiki.
var errDiskFull = errors.New("the node's disk is nearly full")

// scratchSpace has the runtime's files that can be made again. Its methods are safe for concurrent use.
type scratchSpace struct {
	DataDir  string
	CacheDir string // nodes of one operator may share it
	DiskFull func() bool
}

// workRoot returns the folder of all temporary folders in a data directory.
func workRoot(dataDir string) string { return filepath.Join(dataDir, "runtime", "work") }

// Clear removes the temporary folders of earlier runs.
func (s scratchSpace) Clear() error { return os.RemoveAll(workRoot(s.DataDir)) }

// BuildCache returns the folder in which builds keep what later ones can use.
func (s scratchSpace) BuildCache() string { return filepath.Join(s.CacheDir, "build") }

// codeCache returns the folder for the machine code of a WebAssembly module.
func (s scratchSpace) codeCache(artifact blob.ID) string {
	return filepath.Join(s.CacheDir, "code", string(artifact))
}

// inFolder gives do an empty folder, and removes it afterwards.
func (s scratchSpace) inFolder(do func(dir string) error) error {
	if s.DiskFull() {
		return errDiskFull
	}
	if err := os.MkdirAll(workRoot(s.DataDir), 0o700); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(workRoot(s.DataDir), "")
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
	return r.scratch.EvictCode(pinned, slowStartTime) // a younger module may be on trial
}

// EvictCode removes the machine code of modules that are not pinned, except the newest few and those that are
// not older than minAge.
func (s scratchSpace) EvictCode(pinned []blob.ID, minAge time.Duration) (err error) {
	entries, _ := os.ReadDir(s.codeCache("")) // it appears with the first module
	var spare []fs.FileInfo
	for _, entry := range entries {
		id := blob.ID(entry.Name())
		if info, err := entry.Info(); err == nil && id.Valid() && !slices.Contains(pinned, id) {
			spare = append(spare, info)
		}
	}
	slices.SortFunc(spare, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range spare[min(len(spare), spareModules):] {
		if time.Since(info.ModTime()) > minAge {
			err = errors.Join(err, os.RemoveAll(s.codeCache(blob.ID(info.Name()))))
		}
	}
	return err
}
