package api

// Copy is the progress of a node that lacks commits of its neighbors.
type Copy struct {
	Held    uint64 `json:"held"`
	Missing uint64 `json:"missing"` // 0 until a neighbor has told
}

// Percent is the share of the commits that have arrived.
func (c Copy) Percent() uint64 {
	if c.Missing == 0 {
		return 0
	}
	return 100 * c.Held / (c.Held + c.Missing)
}
