package gitmain

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename/match"
)

// renameFinder finds the renames in the commits of one push.
//
// Leaders of different releases may each save a part of a push, and know what is saved by commit and path. So
// a rename only orders and links two edits. It never adds or drops one.
type renameFinder struct {
	change  *gitrepo.Change
	matcher match.Matcher
	kept    map[string]bool // the passing pages that are saved
}

// matchFile describes a blob to the matcher.
func matchFile(c *gitrepo.Change, path string, blob storage.Hash, mayBeEdited bool) match.File {
	f := match.File{Path: path, Sum: string(blob[:])}
	if mayBeEdited {
		f.Text = func() ([]byte, error) { return c.Content(blob) }
	}
	return f
}

// withRenames finds pages whose text went to a new page in the same commit. Their deletions then follow the new
// pages directly, so the old addresses lead there.
func (f *renameFinder) withRenames(commit []edit) (sorted []edit, err error) {
	var gone, created []match.File
	for _, e := range commit {
		if e.blob.IsZero() && !e.before.IsZero() {
			gone = append(gone, matchFile(f.change, e.path, e.before, !e.passing))
		} else if e.before.IsZero() && !e.blob.IsZero() {
			created = append(created, matchFile(f.change, e.path, e.blob, true))
		}
	}
	f.keepPassing(gone, created)
	origins, err := f.matcher.Pair(gone, created)
	sorted = linkRenames(commit, origins)
	for i, e := range sorted {
		sorted[i].tied = e.from == "" && !e.blob.IsZero() && f.matcher.HadCandidate(e.path)
	}
	return sorted, err
}

// withFileRenames finds the files that a push has deleted, and created with the same content under another name. Without
// a rename, their old revisions would stay under the old name, and its rule. old is the tree before the push.
func withFileRenames(c *gitrepo.Change, old storage.Hash, edits []edit) ([]edit, error) {
	var gone, created []match.File
	for _, e := range edits {
		file, isFile := page.FileOfPath(e.path)
		if !isFile || e.keepOthers {
			continue
		}
		before, err := c.BlobAt(old, file.Disk())
		if err != nil {
			return nil, err
		}
		if e.blob.IsZero() && !before.IsZero() {
			gone = append(gone, matchFile(c, e.path, before, false))
		} else if before.IsZero() && !e.blob.IsZero() {
			created = append(created, matchFile(c, e.path, e.blob, false))
		}
	}
	origins, err := new(match.Matcher).Pair(gone, created)
	return linkRenames(edits, origins), err
}

// linkRenames gives edits the old paths that origins has for their new ones, and puts each such deletion after its edit.
func linkRenames(edits []edit, origins map[string]string) (sorted []edit) {
	deletions := make(map[string]edit)
	for _, e := range edits {
		deletions[e.path] = e
	}
	moved := make(map[string]bool)
	for _, from := range origins {
		moved[from] = true
	}
	for _, e := range edits {
		e.from = origins[e.path]
		if e.from != "" {
			sorted = append(sorted, e, deletions[e.from])
		} else if !moved[e.path] {
			sorted = append(sorted, e)
		}
	}
	return sorted
}

// keepPassing keeps the last deleted page of each text that a new page has. This decides which edits a push has, so the
// rule is frozen, and does not ask the matcher.
func (f *renameFinder) keepPassing(gone, created []match.File) {
	last := make(map[string]string)
	for _, old := range gone {
		last[old.Sum] = old.Path
	}
	for _, page := range created {
		f.kept[last[page.Sum]] = true
	}
}

// dropPassing removes the edits of the other passing pages, and the links to them.
func (f *renameFinder) dropPassing(all []edit) []edit {
	isDropped := func(e edit) bool { return e.passing && !f.kept[e.path] }
	for i := range all {
		if all[i].from != "" && isDropped(all[i+1]) { // its deletion
			all[i].from = ""
		}
	}
	return slices.DeleteFunc(all, isDropped)
}

// reportUnpaired tells the pusher of new pages that look renamed, but get no history.
func reportUnpaired(edits []edit, report func(string)) {
	const maxNamed = 10
	count := 0
	for _, e := range edits {
		if !e.tied || e.passing {
			continue
		}
		count++
		if count <= maxNamed {
			report("Note: " + shownName(e.path) + " starts without a history: pages of like text leave it unclear which was renamed.")
		}
	}
	if count > maxNamed {
		report(fmt.Sprintf("Note: that holds for %d pages in all.", count))
	}
	if count > 0 {
		report("The histories stay under the old names. To take them along, rename one such page in each commit.")
	}
}
