// Package sso turns the identities that a provider or a trusted proxy has confirmed into users.
//
// It creates a newcomer whom the settings admit, binds an invited user to an identity, and follows later changes of
// groups, address and display name. It speaks no protocol, and logs nobody in.
//
// claims.go finds a person in what an OpenID provider sends.
package sso

import (
	"log/slog"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
)

// Options names the sources of identities besides passwords. The zero value has none.
type Options struct {
	Issuer       string   // of OpenID Connect
	UserHeader   string   // by which a trusted proxy names the user
	GroupsHeader string   // and the user's groups, separated by commas or bars
	NameHeader   string   // and the display name
	Role         api.Role // of users who come for the first time; empty means reader
}

// Enabled reports whether there is any source.
func (o Options) Enabled() bool { return o.Issuer != "" || o.UserHeader != "" }

// Links are those with which admins invite people.
type Links interface {
	// Check returns the ticket for the code of a valid link, or a refusal.
	Check(s *directory.State, code string) (ticket.Ticket, error)
	// Of returns the links of a user that still work.
	Of(s *directory.State, user string) ([]ticket.Ticket, error)
}

// Config configures a [Service].
type Config struct {
	Options
	Links  Links
	Logger *slog.Logger
	Clock  func() time.Time
}

// Service is safe for concurrent use.
type Service struct {
	dir *directory.Directory
	cfg Config
}

// New returns a service, which starts no goroutine.
func New(dir *directory.Directory, cfg Config) *Service { return &Service{dir, cfg} }

// Claims is what a provider or a proxy has confirmed about a person.
type Claims struct {
	Issuer, Subject string // together, the identity
	Name, Email     string
	DisplayName     string
	Domain          string // see [ClaimedPerson]
	Groups          []string
	Problems        []ClaimProblem // for the log
	// Outage is why the provider has not told all that it knows, or nil. A missing claim is then unknown, not empty.
	Outage *Outage
	// Invitation is the code of a link that the person has brought, or empty.
	Invitation string
}

// Outage describes a login during which the UserInfo endpoint has failed.
type Outage struct {
	LacksGroups  bool  // the ID token does not list them
	LacksProfile bool  // it has no user name or no address, from which an account is made or found
	Refusal      error // asks the person to try again
}

// Identity returns the issuer and the subject.
func (c Claims) Identity() directory.ExternalID {
	return directory.ExternalID{Issuer: c.Issuer, Subject: c.Subject}
}

// HasAdmin reports whether an admin can log in at this node by single sign-on.
func (svc *Service) HasAdmin(s *directory.State) bool {
	for id, u := range s.Users() {
		byProvider := u.External.Issuer != "" && u.External.Issuer == svc.cfg.Issuer
		byProxy := u.External.Issuer == directory.ProxyIssuer && svc.cfg.UserHeader != ""
		if u.Role == api.RoleAdmin && !s.Standing(id).Suspended && (byProvider || byProxy) {
			return true
		}
	}
	return false
}

// LockOutFindings reports settings under which no admin can log in here.
func (svc *Service) LockOutFindings(s *directory.State) []api.Finding {
	if !s.Settings.NoPasswords || svc.HasAdmin(s) {
		return nil
	}
	return []api.Finding{directory.Finding(api.LevelAct,
		"passwords are off, and no admin can log in at this node by single sign-on",
		"start it with single sign-on, or on its machine: erwik logins set --passwords=true --data DIR")}
}
