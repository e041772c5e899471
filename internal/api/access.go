package api

import "time"

// Role bounds what a user may do anywhere.
type Role string

// The roles, from the narrowest.
const (
	RoleReader Role = "reader"
	RoleEditor Role = "editor"
	RoleAdmin  Role = "admin"
)

// User is an account.
type User struct {
	ID string `json:"id"`
	// Name ends in "~" and the beginning of the ID while several users have it.
	Name   string   `json:"name"`
	Role   Role     `json:"role"`
	Email  string   `json:"email,omitempty"`
	Groups []string `json:"groups"`
	Login  string   `json:"login"` // password, oidc, proxy or none
	// Subject is what the provider or the proxy calls the user.
	Subject string `json:"subject,omitempty"`

	// DisplayName is what people call the user, in any script. It is empty while it looks like another user's login.
	DisplayName string `json:"display_name,omitempty"`
	// Language is that of the user's pages and mail. Empty: as the browser says.
	Language string `json:"language,omitempty"`

	SecondFactor bool `json:"second_factor,omitempty"`
	Suspended    bool `json:"suspended,omitempty"`
	// IsExternal is set for a reader or editor who does not count among "users" in rules.
	IsExternal bool `json:"is_external,omitempty"`

	// Warning is only in the response to a request that has set an easy password.
	Warning string `json:"warning,omitempty"`
}

// UserRequest adds a user, or changes the fields that are set.
type UserRequest struct {
	Name     string  `json:"name,omitempty"`
	Role     Role    `json:"role,omitempty"`
	Password string  `json:"password,omitempty"`
	Email    *string `json:"email,omitempty"`
	// An empty DisplayName or Language removes it.
	DisplayName *string `json:"display_name,omitempty"`
	Language    *string `json:"language,omitempty"`
	// OIDCSubject or ProxyName binds the user to an identity of single sign-on.
	OIDCSubject string `json:"oidc_subject,omitempty"`
	ProxyName   string `json:"proxy_name,omitempty"`
	// IsExternal sets or removes the mark of [User.IsExternal].
	IsExternal *bool `json:"is_external,omitempty"`
	// Confirm has no effect. A node of release 0.8.0 may ask for it.
	Confirm bool `json:"confirm,omitempty"`
}

// InvitationRequest asks for a link with which a person chooses a password.
type InvitationRequest struct {
	Name string `json:"name,omitempty"` // empty: the first admin, who also chooses the name
	Role Role   `json:"role,omitempty"` // set: the user is new; empty: the link resets a password
	TTL  string `json:"ttl,omitempty"`  // such as "72h"
	// DisplayName is for a new user, who can change it.
	DisplayName string `json:"display_name,omitempty"`
	// IsExternal and Confirm are for a new user too; see [UserRequest].
	IsExternal bool `json:"is_external,omitempty"`
	Confirm    bool `json:"confirm,omitempty"`
}

// Invitation is a link that works once, on any node.
type Invitation struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires"`
}

// TokenRequest asks for a token of a user.
type TokenRequest struct {
	Spend int64  `json:"spend,omitempty"` // credits that it may spend in all
	Label string `json:"label,omitempty"`
	Scope string `json:"scope,omitempty"` // read, write or admin; empty: what the role allows now
	TTL   string `json:"ttl,omitempty"`   // such as "720h"; empty: until it is revoked
	TokenLimits
}

// TokenLimits names all subjects and buckets that a token may use, unless both lists are empty.
type TokenLimits struct {
	Subjects []string `json:"subjects,omitempty"`
	Buckets  []string `json:"buckets,omitempty"`
}

// Limited reports whether there are limits.
func (l TokenLimits) Limited() bool { return len(l.Subjects)+len(l.Buckets) > 0 }

// Token describes a token of a user.
type Token struct {
	ID      string    `json:"id"`
	Label   string    `json:"label,omitempty"`
	Scope   string    `json:"scope"`
	Spend   int64     `json:"spend,omitempty"`
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires,omitzero"`
	Secret  string    `json:"token,omitempty"` // only in the response that creates it
	TokenLimits
}

// Group is a named set of users.
type Group struct {
	Name    string   `json:"name"`
	Members []string `json:"members"`
	// Outside lists further names by which a provider or a proxy may claim the group.
	Outside []string `json:"outside,omitempty"`
}

// GroupRequest changes the members of a group, and creates it if it only adds.
type GroupRequest struct {
	Add    []string `json:"add,omitempty"`
	Remove []string `json:"remove,omitempty"`
	// See [Group.Outside].
	AddOutside    []string `json:"add_outside,omitempty"`
	RemoveOutside []string `json:"remove_outside,omitempty"`
}

// RuleRequest sets who may read and write a folder. Each list holds everyone, users, admins, @group or names.
type RuleRequest struct {
	Folder string   `json:"folder" jsonschema:"required"`
	Read   []string `json:"read" jsonschema:"required"`
	Write  []string `json:"write" jsonschema:"required"`
	// Confirm has no effect. A node of release 0.8.0 may ask for it.
	Confirm bool `json:"confirm,omitempty"`
	// Attachments moves files below their pages if they have more readers, and no page with other readers uses them. Nil
	// is true. OpenFiles does that for files that some readers of their page lack.
	Attachments *bool `json:"attachments,omitempty"`
	OpenFiles   bool  `json:"open_files,omitempty"`
}

// Rule says who may read and write a folder.
type Rule struct {
	Folder string `json:"folder"`
	// Read and Write are lists with commas. After concurrent changes, " and " joins lists that must all match.
	Read     string   `json:"read"`
	Write    string   `json:"write"`
	Warnings []string `json:"warnings,omitempty"`
	// Adds names whom the rule admits besides those of the folder above, which it follows. Read and Write include them.
	Adds []string `json:"adds,omitempty"`
	// IsVacated says that its pages have moved away. New ones there get no readers beyond those of the folder above.
	IsVacated bool `json:"is_vacated,omitempty"`
	// The rest is only in the response to a [RuleRequest]. Moved is what it has done. Attachments and OpenFiles could
	// still take Movable and Openable.
	Moved    []string `json:"moved,omitempty"`
	Movable  []string `json:"movable,omitempty"`
	Openable []string `json:"openable,omitempty"`
}

// Rights explains who may read and write a page.
type Rights struct {
	Path string `json:"path"`
	Rule Rule   `json:"rule"` // that governs it
	// IsDefault is set if no rule is stored there. Rule is then what this node enforces for all but its own machine.
	IsDefault bool `json:"is_default,omitempty"`
	// Readers and Writers are the users with the right, after "everyone" if visitors have it too.
	// Otherwise "the edit token" comes last if the holders of this node's token have it.
	Readers []string `json:"readers"`
	Writers []string `json:"writers"`
	// ProxyGroups is set if the rule names a group, to which a proxy can add people who are not listed.
	ProxyGroups bool `json:"proxy_groups,omitempty"`
	// GuestLinks are those that work, of the page and of the pages below it.
	GuestLinks []GuestLink `json:"guest_links,omitempty"`
}

// AuditEntry is a change of users, groups, tokens or rules.
type AuditEntry struct {
	Time   time.Time `json:"time"`
	Actor  string    `json:"actor"`
	Node   string    `json:"node"`
	Action string    `json:"action"`
	Banned bool      `json:"banned,omitempty"` // a ban of the node has revoked it
}
