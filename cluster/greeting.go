package cluster

import (
	"context"
	"encoding/json"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/storage"
)

// Greeter lets two nodes learn about each other's accounts and access rules before either trusts the other's pages.
type Greeter interface {
	join.Greeter
	// HoldsRules reports whether this node has all access rules that the greeting of another one names.
	HoldsRules(greeting json.RawMessage) bool
}

// NoGreeter is the [Greeter] of a node without accounts.
type NoGreeter struct{}

func (NoGreeter) Greeting(context.Context) (json.RawMessage, error)             { return nil, nil }
func (NoGreeter) Accept(context.Context, storage.NodeID, json.RawMessage) error { return nil }
func (NoGreeter) HoldsRules(json.RawMessage) bool                               { return true }
func (NoGreeter) HasAccounts(json.RawMessage) bool                              { return false }
func (NoGreeter) BringsAccounts(_, _ json.RawMessage) bool                      { return false }
func (NoGreeter) KeptOut(string, bool)                                          {}
func (NoGreeter) United([]storage.NodeID)                                       {}
