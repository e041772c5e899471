package retain

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

const (
	scrubEvery = 24 * time.Hour
	scrubStep  = 16 << 20 // bytes that one call of Maintain checks
	// askAgain is the time after which a node is asked again for messages that it did not have.
	askAgain = time.Hour
	// fetchTime bounds the wait for one node; slowFetchTime does so if no fast link leads to it.
	fetchTime     = 10 * time.Second
	slowFetchTime = 2 * time.Minute
	retryFetch    = 10 * time.Second // after a node has failed to answer
	maxFetched    = 16 << 20         // bytes of one response
)

var errEnough = errors.New("the response has all that is needed")

// repairs is the state of the repair of one journal.
type repairs struct {
	turn chan struct{} // held during a repair

	mu       sync.Mutex
	cutAt    uint64                   // where its end was unreadable at the start, so that a copy may be longer; or 0
	wanted   []journal.Gap            // what the nodes in answers were asked for
	answers  map[format.NodeID]answer // since wanted has changed
	restored uint64                   // messages that have come back since the start
	failure  error                    // of the last attempt to write them
}

type answer struct {
	at     time.Time
	failed bool
}

func (a answer) outdated() bool {
	return time.Since(a.at) > askAgain || a.failed && time.Since(a.at) > retryFetch
}

// Maintain checks a part of the journals, all of them once a day, and fetches what is damaged from other nodes.
func (s *Store) Maintain(ctx context.Context) {
	s.scrub(time.Now().Add(-scrubEvery))
	for _, h := range s.all() {
		s.repair(ctx, h, s.cfg.Mesh.Peers())
	}
}

// Check is Maintain for a caller that wants the present state. It reads again what was checked earlier, as far
// as one step reaches, and asks only fast neighbors.
func (s *Store) Check(ctx context.Context) {
	s.scrub(time.Now())
	for _, h := range s.all() {
		s.repair(ctx, h, s.cfg.Mesh.Neighbors())
	}
}

func (s *Store) scrub(before time.Time) {
	left := int64(scrubStep)
	for _, h := range s.all() {
		left -= h.Scrub(before, left)
		s.redescribe(h)
	}
}

// take waits until no other repair of the journal runs. After true, the caller must release.
func (r *repairs) take(ctx context.Context, limit time.Duration) bool {
	select {
	case r.turn <- struct{}{}:
		return true
	case <-time.After(limit):
	case <-ctx.Done():
	}
	return false
}

func (r *repairs) release() { <-r.turn }

func (s *Store) repair(ctx context.Context, h *held, nodes []format.NodeID) {
	if len(h.Gaps())+len(h.wanted()) > 0 && h.repairs.take(ctx, fetchTime) {
		defer h.repairs.release()
		s.ask(ctx, h, nodes)
	}
}

// ask fills the gaps of a journal from those of the nodes that have not answered lately. The caller has the turn.
func (s *Store) ask(ctx context.Context, h *held, nodes []format.NodeID) {
	if slices.ContainsFunc(h.Gaps(), func(g journal.Gap) bool { return g.Missing() == 0 || g.Open && g.First <= h.Stats().Last }) {
		s.putBack(h, nil)
	}
	for _, node := range nodes {
		wanted := h.wanted()
		if len(wanted) == 0 || ctx.Err() != nil {
			return
		}
		if !h.repairs.due(node, wanted) {
			continue
		}
		found, err := s.fetchGaps(ctx, node, h, wanted)
		if len(found) > 0 {
			err = errors.Join(err, s.putBack(h, found))
		}
		h.repairs.answered(node, err)
	}
}

// repairNow reports whether fast neighbors have filled a gap that a replay has met. Once the replay has passed it,
// it would drop their copies as duplicates.
func (s *Store) repairNow(ctx context.Context, h *held, gap journal.Gap) bool {
	if !h.repairs.take(ctx, fetchTime) {
		return false
	}
	h.Scrub(time.Time{}, math.MaxInt64)
	s.ask(ctx, h, s.cfg.Mesh.Neighbors())
	h.repairs.release()
	_, err := h.Read(gap.First - 1).Next()
	still, damaged := errors.AsType[journal.Gap](err)
	return err == nil || damaged && still.First > gap.First
}

// wanted returns the gaps that another node may be able to fill.
func (h *held) wanted() []journal.Gap {
	gaps := slices.DeleteFunc(h.Gaps(), func(g journal.Gap) bool { return g.Missing() == 0 })
	h.repairs.mu.Lock()
	defer h.repairs.mu.Unlock()
	next := h.Stats().Last + 1
	if h.repairs.cutAt == next && !slices.ContainsFunc(gaps, func(g journal.Gap) bool { return g.Open }) {
		gaps = append(gaps, journal.Gap{First: next, Last: next, Open: true})
	}
	return gaps
}

func (r *repairs) due(node format.NodeID, wanted []journal.Gap) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !sameGaps(wanted, r.wanted) {
		r.wanted, r.answers = wanted, map[format.NodeID]answer{}
	}
	return r.answers[node].outdated()
}

func sameGaps(a, b []journal.Gap) bool {
	return slices.EqualFunc(a, b, func(a, b journal.Gap) bool { return a.First == b.First && a.Last == b.Last })
}

func (r *repairs) answered(node format.NodeID, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers[node] = answer{time.Now(), err != nil}
}

// fetchGaps returns the entries of a node's copy that fall into gaps, in order.
func (s *Store) fetchGaps(ctx context.Context, node format.NodeID, h *held, gaps []journal.Gap) ([]journal.Entry, error) {
	limit := slowFetchTime
	if slices.Contains(s.cfg.Mesh.Neighbors(), node) {
		limit = fetchTime
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	found, size := map[uint64]journal.Entry{}, 0
	var err error
	for _, gap := range gaps {
		last := gap.Last
		if gap.Open {
			last = math.MaxUint64
		}
		q := query{Pattern: h.Pattern, After: Cursor{h.ID: gap.First - 1}, Origin: h.ID, Until: last}
		err = s.fetch(ctx, node, q, func(p part) error {
			entries, err := p.Batch.Entries()
			done := p.CaughtUp
			for _, e := range entries {
				if p.Origin == h.ID && e.Sequence >= gap.First && e.Sequence <= last {
					found[e.Sequence] = e
					size += len(e.Data)
				}
				done = done || p.Origin == h.ID && e.Sequence >= last
			}
			if err == nil && (done || size > maxFetched) {
				return errEnough
			}
			return err
		})
		if !errors.Is(err, errEnough) {
			break
		}
		err = nil
		if size > maxFetched { // the gaps change, so the node is asked for the rest
			break
		}
	}
	var sorted []journal.Entry
	for _, sequence := range slices.Sorted(maps.Keys(found)) {
		sorted = append(sorted, found[sequence])
	}
	return sorted, err
}

// putBack stores entries that a copy has sent.
func (s *Store) putBack(h *held, found []journal.Entry) error {
	end := h.Stats().Last
	_, err := s.store(h, found) // appends those beyond the end
	if err == nil {
		err = h.Repair(found)
	}
	grown := h.Stats().Last > end
	if grown {
		h.copier.reset(h.Stats().Last)
	}
	if err == nil && len(found) > 0 {
		s.cfg.Logger.Warn("damaged kept messages have come back from a copy", "subject", h.Pattern, "messages", len(found))
	}
	r := &h.repairs
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failure = err
	if err == nil {
		r.restored += uint64(len(found))
	}
	return err
}

// lacks reports whether a node has answered that it cannot fill the gaps.
func (r *repairs) lacks(node format.NodeID, wanted []journal.Gap) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, asked := r.answers[node]
	return asked && !a.failed && sameGaps(wanted, r.wanted)
}
