package subtree

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

const (
	// sampledPages is how many pages of a folder are searched for its deletion.
	sampledPages = 100
	// maxPause between two commits of one deletion tells it from an earlier one of the same folder.
	maxPause = time.Minute
	// maxEmptying is how long a file manager may take to delete a folder.
	maxEmptying = time.Hour
)

// DeletedBy returns the folder at or above a name to whose deletion a commit belongs, or "".
// Of nested folders that are called alike it takes the outer one, which includes the other.
func DeletedBy(c *storage.Commit, name page.Name) (folder page.Name) {
	if c == nil || c.Kind != storage.KindDelete || !editkind.DeletesFolder(c) {
		return ""
	}
	for ; name != ""; name = page.Name(name.Folder()) {
		if c.Message == summaryOf(name) {
			folder = name
		}
	}
	return folder
}

// LastDeletion returns a commit of the newest deletion of the folder, or of one above it, and the name of the deleted folder.
// The commit is nil if there is none.
func (f Folder) LastDeletion() (*storage.Commit, page.Name, error) {
	own, err := f.Store.Heads(f.Name.Path())
	if err != nil {
		return nil, "", err
	}
	below, err := f.Store.Paths(string(f.Name)+"/", "", sampledPages)
	if err != nil || len(below)+len(own) == 0 {
		return nil, "", err
	}
	removed, err := f.Wiki.Readers.Folders().Deleted(string(f.Name))
	if err != nil {
		return nil, "", err
	}
	var last storage.Revision
	var lastFolder page.Name
	for _, p := range append(below, storage.PathHeads{Heads: own}) {
		if len(p.Heads) == 0 || isLive(p.Heads) {
			continue
		}
		r, err := f.Store.Revision(p.Heads[0].Hash)
		if err != nil {
			return nil, "", err
		}
		folder := DeletedBy(r.Commit, f.Name)
		if folder == "" && p.Path != "" && empties(r.Commit, removed[string(f.Name)]) {
			folder = f.Name
		}
		if r.Arrival > last.Arrival && folder != "" {
			last, lastFolder = r, folder
		}
	}
	return last.Commit, lastFolder, nil
}

// empties reports whether a deletion has helped to empty a folder that was removed at a time. Most file managers delete
// the files of a folder one by one, and then the folder.
func empties(deletion *storage.Commit, removed time.Time) bool {
	isPlain := editkind.Of(deletion) == editkind.Edit && strings.TrimSpace(deletion.Message) == ""
	return isPlain && removed.Sub(deletion.Committer.When()).Abs() < maxEmptying
}

// First goes back from any commit of a deletion to the one that [Folder.Restore] takes.
func (f Folder) First(member storage.Hash) (storage.Hash, error) {
	first, err := f.revision(member)
	if err != nil {
		return storage.Hash{}, err
	}
	earlier, err := f.standing(func(r storage.Revision) bool { return continues(first, r) })
	if err != nil {
		return storage.Hash{}, err
	}
	earlier = api.Map(earlier, f.original)
	slices.SortFunc(earlier, func(a, b storage.Revision) int { return cmp.Compare(b.Arrival, a.Arrival) })
	for _, r := range earlier {
		if first.Committer.When().Sub(r.Committer.When()) > maxPause {
			break
		}
		first = r
	}
	return first.Hash, nil
}
