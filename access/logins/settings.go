package logins

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Settings returns the settings.
func (svc *Service) Settings() (api.LoginSettings, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return api.LoginSettings{}, err
	}
	return describeSettings(s.Settings), nil
}

// PasswordsOff reports whether nobody may log in with a password.
func (svc *Service) PasswordsOff() (bool, error) {
	return directory.Read(svc.dir, func(s *directory.State) (bool, error) { return s.Settings.NoPasswords, nil })
}

func describeSettings(t directory.Settings) api.LoginSettings {
	return api.LoginSettings{
		Lifetime:      shownDuration(t.LoginLifetime()),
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

// SetSettings changes the fields that are set.
func (svc *Service) SetSettings(
	ctx context.Context, by authz.Identity, request api.LoginSettingsRequest,
) (api.LoginSettings, error) {
	err := svc.dir.Change(func(s *directory.State) error {
		wanted, err := editedSettings(s.Settings, request)
		if err != nil {
			return err
		}
		if wanted.NoPasswords && !s.Settings.NoPasswords && !svc.cfg.SSO.HasAdmin(s) {
			return api.Refuse(http.StatusConflict, "lock_out", "first make a user of single sign-on an admin",
				"without passwords, no admin could log in at this node")
		}
		changes := changedSettings(wanted, s.Settings)
		if len(changes) == 0 {
			return nil
		}
		if err := svc.dir.Guard(ctx, s); err != nil {
			return err
		}
		why := audit.Note(by, "changed the settings of logins: %s", changes)
		return s.UpdateSettings(ctx, wanted, why)
	})
	if err != nil {
		return api.LoginSettings{}, err
	}
	return svc.Settings()
}

// editedSettings returns the settings after a request.
func editedSettings(t directory.Settings, request api.LoginSettingsRequest) (directory.Settings, error) {
	err := errors.Join(
		setDuration(&t.Lifetime, "lifetime", request.Lifetime),
		setDuration(&t.Idle, "idle_timeout", request.IdleTimeout),
		setDuration(&t.GroupLifetime, "group_lifetime", request.GroupLifetime),
		setList(&t.SignUp.Domains, "sign_up_domains", request.SignUpDomains, parseDomain),
		setList(&t.SignUp.Groups, "sign_up_groups", request.SignUpGroups, directory.ParseClaimedGroup),
	)
	if invalid, found := errors.AsType[*api.Error](err); found {
		return t, invalid
	}
	if request.Lifetime != nil && t.Lifetime == 0 {
		return t, api.BadRequest("lifetime", "a login must end; the default is %s", shownDuration(directory.DefaultLifetime))
	}
	if request.SecondFactor != nil {
		t.SecondFactor = *request.SecondFactor
		if !slices.Contains(directory.FactorDuties, t.SecondFactor) {
			return t, api.BadRequest("second_factor", "%.40q is none of optional, admins, all", t.SecondFactor)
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
		return api.BadRequest(field, "%.40q is no duration from %s to %s, such as 12h",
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
		return api.BadRequest(field, "name at most %d", maxSignUpEntries)
	}
	var list []string
	for _, entry := range *entries {
		parsed, valid := parse(strings.TrimSpace(entry))
		if !valid {
			return api.BadRequest(field, "%.100q is no valid entry", entry)
		}
		list = append(list, parsed)
	}
	slices.Sort(list)
	*to = slices.Compact(list)
	return nil
}

func parseDomain(text string) (domain string, valid bool) {
	domain = strings.ToLower(strings.TrimPrefix(text, "@"))
	return domain, directory.CheckEmail("name@"+domain) == nil && !strings.Contains(domain, "*")
}

// changedSettings describes the differences for the audit log.
func changedSettings(t directory.Settings, old directory.Settings) (changes i18n.List) {
	before := settingLines(old)
	for i, line := range settingLines(t) {
		if line.String() != before[i].String() {
			changes = append(changes, line)
		}
	}
	return changes
}

func settingLines(t directory.Settings) i18n.List {
	shown := describeSettings(t)
	return i18n.List{
		audit.Change("lifetime %s", shown.Lifetime),
		audit.Change("idle timeout %s", shown.IdleTimeout),
		audit.Change("second factor %s", shown.SecondFactor),
		audit.Change("passwords %s", strconv.FormatBool(shown.Passwords)),
		audit.Change("invited only %s", strconv.FormatBool(shown.InvitedOnly)),
		audit.Change("lifetime of claimed groups %s", shown.GroupLifetime),
		audit.Change("sign-up domains %q", shown.SignUpDomains),
		audit.Change("sign-up groups %q", shown.SignUpGroups),
	}
}
