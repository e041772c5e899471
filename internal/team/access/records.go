package access

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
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

// password is stored under its user's ID.
type password struct {
	Hash  string `json:"hash"`
	Stamp string `json:"stamp"` // random; logins and links end when it changes
}

// narrow keeps the later password. After a change on a banned node, neither the old nor the new one counts.
func (p password) narrow(other password, revoked bool) password {
	if revoked {
		return password{Stamp: "revoked " + other.Stamp}
	}
	return p
}

// token is stored under its ID, and never changes.
type token struct {
	User    string    `json:"user"`
	Hash    []byte    `json:"hash"` // SHA-256 of the whole token
	Role    api.Role  `json:"role"` // the scope
	Spend   int64     `json:"spend,omitempty"`
	Label   string    `json:"label,omitempty"`
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires,omitzero"`
	Epoch   string    `json:"epoch,omitempty"`
	api.TokenLimits
}

func (t token) narrow(token, bool) token { return t }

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

// rule is stored under "/" and its folder. The zero value is a removed rule.
type rule struct {
	Read  condition `json:"read,omitempty"`
	Write condition `json:"write,omitempty"`
	// Own is false if the rule of the parent folder holds as well.
	Own bool `json:"own,omitempty"`
}

// condition is met by whoever matches an entry of each list. Entries are everyone, users, and IDs.
type condition [][]string

const everyone, users, admins = "everyone", "users", "admins"

func (c condition) and(other condition) condition {
	both := slices.SortedFunc(slices.Values(slices.Concat(c, other)), slices.Compare)
	return slices.CompactFunc(both, slices.Equal)
}

func (r rule) narrow(other rule, _ bool) rule {
	return rule{r.Read.and(other.Read), r.Write.and(other.Write), r.Own && other.Own}
}

func (r rule) removed() bool { return len(r.Read) == 0 }

// removal is stored under the ID of a user, group, token, login, link or recovery code, which it ends for ever.
type removal struct{}

func (r removal) narrow(removal, bool) removal { return r }

const ruleType = "access-rule"

type tables struct {
	users      *record.Table[user]
	passwords  *record.Table[password]
	tokens     *record.Table[token]
	groups     *record.Table[group]
	rules      *record.Table[rule]
	removals   *record.Table[removal]
	barriers   *record.Table[barrier]
	epochs     *record.Table[removal] // see epoch.go
	activities *record.Table[activity]

	activations *record.Table[activation] // see guard.go
	settings    *record.Table[settings]
	standings   *record.Table[standing]
	factors     *record.Table[secondFactor]
	links       *record.Table[ticket] // see openlinks.go

	displays  *record.Table[display] // see profile.go
	languages *record.Table[language]
}

func openTables(s *storage.Store) tables {
	return tables{
		record.Open[user](s, "access-user"), record.Open[password](s, "access-password"), record.Open[token](s, "access-token"),
		record.Open[group](s, "access-group"), record.Open[rule](s, ruleType), record.Open[removal](s, "access-removal"),
		record.Open[barrier](s, "access-barrier"), record.Open[removal](s, "access-epoch"),
		record.Open[activity](s, "access-activity"),
		record.Open[activation](s, "access-activation"), record.Open[settings](s, "access-settings"),
		record.Open[standing](s, "access-standing"), record.Open[secondFactor](s, "access-factor"),
		record.Open[ticket](s, "access-link"),
		record.Open[display](s, "access-display"), record.Open[language](s, "access-language"),
	}
}

func (t tables) close() error {
	return errors.Join(t.users.Close(), t.passwords.Close(), t.tokens.Close(), t.groups.Close(), t.rules.Close(),
		t.removals.Close(), t.barriers.Close(), t.epochs.Close(), t.activities.Close(),
		t.activations.Close(), t.settings.Close(), t.standings.Close(), t.factors.Close(), t.links.Close(),
		t.displays.Close(), t.languages.Close())
}

// narrowing is a value that combines with a concurrent or revoked one, without gaining a right.
type narrowing[V any] interface {
	narrow(other V, revoked bool) V
}

// updater writes a value that was computed from a state. What has arrived since stays concurrent with it.
type updater[V any] func(ctx context.Context, key string, value V, note record.Note) error

// combine returns the value of a record. One of which a ban has left nothing starts from the zero value. A version
// that cannot be decoded counts as damaged.
func combine[V narrowing[V]](r record.Record[V], damaged V) (value V) {
	valid := r.Versions()
	for i, v := range append(valid, r.Revoked...) {
		if v.Err != nil {
			v.Value = damaged
		}
		if revoked := i >= len(valid); i > 0 || revoked {
			v.Value = value.narrow(v.Value, revoked)
		}
		value = v.Value
	}
	return value
}

// newID returns an ID of 80 random bits.
func newID() string { return strings.ToLower(rand.Text()[:16]) }
