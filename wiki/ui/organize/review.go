package organize

import (
	"cmp"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// This file has the buttons that change a property by an ordinary save: Reviewed and Archive.

// AskToReview serves GET /{page}?review, which asks for the date of the next review. It proposes the page's own
// interval from today, or else a year.
func (h *Handler) AskToReview(w http.ResponseWriter, r *http.Request, name page.Name) error {
	return h.askToReview(w, r, name, http.StatusOK, nil)
}

func (h *Handler) askToReview(w http.ResponseWriter, r *http.Request, name page.Name, status int, notices []web.Notice) error {
	p, err := h.settledPage(r, name)
	if err != nil {
		return err
	}
	today := route.Today(r)
	every := cmp.Or(property.Read(p.Text).Review().Every, calendar.Period{Months: 12})
	show := screens.Review{Chrome: h.Layout.PageChrome(r, name, "review"), Notices: notices, Today: today.String(), Next: today.Add(every).String()}
	show.Chrome.Title, show.Chrome.Asks = h.Titles.Of(name), true
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, show)
}

// Review notes that the author of e has reviewed its page. If the page has a property for the next review, typed is
// that date; the question is asked again unless it is today or later.
func (h *Handler) Review(w http.ResponseWriter, r *http.Request, e page.Edit, typed string) error {
	p, err := h.settledPage(r, e.Name)
	if err != nil {
		return err
	}
	review, today := property.Read(p.Text).Review(), route.Today(r)
	if !review.IsKept() {
		return api.Refuse(http.StatusConflict, "conflict", "give it the property review in the editor", "the page has no date of review")
	}
	next, _ := calendar.Parse(typed) // zero if it is none
	if review.Next != "" && next < today {
		notice := web.Notice{Class: "bad", Text: h.Lang.T("Not saved. The next review needs a date from today on.")}
		return h.askToReview(w, r, e.Name, http.StatusBadRequest, []web.Notice{notice})
	}
	if e.Text, err = review.Note(p.Text, today, next); err != nil {
		return err
	}
	return h.saveProperty(w, r, e, p, "reviewed the page")
}

// Archive gives the page of e the property archived, or removes it.
func (h *Handler) Archive(w http.ResponseWriter, r *http.Request, e page.Edit, isArchived bool) error {
	p, err := h.settledPage(r, e.Name)
	if err != nil {
		return err
	}
	summary := "archived the page"
	if isArchived {
		e.Text, err = property.Set(p.Text, property.ArchivedName, "true")
	} else {
		summary = "unarchived the page"
		e.Text, err = property.Remove(p.Text, property.ArchivedName)
	}
	if err != nil {
		return err
	}
	return h.saveProperty(w, r, e, p, summary)
}

// settledPage returns a page that has one text. A save to a page in conflict would decide that unseen.
func (h *Handler) settledPage(r *http.Request, name page.Name) (*page.Page, error) {
	p, err := remotepage.Read(h.Wiki, nil, r, name)
	switch {
	case err != nil:
		return nil, err
	case !p.Live:
		return nil, page.ErrNoPage
	case p.Conflict:
		return nil, api.Refuse(http.StatusConflict, "conflict", "resolve the conflict first", "the page has an unresolved edit conflict")
	}
	return p.Page, nil
}

// saveProperty saves e, whose text was made from that of p.
func (h *Handler) saveProperty(w http.ResponseWriter, r *http.Request, e page.Edit, p *page.Page, summary string) error {
	e.Base, e.Ask, e.Summary = p.Heads, true, cmp.Or(e.Summary, summary)
	return h.saver.SaveAndRedirect(w, r, e, h.saver.Save)
}
