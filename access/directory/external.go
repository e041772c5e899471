package directory

import (
	"iter"
	"maps"

	"github.com/erwik/erwik/internal/api"
)

// An external user is a reader or editor for whom the entry [Users] does not stand.

// indexExternalUsers runs while users still has the removed ones.
func (s *State) indexExternalUsers() {
	s.externalUsers = map[string]User{}
	for id, u := range s.users {
		if !u.IsExternal {
			continue
		}
		u.Role = NarrowerRole(u.Role, api.RoleEditor) // rules do not bind an admin
		s.users[id] = u
		s.externalUsers[id] = u
	}
}

// IsExternal reports whether a user is external, or was so until their removal.
func (s *State) IsExternal(id string) bool { return s.externalUsers[id].IsExternal }

// ExternalUsers yields the external users with their IDs, also removed ones, in no order.
func (s *State) ExternalUsers() iter.Seq2[string, User] { return maps.All(s.externalUsers) }

// HasExternalUsers reports whether [State.ExternalUsers] yields any.
func (s *State) HasExternalUsers() bool { return len(s.externalUsers) > 0 }

// WithExternalUser returns a state with one more external user. It shows what an invitation would do. It keeps its
// Version, so cache nothing by that.
func (s *State) WithExternalUser(name string, role api.Role) *State {
	next, id := *s, NewID()
	next.users = maps.Clone(s.users)
	next.externalUsers = maps.Clone(s.externalUsers)
	next.userNames = maps.Clone(s.userNames)
	next.users[id] = User{Name: name, Role: role, IsExternal: true}
	next.externalUsers[id] = next.users[id]
	next.userNames[FoldName(name)] = []string{id}
	return &next
}
