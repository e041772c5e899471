package api

import (
	"time"
)

// Of whom a wiki requires a second factor for a login by password.
const (
	FactorOptional = "optional"
	FactorAdmins   = "admins"
	FactorAll      = "all"
)

// LoginSettings say how people may log in. Durations are texts such as "720h"; "0s" means off.
type LoginSettings struct {
	Lifetime      string   `json:"lifetime"`
	IdleTimeout   string   `json:"idle_timeout"`
	SecondFactor  string   `json:"second_factor"` // optional, admins or all
	Passwords     bool     `json:"passwords"`
	SignUpDomains []string `json:"sign_up_domains"` // a newcomer by single sign-on needs an address in one of them
	SignUpGroups  []string `json:"sign_up_groups"`  // and one of these claimed groups; empty: no such limit
	InvitedOnly   bool     `json:"invited_only"`    // single sign-on creates no users
	GroupLifetime string   `json:"group_lifetime"`  // of the groups that a provider has claimed
}

// LoginSettingsRequest changes the fields of [LoginSettings] that are set.
type LoginSettingsRequest struct {
	Lifetime      *string   `json:"lifetime,omitempty"`
	IdleTimeout   *string   `json:"idle_timeout,omitempty"`
	SecondFactor  *string   `json:"second_factor,omitempty"`
	Passwords     *bool     `json:"passwords,omitempty"`
	SignUpDomains *[]string `json:"sign_up_domains,omitempty"`
	SignUpGroups  *[]string `json:"sign_up_groups,omitempty"`
	InvitedOnly   *bool     `json:"invited_only,omitempty"`
	GroupLifetime *string   `json:"group_lifetime,omitempty"`
	// Confirm has no effect. A node of release 0.8.0 may ask for it.
	Confirm bool `json:"confirm,omitempty"`
}

// Logins are those of a user that are still valid, the newest first.
type Logins struct {
	Items []Login `json:"items"`
	// Unreached names the nodes that did not respond. The logins that they have signed are missing.
	Unreached []string `json:"unreached,omitempty"`
}

// Login describes the login of one browser.
type Login struct {
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires"`
	Method  string    `json:"method"` // password or oidc
	Node    string    `json:"node"`   // that signed it
	Client  string    `json:"client"` // the IP address from which it was made
	Agent   string    `json:"agent,omitempty"`
	Current bool      `json:"current,omitempty"` // the request came with it
}

// LoginAudit has the latest logins and failed logins of all nodes, the newest first.
type LoginAudit struct {
	Items     []LoginEvent `json:"items"`
	Unreached []string     `json:"unreached,omitempty"` // as in [Logins]
}

// LoginEvent is a login, or an attempt that failed.
type LoginEvent struct {
	Time   time.Time `json:"time"`
	User   string    `json:"user"`
	Node   string    `json:"node"`
	Client string    `json:"client"`
	Action string    `json:"action"`
	Failed bool      `json:"failed,omitempty"`
}

// OpenInvitation describes a link that still works. The link itself is not stored.
type OpenInvitation struct {
	Name    string    `json:"name"`
	Role    Role      `json:"role"`
	By      string    `json:"by,omitempty"` // the admin; empty for the operator
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires"`
}
