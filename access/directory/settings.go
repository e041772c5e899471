package directory

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
)

// settingsKey is the key of the only record of [Settings].
const settingsKey = "logins"

// Settings say how people may log in. The zero value restricts nothing.
type Settings struct {
	Lifetime      time.Duration `json:"lifetime,omitempty"` // of a login; zero means DefaultLifetime
	Idle          time.Duration `json:"idle,omitempty"`
	SecondFactor  string        `json:"second_factor,omitempty"` // one of FactorDuties; empty means the first
	NoPasswords   bool          `json:"no_passwords,omitempty"`
	SignUp        SignUpLimits  `json:"sign_up,omitzero"`
	GroupLifetime time.Duration `json:"group_lifetime,omitempty"` // of claimed groups; zero means for ever
}

// SignUpLimits limits whom single sign-on makes a user. A newcomer must match each list that is not empty.
type SignUpLimits struct {
	Domains     []string `json:"domains,omitempty"` // in lower case
	Groups      []string `json:"groups,omitempty"`  // as the provider names them
	InvitedOnly bool     `json:"invited_only,omitempty"`
}

// FactorDuties begins with the laxest.
var FactorDuties = []string{api.FactorOptional, api.FactorAdmins, api.FactorAll}

// damagedSettings stand for a version that cannot be decoded.
var damagedSettings = Settings{SecondFactor: api.FactorAll, SignUp: SignUpLimits{InvitedOnly: true}}

// LoginLifetime returns how long a login lasts at most.
func (t Settings) LoginLifetime() time.Duration { return cmp.Or(t.Lifetime, DefaultLifetime) }

func (t Settings) narrow(other Settings, _ bool) Settings {
	t.Lifetime = min(t.LoginLifetime(), other.LoginLifetime())
	t.Idle = shorterLimit(t.Idle, other.Idle)
	t.GroupLifetime = shorterLimit(t.GroupLifetime, other.GroupLifetime)
	if slices.Index(FactorDuties, other.SecondFactor) > slices.Index(FactorDuties, t.SecondFactor) {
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

func (u SignUpLimits) narrow(other SignUpLimits) SignUpLimits {
	domains, someDomain := commonEntries(u.Domains, other.Domains)
	groups, someGroup := commonEntries(u.Groups, other.Groups)
	return SignUpLimits{domains, groups, u.InvitedOnly || other.InvitedOnly || !someDomain || !someGroup}
}

// commonEntries takes an empty list for one that admits everything. some is false if nothing is admitted by both.
func commonEntries(a, b []string) (both []string, some bool) {
	if len(a) == 0 || len(b) == 0 {
		return slices.Concat(a, b), true
	}
	both = slices.DeleteFunc(slices.Clone(a), func(entry string) bool { return !slices.Contains(b, entry) })
	return both, len(both) > 0
}

// UpdateSettings is the [Updater] of the settings.
func (s *State) UpdateSettings(ctx context.Context, t Settings, why record.Note) error {
	return s.updateSettings(ctx, settingsKey, t, why)
}
