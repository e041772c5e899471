// Package banning has the types in which the store tells the rest of a node about bans: what new ones would do, and
// which stored ones an operator has to look at. The rule itself belongs to the store.
package banning

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Capability says that a node judges marked bans in its own order. The first marked ban activates it.
const Capability = "marked-bans"

// Target is a node that is to be banned.
type Target struct {
	Node format.NodeID
	Name string
}

// Mark says whether a ban has to be marked. A higher value is a stronger reason.
type Mark int

const (
	// MarkUseless means that an unmarked ban does the same.
	MarkUseless Mark = iota
	// MarkUseful means that an unmarked ban would count here, but lose a duel on other nodes, or leave bans of its
	// target in force.
	MarkUseful
	// MarkNeeded means that an unmarked ban would be void here, because it names a sponsor.
	MarkNeeded
)

// Plan says what the bans of some targets would do.
type Plan struct {
	Mark Mark // the strongest among them
	// Readmitted are the banned nodes that would be members again, because the signers of their bans are targets.
	Readmitted []format.NodeID
}

// Review lists the stored bans that wait for an operator.
type Review struct {
	Fallen   []Fallen
	Duels    []Duel
	Dissents []Dissent
}

// Fallen is a ban that has lost its effect only because its signer is banned.
type Fallen struct {
	Node format.NodeID // a member again
	By   format.NodeID
}

// Duel is a contradiction between bans on which this node's operator has not spoken.
type Duel struct {
	Loser     format.NodeID   // banned here
	Opponents []format.NodeID // members here, which the loser has banned
}

// Dissent says that a member, judging the same commits in its own order, keeps nodes that are banned here.
type Dissent struct {
	Member format.NodeID
	Keeps  []format.NodeID
}

// Exposure is what decides which secrets have to be renewed after a ban.
type Exposure struct {
	Nodes []format.NodeID
	// Until is when the last of them was banned. They do not know what was made later.
	Until time.Time
}
