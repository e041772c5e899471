package access

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// Invite returns the code of a link with which a person chooses a password, once. Earlier links of that user end.
func (d *Directory) Invite(ctx context.Context, by route.Identity, request api.InvitationRequest) (code string, expires time.Time, err error) {
	ttl, err := parseTTL(request.TTL)
	if err != nil {
		return "", expires, err
	}
	if ttl > maxLinkTTL {
		return "", expires, route.BadRequest("ttl", "a link is valid for at most %.0fh", maxLinkTTL.Hours())
	}
	ttl = cmp.Or(ttl, linkTTL)
	var t ticket
	err = d.change(func(s *state) error {
		user, why := newID(), record.Note{}
		switch {
		case request.Name == "" && (s.hasAdmin() || request.Role != "" && request.Role != api.RoleAdmin):
			return route.BadRequest("name", "it is missing; only the wiki's first admin is invited without one")
		case request.DisplayName != "" && (request.Name == "" || request.Role == ""):
			return route.BadRequest("display_name", "only a new user with a name and a role is invited with one")
		case request.Name == "":
		case request.Role != "":
			invited := api.UserRequest{Name: request.Name, Role: request.Role, DisplayName: &request.DisplayName}
			err = d.addUser(ctx, s, by, user, invited, password{})
		default:
			user, err = s.userNames.find("user", request.Name)
			why = note(by, "made a password link for %s", s.userName(user))
		}
		if err != nil {
			return err
		}
		t = d.ticketOf(s, user, ttl)
		t.Issuer, t.First, t.Role = by.User, request.Name == "", cmp.Or(request.Role, s.users[user].Role)
		t.Maker = s.standings[by.User].Stamp
		if t.First { // a wiki without accounts stays without records
			return nil
		}
		return d.replaceLinks(ctx, t, why)
	})
	if err != nil {
		return "", expires, err
	}
	return d.sign(forLink, t), unixTime(t.Expires), nil
}

// Invitations lists the links that still work, the newest first. Those for a first admin are not among them.
func (d *Directory) Invitations() ([]api.OpenInvitation, error) {
	s, err := d.current()
	if err != nil {
		return nil, err
	}
	stored, err := d.links.All()
	var all []api.OpenInvitation
	for _, r := range stored {
		for _, t := range d.openLinks(s, r) {
			all = append(all, api.OpenInvitation{
				Name: s.userName(t.User), Role: s.users[t.User].Role, By: s.userName(t.Issuer),
				Created: unixTime(t.Issued), Expires: unixTime(t.Expires),
			})
		}
	}
	slices.SortStableFunc(all, func(a, b api.OpenInvitation) int { return b.Created.Compare(a.Created) })
	return all, err
}

// RevokeInvitation ends the links of a user, who stays.
func (d *Directory) RevokeInvitation(ctx context.Context, by route.Identity, name string, confirmed bool) error {
	return d.change(func(s *state) error {
		user, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		stored, err := d.links.Get(user)
		if err != nil {
			return err
		}
		open := d.openLinks(s, stored)
		if len(open) == 0 && s.guarded { // before, an older release may have made one
			return refuse(http.StatusNotFound, "not_found", "list them: erwik user invitations", "%s has no open link", name)
		}
		if err := d.guard(ctx, s, by, confirmed); err != nil {
			return err
		}
		for _, t := range open {
			why := note(by, "revoked the link for %s", s.userName(user))
			if err := d.removals.PutNoted(ctx, t.Session, removal{}, why); err != nil {
				return err
			}
		}
		return nil
	})
}
