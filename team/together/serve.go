package together

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/session"
)

const (
	helloTime = 2 * time.Minute
	// A snapshot comes with so many bytes of recent entries, for the other tabs of a follower that has restarted.
	nearRecent, distantRecent = 256 << 10, 2 << 10
)

// follower is the stream of another node to the host.
type follower struct {
	node      storage.NodeID
	isDistant bool
	conn      net.Conn

	// What it has been told:
	welcomed bool
	hasLog   bool
	position session.Position
	writers  map[string]int // the serial of each
	problem  problem

	// What it has yet to hear:
	ends    map[string]end
	replies map[int]problem
}

// Serve takes over a [Stream] that another node has opened.
func (s *Service) Serve(from storage.NodeID, conn net.Conn) {
	started := s.running.Go(func(ctx context.Context) {
		stream := rpc.Bind(ctx, conn)
		defer stream.Close()
		s.serve(ctx, from, jsonline.NewLimited(stream, maxLine))
	})
	if !started {
		conn.Close()
	}
}

// serve logs no error of the connection: the follower tries again, and tells its tabs.
func (s *Service) serve(ctx context.Context, from storage.NodeID, conn *jsonline.Conn) {
	conn.SetDeadline(time.Now().Add(helloTime))
	h, err := jsonline.Receive[hello](conn)
	if err != nil {
		return
	}
	r := s.room(h.Session)
	if r != nil && h.Once {
		_ = jsonline.Send(conn, r.entriesAfter(h.Position))
		return
	}
	f := &follower{
		node: from, isDistant: s.cfg.Mesh.IsDistant(from), conn: conn, hasLog: h.HasLog, position: h.Position,
		writers: map[string]int{}, ends: map[string]end{}, replies: map[int]problem{},
	}
	if r == nil || !r.addFollower(f) {
		_ = jsonline.Send(conn, update{Unknown: true})
		return
	}
	conn.SetDeadline(time.Time{})
	var sending sync.WaitGroup
	sending.Go(func() { r.feed(ctx, f, conn) })
	r.hear(f, conn)
	sending.Wait()
}

// entriesAfter takes mu itself.
func (r *room) entriesAfter(p session.Position) update {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.log == nil || !r.log.Has(p) {
		return update{Unknown: true}
	}
	return update{Entries: r.log.Since(p)}
}

// addFollower replaces an earlier stream of the same node. It takes mu itself.
func (r *room) addFollower(f *follower) (isHost bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isHost {
		return false
	}
	for old := range r.followers {
		if old.node == f.node {
			r.dropFollower(old)
		}
	}
	r.followers[f] = true
	return true
}

func (r *room) dropFollower(f *follower) {
	if !r.followers[f] {
		return
	}
	delete(r.followers, f)
	f.conn.SetDeadline(time.Now()) // Close could wait for the network
	for tab, w := range r.writers {
		if w.Node == f.node {
			r.leave(tab)
		}
	}
	r.changed.Notify()
}

// hear serves the requests of a follower until its stream ends. It takes mu itself.
func (r *room) hear(f *follower, conn *jsonline.Conn) {
	for err := error(nil); err == nil; {
		var q request
		q, err = jsonline.Receive[request](conn)
		r.mu.Lock()
		switch {
		case err != nil:
			r.dropFollower(f)
		case r.isHost && r.followers[f]:
			r.handle(f, q)
		}
		r.mu.Unlock()
	}
}

// feed sends a follower what changes. One that is slow gets more at once, so nothing queues. It takes mu itself.
func (r *room) feed(ctx context.Context, f *follower, conn *jsonline.Conn) {
	defer conn.Close()
	for ctx.Err() == nil {
		changed := r.changed.Changed()
		u, goesOn := r.nextUpdate(f)
		if !u.isEmpty() && jsonline.Send(conn, u) != nil || !goesOn {
			return
		}
		task.Wait(ctx, 0, changed)
	}
}

// nextUpdate takes mu itself.
func (r *room) nextUpdate(f *follower) (u update, goesOn bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isHost {
		r.checkRights()
	}
	u.Ends, u.Replies = maps.Clone(f.ends), maps.Clone(f.replies)
	clear(f.ends)
	clear(f.replies)
	if !r.isHost || !r.followers[f] {
		return u, false
	}
	if !f.welcomed {
		u.Welcome = &welcome{Term: r.term.Number, Origin: r.origin}
	}
	switch {
	case f.hasLog && r.log.Has(f.position):
		u.Entries = r.log.Since(f.position)
	case f.isDistant:
		u.Snapshot = new(r.log.SnapshotSince(f.position, distantRecent))
	default:
		u.Snapshot = new(r.log.SnapshotSince(f.position, nearRecent))
	}
	if u.Snapshot != nil {
		clear(f.writers) // without entries, it cannot have moved their cursors
	}
	if f.problem != r.problem {
		u.Problem = new(r.problem)
	}
	u.Writers, u.Left = f.changedWriters(r.writers)
	f.welcomed, f.hasLog, f.position, f.problem = true, true, r.log.Position(), r.problem
	return u, true
}

func (f *follower) changedWriters(now map[string]*writer) (changed []writer, left []string) {
	for _, tab := range slices.Collect(maps.Keys(f.writers)) {
		if now[tab] == nil {
			left = append(left, tab)
			delete(f.writers, tab)
		}
	}
	for tab, w := range now {
		serial, isKnown := f.writers[tab]
		switch {
		case !isKnown:
			changed = append(changed, *w)
		case serial != w.serial:
			changed = append(changed, writer{Tab: tab, Anchor: w.Anchor, Head: w.Head})
		}
		f.writers[tab] = w.serial
	}
	return changed, left
}
