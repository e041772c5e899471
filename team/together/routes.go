package together

import (
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
)

// Routes returns the routes that the editor's script uses. They have no summary, and so are no part of the API:
// they change together with the script.
func (s *Service) Routes() []route.Route {
	const path = route.V1 + "together/"
	post := func(name string, h route.Handler) route.Route {
		return route.Route{Method: "POST", Path: path + name, Permission: authz.EditSome, Handler: h}
	}
	events := post("events", route.Handler{Serve: s.streamEvents})
	events.Limit = route.Unlimited
	return []route.Route{
		post("offers", route.JSON(s.listOffers)),
		post("sessions", route.JSON(s.begin)),
		post("tabs", route.JSON(s.join)),
		events,
		post("changes", route.JSON(s.takeChange)),
		post("merges", route.JSON(s.takeMerge)),
		post("commands", route.JSON(s.takeCommand)),
		post("drafts", route.JSON(s.rescue)),
	}
}

// checkPage returns an error unless the caller may see and change a page.
func checkPage(by authz.Principal, page string) error {
	if err := by.CheckWrite(page); err != nil {
		return err
	}
	if !by.CanRead(page) {
		return route.ErrNoPage
	}
	return nil
}

// writerOf returns the caller, unless they may not write the page. Without a login, they may claim a name.
func (s *Service) writerOf(by authz.Principal, q asking) (w coedit.Writer, err error) {
	if err := checkPage(by, q.Page); err != nil {
		return w, err
	}
	w = coedit.Writer{Name: by.Name, User: by.User}
	if by.User == "" {
		w.Name, err = s.cfg.People.ParseAuthor(q.Name)
	}
	if !s.mayWrite(w, q.Page) {
		w.VouchedFor = q.Page
	}
	return w, err
}

// mayWrite is the check of a host, which has no request of the writer.
func (s *Service) mayWrite(w coedit.Writer, page string) bool {
	return w.VouchedFor == page || s.cfg.People.MayWrite(w, page)
}

// ticketOf opens a ticket, if it is that of the caller, who may still write its page.
func (s *Service) ticketOf(c route.Call, sealed string) (ticket, error) {
	t, err := s.tickets.open(sealed)
	if err != nil {
		return t, err
	}
	return t, t.checkHolder(c.Principal())
}

// checkHolder returns an error unless the ticket is that of the caller, who may still write its page.
func (t ticket) checkHolder(by authz.Principal) error {
	if by.User != t.By.User {
		return by.Deny("save the edit of another user")
	}
	return checkPage(by, t.Page)
}
