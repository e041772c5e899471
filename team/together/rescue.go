package together

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/together/session"
)

// This file saves the text of a tab that its session does not continue, and finds it a new seat.

// stranding is the whole text of a tab that cannot go on: that of its ticket, with its changes up to Seq.
type stranding struct {
	Ticket string `json:"ticket"`
	Seq    uint64 `json:"seq"`
	Text   string `json:"text"`
	// Confirmed is the text of the ticket.
	Confirmed *string `json:"confirmed"`
	Summary   string  `json:"summary"`
	// Leaves is set if the writer gives up waiting for the host, so that its log is not to be relied on.
	Leaves bool `json:"leaves"`
}

// rescued has a new seat if the session goes on.
type rescued struct {
	Erased bool  `json:"erased,omitempty"` // nothing was saved
	Seat   *seat `json:"seat,omitempty"`
}

var errMoved = api.Refuse(http.StatusConflict, "conflict", "edit alone", "the page has moved, and has other readers now")

func (s *Service) rescue(c route.Call, q stranding) (rescued, error) {
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return rescued{}, err
	}
	var r *room
	if !q.Leaves {
		r = s.nextRoom(c.Context(), t)
	}
	var log *session.Log
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.isConnected() {
			log = r.log
		}
	}
	err = session.Rescue(c.Context(), s.cfg.Pages, log, t.strandedOf(q))
	switch {
	case errors.Is(err, coedit.ErrErased):
		return rescued{Erased: true}, nil
	case errors.Is(err, coedit.ErrMoved):
		return rescued{}, errMoved
	case err != nil || log == nil:
		return rescued{}, err
	}
	if r.isHost { // so that the writer's words do not vanish for a moment
		r.catchUp(c.Context())
	}
	next, err := r.seatFor(c, t.By)
	if err != nil { // the text is saved all the same
		return rescued{}, nil
	}
	next.Changes, err = s.diff(c.Context(), q.Text, next.Text)
	return rescued{Seat: &next}, err
}

// nextRoom returns the session in which a stranded tab goes on, or nil. That is its own, unless this has given way.
func (s *Service) nextRoom(ctx context.Context, t ticket) *room {
	if s.hasRival(t.Session, t.Page) {
		if r, err := s.runningRoom(ctx, t.Page); err == nil {
			return r
		}
	}
	return s.room(t.Session)
}

// strandedOf trusts the tab only with its texts and its own changes.
func (t ticket) strandedOf(q stranding) session.Stranded {
	own := coedit.Changes{}
	if q.Seq > t.Heard {
		own[t.Tab] = coedit.Range{After: t.Heard, Last: q.Seq}
	}
	others := slices.DeleteFunc(t.Writers, func(w coedit.Writer) bool { return w == t.By })
	commit := coedit.Commit{
		Draft:  coedit.Draft{Page: t.Page, Base: t.Base, Text: q.Text, Unsaved: t.Unsaved},
		Author: t.By, CoAuthors: others[:min(len(others), coedit.MaxCoAuthors)], Summary: q.Summary,
	}
	return session.Stranded{Commit: commit, Own: own, Confirmed: q.Confirmed}
}
