package web

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/guests"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// guestHandler manages guest links. The wiki serves the guests themselves.
type guestHandler struct{ *Config }

func (h guestHandler) routes() []route.Route {
	return []route.Route{
		forSharers("GET", "access/links", "Lists the guest links that the caller may revoke.", listing(h.list),
			route.String("page", "Only those of this page, and of the pages below it.")),
		forSharers("POST", "access/links", "Makes a link that reads one page without a login.", route.JSON(h.add)),
		forSharers("DELETE", "access/links/{id}", "Revokes a guest link.", route.NoContent(func(c route.Call) error {
			return h.Guests.Revoke(c.Context(), c.Principal(), c.Var("id"))
		})),
		forAdmins("GET", "access/guests", "Tells whether guest links are allowed.", route.Returns(func(route.Call) (api.GuestSettings, error) {
			return h.Guests.Settings()
		})),
		forAdmins("PUT", "access/guests", "Allows guest links, or forbids them and ends all.", route.JSON(h.setSettings)),
	}
}

func (h guestHandler) list(c route.Call) ([]api.GuestLink, error) {
	return h.Guests.List(c.Principal(), strings.Trim(c.Query("page"), "/"))
}

func (h guestHandler) setSettings(c route.Call, wanted api.GuestSettings) (api.GuestSettings, error) {
	return wanted, h.Guests.SetSettings(c.Context(), actor(c), wanted)
}

func (h guestHandler) add(c route.Call, request api.GuestLinkRequest) (api.GuestLink, error) {
	c.NoStore()
	offer, err := h.offer(c, request.Page)
	if err != nil {
		return api.GuestLink{}, err
	}
	link, err := h.Guests.Add(c.Context(), c.Principal(), c.Origin(), request)
	link.Warnings = api.Map(offer.Notes(), i18n.Message.String)
	c.Warn(api.Map(h.Outside.Notes(link.URL), i18n.Message.String)...)
	return link, err
}

// guestOffer is what a link for a page would show, and what not.
type guestOffer struct {
	guests.Offer
	elsewhere []authz.Belonging
}

func (h guestHandler) offer(c route.Call, name string) (offer guestOffer, err error) {
	offer.Offer, err = h.Guests.Offer(c.Context(), c.Principal(), name)
	if err != nil || !offer.Allowed {
		return offer, err
	}
	book, err := h.Rules.Rulebook(c.Principal())
	if err != nil {
		return offer, err
	}
	offer.elsewhere, err = h.Belongings(c.Principal()).FilesElsewhere(c.Context(), offer.Page, book)
	return offer, err
}

// Notes names the files that guests would miss.
func (o guestOffer) Notes() []i18n.Message {
	if len(o.elsewhere) == 0 {
		return nil
	}
	return []i18n.Message{i18n.Format("guests do not get these files, which do not lie directly below the page: %s", nameList(namesOf(o.elsewhere)))}
}

// Movable returns those of them that can go below the page.
func (o guestOffer) Movable() []string { return namesOf(fixable(o.elsewhere)) }

// guestSection is the part of the dialog about guests.
type guestSection struct {
	guestOffer // zero for a folder without a page
	Links      []api.GuestLink
	MayRevoke  bool // otherwise Links has only those that work
}

func (h guestHandler) section(c route.Call, folder string) (section guestSection, err error) {
	section.MayRevoke = h.Rules.CheckSharer(c.Principal(), folder) == nil
	if !section.MayRevoke {
		section.Links, err = h.Guests.Active(c.Principal(), folder)
		return section, err
	}
	section.guestOffer, err = h.offer(c, folder)
	if err != nil && !errors.Is(err, route.ErrNoPage) {
		return section, err
	}
	section.Links, err = h.Guests.List(c.Principal(), folder)
	return section, err
}

func (h guestHandler) takeLink(c route.Call, form url.Values, page string) (outcome, error) {
	link, err := h.Guests.Add(c.Context(), c.Principal(), c.Origin(), api.GuestLinkRequest{Page: page, TTL: form.Get("ttl")})
	done := i18n.Mark("Copy the link now: it cannot be shown again. It works until %s.")
	return outcome{Done: done, about: []any{wording{c.Language()}.moment(link.Expires)}}.withLink(link.URL, h.Outside), err
}

func (h guestHandler) takeRevocation(c route.Call, form url.Values) (outcome, error) {
	return outcome{Done: i18n.Mark("The link is revoked.")}, h.Guests.Revoke(c.Context(), c.Principal(), form.Get("revoke"))
}

// takeFiles moves only the files that the dialog has named. An edit may have added others since.
func (h guestHandler) takeFiles(c route.Call, form url.Values, page string) (outcome, error) {
	offer, err := h.offer(c, page)
	if err != nil {
		return outcome{}, err
	}
	named := slices.DeleteFunc(offer.elsewhere, func(file authz.Belonging) bool { return !slices.Contains(form["file"], bareName(file.Name)) })
	_, err = h.Belongings(c.Principal()).MoveFiles(c.Context(), actor(c).Actor(), named)
	return outcome{Done: i18n.Mark("Saved.")}, err
}

// revivalNotes names the guests whom a wider rule may let in again.
func (h guestHandler) revivalNotes(c route.Call, change *rules.Change) ([]i18n.Message, error) {
	links, err := h.Guests.List(c.Principal(), change.Folder)
	pages := pagesOf(links, api.GuestLinkSuspended)
	if len(change.Gain) == 0 || len(pages) == 0 {
		return nil, err
	}
	return []i18n.Message{i18n.Format("suspended guest links may work again for: %s", nameList(pages))}, nil
}

// stateNotes says what has become of the guests of a folder whose rule was changed.
func (h guestHandler) stateNotes(c route.Call, folder string) (notes []i18n.Message, err error) {
	links, err := h.Guests.List(c.Principal(), folder)
	if pages := pagesOf(links, api.GuestLinkActive); len(pages) > 0 {
		notes = append(notes, i18n.Format("guests with a link can read: %s", nameList(pages)))
	}
	if pages := pagesOf(links, api.GuestLinkSuspended); len(pages) > 0 {
		notes = append(notes, i18n.Format("guest links are suspended for: %s", nameList(pages)))
	}
	return notes, err
}

func pagesOf(links []api.GuestLink, state api.GuestLinkState) (pages []string) {
	for _, link := range links {
		if link.State == state {
			pages = append(pages, link.Page)
		}
	}
	slices.Sort(pages)
	return slices.Compact(pages)
}
