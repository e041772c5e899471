package cluster

import (
	"context"

	"github.com/erwik/erwik/storage"
)

// FetchChunk fetches a missing chunk before all others. It returns when the chunk has
// arrived, when no reachable neighbor has it or can get it, or when ctx ends.
func (n *Node) FetchChunk(ctx context.Context, m storage.MissingChunk) error {
	return n.fetchThrough(ctx, m, n.self, maxWantHops+1)
}

// Fetch fetches missing commits. It ends when all have arrived, when all neighbors
// have been asked, or when ctx ends.
func (n *Node) Fetch(ctx context.Context, hashes []storage.Hash) error {
	return n.pulls.Fetch(ctx, n.linked(), hashes)
}
