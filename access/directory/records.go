package directory

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// Each type of record says in its method narrow how concurrent versions combine. docs/internals/protocol.md specifies both.

// RecordPrefix begins the paths of all records about access.
const RecordPrefix = ".erwik/records/access-"

// User is stored under its ID.
type User struct {
	Name     string     `json:"name"`
	Role     api.Role   `json:"role"`
	Email    string     `json:"email,omitempty"`
	External ExternalID `json:"external,omitzero"`
	Claimed  []string   `json:"claimed,omitempty"` // names of groups, by the provider at the last login
	// ClaimedAt is when the provider named them at the latest, in Unix seconds; ClaimedEmail is its last address.
	ClaimedAt    int64  `json:"claimed_at,omitempty"`
	ClaimedEmail string `json:"claimed_email,omitempty"`
	// ChosenEmail is the last address that the user has given themselves, without being an admin.
	ChosenEmail string `json:"chosen_email,omitempty"`
	// IsExternal keeps the user out of [Users]. It has nothing to do with External.
	IsExternal bool `json:"is_external,omitempty"`
	// InvitedBy is the ID of the admin who has added the user as an external one.
	InvitedBy string `json:"invited_by,omitempty"`
}

// ConfirmedEmail returns the address that an admin or single sign-on has given the user, or "". Apps find their accounts by
// it, so one that the user has chosen could be anybody's.
func (u User) ConfirmedEmail() string {
	if u.Email == "" || u.Email == u.ChosenEmail {
		return u.ClaimedEmail
	}
	return u.Email
}

// ExternalID is an identity of single sign-on.
type ExternalID struct {
	Issuer  string `json:"issuer"` // a URL, or ProxyIssuer
	Subject string `json:"subject"`
}

// ProxyIssuer stands for a trusted proxy as the issuer of an identity.
const ProxyIssuer = "proxy"

func (u User) narrow(other User, _ bool) User {
	u.Role = NarrowerRole(u.Role, other.Role)
	u.IsExternal = u.IsExternal || other.IsExternal
	u.Claimed = slices.DeleteFunc(slices.Clone(u.Claimed), func(g string) bool { return !slices.Contains(other.Claimed, g) })
	if u.External != other.External {
		u.External = ExternalID{}
	}
	return u
}

// Roles begins with the narrowest.
var Roles = []api.Role{api.RoleReader, api.RoleEditor, api.RoleAdmin}

// NarrowerRole returns the role that may do less.
func NarrowerRole(a, b api.Role) api.Role {
	if slices.Index(Roles, b) < slices.Index(Roles, a) {
		return b
	}
	return a
}

// Group is stored under its ID.
type Group struct {
	Name string `json:"name"`
	// Changes counts how often each user has joined or left, so an odd number means a member.
	// It counts outside names in the same way; see OutsideMark.
	Changes map[string]int `json:"changes"`
}

// Has reports whether a user was put into the group. Claims do not count.
func (g Group) Has(user string) bool { return g.Changes[user]%2 == 1 }

// Clone returns a group that the caller may change.
func (g Group) Clone() Group {
	changes := map[string]int{}
	maps.Copy(changes, g.Changes)
	return Group{g.Name, changes}
}

func (g Group) narrow(other Group, revoked bool) Group {
	g = g.Clone()
	for user, n := range other.Changes {
		if !revoked || !other.Has(user) {
			g.Changes[user] = max(g.Changes[user], n)
		}
	}
	return g
}

// NewID returns an ID of 80 random bits.
func NewID() string { return strings.ToLower(rand.Text()[:16]) }
