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
	Node         string   `json:"node" jsonschema:"required"` // name or ID
	Others       []string `json:"others,omitempty"`           // further nodes to ban
	WithAdmitted bool     `json:"with_admitted"`
	Confirm      bool     `json:"confirm,omitempty"`
	DryRun       bool     `json:"dry_run,omitempty"` // saves nothing
}

// Banned is the response of POST network/ban.
type Banned struct {
	Node  format.NodeID   `json:"node"`
	Nodes []format.NodeID `json:"nodes,omitempty"` // all that the request has named
	// Sponsor says that this node has joined through one of them, directly or not.
	Sponsor bool `json:"sponsor,omitempty"`
	// Admitted are the names of the members that only this node let in, and those they let in.
	Admitted     []string `json:"admitted" jsonschema:"nullable"`
	WithAdmitted bool     `json:"with_admitted"` // they are banned, too
	// Readmitted are members again, because a node that is now banned had banned them.
	Readmitted []NamedNode `json:"readmitted,omitempty"`
	Renew      []Renewal   `json:"renew,omitempty"`
	// SecretUnknown says that this node takes no shared secret, and cannot tell whether the other nodes do.
	SecretUnknown bool   `json:"secret_unknown,omitempty"`
	DryRun        bool   `json:"dry_run,omitempty"`
	Warning       string `json:"warning,omitempty"`
}

// NamedNode is a node with a name for people.
type NamedNode struct {
	Node format.NodeID `json:"node"`
	Name string        `json:"name"`
}

// Renewal is a secret or a right that the thief of a node could still use after its ban.
type Renewal struct {
	What    string `json:"what"`
	Command string `json:"command"` // that ends or replaces it; capitals stand for what the operator fills in
}

// Repaired is the response of POST repair.
type Repaired struct {
	Commits    int    `json:"commits"`    // taken from the backup
	FileBytes  int64  `json:"file_bytes"` // likewise
	Left       int    `json:"left"`       // commits of the backup that the node could not take
	Missing    uint64 `json:"missing"`    // lost commits that are not back, at most
	Incomplete int    `json:"incomplete"` // file revisions that still lack content
}

// AcceptedLoss is the response of POST repair/accept-loss.
type AcceptedLoss struct {
	Commits uint64   `json:"commits"`          // given up, at most
	Access  bool     `json:"access"`           // accounts, access rules, bans or erasures may be among them
	Closed  []string `json:"closed,omitempty"` // the folders that were closed to visitors
	Taken   int      `json:"taken,omitempty"`  // commits that the node's scheduled backups still had
	// Of the nodes whose bans were lost, Banned are banned again. Only another node can ban those in Unbanned.
	Banned   []string `json:"banned,omitempty"`
	Unbanned []string `json:"unbanned,omitempty"`
	// Reissued counts the commits behind a gap that were saved again.
	Reissued int `json:"reissued,omitempty"`
}
