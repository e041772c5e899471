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

// repair is the content of the file: header, phase, folder, reason; a line each.
type repair struct{ phase, folder, reason string }

func (r repair) encode() []byte {
	return fmt.Appendf(nil, "%s\n%s\n%s\n%.*q\n", repairHeader, r.phase, r.folder, maxReason, r.reason)
}

// parseRepair reads the file. It treats a damaged file as a request for a repair.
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

func (d *directory) writeRepair(r repair) error {
	return datadir.WriteFile(d.fs, d.path, repairName, r.encode())
}

// nextDamagedFolder returns the name of the next folder in damaged.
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

// isDamage reports whether an error means damaged or missing files. A full disk and
// missing permissions are no damage.
func isDamage(err error) bool {
	return errors.Is(err, ErrCorrupt) || errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.EIO) || errors.Is(err, recovery.ErrNoManifest)
}

// isContentError reports whether an error of Pebble's Open is about the content of files.
func isContentError(err error) bool { return !errors.Is(err, ErrClosed) && engine.IsContentError(err) }

// repairFormat moves a damaged file "format" away if the directory has a valid key. Open
// then writes the file again.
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
