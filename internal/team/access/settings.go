package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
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

// LoginSettings returns the settings, and whether they can be changed.
func (d *Directory) LoginSettings() (api.LoginSettings, error) {
	s, err := d.current()
	if err != nil {
		return api.LoginSettings{}, err
	}
	shown := s.settings.describe()
	shown.Active = s.guarded
	if s.guarded {
		return shown, nil
	}
	lacking, unheard, err := d.cfg.Capabilities.Lacking(LoginsCapability)
	shown.HeldBackBy, shown.NotHeardFrom = append(lacking, unheard...), unheard
	return shown, err
}

// PasswordsOff reports whether nobody may log in with a password.
func (d *Directory) PasswordsOff() (bool, error) {
	return read(d, func(s *state) (bool, error) { return s.settings.NoPasswords, nil })
}

func (t settings) describe() api.LoginSettings {
	return api.LoginSettings{
		Lifetime:      shownDuration(t.lifetime()),
		IdleTimeout:   shownDuration(t.Idle),
		SecondFactor:  cmp.Or(t.SecondFactor, api.FactorOptional),
		Passwords:     !t.NoPasswords,
		SignUpDomains: append([]string{}, t.SignUp.Domains...),
		SignUpGroups:  append([]string{}, t.SignUp.Groups...),
		InvitedOnly:   t.SignUp.InvitedOnly,
		GroupLifetime: shownDuration(t.GroupLifetime),
	}
}

// shownDuration writes "720h" for "720h0m0s".
func shownDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

// SetLoginSettings changes the fields that are set. The first call must be confirmed, even if it changes none.
func (d *Directory) SetLoginSettings(
	ctx context.Context, by route.Identity, request api.LoginSettingsRequest,
) (api.LoginSettings, error) {
	err := d.change(func(s *state) error {
		wanted, err := s.settings.edited(request)
		if err != nil {
			return err
		}
		if wanted.NoPasswords && !s.settings.NoPasswords && !d.hasExternalAdmin(s) {
			return refuse(http.StatusConflict, "lock_out", "first make a user of single sign-on an admin",
				"without passwords, no admin could log in at this node")
		}
		if err := d.guard(ctx, s, by, request.Confirm); err != nil {
			return err
		}
		changes := wanted.changesFrom(s.settings)
		if len(changes) == 0 {
			return nil
		}
		why := note(by, "changed the settings of logins: %s", strings.Join(changes, ", "))
		return s.updateSettings(ctx, settingsKey, wanted, why)
	})
	if err != nil {
		return api.LoginSettings{}, err
	}
	return d.LoginSettings()
}

// hasExternalAdmin reports whether an admin can log in at this node by single sign-on.
func (d *Directory) hasExternalAdmin(s *state) bool {
	for id, u := range s.users {
		byProvider := u.External.Issuer != "" && u.External.Issuer == d.cfg.SSO.Issuer
		byProxy := u.External.Issuer == proxyIssuer && d.cfg.SSO.UserHeader != ""
		if u.Role == api.RoleAdmin && !s.standings[id].Suspended && (byProvider || byProxy) {
			return true
		}
	}
	return false
}

// edited returns the settings after a request.
func (t settings) edited(request api.LoginSettingsRequest) (settings, error) {
	err := errors.Join(
		setDuration(&t.Lifetime, "lifetime", request.Lifetime),
		setDuration(&t.Idle, "idle_timeout", request.IdleTimeout),
		setDuration(&t.GroupLifetime, "group_lifetime", request.GroupLifetime),
		setList(&t.SignUp.Domains, "sign_up_domains", request.SignUpDomains, parseDomain),
		setList(&t.SignUp.Groups, "sign_up_groups", request.SignUpGroups, parseClaimedGroup),
	)
	if invalid, found := errors.AsType[*route.Error](err); found {
		return t, invalid
	}
	if request.Lifetime != nil && t.Lifetime == 0 {
		return t, route.BadRequest("lifetime", "a login must end; the default is %s", shownDuration(passwordSession))
	}
	if request.SecondFactor != nil {
		t.SecondFactor = *request.SecondFactor
		if !slices.Contains(factorDuties, t.SecondFactor) {
			return t, route.BadRequest("second_factor", "%.40q is none of optional, admins, all", t.SecondFactor)
		}
	}
	if request.Passwords != nil {
		t.NoPasswords = !*request.Passwords
	}
	if request.InvitedOnly != nil {
		t.SignUp.InvitedOnly = *request.InvitedOnly
	}
	return t, nil
}

func setDuration(to *time.Duration, field string, text *string) error {
	if text == nil {
		return nil
	}
	d, err := time.ParseDuration(*text)
	if err != nil || d != 0 && (d < minSetting || d > maxSetting) {
		return route.BadRequest(field, "%.40q is no duration from %s to %s, such as 12h",
			*text, shownDuration(minSetting), shownDuration(maxSetting))
	}
	*to = d
	return nil
}

func setList(to *[]string, field string, entries *[]string, parse func(string) (string, bool)) error {
	if entries == nil {
		return nil
	}
	if len(*entries) > maxSignUpEntries {
		return route.BadRequest(field, "name at most %d", maxSignUpEntries)
	}
	var list []string
	for _, entry := range *entries {
		parsed, valid := parse(strings.TrimSpace(entry))
		if !valid {
			return route.BadRequest(field, "%.100q is no valid entry", entry)
		}
		list = append(list, parsed)
	}
	slices.Sort(list)
	*to = slices.Compact(list)
	return nil
}

func parseDomain(text string) (domain string, valid bool) {
	domain = strings.ToLower(strings.TrimPrefix(text, "@"))
	return domain, checkEmail("name@"+domain) == nil && !strings.Contains(domain, "*")
}

func parseClaimedGroup(text string) (group string, valid bool) {
	return text, text != "" && len(text) <= maxSubject && !strings.ContainsFunc(text, unicode.IsControl)
}

// changesFrom describes the differences for the audit log.
func (t settings) changesFrom(old settings) (changes []string) {
	before := old.lines()
	for i, line := range t.lines() {
		if line != before[i] {
			changes = append(changes, line)
		}
	}
	return changes
}

func (t settings) lines() []string {
	shown := t.describe()
	return []string{
		"lifetime " + shown.Lifetime,
		"idle timeout " + shown.IdleTimeout,
		"second factor " + shown.SecondFactor,
		fmt.Sprint("passwords ", shown.Passwords),
		fmt.Sprint("invited only ", shown.InvitedOnly),
		"lifetime of claimed groups " + shown.GroupLifetime,
		fmt.Sprintf("sign-up domains %q", shown.SignUpDomains),
		fmt.Sprintf("sign-up groups %q", shown.SignUpGroups),
	}
}
