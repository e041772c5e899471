package api

import "time"

// CarryRequest has the options of erwik carry.
type CarryRequest struct {
	Max    int64 `json:"max,omitempty"` // bytes that may be left on the stick; 0: as many as fit
	All    bool  `json:"all,omitempty"` // assume that the others have nothing
	Invite bool  `json:"invite,omitempty"`
}

// CarryReport is the result of erwik carry.
type CarryReport struct {
	Came  CarryAmount `json:"came"`
	From  []string    `json:"from"`
	Lacks CarryAmount `json:"lacks"` // what the others are known to have, and this node has not

	Went  CarryAmount `json:"went"`
	For   []string    `json:"for"`
	Bytes int64       `json:"bytes"` // of all that this node has on the stick
	Left  CarryAmount `json:"left"`  // what has not fitted, at least

	// Conflicts and MergesToCheck count the pages that wait for a person afterwards. They are absent if unknown.
	Conflicts     *int `json:"conflicts,omitempty"`
	MergesToCheck *int `json:"merges_to_check,omitempty"`

	NewStick   bool             `json:"new_stick,omitempty"` // it had no files, as an empty mount point has none
	Admitted   []string         `json:"admitted,omitempty"`
	Invitation *CarryInvitation `json:"invitation,omitempty"`
	NotCarried []string         `json:"not_carried"`
	Warnings   []string         `json:"warnings,omitempty"`
	// Refusals say which nodes are shut out or what was not taken in, and why. The rest of the work is done.
	Refusals []string `json:"refusals,omitempty"`
}

// CarryAmount counts commits, and the contents of files.
type CarryAmount struct {
	Commits   uint64 `json:"commits"`
	FileBytes int64  `json:"file_bytes"`
}

// CarryInvitation lets one node join by a stick.
type CarryInvitation struct {
	Code    string    `json:"code"`
	Expires time.Time `json:"expires"`
}

// CarryProgress says how far one stage of erwik carry is.
type CarryProgress struct {
	Stage string `json:"stage"`
	Done  int    `json:"done"`
	Total int    `json:"total"`
}
