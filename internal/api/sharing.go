package api

import "time"

// GuestLinkRequest asks for a link that reads one page without a login.
type GuestLinkRequest struct {
	Page string `json:"page" jsonschema:"required"`
	TTL  string `json:"ttl,omitempty"` // such as 48h; empty means 30 days
}

// GuestLink is a link that has neither expired nor ended.
type GuestLink struct {
	ID      string         `json:"id"`
	Page    string         `json:"page"` // its present name
	Maker   string         `json:"maker"`
	State   GuestLinkState `json:"state"`
	Created time.Time      `json:"created"`
	Expires time.Time      `json:"expires"`
	// URL, Files and Warnings are only in the response that makes the link.
	URL      string   `json:"url,omitempty"`
	Files    []string `json:"files,omitempty"` // that it serves at present; the first 100
	Warnings []string `json:"warnings,omitempty"`
}

// GuestLinkState says whether a guest link works, or why not.
type GuestLinkState string

// The states of a guest link.
const (
	GuestLinkActive    GuestLinkState = "active"
	GuestLinkSuspended GuestLinkState = "suspended" // the page has lost readers, or the maker may not share it at present
	GuestLinkDeleted   GuestLinkState = "deleted"   // its page is, or has been
	GuestLinkUnknown   GuestLinkState = "unknown"   // its page has not reached this node
)

// GuestSettings say whether the wiki has guest links.
type GuestSettings struct {
	Allowed bool `json:"allowed" jsonschema:"required"`
}

// PersonalRequest switches personal folders on or off.
type PersonalRequest struct {
	Enabled bool   `json:"enabled" jsonschema:"required"`
	Parent  string `json:"parent,omitempty"`  // empty: as before, or People
	Outside *bool  `json:"outside,omitempty"` // absent: as before
	Confirm bool   `json:"confirm,omitempty"` // no effect; a node of release 0.8.0 may ask for it
}

// Personal describes the personal folders of a wiki.
type Personal struct {
	Enabled  bool             `json:"enabled"`
	Parent   string           `json:"parent"`
	Outside  bool             `json:"outside"` // owners may share with visitors and guests
	Folders  []PersonalFolder `json:"folders"`
	Warnings []string         `json:"warnings,omitempty"`
}

// PersonalFolder is a folder that a user has taken into use.
type PersonalFolder struct {
	Folder string `json:"folder"`
	Owner  string `json:"owner"` // the present login; empty if nobody has it any more
}
