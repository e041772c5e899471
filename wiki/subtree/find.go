package subtree

import (
	"cmp"
	"slices"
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

// LastDeletion returns a commit of the newest deletion of the folder, or of one above it, or nil.
func (f Folder) LastDeletion() (*storage.Commit, error) {
	own, err := f.Store.Heads(f.Name.Path())
	if err != nil {
		return nil, err
	}
	below, err := f.Store.Paths(string(f.Name)+"/", "", sampledPages)
	if err != nil {
		return nil, err
	}
	var last storage.Revision
	for _, p := range append(below, storage.PathHeads{Heads: own}) {
		if len(p.Heads) == 0 || isLive(p.Heads) {
			continue
		}
		r, err := f.Store.Revision(p.Heads[0].Hash)
		if err != nil {
			return nil, err
		}
		if r.Arrival > last.Arrival && DeletedBy(r.Commit, f.Name) != "" {
			last = r
		}
	}
	return last.Commit, nil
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
