package sso

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/record"
)

// This file decides who becomes a user through single sign-on, and who is an invited one.

// admit returns why a newcomer may not sign up. The text names the identity, which an admin needs to let them in.
func admit(limit directory.SignUpLimits, c Claims) error {
	var why i18n.Message
	switch {
	case limit.InvitedOnly:
		why = i18n.Phrase("this wiki admits only invited people")
	case c.Issuer == Google && len(limit.Domains)+len(limit.Groups) == 0: // anybody can have an account there
		why = i18n.Phrase("this wiki admits newcomers from Google only once an admin has named their domain")
	case len(limit.Domains) > 0 && c.Domain == "":
		why = i18n.Phrase("this wiki admits only addresses of certain domains, and single sign-on has not confirmed yours")
	case len(limit.Domains) > 0 && !slices.Contains(limit.Domains, c.Domain):
		why = i18n.Format("this wiki admits no addresses of %s", c.Domain)
	case len(limit.Groups) > 0 && !admitsSome(limit, c.Groups):
		why = i18n.Phrase("this wiki admits only members of certain groups, and single sign-on has named none of them for you")
	default:
		return nil
	}
	flag := "--oidc-subject"
	if c.Issuer == directory.ProxyIssuer {
		flag = "--proxy-name"
	}
	next := i18n.Format("ask an admin to invite you, or to run: erwik user add NAME --role ROLE %s %s", flag, words.Quote(c.Subject))
	detail := i18n.Format("%s (identity %q)", why, c.Subject)
	return &api.Error{Status: http.StatusForbidden, Code: "sign_up", Detail: detail, Next: next}
}

// checkNotExternal refuses a newcomer who has the address or the login of an external user, even a removed one. That
// person would get a second account, which counts among all users.
func checkNotExternal(s *directory.State, c Claims) error {
	isTheirs := func(known string) bool {
		return known != "" && slices.ContainsFunc([]string{c.Email, c.Name, c.Subject}, func(given string) bool {
			return directory.FoldName(given) == directory.FoldName(known)
		})
	}
	for _, u := range s.ExternalUsers() {
		if slices.ContainsFunc([]string{u.Name, u.Email, u.ClaimedEmail}, isTheirs) {
			return api.Refuse(http.StatusForbidden, "sign_up", "log in with your password, or ask an admin for a link",
				"an external user has your name or address, so single sign-on makes no new account (identity %q)", c.Subject)
		}
	}
	return nil
}

func admitsSome(limit directory.SignUpLimits, groups []string) bool {
	return slices.ContainsFunc(groups, func(claimed string) bool {
		return slices.Contains(limit.Groups, claimed) || slices.Contains(limit.Groups, strings.TrimPrefix(claimed, "/"))
	})
}

// invitee returns the invited user whom an identity is to become, or "".
func (svc *Service) invitee(s *directory.State, c Claims) (id string, err error) {
	owner := s.UserOf(c.Identity())
	if c.Invitation == "" && owner != "" {
		return "", nil
	}
	if c.Invitation == "" {
		return svc.inviteeByAddress(s, c)
	}
	t, err := svc.cfg.Links.Check(s, c.Invitation)
	switch {
	case err != nil:
		return "", err
	case t.First:
		return "", api.Refuse(http.StatusConflict, "first_admin", "choose a password", "the first admin needs a password")
	case owner == t.User:
		return "", nil
	case owner != "":
		return "", api.Refuse(http.StatusConflict, "exists", "log in as that user, or ask an admin to remove them first",
			"single sign-on knows you as the user %s already", s.UserName(owner))
	case !canBind(s, t.User):
		return "", api.Refuse(http.StatusConflict, "bound", "choose a password, or ask an admin to set your identity",
			"%s has another identity or a second factor, which a link does not replace", s.UserName(t.User))
	}
	return t.User, nil
}

func canBind(s *directory.State, id string) bool {
	return s.User(id).External == directory.ExternalID{} && !s.Factor(id).Enrolled()
}

// inviteeByAddress finds the only user who has an open link, no password, and an address that the provider
// vouches for. Such a user has never logged in, so an admin has set that address.
func (svc *Service) inviteeByAddress(s *directory.State, c Claims) (id string, err error) {
	address := c.Email
	if c.Issuer == directory.ProxyIssuer {
		address = c.Subject
	}
	if c.Domain == "" || address == "" {
		return "", nil
	}
	var found []string
	for id, u := range s.Users() {
		if Lower(u.Email) != Lower(address) || s.Password(id) != (directory.Password{}) || !canBind(s, id) {
			continue
		}
		open, err := svc.cfg.Links.Of(s, id)
		if err != nil {
			return "", err
		}
		if len(open) > 0 {
			found = append(found, id)
		}
	}
	if len(found) > 1 {
		return "", api.Refuse(http.StatusConflict, "ambiguous", "open the link that you were sent",
			"%d invited users have your address", len(found))
	}
	if len(found) == 0 {
		return "", nil
	}
	return found[0], nil
}

// bind gives an invited user an identity in place of a password. The new stamp uses up the link.
func (svc *Service) bind(ctx context.Context, s *directory.State, id string, c Claims) error {
	if err := svc.dir.PutPassword(ctx, id, directory.Password{Stamp: directory.NewID()}, record.Note{}); err != nil {
		return err
	}
	u := s.User(id)
	u.External = c.Identity()
	why := audit.Note(authz.Identity{Name: u.Name}, "accepted an invitation through single sign-on, with the identity %q", c.Subject)
	return s.UpdateUser(ctx, id, svc.withClaims(s, u, c), why)
}
