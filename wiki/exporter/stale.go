package exporter

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/erwik/erwik/wiki/manifest"
)

// maxUnlisted ends the search for files that no export has listed.
const maxUnlisted = 1000

// Stale sorts the paths in the folder for which the export has found nothing in the wiki.
type Stale struct {
	// Gone were deleted or renamed in the wiki. Pruned are those that were removed for it, and Changed those that stay
	// because they were edited in the folder.
	Gone    []string `json:"gone,omitempty"`
	Pruned  []string `json:"pruned,omitempty"`
	Changed []string `json:"changed,omitempty"`
	// Unknown may still be in the wiki: the export is incomplete, or the node has never had them.
	Unknown []string `json:"unknown,omitempty"`
	// Unlisted are in no manifest.
	Unlisted []string `json:"unlisted,omitempty"`
}

// settleStale sorts the stale files, and prunes them if that was asked for.
func (e *export) settleStale(ctx context.Context) error {
	for _, earlier := range e.earlier.Entries {
		entry := e.entries[earlier.Path]
		if e.current[identity{entry.Kind, entry.Name}] == entry.Path {
			continue
		}
		if err := e.settle(ctx, entry); err != nil {
			return fmt.Errorf("export: stale file %q: %w", entry.Path, err)
		}
	}
	return e.findUnlisted()
}

func (e *export) settle(ctx context.Context, entry manifest.Entry) error {
	sum, err := e.folder.sumOf(entry.Path) // one that cannot be read counts as changed
	if errors.Is(err, fs.ErrNotExist) || e.folder.hasWritten(entry.Path, sum) {
		delete(e.entries, entry.Path)
		return nil
	}
	held, err := e.held(ctx, entry.Heads)
	if err != nil {
		return err
	}
	if !held || e.Incomplete != "" {
		e.Stale.Unknown = append(e.Stale.Unknown, entry.Path)
		return nil
	}
	entry.Gone = true
	e.entries[entry.Path] = entry
	switch {
	case sum == "" || sum != entry.SHA256:
		e.Stale.Changed = append(e.Stale.Changed, entry.Path)
	case !e.Prune:
		e.Stale.Gone = append(e.Stale.Gone, entry.Path)
	default:
		if err := e.folder.prune(entry.Path); err != nil {
			return err
		}
		delete(e.entries, entry.Path)
		e.Stale.Pruned = append(e.Stale.Pruned, entry.Path)
	}
	return nil
}

// findUnlisted names the visible files that somebody has added, or that a release without manifests has left. It
// removes what an interrupted export was writing.
func (e *export) findUnlisted() error {
	return fs.WalkDir(e.folder.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || file == "." { // what cannot be read, such as lost+found, is no part of the copy
			return nil
		}
		hidden := strings.HasPrefix(d.Name(), ".")
		switch {
		case len(e.Stale.Unlisted) == maxUnlisted:
			return fs.SkipAll
		case hidden && d.IsDir():
			return fs.SkipDir
		case strings.HasPrefix(d.Name(), partPrefix):
			return e.folder.Remove(file)
		case !hidden && !d.IsDir() && !e.lists(file):
			e.Stale.Unlisted = append(e.Stale.Unlisted, file)
		}
		return nil
	})
}

// lists reports whether a file has an entry. A file system may spell its path in another way.
func (e *export) lists(file string) bool {
	_, listed := e.entries[file]
	_, wasListed := e.folder.earlierAt(file)
	return listed || wasListed || e.folder.hasWrittenName(file)
}
