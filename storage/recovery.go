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

func (rc *recoverer) start() {
	rc.pool.save()
	rc.damage.opened()
	rc.scrub.start()
}

// finishRepair continues a repair that was requested or interrupted.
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

// onlyNewDatabase reports whether a repair has moved the old database away, but has not
// put the new one in its place.
func (rc *recoverer) onlyNewDatabase() bool {
	_, oldErr := rc.dir.fs.Stat(filepath.Join(rc.dir.path, databaseName))
	_, newErr := rc.dir.fs.Stat(filepath.Join(rc.dir.path, builtName))
	return errors.Is(oldErr, os.ErrNotExist) && newErr == nil
}

// repairDatabase builds a new database from the readable entries of the old one.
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

// swap moves the old database away and the new one to its place.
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
