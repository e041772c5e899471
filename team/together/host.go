package together

import (
	"errors"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
)

// handle serves a request at the host. from is nil for a tab of this node.
func (r *room) handle(from *follower, q request) {
	r.checkRights()
	switch {
	case q.Change != nil:
		r.checkMove()
		r.submit(*q.Change)
	case q.Enter != nil:
		r.enter(from, *q.Enter)
	case q.Cursor != nil:
		r.moveCursor(*q.Cursor)
	case q.Leave != "":
		r.leave(q.Leave)
	case q.Command != nil && from != nil:
		from.replies[q.Command.ID] = r.perform(r.running.Context(), *q.Command)
		r.changed.Notify()
	}
}

func (r *room) enter(from *follower, w writer) {
	w.Node, w.Anchor, w.Head = r.cfg.Self, -1, -1
	if from != nil {
		w.Node = from.node
	}
	isFull := len(r.writers) >= maxWriters && r.writers[w.Tab] == nil
	r.serial++
	w.serial = r.serial
	r.writers[w.Tab] = &w
	switch {
	case isFull:
		r.endTab(w.Tab, endFull)
	case !r.admits(w.By):
		r.endTab(w.Tab, endForbidden)
	default:
		r.lastWriter = w.By
	}
	r.changed.Notify()
	r.woken.Notify()
}

// admits reports whether a writer may write the page, under both names while the text has yet to follow a move.
func (r *room) admits(w coedit.Writer) bool {
	return r.mayWrite(w, r.log.Page()) && (r.closedName == "" || r.mayWrite(w, r.closedName))
}

func (r *room) leave(tab string) {
	if r.writers[tab] == nil {
		return
	}
	delete(r.writers, tab)
	r.emptySince = time.Now()
	r.changed.Notify()
}

// endTab removes a writer. Its node hears why before any later entry.
func (r *room) endTab(id string, why end) {
	if t := r.tabs[id]; t != nil {
		t.ended = why
	}
	for f := range r.followers {
		if w := r.writers[id]; w != nil && w.Node == f.node {
			f.ends[id] = why
		}
	}
	r.leave(id)
}

// checkRights removes the writers who have lost the page, if rights may have changed. Their own nodes check too, but
// may not have the new rule yet.
func (r *room) checkRights() {
	if r.rights != nil {
		select {
		case <-r.rights:
		default:
			return
		}
	}
	r.rights = r.cfg.People.RightsChanged()
	for tab, w := range r.writers {
		if !r.admits(w.By) {
			r.endTab(tab, endForbidden)
		}
	}
}

// checkMove removes the writers whom a move has just shut out. The next tick would come after they have got more keys.
func (r *room) checkMove() {
	closedName, err := r.cfg.Pages.ClosedName(coedit.Draft{Page: r.log.Page(), Base: r.log.Base()})
	if err == nil && closedName != r.closedName { // the tick reports an error
		r.closedName, r.rights = closedName, nil
		r.checkRights()
	}
}

func (r *room) submit(c session.Change) {
	w := r.writers[c.Tab]
	if w == nil || r.isHolding() {
		return
	}
	err := r.log.Submit(c, w.By)
	switch {
	case errors.Is(err, session.ErrStranded), errors.Is(err, changeset.ErrInvalid):
		r.cfg.Logger.Debug("refused a change of a session", "session", r.id, "err", err)
		r.endTab(c.Tab, endStranded)
	case err != nil:
		r.setProblem(r.problemOf(err))
	case r.problem == problemFailed:
		r.setProblem("")
	}
}

func (r *room) isHolding() bool { return time.Now().Before(r.holdUntil) }

func (r *room) moveCursor(c cursor) {
	w := r.writers[c.Tab]
	anchor, isKnown := r.log.PlaceNow(c.Version, c.Anchor)
	head, _ := r.log.PlaceNow(c.Version, c.Head)
	if w == nil || !isKnown {
		return
	}
	r.serial++
	w.Anchor, w.Head, w.serial = anchor, head, r.serial
	r.changed.Notify()
}

func (r *room) setProblem(p problem) {
	if r.problem != p {
		r.problem = p
		r.changed.Notify()
	}
}

// share tells all nodes whether this one hosts the session. Nobody needs to know of an idle one: a tab remembers its host.
func (r *room) share() {
	var err error
	if r.isHost && !r.isIdle() {
		err = r.board.facts.Put(sessionKey+r.id, notice{Page: r.origin, Term: r.term.Number, HasWriters: len(r.writers) > 0})
	} else {
		err = r.board.facts.Delete(sessionKey + r.id)
	}
	if err != nil { // the next tick tries again
		r.cfg.Logger.Debug("cannot share a session", "session", r.id, "err", err)
	}
}
