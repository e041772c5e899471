package together

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
)

// This file has the requests of a tab that takes part in a session.

// joinTime is how long a tab waits for the text, which may have to cross a slow line.
const joinTime = 3 * time.Minute

// awaitHost returns when the room has its host, or the time is over. It takes mu itself.
func (r *room) awaitHost(ctx context.Context, limit time.Duration) {
	for deadline := time.Now().Add(limit); ctx.Err() == nil && time.Now().Before(deadline) && !r.isEnding(); {
		changed := r.changed.Changed()
		r.mu.Lock()
		r.emptySince = time.Now()
		isDecided := r.isConnected() || r.closed != "" || r.isUnknown
		r.mu.Unlock()
		if isDecided {
			return
		}
		task.Wait(ctx, tick, changed)
	}
}

func (s *Service) isEnding() bool {
	select {
	case <-s.ending:
		return true
	default:
		return false
	}
}

// typing is a change of the ticket's text, or the selection in it.
type typing struct {
	Ticket    string        `json:"ticket"`
	Seq       uint64        `json:"seq"`
	Changes   changeset.Set `json:"changes"`
	Late      bool          `json:"late"`      // see [session.Change]
	Selection *[2]int       `json:"selection"` // its anchor and head
}

// takeChange does not say whether the host has the change: only an entry confirms it, and the tab repeats it until then.
func (s *Service) takeChange(c route.Call, q typing) (struct{}, error) {
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return struct{}{}, err
	}
	r := s.room(t.Session)
	if r == nil {
		return struct{}{}, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	present := r.tabs[t.Tab]
	if present == nil || present.ended != "" || !r.isConnected() || !r.log.Has(t.Position) {
		return struct{}{}, nil
	}
	if q.Selection != nil {
		r.ask(request{Cursor: &cursor{Tab: t.Tab, Version: t.Position.Version, Anchor: q.Selection[0], Head: q.Selection[1]}})
	} else {
		r.ask(request{Change: &session.Change{Tab: t.Tab, Seq: q.Seq, Version: t.Position.Version, Changes: q.Changes, Late: q.Late}})
	}
	return struct{}{}, nil
}

// The commands that a tab's own node carries out.
const (
	commandTakeOver = "take_over"
	// commandRelease asks whether a tab may drop a draft that has no unconfirmed change.
	commandRelease = "release"
	// commandLocate asks under which name a tab goes on alone.
	commandLocate = "locate"
)

type commanding struct {
	Ticket  string `json:"ticket"`
	Command string `json:"command"`
	Summary string `json:"summary"`
}

type outcome struct {
	Problem problem `json:"problem"`
	Page    string  `json:"page,omitempty"` // answers commandLocate
}

// maxSummary is that of an ordinary edit, in bytes.
const maxSummary = 1000

func (s *Service) takeCommand(c route.Call, q commanding) (outcome, error) {
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return outcome{}, err
	}
	if len(q.Summary) > maxSummary {
		return outcome{}, api.BadRequest("summary", "it has %d bytes; at most %d are allowed", len(q.Summary), maxSummary)
	}
	r := s.room(t.Session)
	switch {
	case q.Command == commandRelease:
		return s.release(t, r)
	case q.Command == commandLocate:
		return s.locate(c, t)
	case !slices.Contains([]string{commandSave, commandUnite, commandDone, commandTakeOver}, q.Command):
		return outcome{}, api.BadRequest("command", "there is no such command")
	case r == nil:
		return outcome{Problem: problemAway}, nil
	case q.Command == commandTakeOver:
		return outcome{Problem: r.takeOver(context.WithoutCancel(c.Context()))}, nil
	}
	return outcome{Problem: r.command(c.Context(), command{Tab: t.Tab, Name: q.Command, Summary: q.Summary})}, nil
}

// locate names the page of a ticket, or where that has moved if the old name must not get its text.
func (s *Service) locate(c route.Call, t ticket) (outcome, error) {
	to, err := s.cfg.Pages.ClosedName(coedit.Draft{Page: t.Page, Base: t.Base})
	if to == "" || checkPage(c.Principal(), to) != nil {
		return outcome{Page: t.Page}, err
	}
	return outcome{Page: to}, nil
}

// release has no problem if the page, or a session that goes on, has all of a ticket's text.
func (s *Service) release(t ticket, r *room) (outcome, error) {
	if r != nil {
		r.mu.Lock()
		isHeld := r.isConnected() && r.problem == "" && r.log.Holds(t.Unsaved)
		r.mu.Unlock()
		if isHeld {
			return outcome{}, nil
		}
	}
	isHeld, err := s.cfg.Pages.Holds(coedit.Draft{Page: t.Page, Base: t.Base, Unsaved: t.Unsaved})
	if err != nil || !isHeld {
		return outcome{Problem: problemAway}, nil // the tab keeps its draft, and goes on with it
	}
	return outcome{}, nil
}
