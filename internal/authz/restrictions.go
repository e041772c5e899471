package authz

// Restriction is a version of an access rule under which not everybody may read.
type Restriction struct {
	Folder  string `json:"folder"` // "" is the whole wiki
	Version string `json:"version"`
}

// Restrictions tells whatever keeps pages outside the wiki which rules protect them.
type Restrictions interface {
	// Restrictions returns the present ones, in the same order on all nodes.
	Restrictions() ([]Restriction, error)
	// HoldsRestriction reports whether a version has reached this node, even if another has replaced it.
	HoldsRestriction(Restriction) (bool, error)
	// Changed is closed when they may have changed.
	Changed() <-chan struct{}
}
