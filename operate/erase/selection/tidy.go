package selection

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/census"
)

// DeletedFiles selects the revisions that no current file leads back to. Their deletions stay, and nothing is saved.
//
// Its record has a kind of its own, because one of the kind "file" would also take what a disconnected node has restored
// or renamed. A release that does not know a kind takes only the targets, which is what this one needs.
func (f Selector) DeletedFiles(ctx context.Context) (*Selection, error) {
	s := f.begin(api.EraseDeleted)
	files, err := census.Take(ctx, f.Store)
	if err != nil {
		return nil, err
	}
	s.Frees = files.Bytes(f.Store.HasChunk)[census.Deleted]
	return s, s.Add(files.Deleted()...)
}

// Tidies reports whether the erasure only makes room. Then its content is no secret, and all copies of it stay.
func (s *Selection) Tidies() bool { return s.Kind == api.EraseDeleted }
