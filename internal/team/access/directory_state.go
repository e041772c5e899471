package access

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// state is all records at one moment. It never changes, except that later removals show in it.
type state struct {
	until <-chan struct{} // closed when it is outdated

	users     map[string]user // without removed ones, as are tokens and groups
	passwords map[string]password
	tokens    map[string]token
	groups    map[string]group
	rules     map[string]rule // by folder
	removals  *sync.Map       // the IDs that have ended
	members   []storage.NodeID
	epoch     string
	settings  settings
	standings map[string]standing // by user
	factors   map[string]secondFactor
	displays  map[string]display
	languages map[string]language

	displayNames map[string]string   // by user, without those that are withheld
	bylines      map[string]string   // displayNames that tell namesakes apart
	lookalikes   map[string][]string // the users, also removed ones, by the keys of package likeness for their logins

	userNames, groupNames names
	externals             map[external]string // → user; "" if the user was removed
	governing             map[string]rule     // by folder, with what they inherit
	principals            *lru.Cache[caller, route.Principal]
	changes               *lru.Cache[[2]string, route.ReaderChange] // by the folders of two rules
	entriesOfUsers        func() map[string][]string                // see indexEntries

	outside   map[string][]string // the groups with an outside name; see claimed.go
	lapsed    map[string]bool     // the users whose claimed groups have expired
	nextLapse time.Time           // zero if none will

	accounts   bool   // the wiki has users, rules or single sign-on
	hadUsers   bool   // even if all are removed
	restricted bool   // it has or had rules
	guarded    bool   // see guard.go
	awaited    []mark // records without which this node serves nothing

	updateUser     updater[user]
	updateGroup    updater[group]
	updateSettings updater[settings]
	updateStanding updater[standing]
	updateFactor   updater[secondFactor]
	revoked        []func(context.Context) error // each writes what remains of a record after a ban
}

// load returns the current state. The caller holds folding.
func (d *Directory) load() (*state, error) {
	members := d.cfg.Store.Members()
	awaited, err := d.awaited() // first, so that all that counts as arrived is read below
	if err != nil {
		return nil, err
	}
	if d.views == nil {
		d.views = newViews(d.tables)
	}
	s, err := d.views.state(d.cfg.Clock)
	if err != nil {
		return nil, err
	}
	s.members, s.awaited = members, awaited
	s.restricted = len(s.rules) > 0 || len(s.awaited) > 0
	s.accounts = s.restricted || len(s.users) > 0 || d.cfg.SSO.Issuer != "" || d.cfg.SSO.UserHeader != ""
	s.principals = lru.New[caller, route.Principal](cachedLogins, nil)
	return &s, nil
}

func (s *state) index() {
	for id, u := range s.users {
		if s.isRemoved(id) || !slices.Contains(roles, u.Role) {
			delete(s.users, id)
			id = ""
		} else {
			s.userNames.add(u.Name, id)
		}
		if u.External != (external{}) {
			s.externals[u.External] = max(s.externals[u.External], id)
		}
	}
	maps.DeleteFunc(s.tokens, func(id string, t token) bool {
		return s.isRemoved(id) || s.users[t.User].Role == "" || t.Epoch != s.epoch
	})
	maps.DeleteFunc(s.groups, func(id string, g group) bool { return s.isRemoved(id) || g.Name == "" })
	for id, g := range s.groups {
		s.groupNames.add(g.Name, id)
	}
	s.indexRules()
	s.changes, s.entriesOfUsers = newChanges(), sync.OnceValue(s.indexEntries)
}

// groupsOf returns the IDs of a user's groups. claimed are those that a proxy has named.
func (s *state) groupsOf(user string, claimed []string) (ids []string) {
	for id, g := range s.groups {
		if g.has(user) {
			ids = append(ids, id)
		}
	}
	for _, name := range slices.Concat(claimed, s.claimsOf(user)) {
		for _, id := range s.groupsCalled(name) {
			if !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

func (s *state) userName(id string) string { return s.userNames.unique(s.users[id].Name, id) }

func (s *state) groupName(id string) string { return s.groupNames.unique(s.groups[id].Name, id) }

func (s *state) isGroup(id string) bool {
	_, found := s.groups[id]
	return found
}

func (s *state) hasAdmin() bool {
	for _, u := range s.users {
		if u.Role == api.RoleAdmin {
			return true
		}
	}
	return false
}

func (s *state) identity(user string) route.Identity {
	return route.Identity{User: user, Name: s.userName(user)}
}

// awaitsAdmin reports whether the wiki has never had accounts, and this node can know that.
func (d *Directory) awaitsAdmin(s *state) bool {
	return !s.accounts && !s.hadUsers && d.doubts() == doubts{}
}
