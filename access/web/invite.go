package web

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// maxInvitees bounds the people of one form.
const maxInvitees = 50

// invitationLink is shown only once by the node, which does not keep it. So the form carries it to the next page.
type invitationLink struct {
	Invitee, URL string
	Expires      time.Time // zero for one that was carried
}

// invitationResult has one link for each person who was invited, and a reason for each who was not.
type invitationResult struct {
	Links             []invitationLink
	Refused           []refusedInvitee
	invitations.Terms // that were asked for
	// The admin uses the wiki at loopback. The links then have the machine's name, unless no other machine can reach it.
	UsesHostName, IsLocal bool
}

type refusedInvitee struct {
	Entry string // as it was typed
	Why   i18n.Message
}

// earlierLinks returns the links that a form carries, the newest first.
func earlierLinks(form url.Values) (links []invitationLink) {
	invitees, addresses := form["invitee"], form["link"]
	for i := range min(len(invitees), len(addresses)) {
		links = append(links, invitationLink{Invitee: invitees[i], URL: addresses[i]})
	}
	return links
}

// addLink adds the link with code to result.
func (h *Handler) addLink(c route.Call, invitee, code string, expires time.Time, result *invitationResult) {
	link := h.linkTo(c.Origin(), code)
	better := h.Outside.Better(link)
	link = cmp.Or(better, link)
	result.UsesHostName, result.IsLocal = better != "", route.IsLoopback(link)
	result.Links = append(result.Links, invitationLink{invitee, link, expires})
}

func (h *Handler) showLink(c route.Call, request api.InvitationRequest) (done outcome, err error) {
	code, expires, err := h.Invitations.Invite(c.Context(), actor(c), request)
	if err != nil {
		return done, err
	}
	h.addLink(c, request.Name, code, expires, &done.Invited)
	done.Notes, err = h.resetNotes(request)
	return done, err
}

// inviteOne makes a user of an entry, and adds their link to result.
func (h *Handler) inviteOne(c route.Call, person invitee, terms invitations.Terms, result *invitationResult) error {
	if err := person.check(); err != nil {
		return err
	}
	made, err := h.Invitations.InvitePerson(c.Context(), actor(c), person.Person, terms)
	if err != nil {
		return err
	}
	recipient := made.Login
	if person.Email != "" { // namesakes differ only in that
		recipient += " <" + person.Email + ">"
	}
	h.addLink(c, recipient, made.Code, made.Expires, result)
	return nil
}

// inviteAll invites the people in list. It goes on after a failure, because an error page would lose the
// links that were made.
func (h *Handler) inviteAll(c route.Call, list string, terms invitations.Terms) (outcome, error) {
	entries := inviteesIn(list)
	if len(entries) == 0 || len(entries) > maxInvitees {
		return outcome{}, api.Refuse(http.StatusBadRequest, "bad_request", api.TryAgain, "name 1 to %d people", maxInvitees)
	}
	if err := directory.CheckRole(terms.Role); err != nil { // without one, the links would reset the passwords of users
		return outcome{}, err
	}
	result := invitationResult{Terms: terms}
	for _, person := range entries {
		err := h.inviteOne(c, person, terms, &result)
		problem, refused := errors.AsType[*api.Error](err)
		switch {
		case err == nil:
		case !refused:
			result.Refused = append(result.Refused, refusedInvitee{person.entry, i18n.Format("%v", err)})
		default:
			result.Refused = append(result.Refused, refusedInvitee{person.entry, problem.Detail})
		}
	}
	return outcome{Invited: result}, nil
}
