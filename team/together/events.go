package together

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
)

const (
	// pulse is the longest time between two events, so that a tab notices a dead connection.
	pulse     = 2 * time.Second
	writeTime = 30 * time.Second
	// unknownTime is how long a node waits to hear of another host, if the last one does not have the session.
	unknownTime = 10 * time.Second
	// A tab sends its changes at most so often. Across a slow line, the headers of packets cost more than keys.
	nearPause, distantPause = 100 * time.Millisecond, 2500 * time.Millisecond
)

// event is all that a tab has yet to hear. With End, it has nothing else. Without a Ticket, the text is unchanged.
type event struct {
	End     end          `json:"end,omitempty"`
	Entries []heardEntry `json:"entries,omitempty"`
	Ticket  string       `json:"ticket,omitempty"`
	Page    string       `json:"page,omitempty"`
	Unsaved bool         `json:"unsaved,omitempty"`
	// Writers have their selections in the text after the entries.
	Writers []shownWriter `json:"writers,omitempty"`
	Problem problem       `json:"problem,omitempty"`
	Host    string        `json:"host,omitempty"` // its name, unless it is this node
	Away    int64         `json:"away,omitempty"` // for how many milliseconds it has been out of reach
	Pause   int64         `json:"pause,omitempty"`
}

type heardEntry struct {
	Seq     uint64        `json:"seq,omitempty"` // only of the tab's own changes
	Changes changeset.Set `json:"changes"`
}

type shownWriter struct {
	Tab    string `json:"tab"`
	Name   string `json:"name"`
	Own    bool   `json:"own,omitempty"`
	Anchor int    `json:"anchor"`
	Head   int    `json:"head"`

	user string // the ID, if logged in
}

type listening struct {
	Ticket string `json:"ticket"`
}

// streamEvents serves server-sent events. It is a POST, because a ticket is too long for an address.
// With ?changes, the events of the wiki go along, at most a pulse late, so that a tab needs only one connection.
func (s *Service) streamEvents(c route.Call) error {
	var q listening
	if err := c.Host.ReadJSON(c.W, c.R, &q); err != nil {
		return err
	}
	t, err := s.ticketOf(c, q.Ticket)
	if err != nil {
		return err
	}
	fresh := s.newRoom(t.Session, t.Term)
	fresh.wanted = t.Position
	r, err := s.admit(fresh)
	if err != nil {
		return err
	}
	present := r.addTab(t)
	defer r.removeTab(t.Tab, present)
	wikiEvents := func() []byte { return nil }
	if c.R.URL.Query().Has("changes") {
		drain, cancel := s.cfg.SubscribeChanges(c.R)
		defer cancel()
		wikiEvents = drain
	}

	c.W.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
	c.W.Header().Set("X-Accel-Buffering", "no")
	c.NoStore()
	strangers := s.strangersTo(c)
	for c.Context().Err() == nil && !s.isEnding() {
		changed, rights := r.changed.Changed(), s.cfg.People.RightsChanged()
		e, host, goesOn := r.nextEvent(&t, present)
		if !goesOn {
			return nil
		}
		if host != s.cfg.Self && e.End == "" {
			e.Host = s.cfg.Mesh.NameOf(host)
		}
		// This follows the reading of the entries, so that none from after a change of rights gets out.
		by := c.Host.Principal(c.R)
		if t.checkHolder(by) != nil {
			e = event{End: endForbidden}
		}
		for i, w := range e.Writers {
			e.Writers[i].Name = strangers.nameFor(by, t.Page, w.user, w.Name)
		}
		if writeEvents(c.W, wikiEvents(), e) != nil || e.End != "" {
			return nil
		}
		task.Wait(c.Context(), pulse, changed, rights, s.ending)
	}
	// The node cancels the request of a caller who has lost the login or all rights to edit, perhaps before the loop has seen that.
	if t.checkHolder(c.Host.Principal(c.R)) != nil {
		_ = writeEvents(c.W, nil, event{End: endForbidden}) // a tab that misses it is refused when it connects again
	}
	return nil
}

func writeEvents(w http.ResponseWriter, ofWiki []byte, e event) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(writeTime)) // without one, a lost tab is noticed when its connection breaks
	if _, err := fmt.Fprintf(w, "%sdata: %s\n\n", ofWiki, text); err != nil {
		return err
	}
	return control.Flush()
}

// addTab replaces an earlier stream of the same tab. It takes mu itself.
func (r *room) addTab(t ticket) *tab {
	r.mu.Lock()
	defer r.mu.Unlock()
	present := &tab{by: t.By}
	if len(r.tabs) >= maxWriters && r.tabs[t.Tab] == nil {
		present.ended = endFull
		return present
	}
	r.tabs[t.Tab] = present
	r.ask(request{Enter: &writer{Tab: t.Tab, By: t.By}})
	r.changed.Notify()
	return present
}

// removeTab takes mu itself.
func (r *room) removeTab(id string, present *tab) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tabs[id] != present {
		return
	}
	delete(r.tabs, id)
	r.emptySince = time.Now()
	r.ask(request{Leave: id})
}

// nextEvent moves a ticket to the latest text. It takes mu itself.
func (r *room) nextEvent(t *ticket, present *tab) (e event, host storage.NodeID, goesOn bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case present.ended != "" || r.closed != "":
		return event{End: cmp.Or(present.ended, r.closed)}, host, true
	case r.tabs[t.Tab] != present:
		return e, host, false
	case r.log == nil && r.isUnknown && time.Since(r.awaySince) > unknownTime:
		return event{End: endStranded}, host, true
	}
	// The host may know of a rule that has not reached this node, so a tab hears nothing before it is admitted there.
	if r.log != nil && (r.writers[t.Tab] != nil || !r.isConnected()) {
		err := r.addEntries(&e, t)
		// A host that has just restarted may be about to get the log of a later one.
		if err != nil && r.isConnected() && !r.isHolding() {
			return event{End: endStranded}, host, true
		}
	}
	e.Problem, e.Pause = r.problem, nearPause.Milliseconds()
	switch {
	case !r.isConnected():
		e.Problem, e.Away = problemAway, time.Since(r.awaySince).Milliseconds()
	case r.link != nil && r.link.isSlow():
		e.Pause = distantPause.Milliseconds()
	}
	return e, r.term.Host, true
}

func (r *room) addEntries(e *event, t *ticket) error {
	entries, err := r.log.Resume(t.Tab, t.Position, t.Heard)
	if err != nil {
		return err
	}
	e.Entries = heardEntries(entries, t.Tab)
	if len(entries) > 0 || t.Term != r.term {
		*t = r.ticketFor(t.Tab, t.By)
		e.Ticket = r.tickets.seal(*t)
	}
	e.Page, e.Unsaved = t.Page, len(t.Unsaved) > 0
	for _, w := range r.writers {
		e.Writers = append(e.Writers, shownWriter{Tab: w.Tab, Name: r.shownName(w.By), Own: w.Tab == t.Tab, Anchor: w.Anchor, Head: w.Head, user: w.By.User})
	}
	slices.SortFunc(e.Writers, func(a, b shownWriter) int { return cmp.Compare(a.Tab, b.Tab) })
	return nil
}

func heardEntries(entries []session.Entry, tab string) []heardEntry {
	heard := make([]heardEntry, len(entries))
	for i, e := range entries {
		heard[i].Changes = e.Changes
		if e.Tab == tab {
			heard[i].Seq = e.Seq
		}
	}
	return heard
}
