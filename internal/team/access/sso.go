package access

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/access/claims"
)

// SingleSignOn names the sources of identities besides passwords. The zero value has none.
type SingleSignOn struct {
	Issuer       string   // of OpenID Connect
	UserHeader   string   // by which a trusted proxy names the user
	GroupsHeader string   // and the user's groups, separated by commas or bars
	NameHeader   string   // and the display name
	Role         api.Role // of users who come for the first time; empty means reader
}

// Claims is what a provider or a proxy has confirmed about a person.
type Claims struct {
	Issuer, Subject string // together, the identity
	Name, Email     string
	DisplayName     string
	Domain          string // see [claims.Person]
	Groups          []string
	Problems        []claims.Problem // for the log
	// Invitation is the code of a link that the person has brought, or empty.
	Invitation string
	Client     Client // for the log of failed logins
}

func (c Claims) identity() external { return external{c.Issuer, c.Subject} }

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

// loginFindings reports settings under which no admin can log in here.
func (d *Directory) loginFindings(s *state) []api.Finding {
	if !s.settings.NoPasswords || d.hasExternalAdmin(s) {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelAct, About: "access",
		Text: "passwords are off, and no admin can log in at this node by single sign-on",
		Do:   "start it with single sign-on, or on its machine: erwik logins set --passwords=true --data DIR",
	}}
}

// signUpFindings warns of a provider that admits the whole world.
func (d *Directory) signUpFindings(s *state) []api.Finding {
	limit := s.settings.SignUp
	if d.cfg.SSO.Issuer != claims.Google || limit.InvitedOnly || len(limit.Domains)+len(limit.Groups) > 0 {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "access",
		Text: "anybody with a Google account can become a user, unless the client is internal to your organization",
		Do:   "erwik logins set --sign-up-domain DOMAIN, or --invited-only",
	}}
}
