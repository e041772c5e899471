package invitations

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

// Person is somebody to invite. At least one field is set.
type Person struct {
	Login       string // empty to have one made
	DisplayName string
	Email       string // stays private, so it never becomes the login, which visitors see
}

// Terms say what an invited person becomes.
type Terms struct {
	Role       api.Role
	IsExternal bool
}

// Invitation is a link that was made.
type Invitation struct {
	Login, Code string
	Expires     time.Time
}

// LoginFor returns the login that [Service.InvitePerson] would give now, or its refusal. It writes nothing.
func (svc *Service) LoginFor(p Person, terms Terms) (string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) {
		request, err := newUser(s, p, terms)
		if err != nil {
			return "", err
		}
		return request.Name, svc.cfg.Accounts.CheckNew(s, directory.NewID(), request)
	})
}

// InvitePerson adds a user, and makes the link with which they choose a password. It refuses an address that a user has.
func (svc *Service) InvitePerson(ctx context.Context, by authz.Identity, p Person, terms Terms) (made Invitation, err error) {
	err = svc.dir.Change(func(s *directory.State) error {
		request, err := newUser(s, p, terms)
		if err != nil {
			return err
		}
		id := directory.NewID()
		if err := svc.cfg.Accounts.Create(ctx, s, by, id, request, directory.Password{}); err != nil {
			return err
		}
		t := svc.issue(s, by, id, terms.Role, linkTTL)
		made = Invitation{request.Name, svc.cfg.Signer.Sign(ticket.ForLink, t), unixTime(t.Expires)}
		return svc.cfg.Links.Replace(ctx, t, record.Note{})
	})
	return made, err
}

// newUser returns the account that p gets.
func newUser(s *directory.State, p Person, terms Terms) (api.UserRequest, error) {
	if err := s.CheckAddressIsFree(p.Email, ""); err != nil {
		return api.UserRequest{}, err
	}
	login := cmp.Or(p.Login, loginLike(p.DisplayName))
	// Without an address, a taken login may mean the same person. With one, it is a namesake.
	if p.Login == "" && p.Email != "" {
		local, _, _ := strings.Cut(p.Email, "@")
		login = s.FreeNameLike(cmp.Or(login, loginLike(local)))
		if s.PassesForOther(directory.AllLikenessKeys(p.DisplayName), "", login) { // it would not be shown
			p.DisplayName = ""
		}
	}
	return api.UserRequest{
		Name: login, DisplayName: &p.DisplayName, Email: &p.Email, Role: terms.Role, IsExternal: &terms.IsExternal,
	}, nil
}

func loginLike(name string) string { return strings.ToLower(directory.NameLike(name, ".")) }
