package authz

import "slices"

// Permission is what a route requires of its caller. The zero value is invalid.
type Permission string

// The permissions. In a wiki without access rules, all whom the node admits may read.
const (
	Public   Permission = "public"    // reveals no content: assets, login, health checks
	ReadSome Permission = "read-some" // may read some folder; the handler must filter by [Principal.CanRead]
	Read     Permission = "read"      // may read the top of the wiki, and so its nodes and services
	ReadAll  Permission = "read-all"  // may read every page
	Discover Permission = "discover"  // may look up and call services: has Read, or is [Inside] while "/" has no rule
	EditSome Permission = "edit-some" // may write in some folder; the handler must ask [Principal.CanWrite]
	Edit     Permission = "edit"      // uses buckets, messages and the registry: as Discover, for editors, and for visitors who may write "/"
	Account  Permission = "account"   // a user
	Monitor  Permission = "monitor"   // has a token, or is a client on the node's machine
	Share    Permission = "share"     // an admin, or a user with a personal folder; the handler must check the name
	Admin    Permission = "admin"     // an admin, or the operator
	Operate  Permission = "operate"   // has the operator key
)

var permissions = []Permission{Public, ReadSome, Read, ReadAll, Discover, EditSome, Edit, Account, Monitor, Admin, Operate, Share}

// IsValid reports whether p is one of the permissions.
func (p Permission) IsValid() bool { return slices.Contains(permissions, p) }

// Grants is a set of permissions.
type Grants uint16

// If adds permissions under a condition.
func (g Grants) If(condition bool, add ...Permission) Grants {
	if condition {
		for _, p := range add {
			g |= p.bit()
		}
	}
	return g
}

// Without removes permissions.
func (g Grants) Without(remove ...Permission) Grants { return g &^ Grants(0).If(true, remove...) }

// bit is 0 for an invalid permission.
func (p Permission) bit() Grants { return 1 << (slices.Index(permissions, p) + 1) >> 1 }
