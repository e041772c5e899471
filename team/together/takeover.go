package together

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/session"
)

const (
	// askTime is how long a takeover waits for the logs of other followers.
	askTime = 5 * time.Second
	// connectTime is how long a node that has just taken over is given to answer, before another can take its place.
	connectTime = 30 * time.Second
)

// takeOver makes this node the host, with the longest log that it finds. If the old host goes on too, it saves its half
// when the two meet. takeOver takes mu itself.
func (r *room) takeOver(ctx context.Context) problem {
	before, h, others := r.prepareTakeover()
	longest := r.longestLog(ctx, h, others)
	latest, found := r.board.latestHost(r.id)

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.log == nil {
		return problemGone
	}
	isNew := found && latest.isAfter(before) && (latest != r.announced || time.Since(r.announcedAt) < connectTime)
	if r.isHost || r.term != before || isNew { // somebody has been quicker
		return ""
	}
	if r.log.Position() == h.Position {
		for _, e := range longest {
			if r.log.Append(e) != nil {
				break
			}
		}
	}
	r.term = term{Number: max(before.Number, latest.Number) + 1, Host: r.cfg.Self}
	if err := r.writeJournal(session.MaxRecent); err != nil {
		r.term = before
		return r.problemOf(err)
	}
	r.dropLink()
	r.holdUntil = time.Time{}
	r.setHost(true)
	r.woken.Notify()
	r.cfg.Logger.Info("took over a session of people who write together", "session", r.id, "from", r.cfg.Mesh.NameOf(before.Host))

	// This commit shows later what both halves of a split have begun with.
	if r.catchUp(ctx); r.closed == "" && !r.problem.needsCommand() {
		r.problemOf(r.save(ctx, session.Saving{}))
	}
	return ""
}

// prepareTakeover returns what to ask which nodes. It takes mu itself.
func (r *room) prepareTakeover() (now term, h hello, others map[storage.NodeID]bool) {
	h = r.hello()
	h.Once = true
	r.mu.Lock()
	defer r.mu.Unlock()
	others = map[storage.NodeID]bool{}
	for _, w := range r.writers {
		if w.Node != r.cfg.Self && w.Node != r.term.Host {
			others[w.Node] = true
		}
	}
	return r.term, h, others
}

// longestLog returns the most entries that one of some nodes has after a position.
func (s *Service) longestLog(ctx context.Context, h hello, nodes map[storage.NodeID]bool) (longest []session.Entry) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	logs := rpc.AskAll(slices.Collect(maps.Keys(nodes)), func(node storage.NodeID) []session.Entry {
		conn, err := s.dial(ctx, node, h)
		if err != nil {
			return nil
		}
		u, err := jsonline.Receive[update](conn)
		if err != nil || s.awaitBases(ctx, u) != nil {
			return nil
		}
		return u.Entries
	})
	for _, entries := range logs {
		if len(entries) > len(longest) {
			longest = entries
		}
	}
	return longest
}
