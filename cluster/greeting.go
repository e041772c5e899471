package cluster

import (
	"context"
	"encoding/json"

	"github.com/erwik/erwik/storage"
)

// Greeter lets both sides of a join learn about each other's wiki before either admits the other.
type Greeter interface {
	// Greeting returns JSON for the far end. The joining side sends it before the far end has proved anything.
	Greeting(ctx context.Context) (json.RawMessage, error)
	// Accept gets the far end's greeting, which is empty from older releases. Its error refuses the join.
	Accept(ctx context.Context, peer storage.NodeID, greeting json.RawMessage) error
}

type noGreeter struct{}

func (noGreeter) Greeting(context.Context) (json.RawMessage, error) { return nil, nil }

func (noGreeter) Accept(context.Context, storage.NodeID, json.RawMessage) error { return nil }

func (n *Node) greeter() Greeter {
	if n.cfg.Greeter == nil {
		return noGreeter{}
	}
	return n.cfg.Greeter
}
