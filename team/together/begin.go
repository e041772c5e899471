package together

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
)

// This file has the requests that lead to a session.

// asking is a request about a page.
type asking struct {
	Page string `json:"page"`
	Name string `json:"name"` // of somebody without a login
}

// offers is how somebody who edits a page could write it together.
type offers struct {
	// Active is always true. An editor that has stayed open since its node ran 0.8.0 shares no draft without it.
	Active  bool   `json:"active"`
	Session string `json:"session,omitempty"` // that they can join
}

func (s *Service) listOffers(c route.Call, q asking) (offers, error) {
	if err := checkPage(c.Principal(), q.Page); err != nil {
		return offers{}, err
	}
	id, _ := s.sessionOf(q.Page)
	return offers{Active: true, Session: id}, nil
}

func (s *Service) shownName(w coedit.Writer) string {
	if w.User == "" {
		return w.Name
	}
	return cmp.Or(s.cfg.People.DisplayName(w.User), w.Name)
}

// sessionOf returns a session of a page that has writers, or "". If two have begun at once, all nodes choose the same.
func (s *Service) sessionOf(page string) (id string, t term) {
	for _, f := range s.board.sessionsOf(page) {
		if f.Value.HasWriters && (id == "" || f.Key < id) {
			id, t = f.Key, term{Number: f.Value.Term, Host: f.Owner}
		}
	}
	return id, t
}

// HasSession reports whether people are writing a page together. It checks no rights.
func (s *Service) HasSession(page string) bool {
	id, _ := s.sessionOf(page)
	return id != ""
}

// hasRival reports whether another session of a page has precedence over the one with an ID.
func (s *Service) hasRival(id, page string) bool {
	first, _ := s.sessionOf(page)
	return first != "" && first < id
}

var (
	errUnsaved  = api.Refuse(http.StatusConflict, "no_page", "save the page once", "only a page that has been saved once can be written together")
	errOutdated = api.Refuse(http.StatusConflict, "conflict", "save your text first", "the page has changed, or is in conflict")
)

// open returns the page of a request as it is now, and the caller.
func (s *Service) open(c route.Call, q asking) (coedit.Draft, coedit.Writer, error) {
	by, err := s.writerOf(c.Principal(), q)
	if err != nil {
		return coedit.Draft{}, by, err
	}
	d, err := s.cfg.Pages.Open(c.Context(), q.Page)
	if err == nil {
		err = s.cfg.Pages.Check(d)
	}
	switch {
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

// beginning is the request of a writer who shares their draft. Base must be the present heads.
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

// begin starts a session with the saved page, unless that has one. The tab then sends its draft as a change, so a lost
// response leaves no copy of that behind, which would later be merged with the original.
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
	joined, err := s.join(c, q.asking)
	if errors.Is(err, errNoSession) {
		return s.host(c.Context(), d, by, q.Text)
	}
	if err != nil {
		return seat{}, err
	}
	m, err := s.merge(c.Context(), merging{Base: d.Text, Own: q.Text, Shared: joined.Text})
	if len(m.Conflicts) > 0 {
		return seat{}, errOutdated
	}
	joined.Changes = m.FromShared
	return joined, err
}

// host starts a session at this node.
func (s *Service) host(ctx context.Context, d coedit.Draft, by coedit.Writer, draft string) (seat, error) {
	changes, err := s.diff(ctx, d.Text, draft)
	if err != nil {
		return seat{}, err
	}
	r := s.newRoom(newID(sessionIDSize), term{Host: s.cfg.Self})
	r.origin, r.changedAt = refOf(d), time.Now()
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
	first.Changes = changes
	return first, nil
}

var errNoSession = api.Refuse(http.StatusConflict, "no_session", "try again, or edit alone", "the session has ended, or there is no connection to it")

// join waits for the text of the page's session.
func (s *Service) join(c route.Call, q asking) (seat, error) {
	by, err := s.writerOf(c.Principal(), q)
	if err != nil {
		return seat{}, err
	}
	r, err := s.runningRoom(c.Context(), q.Page)
	if err != nil {
		return seat{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.seatFor(c, by)
}

// runningRoom returns the session of a page, once its host has answered or the time for that is over.
func (s *Service) runningRoom(ctx context.Context, page string) (*room, error) {
	id, t := s.sessionOf(page)
	if id == "" {
		return nil, errNoSession
	}
	r, err := s.admit(s.newRoom(id, t))
	if err != nil {
		return nil, err
	}
	r.awaitHost(ctx, joinTime)
	return r, nil
}

// seatFor checks the caller's rights anew, since it follows a wait. It gives no reason, which would name the page.
func (r *room) seatFor(c route.Call, by coedit.Writer) (seat, error) {
	if !r.isConnected() {
		return seat{}, errNoSession
	}
	closedName, err := r.cfg.Pages.ClosedName(coedit.Draft{Page: r.log.Page(), Base: r.log.Base()})
	if err != nil {
		return seat{}, err
	}
	caller := c.Host.Principal(c.R)
	if checkPage(caller, r.log.Page()) != nil || closedName != "" && checkPage(caller, closedName) != nil {
		return seat{}, errNoSession
	}
	return r.newSeat(by), nil
}
