package together

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/team/together/changeset"
	"github.com/erwik/erwik/internal/team/together/session"
	"github.com/erwik/erwik/storage"
)

// This file has the requests that lead to a session. The first writer must accept, because their draft becomes visible.

// asking is a request about a page.
type asking struct {
	Page string `json:"page"`
	Name string `json:"name"` // of somebody without a login
	// Invitation is the one that the caller has made, or answers.
	Invitation string `json:"invitation"`
}

// offers is how somebody who edits a page could write it together.
type offers struct {
	Active      bool         `json:"active"`
	MayActivate bool         `json:"may_activate"`
	HasAccounts bool         `json:"has_accounts"`
	Session     string       `json:"session,omitempty"` // that they can join
	Invitations []invitation `json:"invitations"`
}

type invitation struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Refused bool   `json:"refused"`
}

func (s *Service) listOffers(c route.Call, q asking) (offers, error) {
	by := c.Principal()
	if err := checkPage(by, q.Page); err != nil {
		return offers{}, err
	}
	all := offers{Active: s.isOn(), MayActivate: by.Can(route.Admin), HasAccounts: by.Accounts}
	all.Session, _ = s.sessionOf(q.Page)
	refusals := s.board.about(q.Page, refusalKey)
	for _, f := range s.board.about(q.Page, invitationKey) {
		isRefused := slices.ContainsFunc(refusals, func(r fact.Fact[notice]) bool { return r.Key == f.Key })
		all.Invitations = append(all.Invitations, invitation{ID: f.Key, Name: s.shownName(f.Value.By), Refused: isRefused})
	}
	return all, nil
}

func (s *Service) shownName(w coedit.Writer) string {
	if w.User == "" {
		return w.Name
	}
	return cmp.Or(s.cfg.People.DisplayName(w.User), w.Name)
}

// sessionOf returns a session of a page that has writers, or "". If two have begun at once, all nodes choose the same.
func (s *Service) sessionOf(page string) (id string, t term) {
	for _, f := range s.board.about(page, sessionKey) {
		if f.Value.HasWriters && (id == "" || f.Key < id) {
			id, t = f.Key, term{Number: f.Value.Term, Host: f.Owner}
		}
	}
	return id, t
}

var (
	errInactive = route.Refuse(http.StatusConflict, "inactive", "ask an admin to switch it on", "writing together is not switched on in this wiki")
	errUnsaved  = route.Refuse(http.StatusConflict, "no_page", "save the page once", "only a page that has been saved once can be written together")
	errOutdated = route.Refuse(http.StatusConflict, "conflict", "save your text first", "the page has changed, or is in conflict")
)

// open returns the page of a request as it is now, and the caller.
func (s *Service) open(c route.Call, q asking) (coedit.Draft, coedit.Writer, error) {
	by, err := s.writerOf(c.Principal(), q)
	if err != nil {
		return coedit.Draft{}, by, err
	}
	if !s.isOn() {
		return coedit.Draft{}, by, errInactive
	}
	d, err := s.cfg.Pages.Open(c.Context(), q.Page)
	if err == nil {
		err = s.cfg.Pages.Check(d)
	}
	switch {
	case err == nil:
		err = s.cfg.Capabilities.Activate(c.Context(), capability.Together, false)
	case errors.Is(err, coedit.ErrGone), errors.Is(err, coedit.ErrErased):
		err = errUnsaved
	case errors.Is(err, coedit.ErrConflict):
		err = errOutdated
	}
	return d, by, err
}

func refOf(d coedit.Draft) pageref.Ref {
	if len(d.Base) == 0 {
		return pageref.Ref{Page: d.Page}
	}
	return pageref.Ref{Page: d.Page, Commit: d.Base[0]}
}

func (s *Service) invite(c route.Call, q asking) (invitation, error) {
	d, by, err := s.open(c, q)
	if err != nil {
		return invitation{}, err
	}
	s.withdraw(q)
	id := newID(tabIDSize)
	return invitation{ID: id}, s.board.post(invitationKey+id, notice{Page: refOf(d), By: by})
}

// invitationOf returns the invitation that a request names, if it is one for that page.
func (s *Service) invitationOf(q asking) (notice, bool) {
	for _, f := range s.board.about(q.Page, invitationKey) {
		if f.Key == q.Invitation {
			return f.Value, true
		}
	}
	return notice{}, false
}

func (s *Service) withdraw(q asking) {
	if _, found := s.invitationOf(q); found {
		s.board.withdraw(invitationKey + q.Invitation)
	}
}

func (s *Service) refuse(c route.Call, q asking) (struct{}, error) {
	invited, found := s.invitationOf(q)
	if err := checkPage(c.Principal(), q.Page); err != nil || !found {
		return struct{}{}, err
	}
	return struct{}{}, s.board.post(refusalKey+q.Invitation, notice{Page: invited.Page})
}

// beginning is the request of the writer who accepts. Text is their draft, and Base must be the present heads.
type beginning struct {
	asking
	Base []storage.Hash `json:"base"`
	Text string         `json:"text"`
}

// seat is the place of a new tab in a session.
type seat struct {
	Ticket string `json:"ticket"`
	Text   string `json:"text"`
	// Changes lead between this text and that of the request: for the first writer from it, and after a rescue to it.
	Changes changeset.Set `json:"changes"`
}

func (r *room) newSeat(by coedit.Writer) seat {
	return seat{Ticket: r.tickets.seal(r.ticketFor(newID(tabIDSize), by)), Text: r.log.Text()}
}

// begin starts a session with the saved page. The tab then sends its draft as a change, so a lost response leaves no
// copy of that behind, which would later be merged with the original.
func (s *Service) begin(c route.Call, q beginning) (seat, error) {
	d, by, err := s.open(c, q.asking)
	if err != nil {
		return seat{}, err
	}
	if !slices.Equal(d.Base, slices.SortedFunc(slices.Values(q.Base), storage.Hash.Compare)) {
		return seat{}, errOutdated
	}
	if err := s.cfg.Pages.Check(coedit.Draft{Page: d.Page, Base: d.Base, Text: q.Text}); err != nil {
		return seat{}, err
	}
	changes, err := s.cfg.Pages.Diff(c.Context(), d.Text, q.Text)
	if err != nil {
		return seat{}, err
	}
	r := s.newRoom(newID(sessionIDSize), term{Host: s.cfg.Self})
	r.origin = refOf(d)
	r.setLog(session.Begin(r.id, d))
	if _, err := s.admit(r); err != nil {
		return seat{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed != "" { // by an erasure
		return seat{}, errOutdated
	}
	if err := r.writeJournal(0); err != nil {
		r.close(endStranded)
		return seat{}, err
	}
	r.setHost(true)
	r.woken.Notify()
	first := r.newSeat(by)
	first.Changes = changeset.Set(changes).Joined()
	return first, nil
}

var errNoSession = route.Refuse(http.StatusConflict, "no_session", "try again, or edit alone", "the session has ended, or its node does not answer")

// join waits for the text of the page's session.
func (s *Service) join(c route.Call, q asking) (seat, error) {
	by, err := s.writerOf(c.Principal(), q)
	if err != nil {
		return seat{}, err
	}
	id, t := s.sessionOf(q.Page)
	if id == "" {
		return seat{}, errNoSession
	}
	r, err := s.admit(s.newRoom(id, t))
	if err != nil {
		return seat{}, err
	}
	s.withdraw(q)
	r.awaitHost(c.Context(), joinTime)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isConnected() {
		return seat{}, errNoSession
	}
	if err := checkPage(c.Host.Principal(c.R), r.log.Page()); err != nil {
		return seat{}, errNoSession // the refusal would name the page
	}
	return r.newSeat(by), nil
}
