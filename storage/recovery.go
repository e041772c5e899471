package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage/datadir"
)

// recoverer is the part of the store that deals with damage. It carries out the repair of the database, and holds the
// types for the stages around a repair, each of which has its own locks and invariants:
//   - scrub looks for damage, and damage requests a repair when some is found;
//   - pool keeps outside the database what a repair needs to find neighbors again;
//   - losses tells which commits the store has held, and lacks now;
//   - reissues knows the copies that stand for commits behind a gap in a log.
//
// Invariants:
//  1. A repair runs only inside Open, while the store's database is closed. So it takes no lock, and no field of
//     recoverer is replaced after Open.
//  2. A repair only reads the damaged database, and then moves it to "damaged". It never deletes it.
//  3. The file "repair" says "built" only when the new database is complete and durable, and the old database moves
//     only after that. So after a crash, the next start can repeat or finish the repair.
//  4. A recovered commit enters the new database through the write path, after its signature was checked.
type recoverer struct {
	dir     *directory
	log     *slog.Logger
	damage  *damageLog                    // of the store's database
	rebuild func() (*repairResult, error) // fills "pebble.new" from the damaged database

	repaired *repairResult // of the repair by Open, or nil
	pool     *membersCopy
	scrub    *scrubber
	losses   *Losses
	reissues *reissues
	merging  sync.Mutex // held by MergeBackup, which needs "pebble.sort" for itself
}

// start is the last step of Open. It refreshes the backup copy of the member list in the file "pool", and starts the
// daily check of all stored data. From now on, any damage that is found schedules a repair for the next Open.
func (rc *recoverer) start() {
	rc.pool.save()
	rc.damage.opened()
	rc.scrub.start()
}

// finishRepair does what the file "repair" asks for, before the database opens; without that file it does nothing. If a
// new database was already built when the last process ended, it only puts that database in place. Otherwise it runs
// the whole repair. If the file itself is damaged, the folders on the disk tell which case applies.
func (rc *recoverer) finishRepair() error {
	b, err := datadir.ReadFile(rc.dir.fs, filepath.Join(rc.dir.path, repairName))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil && !isDamage(err) {
		return err
	}
	r, whole := parseRepair(b)
	if !whole && rc.onlyNewDatabase() {
		if r.folder, err = rc.dir.nextDamagedFolder(); err != nil {
			return err
		}
		r.phase = repairBuilt
	}
	if r.phase == repairBuilt {
		return rc.swap(r.folder, r.reason, nil)
	}
	return rc.repairDatabase(r.reason)
}

// onlyNewDatabase reports whether "pebble.new" exists and "pebble" does not. A repair was then interrupted between
// moving the old database away and putting the new one in its place, and must not start over.
func (rc *recoverer) onlyNewDatabase() bool {
	_, oldErr := rc.dir.fs.Stat(filepath.Join(rc.dir.path, databaseName))
	_, newErr := rc.dir.fs.Stat(filepath.Join(rc.dir.path, builtName))
	return errors.Is(oldErr, os.ErrNotExist) && newErr == nil
}

// repairDatabase builds a new database from the readable entries of the damaged one, which must be closed, and puts it
// in the old one's place. reason describes the damage, for the log and the report. Each phase is first noted in the
// file "repair", so that the next start goes on after a crash. A read-only store returns ErrDiskFull.
func (rc *recoverer) repairDatabase(reason string) error {
	if rc.dir.readOnly {
		return rc.dir.needsSpace("the repair of the damaged database")
	}
	rc.log.Error("the database is damaged; repairing it", "why", reason)
	folder, err := rc.dir.nextDamagedFolder()
	if err != nil {
		return err
	}
	if err := rc.dir.writeRepair(repair{phase: repairWanted, folder: folder, reason: reason}); err != nil {
		return err
	}
	for _, name := range []string{sortName, builtName} {
		if err := rc.dir.fs.RemoveAll(filepath.Join(rc.dir.path, name)); err != nil {
			return fmt.Errorf("remove unfinished repair: %w", err)
		}
	}
	found, err := rc.rebuild()
	if err != nil {
		return fmt.Errorf("repair database: %w", err)
	}
	if err := rc.dir.writeRepair(repair{phase: repairBuilt, folder: folder, reason: reason}); err != nil {
		return err
	}
	for _, what := range found.damaged[:min(len(found.damaged), 20)] {
		rc.log.Error("damaged", "what", what)
	}
	found.kept = filepath.Join(rc.dir.path, damagedName, folder)
	rc.log.Error("the database was repaired", "kept", found.kept,
		"damages", len(found.damaged), "commits", found.recovered, "detached", found.detached, "invalid", found.refused)
	rc.repaired = found
	rc.damage.reset()
	return rc.swap(folder, reason, found)
}

// swap ends a repair. It moves the old database to "damaged/<folder>", renames "pebble.new" to "pebble", and finally
// removes the file "repair". It skips completed steps, so it can be repeated after a crash. It also writes the reason
// for the repair and its findings to a report beside the old database. The findings are nil when resuming after a
// crash, and then no report is written.
func (rc *recoverer) swap(folder, reason string, found *repairResult) error {
	dir := rc.dir.path
	damaged := filepath.Join(dir, damagedName, folder)
	target, built := filepath.Join(dir, databaseName), filepath.Join(dir, builtName)
	if err := datadir.MakeDir(rc.dir.fs, damaged); err != nil {
		return err
	}
	if _, err := rc.dir.fs.Stat(built); err == nil { // otherwise an earlier start has moved it already
		if found != nil {
			text := reason + "\n" + strings.Join(found.damaged, "\n") + "\n"
			if err := datadir.WriteFile(rc.dir.fs, damaged, reportName, []byte(text)); err != nil {
				return err
			}
		}
		if _, err := rc.dir.fs.Stat(target); err == nil {
			kept := filepath.Join(damaged, databaseName)
			for n := 2; ; n++ { // never replaces an older one
				if _, err := rc.dir.fs.Stat(kept); err != nil {
					break
				}
				kept = filepath.Join(damaged, fmt.Sprintf("%s-%d", databaseName, n))
			}
			if err := rc.dir.fs.Rename(target, kept); err != nil {
				return fmt.Errorf("move damaged database: %w", err)
			}
			if err := errors.Join(datadir.SyncDir(rc.dir.fs, damaged), datadir.SyncDir(rc.dir.fs, dir)); err != nil {
				return err
			}
		}
		if err := rc.dir.fs.Rename(built, target); err != nil {
			return fmt.Errorf("rename repaired database: %w", err)
		}
		if err := datadir.SyncDir(rc.dir.fs, dir); err != nil {
			return err
		}
	}
	if err := rc.dir.fs.RemoveAll(filepath.Join(dir, sortName)); err != nil {
		return fmt.Errorf("remove files of a repair: %w", err)
	}
	if err := rc.dir.fs.Remove(filepath.Join(dir, repairName)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove repair file: %w", err)
	}
	return datadir.SyncDir(rc.dir.fs, dir)
}
