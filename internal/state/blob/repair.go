package blob

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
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
//
// A round looks only at the open blobs: those whose pins or copies have changed, and those that still need work.
// All are opened when the mesh changes, when a node has listed its blobs, once an hour, and for Check.
type keeper struct {
	*Store
	pinnedAt map[ID]time.Time // since when each blob is known to be pinned
	open     map[ID]*openBlob
	verified map[ID]time.Time
	refused  map[ID]refusal
	peers    []Peer
	away     []string
	changed  time.Time // when peers last did
	reviewed time.Time // when the disk was last scanned
	next     time.Time // of the next round, if nothing changes
	told     Copies

	sending *task.Group   // a copy over a slow path, which may take hours
	farTurn chan struct{} // held meanwhile
}

type openBlob struct {
	pins  []Pin
	local bool
}

// refusal is why no near node has taken a copy.
type refusal struct {
	err error
	at  time.Time
}

func newKeeper(ctx context.Context, s *Store) *keeper {
	return &keeper{
		Store: s, pinnedAt: map[ID]time.Time{}, open: map[ID]*openBlob{}, verified: map[ID]time.Time{},
		refused: map[ID]refusal{}, sending: task.NewGroup(ctx), farTurn: make(chan struct{}, 1),
	}
}

// Run keeps the pinned blobs intact and on two nodes, until ctx ends. It verifies this node's after a start and
// once a day, fetches damaged ones again, and copies those without a second holder; see [Pin.AnyPath].
func (s *Store) Run(ctx context.Context) {
	k := newKeeper(ctx, s)
	defer k.sending.Close()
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
	scrubbed, listed := began.Add(-scrubEvery), began.Add(-listEvery)
	if asked != nil {
		scrubbed, listed = began, began
		clear(k.refused)
	}
	err := k.takeStock(began, !k.reviewed.After(listed) || asked != nil)
	k.next = k.reviewed.Add(listEvery)
	if err == nil {
		k.scrub(scrubbed)
		k.survey(ctx, nearOnes(k.peers), listed, asked != nil)
		k.report(nil) // a transfer may take long
		k.fetchDamaged(ctx)
		k.copySingles(ctx)
		k.copyFar()
	}
	k.report(err)
	if asked != nil {
		close(asked)
	}
	if err != nil {
		k.next = time.Now().Add(retryAfter)
		return
	}
	if asked != nil || len(k.lackedDamaged()) > 0 { // a handshake over a slow path takes many seconds
		k.survey(ctx, k.peers, began.Add(-listEvery), true)
		k.report(nil)
	}
	k.closeSettled(scrubbed, listed)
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

// takeStock applies the pins, and opens the blobs that the round must look at. A review opens all.
func (k *keeper) takeStock(now time.Time, review bool) error {
	if review {
		if _, err := k.local(); err != nil {
			return err
		}
	}
	if err := k.Sweep(); err != nil {
		return err
	}
	if review {
		k.reviewed = now
	}
	touched := k.takeTouched()
	for id := range k.open {
		touched[id] = true
	}
	for id := range touched {
		k.reopen(id, now)
	}
	if len(k.pinnedAt) == 0 {
		return nil
	}
	peers, away := k.cfg.Mesh.Peers(), slices.Sorted(slices.Values(k.cfg.Mesh.Away()))
	moved := !samePeers(peers, k.peers)
	if moved {
		clear(k.refused)
		k.changed = time.Now()
	}
	if review || moved || !slices.Equal(away, k.away) {
		k.openAll()
	}
	k.peers, k.away = peers, away
	return nil
}

// reopen reads the state of a blob, and forgets it if it has no pin.
func (k *keeper) reopen(id ID, now time.Time) {
	pins, local := k.describe(id)
	if len(pins) == 0 {
		delete(k.open, id)
		delete(k.pinnedAt, id)
		delete(k.verified, id)
		delete(k.refused, id)
		k.verdicts.forget(id)
		return
	}
	k.open[id] = &openBlob{pins, local}
	if k.pinnedAt[id].IsZero() {
		k.pinnedAt[id] = now
	}
}

func (k *keeper) openAll() {
	for id, pinnedAt := range k.pinnedAt {
		if k.open[id] == nil {
			k.reopen(id, pinnedAt)
		}
	}
}

// closeSettled keeps only those blobs open that need work, or whose verdict may change with time alone.
func (k *keeper) closeSettled(scrubbed, listed time.Time) {
	near, open := nearOnes(k.peers), map[ID]*openBlob{}
	for id, b := range k.open {
		single := k.copiesOf(id, listed) < 2
		var unsettled bool
		if b.local {
			copyable := len(near) > 0 || len(k.peers) > 0 && b.anyPath()
			unsettled = k.verified[id].Before(scrubbed) || single && copyable
		} else {
			holders, unasked := k.holdings.find(id, near, k.pinnedAt[id])
			unanswered := len(unasked) > 0 || slices.ContainsFunc(holders, k.isHardToAsk)
			unsettled = k.isDamaged(id) || single && (k.isNew(id) || unanswered)
		}
		if unsettled {
			open[id] = b
		}
	}
	k.open = open // a new map, because one that was large stays slow to walk
}

func (b *openBlob) anyPath() bool {
	return slices.ContainsFunc(b.pins, func(pin Pin) bool { return pin.AnyPath })
}

// scrub verifies those blobs that were not verified since a time, the longest ago first.
func (k *keeper) scrub(since time.Time) {
	var due []ID
	for id, b := range k.open {
		if b.local && k.verified[id].Before(since) {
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
		file, d, err := k.openLocal(id)
		if err != nil {
			k.open[id].local = false
			continue
		}
		file.Close()
		read += d.size
		k.verified[id] = time.Now()
	}
}

// copiesOf counts the reachable nodes that are known to have an open blob, with this one.
func (k *keeper) copiesOf(id ID, listedSince time.Time) int {
	holders, _ := k.holdings.find(id, k.peers, time.Time{})
	holders = slices.DeleteFunc(holders, func(p Peer) bool {
		listed, _ := k.holdings.asked(p)
		return p.Near && listed.Before(listedSince) && k.pinnedAt[id].Before(listedSince)
	})
	if k.open[id].local {
		return len(holders) + 1
	}
	return len(holders)
}

// survey asks peers in turn for their blobs, until two holders of each open one are known. It trusts what they
// have said since a time. Unless thorough, it leaves new blobs to the nodes that have them.
func (k *keeper) survey(ctx context.Context, peers []Peer, since time.Time, thorough bool) {
	for _, peer := range peers {
		listed, failed := k.holdings.asked(peer)
		due := false
		for id, b := range k.open {
			if k.copiesOf(id, since) >= 2 || !listed.Before(since) && !listed.Before(k.pinnedAt[id]) {
				continue
			}
			if !thorough && !b.local && k.isNew(id) {
				k.dueIn(retryAfter)
				continue
			}
			due = true
		}
		if due && (time.Since(failed) > k.retryPause() || thorough && peer.Near) {
			answered := k.list(ctx, peer)
			if answered { // it may have lost any of them
				k.openAll()
			}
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

// lackedDamaged returns the pinned blobs of which this node has only a damaged copy.
func (k *keeper) lackedDamaged() []ID {
	return slices.DeleteFunc(k.damaged(), func(id ID) bool { return k.open[id] == nil || k.open[id].local })
}

// fetchDamaged replaces this node's damaged copies from near nodes.
func (k *keeper) fetchDamaged(ctx context.Context) {
	for _, id := range k.lackedDamaged() {
		holders, _ := k.holdings.find(id, nearOnes(k.peers), time.Time{})
		if len(holders) == 0 {
			continue
		}
		if err := k.fetch(ctx, id, holders); err != nil {
			k.dueIn(k.retryPause())
			continue
		}
		k.open[id].local, k.verified[id] = true, time.Now()
	}
}

// copySingles gives a near node each blob of this one that no other reachable node is known to have.
func (k *keeper) copySingles(ctx context.Context) {
	near := nearOnes(k.peers)
	for id, b := range k.open {
		if !b.local || len(near) == 0 || ctx.Err() != nil || k.copiesOf(id, time.Time{}) >= 2 {
			continue
		}
		if time.Since(k.refused[id].at) > k.retryPause() {
			err := k.push(ctx, id, near)
			if errors.Is(err, os.ErrNotExist) || errors.Is(err, errDamaged) {
				b.local = false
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
func (k *keeper) copyFar() {
	peers := k.peers
	var singles []ID
	for id, b := range k.open {
		if b.local && b.anyPath() && k.copiesOf(id, time.Time{}) < 2 {
			singles = append(singles, id)
		}
	}
	if len(singles) == 0 || len(peers) == 0 || len(nearOnes(peers)) > 0 {
		return
	}
	k.dueIn(retryAfter)
	select {
	case k.farTurn <- struct{}{}:
	default:
		return
	}
	k.sending.Go(func(ctx context.Context) {
		defer func() { <-k.farTurn }()
		for _, id := range singles {
			if k.replicate(ctx, id, peers, peers) != nil { // a later round tries again
				task.Sleep(ctx, retryAfter)
				return
			}
		}
		k.Wake()
	})
}
