package api

import (
	"time"

	"github.com/erwik/erwik/storage"
)

// CarriedState is what a node says about itself and its site on a stick.
type CarriedState struct {
	Node    storage.NodeID `json:"node"`
	Written time.Time      `json:"written"` // by its clock
	// Members are the node itself, and the others that it knows from its own network.
	Members []CarriedMember `json:"members"`
	// Vector is its version vector.
	Vector map[storage.LogID]CarriedPosition `json:"vector"`
	// MissingBytes is how much it lacks of the files whose commits it has.
	MissingBytes int64 `json:"missing_bytes,omitempty"`
}

// CarriedMember describes a member in a [CarriedState].
type CarriedMember struct {
	Node         storage.NodeID `json:"node"`
	Name         string         `json:"name"`
	Version      string         `json:"version,omitempty"`
	Capabilities []string       `json:"capabilities,omitempty"`
	// Near says that fast links led to it, so that it gets whatever is delivered to the state's node.
	Near bool `json:"near,omitempty"`
}

// CarriedPosition is the end of a log.
type CarriedPosition struct {
	Sequence uint64       `json:"sequence"`
	Tip      storage.Hash `json:"tip"`
}
