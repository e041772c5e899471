package access

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// settingsKey is the key of the only record of [settings].
const settingsKey = "logins"

// settings say how people may log in. The zero value restricts nothing.
type settings struct {
	Lifetime      time.Duration `json:"lifetime,omitempty"` // of a login; zero means passwordSession
	Idle          time.Duration `json:"idle,omitempty"`
	SecondFactor  string        `json:"second_factor,omitempty"` // one of factorDuties; empty means the first
	NoPasswords   bool          `json:"no_passwords,omitempty"`
	SignUp        signUp        `json:"sign_up,omitzero"`
	GroupLifetime time.Duration `json:"group_lifetime,omitempty"` // of claimed groups; zero means for ever
}

// signUp limits whom single sign-on makes a user. A newcomer must match each list that is not empty.
type signUp struct {
	Domains     []string `json:"domains,omitempty"` // in lower case
	Groups      []string `json:"groups,omitempty"`  // as the provider names them
	InvitedOnly bool     `json:"invited_only,omitempty"`
}

// factorDuties begins with the laxest.
var factorDuties = []string{api.FactorOptional, api.FactorAdmins, api.FactorAll}

// damagedSettings stand for a version that cannot be decoded.
var damagedSettings = settings{SecondFactor: api.FactorAll, SignUp: signUp{InvitedOnly: true}}

func (t settings) lifetime() time.Duration { return cmp.Or(t.Lifetime, passwordSession) }

func (t settings) narrow(other settings, _ bool) settings {
	t.Lifetime = min(t.lifetime(), other.lifetime())
	t.Idle = shorterLimit(t.Idle, other.Idle)
	t.GroupLifetime = shorterLimit(t.GroupLifetime, other.GroupLifetime)
	if slices.Index(factorDuties, other.SecondFactor) > slices.Index(factorDuties, t.SecondFactor) {
		t.SecondFactor = other.SecondFactor
	}
	t.NoPasswords = t.NoPasswords || other.NoPasswords
	t.SignUp = t.SignUp.narrow(other.SignUp)
	return t
}

// shorterLimit takes zero for no limit.
func shorterLimit(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

func (u signUp) narrow(other signUp) signUp {
	domains, someDomain := commonEntries(u.Domains, other.Domains)
	groups, someGroup := commonEntries(u.Groups, other.Groups)
	return signUp{domains, groups, u.InvitedOnly || other.InvitedOnly || !someDomain || !someGroup}
}

// commonEntries takes an empty list for one that admits everything. some is false if nothing is admitted by both.
func commonEntries(a, b []string) (both []string, some bool) {
	if len(a) == 0 || len(b) == 0 {
		return slices.Concat(a, b), true
	}
	both = slices.DeleteFunc(slices.Clone(a), func(entry string) bool { return !slices.Contains(b, entry) })
	return both, len(both) > 0
}
