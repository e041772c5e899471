package blob

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	// roundPause separates two rounds of the repair, and is how often it looks for changes of the mesh.
	roundPause = time.Second
	// retryAfter is the longest pause after a failure, and the age from which a node looks for a blob that it lacks.
	// Until then, the node that has stored it sees to its copies.
	retryAfter = time.Minute
	listEvery  = time.Hour
	scrubEvery = 24 * time.Hour
	scrubStep  = 32 << 20 // bytes that one round verifies, or one blob
)

// keeper is the state of the repair. It belongs to the goroutine of Run.
type keeper struct {
	*Store
	pinnedAt map[ID]time.Time // since when each blob is known to be pinned
	verified map[ID]time.Time
	refused  map[ID]refusal
	peers    []Peer
	changed  time.Time // when peers last did
	next     time.Time // of the next round, if nothing changes

	sending sync.WaitGroup // a copy over a slow path, which may take hours
	farTurn chan struct{}  // held meanwhile
}

// refusal is why no near node has taken a copy.
type refusal struct {
	err error
	at  time.Time
}

func newKeeper(s *Store) *keeper {
	return &keeper{
		Store: s, pinnedAt: map[ID]time.Time{}, verified: map[ID]time.Time{}, refused: map[ID]refusal{},
		farTurn: make(chan struct{}, 1),
	}
}

// Run keeps the pinned blobs intact and on two nodes, until ctx ends. It verifies this node's after a start and
// once a day, fetches damaged ones again, and copies those without a second holder; see [Pin.AnyPath].
func (s *Store) Run(ctx context.Context) {
	k := newKeeper(s)
	defer k.sending.Wait()
	for asked := (chan struct{})(nil); ctx.Err() == nil; asked = k.wait(ctx) {
		k.round(ctx, asked)
	}
}

// Wake tells Run that the pins may have changed. It never blocks.
func (s *Store) Wake() {
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

// Check has Run bring the findings up to date, and waits for that until ctx ends.
func (s *Store) Check(ctx context.Context) {
	done := make(chan struct{})
	select {
	case s.checks <- done:
	case <-ctx.Done():
		return
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// wait returns when a round is due. If Check has asked for it, the round must close the channel.
func (k *keeper) wait(ctx context.Context) chan struct{} {
	woken := (<-chan struct{})(nil) // not before the first pause, so that a burst of writes is one round
	for pause := roundPause; ; woken = k.woken {
		select {
		case <-ctx.Done():
			return nil
		case asked := <-k.checks:
			return asked
		case <-woken:
			return nil
		case <-time.After(pause):
		}
		if !time.Now().Before(k.next) || len(k.pinnedAt) > 0 && !samePeers(k.peers, k.cfg.Mesh.Peers()) {
			return nil
		}
		if len(k.pinnedAt) == 0 {
			pause = time.Until(k.next)
		}
	}
}

func samePeers(a, b []Peer) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(p Peer) bool { return !slices.Contains(b, p) })
}

// round does all that is due. If it was asked for, it trusts nothing that it can quickly find out again.
func (k *keeper) round(ctx context.Context, asked chan struct{}) {
	began := time.Now()
	k.next = began.Add(listEvery)
	scrubbed, listed := began.Add(-scrubEvery), began.Add(-listEvery)
	if asked != nil {
		scrubbed, listed = began, began
		clear(k.refused)
	}
	pins, local, err := k.takeStock(began)
	if err == nil && len(pins) > 0 {
		k.scrub(local, scrubbed)
		k.survey(ctx, nearOnes(k.peers), local, listed, asked != nil)
		k.report(pins, local, nil) // a transfer may take long
		k.fetchDamaged(ctx, local)
		k.copySingles(ctx, local)
		k.copyFar(ctx, pins, local)
	}
	k.report(pins, local, err)
	if asked != nil {
		close(asked)
	}
	if err != nil {
		k.dueIn(retryAfter)
	} else if asked != nil || k.lacksDamaged(local) { // a handshake over a slow path takes many seconds
		k.survey(ctx, k.peers, local, began.Add(-listEvery), true)
		k.report(pins, local, nil)
	}
}

func (k *keeper) dueIn(d time.Duration) {
	if at := time.Now().Add(d); at.Before(k.next) {
		k.next = at
	}
}

// retryPause is short after the mesh has changed, because a node is reachable a moment before it serves blobs.
func (k *keeper) retryPause() time.Duration {
	return min(max(time.Since(k.changed)/2, roundPause), retryAfter)
}

// takeStock applies the pins, and returns them with the blobs on this disk.
func (k *keeper) takeStock(now time.Time) (pins []Pin, local map[ID]bool, err error) {
	if err := k.Sweep(); err != nil {
		return nil, nil, err
	}
	if pins, err = k.cfg.Pins(); err != nil {
		return nil, nil, err
	}
	pinned := idsOf(pins)
	for id := range pinned {
		if k.pinnedAt[id].IsZero() {
			k.pinnedAt[id] = now
		}
	}
	maps.DeleteFunc(k.pinnedAt, func(id ID, _ time.Time) bool { return !pinned[id] })
	maps.DeleteFunc(k.verified, func(id ID, _ time.Time) bool { return !pinned[id] })
	maps.DeleteFunc(k.refused, func(id ID, _ refusal) bool { return !pinned[id] })
	if len(pins) == 0 {
		return nil, nil, nil
	}
	peers := k.cfg.Mesh.Peers()
	if !samePeers(peers, k.peers) {
		clear(k.refused)
		k.changed = time.Now()
	}
	k.peers = peers
	local, err = k.local()
	return pins, local, err
}

// scrub verifies those blobs that were not verified since a time, the longest ago first, and strikes damaged
// ones from local.
func (k *keeper) scrub(local map[ID]bool, since time.Time) {
	var due []ID
	for id := range k.pinnedAt {
		if local[id] && k.verified[id].Before(since) {
			due = append(due, id)
		}
	}
	slices.SortFunc(due, func(a, b ID) int { return k.verified[a].Compare(k.verified[b]) })
	read := int64(0)
	for _, id := range due {
		if read >= scrubStep {
			k.dueIn(0)
			return
		}
		file, err := k.openLocal(id)
		if err != nil {
			delete(local, id)
			continue
		}
		if info, err := file.Stat(); err == nil {
			read += info.Size()
		}
		file.Close()
		k.verified[id] = time.Now()
	}
}

// copiesOf counts the reachable nodes that are known to have a blob, with this one.
func (k *keeper) copiesOf(id ID, local map[ID]bool, listedSince time.Time) int {
	holders, _ := k.holdings.find(id, k.peers, time.Time{})
	holders = slices.DeleteFunc(holders, func(p Peer) bool {
		listed, _ := k.holdings.asked(p)
		return p.Near && listed.Before(listedSince) && k.pinnedAt[id].Before(listedSince)
	})
	if local[id] {
		return len(holders) + 1
	}
	return len(holders)
}

// survey asks peers in turn for their blobs, until two holders of each pinned one are known. It trusts what they
// have said since a time. Unless thorough, it leaves new blobs to the nodes that have them.
func (k *keeper) survey(ctx context.Context, peers []Peer, local map[ID]bool, since time.Time, thorough bool) {
	for _, peer := range peers {
		listed, failed := k.holdings.asked(peer)
		due := false
		for id, pinnedAt := range k.pinnedAt {
			if k.copiesOf(id, local, since) >= 2 || !listed.Before(since) && !listed.Before(pinnedAt) {
				continue
			}
			if !thorough && !local[id] && k.isNew(id) {
				k.dueIn(retryAfter)
				continue
			}
			due = true
		}
		if due && (time.Since(failed) > k.retryPause() || thorough && peer.Near) {
			k.list(ctx, peer, slices.Collect(maps.Keys(k.pinnedAt)))
		}
		if _, failed := k.holdings.asked(peer); due && !failed.IsZero() {
			k.dueIn(k.retryPause())
		}
	}
}

// isNew reports whether a blob that this node lacks is still left to the node that has stored it.
func (k *keeper) isNew(id ID) bool {
	return time.Since(k.pinnedAt[id]) < retryAfter && !k.isDamaged(id)
}

func (k *keeper) lacksDamaged(local map[ID]bool) bool {
	return slices.ContainsFunc(k.damaged(), func(id ID) bool { return !local[id] && !k.pinnedAt[id].IsZero() })
}

// fetchDamaged replaces this node's damaged copies from near nodes.
func (k *keeper) fetchDamaged(ctx context.Context, local map[ID]bool) {
	for _, id := range k.damaged() {
		if local[id] || k.pinnedAt[id].IsZero() {
			continue
		}
		holders, _ := k.holdings.find(id, nearOnes(k.peers), time.Time{})
		if len(holders) == 0 {
			continue
		}
		if err := k.fetch(ctx, id, holders); err != nil {
			k.dueIn(k.retryPause())
			continue
		}
		local[id], k.verified[id] = true, time.Now()
	}
}

// copySingles gives a near node each blob of this one that no other reachable node is known to have.
func (k *keeper) copySingles(ctx context.Context, local map[ID]bool) {
	near := nearOnes(k.peers)
	for id := range k.pinnedAt {
		if !local[id] || len(near) == 0 || ctx.Err() != nil || k.copiesOf(id, local, time.Time{}) >= 2 {
			continue
		}
		if time.Since(k.refused[id].at) > k.retryPause() {
			err := k.push(ctx, id, near)
			if errors.Is(err, os.ErrNotExist) || errors.Is(err, errDamaged) {
				delete(local, id)
			}
			if err == nil {
				delete(k.refused, id)
				continue
			}
			k.refused[id] = refusal{err, time.Now()}
		}
		k.dueIn(k.retryPause())
	}
}

// copyFar begins to copy the blobs that may cross a slow path, if no node is near.
func (k *keeper) copyFar(ctx context.Context, pins []Pin, local map[ID]bool) {
	peers := k.peers
	singles := slices.DeleteFunc(slices.Clone(pins), func(pin Pin) bool {
		return !pin.AnyPath || !local[pin.ID] || k.copiesOf(pin.ID, local, time.Time{}) >= 2
	})
	if len(singles) == 0 || len(peers) == 0 || len(nearOnes(peers)) > 0 {
		return
	}
	k.dueIn(retryAfter)
	select {
	case k.farTurn <- struct{}{}:
	default:
		return
	}
	k.sending.Go(func() {
		defer func() { <-k.farTurn }()
		for id := range idsOf(singles) {
			if k.replicate(ctx, id, peers) != nil { // a later round tries again
				select {
				case <-time.After(retryAfter):
				case <-ctx.Done():
				}
				return
			}
		}
		k.Wake()
	})
}
