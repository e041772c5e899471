// This file has the types in which the store tells the rest of a node about bans: what new ones would do, and
// which stored ones an operator has to look at. The rule itself belongs to the store.

package storage

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// BanTarget is a node that is to be banned.
type BanTarget struct {
	Node format.NodeID
	Name string
}

// BanPlan says what the bans of some targets would do.
type BanPlan struct {
	// Readmitted are the banned nodes that would be members again, because the signers of their bans are targets.
	Readmitted []format.NodeID
}

// BanReview lists the stored bans that wait for an operator.
type BanReview struct {
	Fallen   []FallenBan
	Duels    []BanDuel
	Dissents []BanDissent
}

// FallenBan is a ban that has lost its effect only because its signer is banned.
type FallenBan struct {
	Node format.NodeID // a member again
	By   format.NodeID
}

// BanDuel is a contradiction between bans on which this node's operator has not spoken.
type BanDuel struct {
	Loser     format.NodeID   // banned here
	Opponents []format.NodeID // members here, which the loser has banned
}

// BanDissent says that a member, judging the same commits in its own order, keeps nodes that are banned here.
type BanDissent struct {
	Member format.NodeID
	Keeps  []format.NodeID
}

// BanExposure is what decides which secrets have to be renewed after a ban.
type BanExposure struct {
	Nodes []format.NodeID
	// Until is when the last of them was banned. They do not know what was made later.
	Until time.Time
}
