// Package invitations brings people into a wiki by a link with which they choose a password: new users, users who have
// forgotten theirs, and the first admin. A link works once, on any node.
package invitations

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/password"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

// docs/reference/limits.md lists these limits.
const (
	linkTTL, maxLinkTTL = 72 * time.Hour, 30 * 24 * time.Hour
	setupTTL            = 24 * time.Hour // of the link that a new wiki prints
)

// Accounts writes users. Its methods run inside a change of the directory, as do those of [Logins] and [Rules].
type Accounts interface {
	CheckNew(s *directory.State, id string, request api.UserRequest) error
	Create(ctx context.Context, s *directory.State, by authz.Identity, id string, request api.UserRequest, p directory.Password) error
	SetDisplayName(ctx context.Context, s *directory.State, id string, name *string) error
}

// Logins logs in a user who has just chosen a password.
type Logins interface {
	AfterNewCredentials(user string) (logins.Session, error)
}

// Rules opens a new wiki to visitors.
type Rules interface {
	AdmitEveryone(ctx context.Context, s *directory.State, by authz.Identity) error
}

// Config configures a [Service].
type Config struct {
	Links    *Links
	Signer   *ticket.Signer
	Hasher   *password.Hasher
	Accounts Accounts
	Logins   Logins
	Rules    Rules
}

// Service is safe for concurrent use.
type Service struct {
	dir *directory.Directory
	cfg Config
}

// New returns a service, which starts no goroutine.
func New(dir *directory.Directory, cfg Config) *Service { return &Service{dir, cfg} }

// Invite returns the code of a link with which a person chooses a password, once. Earlier links of that user end.
func (svc *Service) Invite(ctx context.Context, by authz.Identity, request api.InvitationRequest) (code string, expires time.Time, err error) {
	ttl, err := directory.ParseTTL(request.TTL)
	if err != nil {
		return "", expires, err
	}
	if ttl > maxLinkTTL {
		return "", expires, api.BadRequest("ttl", "a link is valid for at most %.0fh", maxLinkTTL.Hours())
	}
	ttl = cmp.Or(ttl, linkTTL)
	var t ticket.Ticket
	err = svc.dir.Change(func(s *directory.State) error {
		user, why := directory.NewID(), record.Note{}
		switch {
		case request.Name == "" && (s.HasAdmin() || request.Role != "" && request.Role != api.RoleAdmin):
			return api.BadRequest("name", "it is missing; only the wiki's first admin is invited without one")
		case request.DisplayName != "" && (request.Name == "" || request.Role == ""):
			return api.BadRequest("display_name", "only a new user with a name and a role is invited with one")
		case request.IsExternal && (request.Name == "" || request.Role == ""):
			return api.BadRequest("is_external", "only a new user with a name and a role is invited so; to mark another: erwik user set NAME --external")
		case request.Name == "":
		case request.Role != "":
			invited := api.UserRequest{
				Name: request.Name, Role: request.Role, DisplayName: &request.DisplayName, IsExternal: &request.IsExternal,
			}
			err = svc.cfg.Accounts.Create(ctx, s, by, user, invited, directory.Password{})
		default:
			user, err = s.FindUser(request.Name)
			why = audit.Note(by, "made a password link for %s", s.UserName(user))
		}
		if err != nil {
			return err
		}
		t = svc.issue(s, by, user, cmp.Or(request.Role, s.User(user).Role), ttl)
		t.First = request.Name == ""
		if t.First { // a wiki without accounts stays without records
			return nil
		}
		return svc.cfg.Links.Replace(ctx, t, why)
	})
	if err != nil {
		return "", expires, err
	}
	return svc.cfg.Signer.Sign(ticket.ForLink, t), unixTime(t.Expires), nil
}

// issue returns the ticket of a link for the user with an ID. It lasts only while by keeps their standing.
func (svc *Service) issue(s *directory.State, by authz.Identity, user string, role api.Role, ttl time.Duration) ticket.Ticket {
	t := svc.cfg.Signer.Issue(s, user, ttl)
	t.Issuer, t.Role, t.Maker = by.User, role, s.Standing(by.User).Stamp
	return t
}

// List lists the links that still work, the newest first. Those for a first admin are not among them.
func (svc *Service) List() ([]api.OpenInvitation, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return nil, err
	}
	open, err := svc.cfg.Links.All(s)
	var all []api.OpenInvitation
	for _, t := range open {
		all = append(all, api.OpenInvitation{
			Name: s.UserName(t.User), Role: s.User(t.User).Role, By: s.UserName(t.Issuer),
			Created: unixTime(t.Issued), Expires: unixTime(t.Expires),
		})
	}
	slices.SortStableFunc(all, func(a, b api.OpenInvitation) int { return b.Created.Compare(a.Created) })
	return all, err
}

// Revoke ends the links of a user, who stays.
func (svc *Service) Revoke(ctx context.Context, by authz.Identity, name string) error {
	return svc.dir.Change(func(s *directory.State) error {
		user, err := s.FindUser(name)
		if err != nil {
			return err
		}
		open, err := svc.cfg.Links.Of(s, user)
		if err != nil {
			return err
		}
		if len(open) == 0 && s.Guarded { // before, a link without an ID may still work
			return api.Refuse(http.StatusNotFound, "not_found", "list them: erwik user invitations", "%s has no open link", name)
		}
		if err := svc.dir.Guard(ctx, s); err != nil {
			return err
		}
		for _, t := range open {
			why := audit.Note(by, "revoked the link for %s", s.UserName(user))
			if err := svc.dir.Revoke(ctx, t.Session, why); err != nil {
				return err
			}
		}
		return nil
	})
}

func unixTime(seconds int64) time.Time { return time.Unix(seconds, 0).UTC() }
