package retain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/services/broker/journal"
)

// query begins a replay stream.
type query struct {
	Pattern string `json:"pattern"`
	After   Cursor `json:"after"`
	// A repair wants only one origin, up to a sequence number.
	Origin string `json:"origin,omitempty"`
	Until  uint64 `json:"until,omitempty"`
}

// part is what a node contributes to a replay.
type part struct {
	Origin   string        `json:"origin,omitempty"`
	Batch    journal.Batch `json:"batch,omitempty"`
	Warning  string        `json:"warning,omitempty"`
	CaughtUp bool          `json:"caught_up,omitempty"`
}

// ServeReplay responds on a [ReplayStream] until the other node closes it.
func (s *Store) ServeReplay(ctx context.Context, conn *jsonline.Conn) {
	q, err := jsonline.Receive[query](conn)
	if err != nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		io.Copy(io.Discard, conn)
		cancel()
	})
	s.follow(ctx, q, func(p part) error { return jsonline.Send(conn, p) })
	conn.Close()
	watching.Wait()
}

// follow sends all that this node holds, and then new messages. Those of a reachable origin are left to it.
func (s *Store) follow(ctx context.Context, q query, send func(part) error) error {
	readers, recheck := map[*held]*journal.Reader{}, time.Tick(time.Second)
	for first := true; ; first = false {
		changed := *s.changed.Load()
		for _, h := range s.all() {
			if !subject.Overlap(h.Pattern, q.Pattern) || !first && slices.Contains(s.cfg.Mesh.Peers(), h.Node) {
				continue
			}
			if q.Origin != "" && q.Origin != h.ID {
				continue
			}
			if readers[h] == nil {
				readers[h] = h.Read(q.After[h.ID])
			}
			if err := s.sendNew(ctx, h, readers[h], q, send); err != nil {
				return err
			}
			if warning := s.endWarning(h); first && q.Origin == "" && warning != "" {
				if err := send(part{Origin: h.ID, Warning: warning}); err != nil {
					return err
				}
			}
		}
		if first {
			if err := send(part{CaughtUp: true}); err != nil {
				return err
			}
		}
		select {
		case <-changed:
		case <-recheck:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// endWarning describes damage after the last intact message of a journal, which no reader meets.
func (s *Store) endWarning(h *held) string {
	for _, gap := range h.Gaps() {
		if gap.Open {
			return fmt.Sprintf("node %s cannot read origin %s: %v", s.cfg.Mesh.NameOf(s.cfg.Self), h.ID, gap)
		}
	}
	return ""
}

func (s *Store) sendNew(ctx context.Context, h *held, r *journal.Reader, q query, send func(part) error) error {
	for end := min(h.Stats().Last, cmp.Or(q.Until, math.MaxUint64)); r.After < end; {
		before := r.After
		entries, err := r.Next()
		if gap, ok := errors.AsType[journal.Gap](err); ok && q.Origin == "" && s.repairNow(ctx, h, gap) {
			*r, err = *h.Read(gap.First - 1), nil
		}
		if q.Until > 0 {
			entries = slices.DeleteFunc(entries, func(e journal.Entry) bool { return e.Sequence > q.Until })
		}
		p := part{Origin: h.ID}
		if missed := r.After - before - uint64(len(entries)); err != nil {
			p.Warning = fmt.Sprintf("node %s cannot read origin %s: %v", s.cfg.Mesh.NameOf(s.cfg.Self), h.ID, err)
		} else if missed > 0 && before > 0 {
			p.Warning = fmt.Sprintf("up to %d messages of node %s have expired unread", missed, s.cfg.Mesh.NameOf(h.Node))
		}
		p.Batch = journal.Pack(slices.DeleteFunc(entries, func(e journal.Entry) bool { return !subject.Covers(q.Pattern, e.Subject) }))
		if len(p.Batch) == 0 && p.Warning == "" {
			continue
		}
		if err := send(p); err != nil {
			return err
		}
	}
	return nil
}
