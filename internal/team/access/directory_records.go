package access

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// This file defines the records, and how their concurrent versions combine. docs/PROTOCOL.md specifies both.

// RecordPrefix begins the paths of all records of this package.
const RecordPrefix = ".erwik/records/access-"

// user is stored under its ID.
type user struct {
	Name     string   `json:"name"`
	Role     api.Role `json:"role"`
	Email    string   `json:"email,omitempty"`
	External external `json:"external,omitzero"`
	Claimed  []string `json:"claimed,omitempty"` // names of groups, by the provider at the last login
	// ClaimedAt is when the provider named them at the latest, in Unix seconds; ClaimedEmail is its last address.
	ClaimedAt    int64  `json:"claimed_at,omitempty"`
	ClaimedEmail string `json:"claimed_email,omitempty"`
}

// external is an identity of single sign-on.
type external struct {
	Issuer  string `json:"issuer"` // a URL, or proxyIssuer
	Subject string `json:"subject"`
}

const proxyIssuer = "proxy"

func (u user) narrow(other user, _ bool) user {
	u.Role = narrowerRole(u.Role, other.Role)
	u.Claimed = slices.DeleteFunc(slices.Clone(u.Claimed), func(g string) bool { return !slices.Contains(other.Claimed, g) })
	if u.External != other.External {
		u.External = external{}
	}
	return u
}

var roles = []api.Role{api.RoleReader, api.RoleEditor, api.RoleAdmin}

func narrowerRole(a, b api.Role) api.Role {
	if slices.Index(roles, b) < slices.Index(roles, a) {
		return b
	}
	return a
}

// group is stored under its ID.
type group struct {
	Name string `json:"name"`
	// Changes counts how often each user has joined or left, so an odd number means a member.
	// It counts outside names in the same way; see outsideMark.
	Changes map[string]int `json:"changes"`
}

func (g group) has(user string) bool { return g.Changes[user]%2 == 1 }

func (g group) clone() group {
	changes := map[string]int{}
	maps.Copy(changes, g.Changes)
	return group{g.Name, changes}
}

func (g group) narrow(other group, revoked bool) group {
	g = g.clone()
	for user, n := range other.Changes {
		if !revoked || !other.has(user) {
			g.Changes[user] = max(g.Changes[user], n)
		}
	}
	return g
}

// newID returns an ID of 80 random bits.
func newID() string { return strings.ToLower(rand.Text()[:16]) }
