package together

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/together/changeset"
	"github.com/erwik/erwik/internal/team/together/session"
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
		r.ask(request{Change: &session.Change{Tab: t.Tab, Seq: q.Seq, Version: t.Position.Version, Changes: q.Changes}})
	}
	return struct{}{}, nil
}

// The commands that a tab's own node carries out.
const (
	commandTakeOver = "take_over"
	// commandRelease asks whether a tab may drop a draft that has no unconfirmed change.
	commandRelease = "release"
)

type commanding struct {
	Ticket  string `json:"ticket"`
	Command string `json:"command"`
	Summary string `json:"summary"`
}

type outcome struct {
	Problem problem `json:"problem"`
}

// maxSummary is that of an ordinary edit, in bytes.
const maxSummary = 1000

func (s *Service) takeCommand(c route.Call, q commanding) (outcome, error) {
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return outcome{}, err
	}
	if len(q.Summary) > maxSummary {
		return outcome{}, route.BadRequest("summary", "it has %d bytes; at most %d are allowed", len(q.Summary), maxSummary)
	}
	r := s.room(t.Session)
	switch {
	case q.Command == commandRelease:
		return s.release(t, r)
	case !slices.Contains([]string{commandSave, commandUnite, commandDone, commandTakeOver}, q.Command):
		return outcome{}, route.BadRequest("command", "there is no such command")
	case r == nil:
		return outcome{Problem: problemAway}, nil
	case q.Command == commandTakeOver:
		return outcome{Problem: r.takeOver(context.WithoutCancel(c.Context()))}, nil
	}
	return outcome{Problem: r.command(c.Context(), command{Tab: t.Tab, Name: q.Command, Summary: q.Summary})}, nil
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

// stranding is the whole text of a tab that cannot go on: that of its ticket, with its changes up to Seq.
type stranding struct {
	Ticket string `json:"ticket"`
	Seq    uint64 `json:"seq"`
	Text   string `json:"text"`
	// Leaves is set if the writer gives up waiting for the host, so that its log is not to be relied on.
	Leaves bool `json:"leaves"`
}

// rescued has a new seat if the session goes on.
type rescued struct {
	Erased bool  `json:"erased,omitempty"` // nothing was saved
	Seat   *seat `json:"seat,omitempty"`
}

func (s *Service) rescue(c route.Call, q stranding) (rescued, error) {
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return rescued{}, err
	}
	commit := t.commitOf(q)
	r := s.room(t.Session)
	var log *session.Log
	if r != nil && !q.Leaves {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.isConnected() {
			log = r.log
		}
	}
	err = session.Rescue(c.Context(), s.cfg.Pages, log, commit)
	if errors.Is(err, coedit.ErrErased) {
		return rescued{Erased: true}, nil
	}
	if err != nil || log == nil || checkPage(c.Host.Principal(c.R), log.Page()) != nil {
		return rescued{}, err
	}
	if r.isHost { // so that the writer's words do not vanish for a moment
		r.catchUp(c.Context())
	}
	if !r.isConnected() {
		return rescued{}, nil
	}
	next := r.newSeat(t.By)
	changes, err := s.cfg.Pages.Diff(c.Context(), q.Text, next.Text)
	next.Changes = changeset.Set(changes).Joined()
	return rescued{Seat: &next}, err
}

// commitOf trusts the tab only with its text and its own changes.
func (t ticket) commitOf(q stranding) coedit.Commit {
	unsaved := coedit.Changes{}
	unsaved.Add(t.Unsaved)
	if q.Seq > t.Heard {
		unsaved.Add(coedit.Changes{t.Tab: {After: t.Heard, Last: q.Seq}})
	}
	others := slices.DeleteFunc(t.Writers, func(w coedit.Writer) bool { return w == t.By })
	return coedit.Commit{
		Draft:  coedit.Draft{Page: t.Page, Base: t.Base, Text: q.Text, Unsaved: unsaved},
		Author: t.By, CoAuthors: others[:min(len(others), coedit.MaxCoAuthors)],
	}
}
