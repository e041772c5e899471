package carry

import (
	"slices"

	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// maxNamed bounds the missing files whose names are looked up. A small node may have a million.
const maxNamed = 10

// warnOfMissingFiles names the files that a receiver needs, and that are missing here. A small node never gets them, so
// its courier would wait for them in vain, trip after trip.
func (d *delivery) warnOfMissingFiles() {
	const advice = "Write the stick at a node that has all files"
	names, count, err := d.missingFiles()
	switch {
	case err != nil:
		d.warn("some files are missing at this node, and cannot be listed (%v). %s", err, advice)
	case count == 1:
		d.warn("%s is missing at this node, so it cannot be put on the stick. %s", names[0], advice)
	case count > 1:
		d.warn("%d files are missing at this node, so they cannot be put on the stick: %s. %s", count, words.ListOf(names, count), advice)
	}
}

// missingFiles counts the revisions that have a chunk in d.absent, and names the newest.
func (d *delivery) missingFiles() (names []string, count int, err error) {
	if len(d.absent) == 0 {
		return nil, 0, nil
	}
	isWanted := func(m storage.MissingChunk) bool { return d.absent[m.ID] }
	err = missing.Each(d.cfg.Store, func(file missing.File) (bool, error) {
		if !slices.ContainsFunc(file, isWanted) {
			return true, nil
		}
		count++
		if count > maxNamed {
			return true, nil
		}
		name, err := nameOfMissing(d.cfg.Store, file)
		names = append(names, name)
		return true, err
	})
	return names, count, err
}

func nameOfMissing(store *storage.Store, file missing.File) (string, error) {
	path, isCurrent, err := file.Lookup(store)
	switch {
	case path == "":
		return "a git push or hidden file", err
	case !isCurrent:
		return "an old revision of " + path, err
	}
	return path, err
}
