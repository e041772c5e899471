package api

import (
	"time"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/format"
)

// Node is an item of GET network/nodes.
type Node struct {
	ID         string  `json:"id"`
	Name       string  `json:"name"` // "e1", or "e1~abcd" if two nodes have the name
	Address    string  `json:"address"`
	State      string  `json:"state"` // "self", "alive", "unreachable", "dead" or "carried"
	Version    string  `json:"version"`
	MergeRules uint64  `json:"merge_rules"`
	RTT        float64 `json:"rtt_ms"`             // of the own link; 0 without one
	Via        string  `json:"via"`                // the first node on the path, if there is no own link
	Backbone   bool    `json:"backbone,omitempty"` // others find it dialable, fast and reliable
	// Refuses means that the node cannot be reached because it has turned this one away, as it does after a ban.
	Refuses bool `json:"refuses,omitempty"`
	// Copying means that the node is in its first copy of the wiki, or far behind.
	Copying   bool      `json:"copying,omitempty"`
	FileState FileState `json:"file_state"`
	// Carried is set in the state "carried".
	Carried *Carried `json:"carried,omitempty"`
}

// Neighbor is a node with a direct link.
type Neighbor struct {
	ID     string  `json:"id"`
	Name   string  `json:"name"`
	State  string  `json:"state"` // "up" or "slow"
	RTT    float64 `json:"rtt_ms"`
	Speed  int64   `json:"bytes_per_s"` // as transfers measured it; 0 = unknown
	Behind uint64  `json:"behind_commits"`
	// BehindFor is for how many seconds it has lacked commits that are here.
	BehindFor float64   `json:"behind_s"`
	FileState FileState `json:"file_state"`
}

// Link is an item of GET network/links: one direction of a link, as From measures it.
type Link struct {
	From  string  `json:"from"`
	To    string  `json:"to"`
	State string  `json:"state"` // "up", or "half" if only From lists it
	Cost  float64 `json:"cost_ms"`
	Age   float64 `json:"age_s"` // since this node got the record of From, or read it from disk
	Via   string  `json:"via"`   // the neighbor that sent the record; "" for an own link, or if it came from disk or a join
	// RTT is the round trip without queues, and Speed the rate from From to To. Each is 0 if unknown.
	RTT   float64 `json:"rtt_ms"`
	Speed int64   `json:"bytes_per_s"`
	// SpeedAtLeast says that no transfer has filled the link, so it may be much faster.
	SpeedAtLeast bool `json:"bytes_per_s_at_least,omitempty"`
}

// Rate describes the speed of the link for people. It is "" if that is unknown.
func (l Link) Rate() string {
	switch {
	case l.Speed == 0:
		return ""
	case l.SpeedAtLeast:
		return "≥ " + words.BitRate(l.Speed)
	}
	return words.BitRate(l.Speed)
}

// Route is an item of GET network/routes.
type Route struct {
	To    string   `json:"to"`
	Via   string   `json:"via"`
	Path  []string `json:"path"` // to the node itself
	Cost  float64  `json:"cost_ms"`
	State string   `json:"state"`
	Age   float64  `json:"age_s"` // of the oldest record on the path
}

// Pending is an item of GET network/pending.
type Pending struct {
	To     string `json:"to"`   // neighbor for which it waits; "" for a pull that has no source yet
	What   string `json:"what"` // with the page or the node that it is about
	Reason string `json:"reason"`
}

// Graph is the response of GET network/graph.
type Graph struct {
	Nodes []Node `json:"nodes"`
	Links []Link `json:"links"`
}

// Ban is an item of GET network/bans.
type Ban struct {
	Node format.NodeID `json:"node"`
	Name string        `json:"name"` // last known name
	By   string        `json:"by"`   // name of the issuer
	At   time.Time     `json:"at"`   // by the clock of the issuer
	Void string        `json:"void"` // why the ban has no effect, or ""
}

// Hop is the arrival of a commit at one node.
type Hop struct {
	Node       string    `json:"node"`
	HeardFrom  string    `json:"heard_from"`
	PulledFrom string    `json:"pulled_from"`
	At         time.Time `json:"at"`
}

// Story is the response of GET commits/{hash}: how a commit spread.
type Story struct {
	Commit    format.Hash    `json:"commit"`
	Path      string         `json:"path"` // name of the page or file
	Page      string         `json:"page"` // the same
	Log       format.LogID   `json:"log"`
	Sequence  uint64         `json:"sequence"`
	Hops      []Hop          `json:"hops"`
	Discarded map[string]int `json:"discarded_notices"`
	// Notices and Sources are those of the answering node, which keeps them only for its newest commits.
	Notices []CommitNotice `json:"notices,omitempty"`
	Sources []PullSource   `json:"sources,omitempty"` // the chosen one first; none unless it was pulled after a notice
}

// CommitNotice is one notice of a commit that a node has sent or received.
type CommitNotice struct {
	From      string   `json:"from"`
	To        string   `json:"to"`
	Checksum  string   `json:"checksum"`        // of the event
	Exclude   []string `json:"exclude"`         // names of the nodes that To need not notify
	Inline    bool     `json:"inline"`          // the commit travelled inside it
	Discarded bool     `json:"discarded"`       // To had the commit already; only To knows that
	Later     bool     `json:"later,omitempty"` // it announces a later commit of the same log, and so this one too
	After     float64  `json:"after_ms"`        // since the node has the commit; negative for an earlier notice
}

// PullSource is a neighbor from which a node could have pulled a commit.
type PullSource struct {
	Node      string  `json:"node"`
	Predicted float64 `json:"predicted_ms"` // how long the pull was expected to take
}
