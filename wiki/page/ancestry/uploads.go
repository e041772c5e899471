package ancestry

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
)

// maxDeletions bounds the deletions that [LastUploads] passes over.
const maxDeletions = 100

// LastUploads returns the versions that a file had before some heads deleted it. There are several if it was in
// conflict, and then the one that readers got comes first. Erased ones are among them.
func LastUploads(g Commits, heads []storage.Hash) (uploads []storage.Hash, err error) {
	for passed := 0; len(uploads) == 0 && len(heads) > 0 && passed < maxDeletions; {
		var parents []storage.Hash
		for _, h := range heads {
			c, err := g.Commit(h)
			switch {
			case errors.Is(err, storage.ErrNotFound):
			case err != nil:
				return nil, err
			case c.Kind == storage.KindFile:
				uploads = append(uploads, h)
			default:
				parents = append(parents, c.Parents...)
				passed++
			}
		}
		slices.SortFunc(parents, storage.Hash.Compare)
		heads = slices.Compact(parents)
	}
	return uploads, nil
}
