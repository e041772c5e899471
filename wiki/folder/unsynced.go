package folder

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// This file says what would be lost with the folder's disk.

// toGoWithout ends each advice.
const toGoWithout = "To go without them, restart without --folder"

// OnlyHere lists the files whose present content is not in the wiki. It looks at the disk, since a change may not have
// been noticed yet. Hidden files and those that editors make do not count. wait is the advice for files that need only time.
func (f *Folder) OnlyHere(ctx context.Context, wait string) ([]api.OnlyHere, error) {
	status := f.Status()
	if why, passes := whyNotSynced(status); why != "" {
		line := api.OnlyHere{Kind: api.OnlyHereFolder, Text: f.cfg.Dir + " is not synced: " + why, Do: wait, Passes: passes}
		if !passes {
			line.Do = "see  erwik doctor --data DIR  about its files. " + toGoWithout
		}
		return []api.OnlyHere{line}, nil
	}
	waiting, leftOut, err := f.findUnsynced(ctx, status.Unfit)
	var lines []api.OnlyHere
	if len(waiting) > 0 {
		lines = append(lines, api.OnlyHere{
			Kind: api.OnlyHereFolder, Count: uint64(len(waiting)), Names: api.SomeNames(waiting),
			Text: "still changing, or not in the wiki yet, in " + f.cfg.Dir + ": " + words.List(waiting), Do: wait, Passes: true,
		})
	}
	if names := slices.Sorted(maps.Keys(leftOut)); len(names) > 0 {
		lines = append(lines, api.OnlyHere{
			Kind: api.OnlyHereFolder, Count: uint64(len(names)), Names: api.SomeNames(names),
			Text: fmt.Sprintf("left out of the wiki, in %s: %s (%s: %s)", f.cfg.Dir, words.List(names), names[0], leftOut[names[0]]),
			Do:   "change them as  erwik doctor --data DIR  advises, or move them to another machine. " + toGoWithout,
		})
	}
	return lines, err
}

// whyNotSynced returns why no file of a folder is compared, or "".
func whyNotSynced(s Status) (why string, passes bool) {
	switch {
	case s.Postponed:
		return "this node has yet to catch up with the others", true
	case s.Held != "":
		return s.HeldWhy, false
	case s.Missing:
		return "it is not there", false
	}
	return "", false
}

// findUnsynced returns the files that wait, in order, and those that are left out, with their reasons. unfit has the
// reasons that the sync has noted.
func (f *Folder) findUnsynced(ctx context.Context, unfit map[string]string) (waiting []string, leftOut map[string]string, err error) {
	root, err := os.OpenRoot(f.cfg.Dir)
	if err != nil {
		return nil, map[string]string{".": err.Error()}, nil
	}
	defer root.Close()
	known, leftOut := f.baselines.byFile(), map[string]string{}
	err = fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		isIgnored := file != "." && ignored(file)
		switch {
		case isIgnored && d.IsDir():
			return fs.SkipDir
		case isIgnored:
		case err != nil:
			leftOut[file] = err.Error()
		case d.Type().IsRegular() && !isSynced(known[file], d) && !f.isOwnCopy(file, d):
			git, _ := f.names.path(file) // a name that the wiki refuses is noted as the file's
			if why := cmp.Or(unfit[known[file].git], unfit[git], unfit[file], unfit[fmt.Sprintf("%q", file)]); why != "" {
				leftOut[file] = why
			} else {
				waiting = append(waiting, file)
			}
		}
		return ctx.Err()
	})
	return waiting, leftOut, err
}

// isOwnCopy reports whether a file is a conflicted copy that nobody has touched.
func (f *Folder) isOwnCopy(file string, d fs.DirEntry) bool {
	info, err := d.Info()
	return err == nil && f.copies.isUntouched(file, info.Size(), info.ModTime().UnixNano())
}

// isSynced reports whether a file is as it was when it last equalled its page, and has rested since its last change.
func isSynced(n filed, d fs.DirEntry) bool {
	info, err := d.Info()
	if err != nil || n.baseline == nil || !n.known() || info.Size() != n.Size || info.ModTime().UnixNano() != n.Time {
		return false
	}
	rest := restTime
	if info.Size() > growingFrom {
		rest = largeQuiet
	}
	return time.Since(info.ModTime()).Abs() >= rest
}
