package cluster

import (
	"context"

	"github.com/erwik/erwik/storage"
)

// FetchChunk fetches a missing chunk before all others. It returns when the chunk has
// arrived, when no reachable neighbor has it, or when ctx ends.
func (n *Node) FetchChunk(ctx context.Context, m storage.MissingChunk) error {
	return n.files.Fetch(ctx, m)
}
