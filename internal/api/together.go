package api

// Together is the response of GET and PUT together.
type Together struct {
	// Active is whether people can write together.
	Active bool `json:"active"`
	// HeldBackBy names the nodes that must be upgraded, started or forgotten first.
	HeldBackBy []string `json:"held_back_by,omitempty"`
}
