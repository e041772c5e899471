package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/engine"
	"github.com/erwik/erwik/storage/recovery"
)

// The file "repair" holds the phase of a repair, so the next start continues after a crash.
//
//   - wanted: the store builds a new database in "pebble.new".
//   - built: the new database is complete. The store moves the old one to
//     damaged/<number>, puts the new one in its place, and removes the file.
const (
	repairName   = "repair"
	repairHeader = "erwik repair 1"
	repairWanted = "wanted"
	repairBuilt  = "built"
	damagedName  = "damaged"
	reportName   = "report.txt"
	maxReason    = 400 // characters; quoted, they take at most 4000 bytes of the file
)

// repair is the content of the file "repair", by which a repair outlasts a crash: the phase that it has reached, the
// folder below "damaged" for the old database, and a description of the damage.
type repair struct{ phase, folder, reason string }

// encode returns the four lines of the file "repair": header, phase, folder and reason. The reason is cut to maxReason
// characters, and quoted so that it takes one line.
func (r repair) encode() []byte {
	return fmt.Appendf(nil, "%s\n%s\n%s\n%.*q\n", repairHeader, r.phase, r.folder, maxReason, r.reason)
}

// parseRepair decodes b, the content of the file "repair". If b is malformed, whole is false and r requests a repair
// from the beginning, because the mere existence of the file shows that damage was found.
func parseRepair(b []byte) (r repair, whole bool) {
	damaged := repair{phase: repairWanted, reason: "damaged repair file"}
	lines := strings.Split(string(b), "\n")
	if len(lines) != 5 || lines[0] != repairHeader || lines[1] != repairWanted && lines[1] != repairBuilt {
		return damaged, false
	}
	if _, err := strconv.ParseUint(lines[2], 10, 31); err != nil && lines[1] == repairBuilt {
		return damaged, false
	}
	reason, err := strconv.Unquote(lines[3])
	if err != nil {
		reason = lines[3]
	}
	return repair{lines[1], lines[2], reason}, true
}

// writeRepair durably replaces the file "repair" with r. The next Open starts or continues the repair that r describes.
func (d *directory) writeRepair(r repair) error {
	return datadir.WriteFile(d.fs, d.path, repairName, r.encode())
}

// nextDamagedFolder returns an unused name for a folder below "damaged": the highest number there plus one, such as
// "0003". So a repair never overwrites what an earlier one has kept. It does not create the folder.
func (d *directory) nextDamagedFolder() (string, error) {
	dir := filepath.Join(d.path, damagedName)
	names, err := d.fs.List(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", fmt.Errorf("list %s: %w", dir, err)
	}
	last := uint64(0)
	for _, name := range names {
		if n, err := strconv.ParseUint(name, 10, 31); err == nil {
			last = max(last, n)
		}
	}
	return fmt.Sprintf("%04d", last+1), nil
}

// isDamage reports whether err means that files are corrupt, unreadable or missing, so that a repair can help. A full
// disk and missing permissions are no damage.
func isDamage(err error) bool {
	return errors.Is(err, ErrCorrupt) || errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.EIO) || errors.Is(err, recovery.ErrNoManifest)
}

// isContentError reports whether err, an error from opening Pebble, is about the content of the database's files rather
// than about access to them. The caller turns such an error into ErrCorrupt, which leads to a repair.
func isContentError(err error) bool { return !errors.Is(err, ErrClosed) && engine.IsContentError(err) }

// repairFormat moves a damaged file "format" to a new folder below "damaged", so that Open can write the file again. It
// refuses unless the directory has a valid node key, which shows that it really is a data directory.
func (d *directory) repairFormat() error {
	if _, err := datadir.LoadKey(d.fs, d.path, false, nil); err != nil {
		return err
	}
	folder, err := d.nextDamagedFolder()
	if err != nil {
		return err
	}
	damaged := filepath.Join(d.path, damagedName, folder)
	if err := datadir.MakeDir(d.fs, damaged); err != nil {
		return err
	}
	d.log.Error("format file damaged", "kept", damaged)
	if err := d.fs.Rename(filepath.Join(d.path, datadir.FormatName), filepath.Join(damaged, datadir.FormatName)); err != nil {
		return fmt.Errorf("move damaged format file: %w", err)
	}
	return errors.Join(datadir.SyncDir(d.fs, damaged), datadir.SyncDir(d.fs, d.path))
}
