package together

import (
	"context"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/journal"
	"github.com/erwik/erwik/team/together/session"
)

// tick is how often a room with writers looks at its page, its host and the clock.
const tick = 250 * time.Millisecond

// room is one session at one node, which hosts it or follows its host. It is the host while it has a journal, and
// knows of no later term. Methods other than run and those that say so need mu.
type room struct {
	*Service
	id      string
	changed task.Signal // what tabs or followers are told
	woken   task.Signal // run has something to do

	mu      sync.Mutex
	log     *session.Log // nil until the host has sent it
	origin  pageref.Ref
	term    term
	writers map[string]*writer // at all nodes, by tab
	serial  int                // counts the changes of writers
	tabs    map[string]*tab    // those with a stream from this node
	problem problem
	closed  end // why the room has ended, or ""
	// emptySince is when the host has last had a writer, or a follower a tab.
	emptySince time.Time

	hosting
	following
}

// hosting is the part of a room that only a host uses.
type hosting struct {
	journal   *journal.File
	isHost    bool
	followers map[*follower]bool
	// holdUntil keeps a host that has restarted from appending before it can have heard of a later term.
	holdUntil    time.Time
	unsavedSince time.Time
	failingSince time.Time
	rights       <-chan struct{} // is closed once the writers must be checked again
	lastWriter   coedit.Writer
	changedAt    time.Time // of the last entry
	// closedName is that of the page after a move that has shut somebody out, until the text has followed it.
	closedName string
	// triedHeads are those that the text has failed to catch up with, at triedAt.
	triedHeads []storage.Hash
	triedAt    time.Time
}

// following is the part of a room that only a follower uses.
type following struct {
	link      *link            // nil while the host is out of reach
	awaySince time.Time        // valid without a link
	isUnknown bool             // the host has answered that it does not have the session
	wanted    session.Position // of the tab for which the room was opened
	// announced is the latest term that another node has announced, at announcedAt.
	announced   term
	announcedAt time.Time
}

// tab is a browser tab that hears of the session from this node.
type tab struct {
	by    coedit.Writer
	ended end
}

func (s *Service) newRoom(id string, t term) *room {
	r := &room{Service: s, id: id, term: t, writers: map[string]*writer{}, tabs: map[string]*tab{}, emptySince: time.Now()}
	r.followers = map[*follower]bool{}
	r.awaySince = time.Now()
	return r
}

func (r *room) setLog(l *session.Log) {
	r.log = l
	l.Record = r.record
	l.Appended = r.appended
}

func (r *room) record(e session.Entry) error {
	if r.journal == nil {
		return nil
	}
	return r.journal.Append(e)
}

// appended moves the cursors, as each node does for itself. So typing sends no cursor.
func (r *room) appended(e session.Entry) {
	r.changedAt = time.Now()
	for _, w := range r.writers {
		switch {
		case w.Tab == e.Tab && len(e.Changes) > 0:
			w.Anchor, w.Head = e.Changes.End(), e.Changes.End()
		case w.Head >= 0:
			w.Anchor, w.Head = e.Changes.Place(w.Anchor), e.Changes.Place(w.Head)
		}
	}
	r.changed.Notify()
}

// run takes the role that the room has, until that ends. It takes mu itself.
func (r *room) run(ctx context.Context) {
	backoff := task.Backoff{First: tick, Max: 5 * time.Second}
	for failures := 0; ctx.Err() == nil; {
		woken, news := r.woken.Changed(), r.board.facts.Changed()
		target, role := r.chooseRole()
		switch role {
		case roleNone:
			return
		case roleHost:
			task.Wait(ctx, r.tend(ctx), woken, news)
		case roleFollower:
			failures++
			if r.follow(ctx, target) {
				failures = 0
			}
			task.Wait(ctx, max(tick, backoff.After(failures)), woken, news)
		}
	}
	r.saveAtStop()
}

type role int

const (
	roleNone role = iota
	roleHost
	roleFollower
)

// chooseRole also returns the node to follow. It takes mu itself.
func (r *room) chooseRole() (storage.NodeID, role) {
	latest, found := r.board.latestHost(r.id)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isAbandoned() {
		r.close(endStranded)
	}
	if r.closed != "" {
		return storage.NodeID{}, roleNone
	}
	if found && latest != r.announced {
		r.announced, r.announcedAt = latest, time.Now()
	}
	r.setHost(r.journal != nil && !(found && latest.isAfter(r.term)))
	switch {
	case r.isHost:
		return r.cfg.Self, roleHost
	case found:
		return latest.Host, roleFollower
	}
	return r.term.Host, roleFollower
}

// setHost begins or ends hosting. The writers of other nodes enter again once these have connected.
func (r *room) setHost(isHost bool) {
	if r.isHost == isHost {
		return
	}
	r.isHost, r.problem, r.awaySince, r.emptySince = isHost, "", time.Now(), time.Now()
	clear(r.writers)
	clear(r.followers)
	r.enterTabs()
	r.share()
	r.changed.Notify()
}

// enterTabs tells a new host of the tabs at this node.
func (r *room) enterTabs() {
	for id, t := range r.tabs {
		r.ask(request{Enter: &writer{Tab: id, By: t.by}})
	}
}

// ask passes a request to the host. While that is out of reach, the request is dropped, and its tab repeats it.
func (r *room) ask(q request) {
	switch {
	case r.isHost:
		r.handle(nil, q)
	case r.link != nil:
		r.link.send(q)
	}
}

func (r *room) isConnected() bool { return r.closed == "" && (r.isHost || r.link != nil) }

// isIdle reports whether the room only waits for tabs that may come back.
func (r *room) isIdle() bool {
	return r.isHost && len(r.writers) == 0 && r.log.IsFinished() && time.Since(r.emptySince) > returnTime
}

// close ends the room at this node, and deletes its journal.
func (r *room) close(why end) {
	if r.closed != "" {
		return
	}
	for tab := range r.writers {
		r.endTab(tab, why)
	}
	r.closed = why
	r.dropLink()
	r.dropJournal()
	r.isHost, r.log = false, nil
	r.share()
	r.drop(r)
	r.changed.Notify()
	r.woken.Notify()
}
