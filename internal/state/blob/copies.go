package blob

// Copies says whether other nodes have the pinned blobs of this one. A higher value is worse.
type Copies int

// The states.
const (
	Copied    Copies = iota // each is known to be on another node, too
	MaybeOnly               // of some, only nodes that have not been asked can have a copy
	OnlyHere                // no other node has some
)

// copiesElsewhere judges one open blob.
func (k *keeper) copiesElsewhere(id ID, local bool) Copies {
	holders, unasked := k.holdings.find(id, k.peers, k.pinnedAt[id])
	switch {
	case !local || len(holders) > 0:
		return Copied
	case len(k.away) > 0 || len(unasked) > len(nearOnes(unasked)): // a near one is being asked, and then gets a copy
		return MaybeOnly
	}
	return OnlyHere
}

// worst sums up all blobs. The caller holds mu.
func (all *verdicts) worst() Copies {
	switch {
	case all.byCopies[OnlyHere] > 0:
		return OnlyHere
	case all.byCopies[MaybeOnly] > 0:
		return MaybeOnly
	}
	return Copied
}
