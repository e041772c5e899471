package server

import (
	"context"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Alone is the mesh of a node that no mesh was configured for, as in tests.
type Alone struct {
	Node    storage.NodeID
	Name    string
	Version string
}

// Fetch fetches nothing, because no other node exists.
func (Alone) Fetch(context.Context, []storage.Hash) error {
	return fmt.Errorf("fetch: this node has no neighbors")
}

// ReadChunk fetches nothing.
func (Alone) ReadChunk(context.Context, storage.MissingChunk, int) ([]byte, error) {
	return nil, fmt.Errorf("fetch: this node has no neighbors")
}

// Spread returns 1 of 1.
func (Alone) Spread(storage.Hash) api.Spread { return api.Spread{Have: 1, Of: 1} }

// Nodes lists this node.
func (a Alone) Nodes() []api.Node {
	return []api.Node{{ID: a.Node.String(), Name: a.Name, State: "self", Version: a.Version}}
}

// Links is empty.
func (Alone) Links() []api.Link { return []api.Link{} }

// Neighbors is empty.
func (Alone) Neighbors() []api.Neighbor { return []api.Neighbor{} }

// Sites is empty.
func (Alone) Sites(context.Context) api.Sites { return api.Sites{} }

// Story returns false.
func (Alone) Story(storage.Hash) (api.Story, bool) { return api.Story{}, false }

// Stories returns an empty story for each hash.
func (Alone) Stories(_ context.Context, hashes []storage.Hash) []api.Story {
	return make([]api.Story, len(hashes))
}
