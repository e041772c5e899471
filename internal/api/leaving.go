package api

import "github.com/erwik/erwik/storage/format"

// Leaving is the response of GET network/safe-to-remove: whether the node's machine can be wiped without loss.
type Leaving struct {
	Node format.NodeID `json:"node"`
	Name string        `json:"name"`
	// Safe covers what the node held when it was asked, and no later save. It is true exactly if OnlyHere is empty.
	Safe bool `json:"safe"`
	// ReliesOn names the nodes whose answers make it safe. It is empty unless Safe is true.
	ReliesOn []string `json:"relies_on"`
	// OnlyHere is what no other node has confirmed that it has.
	OnlyHere []OnlyHere `json:"only_here"`
	// Unheard are the members that have given no answer.
	Unheard []Unheard `json:"unheard"`
	// Notes prevent no yes. Most are about steps that follow the stop.
	Notes []Finding `json:"notes"`
}

// The kinds of [OnlyHere].
const (
	OnlyHereSaves         = "saves"
	OnlyHereFiles         = "files"
	OnlyHereObjects       = "objects"
	OnlyHereMessages      = "kept messages"
	OnlyHereVolume        = "volume"
	OnlyHereUploads       = "uploads"
	OnlyHereUnsaved       = "unsaved text"
	OnlyHereFolder        = "synced folder"
	OnlyHereNotifications = "notifications"
	OnlyHereUnread        = "unchecked data" // another node is still reading its copy
)

// MaxOnlyHereNames bounds [OnlyHere].Names.
const MaxOnlyHereNames = 100

// OnlyHere is data that would be lost with a node, as far as it can tell.
type OnlyHere struct {
	Kind  string   `json:"kind"`
	Count uint64   `json:"count,omitempty"` // at least; absent if unknown
	Bytes int64    `json:"bytes,omitempty"` // likewise
	Names []string `json:"names,omitempty"` // of some
	Text  string   `json:"text"`
	Do    string   `json:"do"`
	// Passes means that waiting is enough, unless something is broken.
	Passes bool `json:"passes"`
}

// Unheard is a member that has not said what it holds.
type Unheard struct {
	Name string `json:"name"`
	Why  string `json:"why"`
}

// Reliance is the answer of one part of a node to whether its data would outlive the node.
type Reliance struct {
	OnlyHere []OnlyHere
	On       []format.NodeID // the nodes that have confirmed the rest
	Notes    []Finding
}

// Add takes the answer of another part.
func (r *Reliance) Add(other Reliance) {
	r.OnlyHere = append(r.OnlyHere, other.OnlyHere...)
	r.On = append(r.On, other.On...)
	r.Notes = append(r.Notes, other.Notes...)
}

// SomeNames returns the first of names, for [OnlyHere].
func SomeNames(names []string) []string { return names[:min(len(names), MaxOnlyHereNames)] }
