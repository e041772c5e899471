package api

import (
	"github.com/erwik/erwik/storage/format"
)

// NodeRequest is the body of POST network/unban and network/forget.
type NodeRequest struct {
	Node string `json:"node" jsonschema:"required"` // name or ID
}

// NodeResponse identifies the node that a [NodeRequest] named.
type NodeResponse struct {
	Node    format.NodeID `json:"node"`
	Warning string        `json:"warning,omitempty"` // that the node still runs, or what it leaves undone
}

// FolderResponse is the response of POST folder/confirm and folder/restore.
type FolderResponse struct {
	Files int `json:"files"`
}

// Empty is a body without fields.
type Empty struct{}

// BanRequest is the body of POST network/ban.
type BanRequest struct {
	Node         string `json:"node" jsonschema:"required"` // name or ID
	WithAdmitted bool   `json:"with_admitted"`
}

// Banned is the response of POST network/ban.
type Banned struct {
	Node format.NodeID `json:"node"`
	// Admitted are the names of the members that only this node let in, and those they let in.
	Admitted     []string `json:"admitted" jsonschema:"nullable"`
	WithAdmitted bool     `json:"with_admitted"` // they are banned, too
	Warning      string   `json:"warning,omitempty"`
}
