package directory

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// State is all records at one moment, and is safe for concurrent use. It never changes, except that later revocations
// show in it. Callers must not change it either, nor the slices and maps in its records.
type State struct {
	// Version grows when the records that rights follow from have changed. The end of a login leaves it as it is.
	Version uint64

	Members  []storage.NodeID // of the mesh
	Epoch    string           // see revocation.go
	Settings Settings
	Sharing  Sharing

	HasAccounts bool // the wiki has users, rules or single sign-on
	Restricted  bool // it has or had rules
	Guarded     bool // see [Directory.Guard]

	UpdateUser     Updater[User]
	UpdateGroup    Updater[Group]
	UpdateStanding Updater[Standing]
	UpdateFactor   Updater[SecondFactor]
	updateSettings Updater[Settings]
	updateSharing  Updater[Sharing]
	updateRule     Updater[Rule]

	users     map[string]User // without removed ones, as are tokens and groups
	passwords map[string]Password
	tokens    map[string]Token
	groups    map[string]Group
	rules     map[string]Rule     // by folder
	removals  *sync.Map           // the IDs that have ended
	standings map[string]Standing // by user
	factors   map[string]SecondFactor
	displays  map[string]Display
	languages map[string]Language
	owners    map[string]owner    // by personal folder
	owned     map[string][]string // those folders by user

	displayNames map[string]string   // by user, without those that are withheld
	bylines      map[string]string   // displayNames that tell namesakes apart
	lookalikes   map[string][]string // the users, also removed ones, by the LikenessKeys of their logins

	userNames, groupNames names
	externals             map[ExternalID]string // → user; "" if the user was removed
	governing             map[string]Rule       // by folder, with what they inherit

	externalUsers map[string]User // also removed ones
	removedUsers  map[string]bool

	outside    map[string][]string // the groups with an outside name; see claimed.go
	expired    map[string]bool     // the users whose claimed groups have expired
	nextExpiry time.Time           // zero if none will

	hadUsers bool   // even if all are removed
	hadAdmin bool   // likewise
	awaited  []mark // records without which this node serves nothing
	lost     bool   // records may be missing after damage, with the same effect

	revoked []func(context.Context) error // each writes what remains of a record after a ban
	until   <-chan struct{}               // closed when the state is outdated
}

// load returns the current state. The caller holds folding.
func (d *Directory) load() (*State, error) {
	members, lost := d.cfg.Store.Members(), d.cfg.Store.Losses().Now().Access
	awaited, err := d.awaited() // first, so that all that counts as arrived is read below
	if err != nil {
		return nil, err
	}
	s, err := tablesOf(d).state(d.cfg.Clock)
	if err != nil {
		return nil, err
	}
	s.Members, s.awaited, s.lost = members, awaited, lost
	s.Restricted = len(s.rules) > 0 || len(s.awaited) > 0
	s.HasAccounts = s.Restricted || len(s.users) > 0 || d.cfg.SingleSignOn || lost
	return &s, nil
}

func (s *State) index() {
	s.indexExternalUsers()
	s.removedUsers = map[string]bool{}
	for id, u := range s.users {
		s.hadAdmin = s.hadAdmin || u.Role == api.RoleAdmin
		if s.IsRemoved(id) || !slices.Contains(Roles, u.Role) {
			delete(s.users, id)
			s.removedUsers[id] = true
			id = ""
		} else {
			s.userNames.add(u.Name, id)
		}
		if u.External != (ExternalID{}) {
			s.externals[u.External] = max(s.externals[u.External], id)
		}
	}
	maps.DeleteFunc(s.tokens, func(id string, t Token) bool {
		return s.IsRemoved(id) || s.users[t.User].Role == "" || t.Epoch != s.Epoch
	})
	maps.DeleteFunc(s.groups, func(id string, g Group) bool { return s.IsRemoved(id) || g.Name == "" })
	for id, g := range s.groups {
		s.groupNames.add(g.Name, id)
	}
	s.indexRules()
	s.indexOwners()
}

// GroupsOf returns the IDs of a user's groups. claimed are those that a proxy has named.
func (s *State) GroupsOf(user string, claimed []string) (ids []string) {
	for id, g := range s.groups {
		if g.Has(user) {
			ids = append(ids, id)
		}
	}
	for _, name := range slices.Concat(claimed, s.claimsOf(user)) {
		for _, id := range s.GroupsOfClaim(name) {
			if !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// UserName returns the login of a user, with a suffix if a partition has left a namesake. It is empty for an unknown ID.
func (s *State) UserName(id string) string { return s.userNames.unique(s.users[id].Name, id) }

// GroupName is [State.UserName] for a group.
func (s *State) GroupName(id string) string { return s.groupNames.unique(s.groups[id].Name, id) }

// HasGroup reports whether a group exists, and is not removed.
func (s *State) HasGroup(id string) bool {
	_, found := s.groups[id]
	return found
}

// HasAdmin reports whether some user is an admin.
func (s *State) HasAdmin() bool {
	for _, u := range s.users {
		if u.Role == api.RoleAdmin {
			return true
		}
	}
	return false
}

// Identity returns a user as the actor of a change.
func (s *State) Identity(user string) authz.Identity {
	return authz.Identity{User: user, Name: s.UserName(user)}
}

// AwaitsAdmin reports whether the wiki has never had accounts, and this node can know that.
func (d *Directory) AwaitsAdmin(s *State) bool {
	return !s.HasAccounts && !s.hadUsers && d.Doubts() == Doubts{}
}

// Findings reports records that this node lacks, and users whom a partition has given the same name.
func (s *State) Findings() (all []api.Finding) {
	if !s.Awaiting() && !s.HasAdmin() && s.hadAdmin {
		all = append(all, Finding(api.LevelNote, "the last admin was removed, so only the operator can manage this wiki",
			"to change that:  erwik user add NAME --role admin --data DIR"))
	}
	if len(s.awaited) > 0 {
		all = append(all, Finding(api.LevelAct, "this node serves nothing until it has the access rules",
			"wait; if the node that it joined is lost, join another with a new token. "+
				"A node without a network gets them with the next stick"+s.banAdvice()))
	}
	for _, name := range slices.Sorted(maps.Keys(s.userNames)) {
		ids := s.userNames.matching(name)
		if len(ids) > 1 {
			remedy := "rename one: erwik user set " + s.UserName(ids[0]) + " --name NAME"
			all = append(all, Finding(api.LevelNote, "several users are called "+name, remedy))
		}
	}
	return all
}

// Finding returns a finding about access.
func Finding(level, text, remedy string) api.Finding {
	return api.Finding{Level: level, About: "access", Text: text, Do: remedy}
}
