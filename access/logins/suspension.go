package logins

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Suspend ends the logins and links of a user, and refuses tokens and new logins until [Service.Resume].
func (svc *Service) Suspend(ctx context.Context, by authz.Identity, name string) error {
	return svc.restrictUser(ctx, name, func(s *directory.State, id string) error {
		return s.UpdateStanding(ctx, id, directory.Standing{Suspended: true, Stamp: directory.NewID()}, audit.Note(by, "suspended %s", s.UserName(id)))
	})
}

// Resume ends a suspension. Tokens work again; logins do not.
func (svc *Service) Resume(ctx context.Context, by authz.Identity, name string) error {
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindUser(name)
		if err != nil {
			return err
		}
		if !s.Standing(id).Suspended {
			return api.Refuse(http.StatusConflict, "not_suspended", "check the name", "%s is not suspended", name)
		}
		why := audit.Note(by, "ended the suspension of %s", s.UserName(id))
		return s.UpdateStanding(ctx, id, directory.Standing{Stamp: s.Standing(id).Stamp}, why)
	})
}

// EndAllLogins ends the logins, links and tokens of a user, whichever nodes have signed them.
func (svc *Service) EndAllLogins(ctx context.Context, by authz.Identity, name string) error {
	return svc.restrictUser(ctx, name, func(s *directory.State, id string) error {
		if err := svc.dir.RevokeTokens(ctx, s, by, id); err != nil {
			return err
		}
		why := audit.Note(by, "ended all logins of %s", s.UserName(id))
		return s.UpdateStanding(ctx, id, directory.Standing{Suspended: s.Standing(id).Suspended, Stamp: directory.NewID()}, why)
	})
}

// restrictUser runs a change of a user that needs a guarded wiki.
func (svc *Service) restrictUser(ctx context.Context, name string, write func(s *directory.State, id string) error) error {
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindUser(name)
		if err != nil {
			return err
		}
		if err := svc.dir.Guard(ctx, s); err != nil {
			return err
		}
		return write(s, id)
	})
}
