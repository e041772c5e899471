package api

import (
	"time"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/format"
)

// CarriedState is what a node says about itself and its site on a stick.
type CarriedState struct {
	Node    format.NodeID `json:"node"`
	Written time.Time     `json:"written"` // by its clock
	// Counter orders the states of a node, whose vector and clock can go back.
	Counter uint64 `json:"counter"`
	// Members are the node itself, and the others that it knows from its own network.
	Members []CarriedMember `json:"members"`
	// Forgotten are the members of its own network that an operator has removed.
	Forgotten []format.NodeID `json:"forgotten,omitempty"`
	// Vector is its version vector.
	Vector map[format.LogID]CarriedPosition `json:"vector"`
	// MissingBytes is how much it lacks of the files whose commits it has.
	MissingBytes int64 `json:"missing_bytes,omitempty"`
}

// CarriedMember describes a member in a [CarriedState].
type CarriedMember struct {
	Node         format.NodeID `json:"node"`
	Name         string        `json:"name"`
	Version      string        `json:"version,omitempty"`
	Capabilities []string      `json:"capabilities,omitempty"`
	Incarnation  uint64        `json:"incarnation,omitempty"`
	// Near says that fast links led to it, so that it gets whatever is delivered to the state's node.
	Near bool `json:"near,omitempty"`
}

// CarriedPosition is the end of a log.
type CarriedPosition struct {
	Sequence uint64      `json:"sequence"`
	Tip      format.Hash `json:"tip"`
}

// Removal is the record of a network forget. It names the last signs of life of a member, and covers no later ones.
type Removal struct {
	Node        format.NodeID `json:"node"`
	Incarnation uint64        `json:"incarnation,omitempty"`
	// Writer, Counter and Written are those of the last [CarriedState] that has told of the member. For a member that
	// the network has reached since, there is only Written, the time of the removal.
	Writer  format.NodeID `json:"writer,omitzero"`
	Counter uint64        `json:"counter,omitempty"`
	Written time.Time     `json:"written,omitzero"`
}

// Carried describes a member that sticks reach, and the network does not.
type Carried struct {
	// Written is when its site wrote the newest state that has come here, by the clock there.
	Written time.Time `json:"written"`
	// Arrived is when that state came to this site, by the clock here. It is absent in old data.
	Arrived time.Time `json:"arrived,omitzero"`
	// Known is false if the node that wrote the state had no fast path to the member. The rest is zero then.
	Known bool `json:"known"`
	// Lacks is how many commits of this node it has not confirmed. They may be on a stick already.
	Lacks uint64 `json:"lacks_commits"`
	// MissingBytes is how much it lacked of the files whose commits it had.
	MissingBytes int64 `json:"missing_bytes"`
}

// LastCarried avoids the clock of the other site, if it can.
func (c *Carried) LastCarried() time.Time {
	if c.Arrived.IsZero() {
		return c.Written
	}
	return c.Arrived
}

// Age is for how long no news has come.
func (c *Carried) Age(now time.Time) time.Duration {
	last := c.LastCarried()
	if c.Written.After(last) && !c.Written.After(now) { // the clock here was behind, and is corrected
		last = c.Written
	}
	return max(0, now.Sub(last))
}

// Describe returns such as "last carried 9 days ago; lacks 41 commits".
func (c *Carried) Describe(now time.Time) string {
	const day = 24 * time.Hour
	age := words.Duration(c.Age(now))
	if days := int(c.Age(now) / day); days >= 2 {
		age = words.Count(days, "day")
	}
	text := "last carried " + age + " ago; "
	switch {
	case !c.Known:
		return text + "what it lacks is known at its own site"
	case c.MissingBytes > 0:
		return text + "lacks " + words.Count(c.Lacks, "commit") + " and " + words.Size(uint64(c.MissingBytes)) + " of files"
	case c.Lacks > 0:
		return text + "lacks " + words.Count(c.Lacks, "commit")
	}
	return text + "lacks nothing"
}
