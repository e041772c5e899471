package access

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/route"
)

// Suspend ends the logins and links of a user, and refuses tokens and new logins until [Directory.Resume].
func (d *Directory) Suspend(ctx context.Context, by route.Identity, name string, confirmed bool) error {
	return d.restrictUser(ctx, by, name, confirmed, func(s *state, id string) error {
		return s.updateStanding(ctx, id, standing{true, newID()}, note(by, "suspended %s", s.userName(id)))
	})
}

// Resume ends a suspension. Tokens work again; logins do not.
func (d *Directory) Resume(ctx context.Context, by route.Identity, name string) error {
	return d.change(func(s *state) error {
		id, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		if !s.standings[id].Suspended {
			return refuse(http.StatusConflict, "not_suspended", "check the name", "%s is not suspended", name)
		}
		why := note(by, "ended the suspension of %s", s.userName(id))
		return s.updateStanding(ctx, id, standing{Stamp: s.standings[id].Stamp}, why)
	})
}

// EndAllLogins ends the logins and links of a user, whichever nodes have signed them. Tokens stay valid.
func (d *Directory) EndAllLogins(ctx context.Context, by route.Identity, name string, confirmed bool) error {
	return d.restrictUser(ctx, by, name, confirmed, func(s *state, id string) error {
		why := note(by, "ended all logins of %s", s.userName(id))
		return s.updateStanding(ctx, id, standing{s.standings[id].Suspended, newID()}, why)
	})
}

// restrictUser runs a change of a user that needs a guarded wiki.
func (d *Directory) restrictUser(
	ctx context.Context, by route.Identity, name string, confirmed bool, write func(s *state, id string) error,
) error {
	return d.change(func(s *state) error {
		id, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		if err := d.guard(ctx, s, by, confirmed); err != nil {
			return err
		}
		return write(s, id)
	})
}
