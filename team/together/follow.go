package together

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/session"
)

const (
	// maxQueued requests wait for the stream. Each tab has one change under way, so more means that the stream is stuck.
	maxQueued = 8 * maxWriters
	// A stream that brings nothing for so long after a change is opened anew.
	nearSilence, distantSilence = 10 * time.Second, 5 * time.Minute
	// slowRoundTrip is that of a change on a line that has become slow, before the mesh has measured it again.
	slowRoundTrip = 800 * time.Millisecond
)

// link is the stream of a follower to the host. Its fields need the lock of the room.
type link struct {
	host      storage.NodeID
	isDistant bool          // as the mesh says
	roundTrip time.Duration // of the last change
	queue     chan request
	cancel    context.CancelFunc

	sent    map[string]sentChange // the last of each tab
	waiting time.Time             // since when a change has had no answer, or zero
	lastID  int
	replies map[int]chan problem
}

type sentChange struct {
	seq uint64
	at  time.Time
}

func (l *link) isSlow() bool { return l.isDistant || l.roundTrip > slowRoundTrip }

// heard notes that the host has confirmed a change.
func (l *link) heard(e session.Entry) {
	if last, found := l.sent[e.Tab]; found && last.seq == e.Seq {
		l.roundTrip = time.Since(last.at)
	}
}

// send never blocks. It spares a slow line the repeats of a change that is still under way.
func (l *link) send(q request) {
	if c := q.Change; c != nil {
		if last := l.sent[c.Tab]; l.isSlow() && last.seq == c.Seq && time.Since(last.at) < returnTime {
			return
		}
		l.sent[c.Tab] = sentChange{seq: c.Seq, at: time.Now()}
		if l.waiting.IsZero() {
			l.waiting = time.Now()
		}
	}
	delete(l.sent, q.Leave)
	select {
	case l.queue <- q:
	default:
		l.cancel()
	}
}

func (r *room) dropLink() {
	if r.link == nil {
		return
	}
	r.link.cancel()
	for _, reply := range r.link.replies {
		reply <- problemAway
	}
	r.link, r.awaySince = nil, time.Now()
	r.changed.Notify()
}

// follow copies the log of a host until the stream ends, and reports whether it has got an answer. It takes mu itself.
func (r *room) follow(ctx context.Context, host storage.NodeID) (answered bool) {
	ctx, cancel := context.WithCancel(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer cancel()
	l := &link{
		host: host, isDistant: r.cfg.Mesh.IsDistant(host), queue: make(chan request, maxQueued), cancel: cancel,
		sent: map[string]sentChange{}, replies: map[int]chan problem{},
	}
	helpers.Go(func() { r.watchLink(ctx, l) })
	conn, err := r.dial(ctx, host, r.hello())
	if err != nil {
		r.linkEnded(l, host == r.cfg.Self)
		return false
	}
	helpers.Go(func() { forward(ctx, l, conn) })
	for {
		u, err := jsonline.Receive[update](conn)
		if err == nil && !u.Unknown {
			err = r.awaitBases(ctx, u)
		}
		if err == nil && !u.Unknown {
			err = r.apply(ctx, l, u)
		}
		if err != nil || u.Unknown {
			r.cfg.Logger.Debug("the stream to the host of a session has ended", "session", r.id, "err", err)
			r.linkEnded(l, u.Unknown)
			return answered
		}
		answered = true
	}
}

func forward(ctx context.Context, l *link, conn *jsonline.Conn) {
	defer l.cancel()
	for {
		select {
		case q := <-l.queue:
			if jsonline.Send(conn, q) != nil {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// hello takes mu itself.
func (r *room) hello() hello {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.log == nil {
		return hello{Session: r.id, Position: r.wanted}
	}
	return hello{Session: r.id, Position: r.log.Position(), HasLog: true}
}

var errUnreachable = errors.New("no path leads to the node")

// dial returns a stream that is closed when ctx ends.
func (s *Service) dial(ctx context.Context, node storage.NodeID, h hello) (*jsonline.Conn, error) {
	if node == s.cfg.Self || !slices.Contains(s.cfg.Mesh.Reachable(), node) {
		return nil, errUnreachable
	}
	stream, err := rpc.Open(ctx, s.cfg.Mesh, node, Stream)
	if err != nil {
		return nil, err
	}
	conn := jsonline.NewLimited(stream, maxLine)
	return conn, jsonline.Send(conn, h)
}

// linkEnded takes mu itself.
func (r *room) linkEnded(l *link, isUnknown bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.link == l {
		r.dropLink()
	}
	r.isUnknown = isUnknown
}

// watchLink ends a stream that leads nowhere or is no longer needed. It takes mu itself.
func (r *room) watchLink(ctx context.Context, l *link) {
	defer l.cancel()
	for task.Sleep(ctx, tick) {
		latest, found := r.board.latestHost(r.id)
		isReachable := slices.Contains(r.cfg.Mesh.Reachable(), l.host)
		isDistant := r.cfg.Mesh.IsDistant(l.host)
		r.mu.Lock()
		l.isDistant = isDistant
		silence := nearSilence
		if l.isSlow() {
			silence = distantSilence
		}
		isReplaced := found && latest.Host != l.host && (r.link != l || latest.isAfter(r.term))
		isSilent := !l.waiting.IsZero() && time.Since(l.waiting) > silence
		isOver := r.closed != "" || r.isHost || r.isAbandoned()
		r.mu.Unlock()
		if !isReachable || isReplaced || isSilent || isOver {
			return
		}
	}
}

// awaitBases returns when this node has the commits that an update names. So it can always save what it has, and
// knows the rules that came before a rename.
func (s *Service) awaitBases(ctx context.Context, u update) error {
	var wanted []coedit.Draft
	if u.Snapshot != nil {
		wanted = append(wanted, coedit.Draft{Page: u.Snapshot.Page, Base: u.Snapshot.Base})
	}
	for _, e := range u.Entries {
		if e.Base != nil {
			wanted = append(wanted, coedit.Draft{Page: e.Base.Page, Base: e.Base.Heads})
		}
	}
	backoff := task.Backoff{First: 5 * time.Millisecond, Max: tick}
	for tries := 1; len(wanted) > 0; tries++ {
		err := s.cfg.Pages.Check(wanted[0])
		if err == nil || errors.Is(err, coedit.ErrErased) {
			wanted = wanted[1:]
		} else if !task.Sleep(ctx, backoff.After(tries)) {
			return err
		}
	}
	return nil
}

var errOutOfOrder = errors.New("the update does not follow the stream")

// apply takes mu itself.
func (r *room) apply(ctx context.Context, l *link, u update) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed != "" || r.isHost || u.Welcome == nil && r.link != l {
		return errOutOfOrder
	}
	defer r.changed.Notify()
	l.waiting = time.Time{}
	for id, why := range u.Ends {
		if t := r.tabs[id]; t != nil {
			t.ended = why
		}
	}
	if u.Snapshot != nil {
		if err := r.replaceLog(ctx, session.Restore(*u.Snapshot)); err != nil {
			return err
		}
	}
	if r.log == nil {
		return errOutOfOrder
	}
	if u.Welcome != nil {
		r.connect(l, *u.Welcome)
	}
	for _, e := range u.Entries {
		l.heard(e)
		if err := r.log.Append(e); err != nil {
			return err
		}
	}
	r.takeWriters(u)
	if u.Problem != nil {
		r.problem = *u.Problem
	}
	for id, p := range u.Replies {
		if reply := l.replies[id]; reply != nil {
			reply <- p
			delete(l.replies, id)
		}
	}
	if slices.ContainsFunc(r.log.Base(), r.cfg.IsErased) { // the host has not heard of it yet
		r.close(endErased)
	}
	return nil
}

// replaceLog first saves what only the old log has, such as the half of a split that this node has hosted.
func (r *room) replaceLog(ctx context.Context, next *session.Log) error {
	if r.log != nil && !next.Holds(r.log.Unsaved()) {
		err := r.save(ctx, session.Saving{})
		if p := r.problemOf(err); p == problemFailed {
			r.problem = p
			return err
		}
	}
	clear(r.writers)
	r.setLog(next)
	return nil
}

// connect makes the room a follower. A former host can drop its journal now, since the new one has all of it.
func (r *room) connect(l *link, w welcome) {
	r.dropJournal()
	r.link, r.term, r.origin, r.problem, r.isUnknown = l, term{Number: w.Term, Host: l.host}, w.Origin, "", false
	clear(r.writers)
	r.enterTabs()
}

func (r *room) takeWriters(u update) {
	for _, tab := range u.Left {
		delete(r.writers, tab)
	}
	for _, w := range u.Writers {
		if known := r.writers[w.Tab]; known != nil && w.By.Name == "" {
			known.Anchor, known.Head = w.Anchor, w.Head
		} else {
			r.writers[w.Tab] = &w
		}
	}
}

// command has the host carry out a command. It takes mu itself.
func (r *room) command(ctx context.Context, c command) problem {
	r.mu.Lock()
	if r.isHost {
		defer r.mu.Unlock()
		r.checkRights()
		return r.perform(context.WithoutCancel(ctx), c)
	}
	reply := make(chan problem, 1)
	if l := r.link; l == nil || len(l.replies) >= maxQueued {
		reply <- problemAway
	} else {
		l.lastID++
		c.ID = l.lastID
		l.replies[c.ID] = reply
		l.send(request{Command: &c})
	}
	r.mu.Unlock()
	select {
	case p := <-reply:
		return p
	case <-ctx.Done():
	case <-r.ending:
	}
	return problemAway
}
