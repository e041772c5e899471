package api

import "fmt"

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

// String describes the progress, once Missing is known.
func (c Copy) String() string {
	return fmt.Sprintf("%d %%, %d of %d commits", c.Percent(), c.Held, c.Held+c.Missing)
}

// Explain adds the progress to the detail of a problem that ends with the copy. c may be nil.
func (c *Copy) Explain(code, detail string) string {
	if c == nil || c.Missing == 0 || code != "joining" {
		return detail
	}
	return detail + " (" + c.String() + ")"
}
