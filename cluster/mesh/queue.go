package mesh

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// mapTurn says that the replicated map goes before the comparison of logs in every so many frames of a slow link.
const mapTurn = 3

// maxEarlyNotices bounds the notices that follow a frame in flight. Further ones wait, and replace one another.
const maxEarlyNotices = 8

// queue holds what waits for one link.
type queue struct {
	beat    bool
	test    bool      // send padding, too
	same    bool      // answer that both version vectors are equal
	notices []*notice // one for each log
	entries []replicated.Ref
	after   Time // entries and haves are sent together, not before
	haves   []have
	summary bool
	first   replicated.Short // of the next part of the summary
	wanted  []replicated.Short
	offer   []*replicated.Entry
	origins bool
	logs    []logsJob
	carried map[replicated.Ref][32]byte // what went over a slow link, or to another stated site, last
}

// notice is a copy of the newest event of a log. The receiver must notify the nodes in open.
type notice struct {
	log  *log
	open events.Set
}

// have tells a neighbor how far a log is here.
type have struct {
	log     *log
	confirm bool // also if the neighbor has as much
}

// logsJob is an answer to a comparison: the heads of all logs of an origin.
type logsJob struct {
	origin *origin
	from   uint64 // the first nonce that was not sent
	ended  bool
}

func (q *queue) init() { q.carried = map[replicated.Ref][32]byte{} }

func (q *queue) add(ref replicated.Ref) {
	if len(q.entries) < maxQueue && !slices.Contains(q.entries, ref) {
		q.entries = append(q.entries, ref)
	}
}

// queueEntry sends an entry, together with others of the same moment. A slow link carries it
// only if no fast path leads to the neighbor, and never a mere change of costs.
func (l *link) queueEntry(c *Core, e *replicated.Entry) {
	if e == nil || l.has(e) {
		return
	}
	if l.slow() {
		sum := sha256.Sum256(stable(e))
		if l.queue.carried[e.Ref()] == sum || c.routes().Near.Has(l.node.place) {
			return
		}
		l.queue.carried[e.Ref()] = sum
	} else if c.isJitter(l, e) {
		return
	}
	if e.Owner != c.cfg.Self {
		l.gather(c.now)
	}
	l.queue.add(e.Ref())
	l.waits = true
}

// queueNotice puts a copy on a link. A newer one of the same log replaces it.
func (c *Core) queueNotice(l *link, of *log, open events.Set) {
	l.waits = true
	for _, w := range l.queue.notices {
		if w.log == of {
			w.open.AddAll(&open)
			c.count.Superseded++
			return
		}
	}
	if len(l.queue.notices) < maxQueue {
		l.queue.notices = append(l.queue.notices, &notice{of, open})
	}
}

// gather delays a message, so that others of its kind leave in the same frame.
func (l *link) gather(now Time) {
	if l.queue.after <= now && len(l.queue.entries)+len(l.queue.haves) == 0 {
		l.queue.after = now.Add(gatherTime)
	}
}

// queueHave tells a neighbor how far this node holds a log.
func (c *Core) queueHave(l *link, of *log, confirm bool) {
	if !slices.ContainsFunc(l.queue.haves, func(h have) bool { return h.log == of }) && len(l.queue.haves) < maxQueue {
		if l.gather(c.now); confirm {
			l.queue.after = c.now // people see how far a save has spread
		}
		l.queue.haves = append(l.queue.haves, have{of, confirm})
		l.waits = true
	}
}

// pump sends the next frame, if the last one was acknowledged. On a link that is long and wide, notices do not wait
// for that: they follow in frames without a number.
func (c *Core) pump(l *link) {
	b := builder{core: c, link: l, limit: MaxFrame / 2}
	switch {
	case l.slow() && l.gauge.out.IsWide():
		b.limit = testSize
	case l.slow() || l.sluggishAt != 0:
		b.limit = 300
	case l.unproven > 0:
		b.limit = testSize / 2
	}
	l.waits = false
	switch {
	case l.flight.number == 0:
		b.fill()
	case l.gauge.isLongAndWide() && len(l.flight.notices) < maxEarlyNotices:
		b.addNotices()
		l.flight.notices = append(l.flight.notices, b.notices...)
	}
	if len(b.notices) > 0 {
		l.noticeSent(c.now)
	}
	switch {
	case len(b.body) > 0 && l.flight.number == 0:
		l.number++
		l.flight = flight{l.number, c.now, b.notices, b.padded, b.testsRate}
		c.send(l, l.number, b.body)
	case len(b.body) > 0 || l.ackDue != 0:
		c.send(l, 0, b.body)
	}
}

func (c *Core) send(l *link, number uint64, body []byte) {
	f := appendUvarints([]byte{frameVersion}, number, l.ackDue)
	if l.queue.same {
		f = binary.BigEndian.AppendUint64(append(f, itemSame), c.vector.sum)
		l.queue.same = false
	}
	f = append(f, body...)
	l.ackDue, l.sentAt = 0, c.now
	c.out.Send = append(c.out.Send, Send{Peer: l.node.id, Frame: f})
}

func (c *Core) beatFor(l *link) *beat {
	l.toldSlow = l.measuresSlow()
	return &beat{c.vector.sum, c.table.entries.Digest(), l.toldSlow}
}

// builder fills one frame. One item is always sent, however long it is.
type builder struct {
	core  *Core
	link  *link
	limit int
	body  []byte
	full  bool
	// notices are those in body.
	notices   []*notice
	padded    bool
	testsRate int // see flight
}

func (b *builder) add(item []byte) bool {
	if len(b.body) > 0 && len(b.body)+len(item) > b.limit {
		b.full, b.link.waits = true, true
		return false
	}
	b.body = append(b.body, item...)
	return true
}

// fill puts pages first, but gives the replicated map its turn: without records, nodes die that are alive.
func (b *builder) fill() {
	c, q := b.core, &b.link.queue
	if q.beat {
		q.beat = !b.add(c.beatFor(b.link).append(nil))
	}
	b.addNotices()
	b.pad()
	b.addOwnEntries()
	if b.link.slow() && b.link.number%mapTurn == 0 {
		b.addMap()
	}
	b.addLogs()
	b.addMap()
	b.testRate()
}

func (b *builder) addNotices() {
	q := &b.link.queue
	for len(q.notices) > 0 && !b.full {
		w := q.notices[0]
		if item := b.core.noticeFor(b.link, w); item != nil {
			if !b.add(item.append(nil)) {
				break
			}
			b.notices = append(b.notices, w)
			b.core.traceNotice(b.core.self(), b.link.node, item, false)
		}
		q.notices = q.notices[1:]
	}
}

// addLogs adds what the comparison of logs needs.
func (b *builder) addLogs() {
	q := &b.link.queue
	if q.origins && !b.full {
		q.origins = !b.add(appendOrigins(nil, b.core.originSums()))
	}
	for len(q.logs) > 0 && !b.full {
		if item := q.logs[0].next(b.limit); item == nil {
			q.logs = q.logs[1:]
		} else if before := q.logs[0]; b.add(item.append(nil)) {
			q.logs[0] = before.sent(item)
		}
	}
	for len(q.haves) > 0 && !b.full && !b.gathers() {
		h := q.haves[0]
		needless := !h.confirm && b.link.node.holding(h.log) >= h.log.held
		item := logsItem{origin: h.log.id.Node, from: 1, heads: []logHead{h.log.head()}}
		if needless || b.add(item.append(nil)) {
			q.haves = q.haves[1:]
		}
	}
}

// addMap adds entries, and what their comparison needs. A running comparison goes before a new one.
func (b *builder) addMap() {
	c, q := b.core, &b.link.queue
	c.putSiteFirst(b.link)
	for len(q.entries) > 0 && !b.full && !b.gathers() {
		e := c.table.entries.Get(q.entries[0])
		if e == nil || b.link.has(e) || b.add(appendEntries(nil, []*replicated.Entry{e})) {
			q.entries = q.entries[1:]
		}
	}
	if len(q.wanted) > 0 && !b.full {
		names := q.wanted[:min(len(q.wanted), 1000)]
		if b.add(appendWanted(nil, names)) {
			q.wanted = q.wanted[len(names):]
		}
	}
	if len(q.offer) > 0 && !b.full && b.add(replicated.AppendVersions([]byte{itemOffer}, replicated.Versions(q.offer))) {
		q.offer = nil
	}
	if q.summary && !b.full {
		if s := c.table.entries.Summary(q.first, b.limit/20); b.add(s.Append([]byte{itemSummary})) {
			if q.first, q.summary = s.Next(); q.summary {
				b.full, b.link.waits = true, true
			}
		}
	}
}

// gathers reports whether entries and haves still wait for others of their kind.
func (b *builder) gathers() bool {
	early := b.core.now < b.link.queue.after
	b.link.waits = b.link.waits || early
	return early
}

// addOwnEntries lets two entries of this node overtake the rest. Until its record arrives, others know no path
// across the link. And the neighbor must know of a copy before it compares logs.
func (b *builder) addOwnEntries() {
	c, q := b.core, &b.link.queue
	for _, e := range []*replicated.Entry{c.self().entry, c.copyEntry(c.self())} {
		if e == nil || b.full || e.Kind == replicated.KindNode && !b.link.slow() {
			continue
		}
		if i := slices.Index(q.entries, e.Ref()); i >= 0 && b.add(appendEntries(nil, []*replicated.Entry{e})) {
			q.entries = slices.Delete(q.entries, i, i+1)
		}
	}
}

// pad adds padding if the link is to be tested. Pages go first.
func (b *builder) pad() {
	c, l := b.core, b.link
	size := testSize / 4
	switch {
	case l.unproven > 0 && !l.slow():
		l.unproven--
	case l.queue.test && len(b.notices) == 0 && !c.pullsFrom(l.node):
		l.queue.test = false
		size = l.retest.nextFrame(c.now)
	default:
		return
	}
	b.addPadding(size)
	b.padded = true
}

// testRate adds the padding of a rate test, unless pages would wait for it, or the frame is long already.
func (b *builder) testRate() {
	if b.padded || len(b.notices) > 0 || len(b.body) > 2*firstPadding {
		return
	}
	b.testsRate = b.core.testPadding(b.link)
	if b.testsRate > 0 {
		b.addPadding(b.testsRate)
	}
}

// addPadding needs an item for each testSize bytes, because receivers refuse longer ones.
func (b *builder) addPadding(size int) {
	for ; size > 0; size -= testSize {
		zeros := make([]byte, min(size, testSize))
		b.body = binary.AppendUvarint(append(b.body, itemPadding), uint64(len(zeros)))
		b.body = append(b.body, zeros...)
	}
}

// next returns the next part of an answer, or nil at its end.
func (j *logsJob) next(limit int) *logsItem {
	if j.ended {
		return nil
	}
	item := &logsItem{origin: j.origin.id, from: j.from, to: math.MaxUint64}
	for _, l := range j.origin.logs {
		if l.held == 0 || l.id.Nonce < j.from {
			continue
		}
		if len(item.heads) >= max(1, limit/20) {
			item.to = item.heads[len(item.heads)-1].nonce
			break
		}
		item.heads = append(item.heads, l.head())
	}
	return item
}

func (l *log) head() logHead { return logHead{l.id.Nonce, l.held, [4]byte(l.tip[:4])} }

// sent returns the rest of an answer.
func (j logsJob) sent(item *logsItem) logsJob {
	j.ended, j.from = item.to == math.MaxUint64, item.to+1
	return j
}

// noticeFor returns the item of a notice, or nil if nobody needs it any more.
func (c *Core) noticeFor(l *link, w *notice) *noticeItem {
	e := &w.log.event
	if e.Commit.Sequence == 0 {
		return nil
	}
	var open []format.NodeID
	for v := range w.open.All() {
		if n := c.table.nodes[v]; n != l.node && n.holding(w.log) < e.Commit.Sequence {
			open = append(open, n.id)
		}
	}
	if len(open) == 0 && l.node.holding(w.log) >= e.Commit.Sequence {
		return nil
	}
	if e.Sig == ([events.SignatureSize]byte{}) {
		e.Sig = c.cfg.Sign(e.SignedBytes(nil))
	}
	item := &noticeItem{event: *e, exclude: events.ExcludeBut(open, e.Checksum())}
	if c.carriesContent(l, w.log, e.Commit.Sequence) {
		item.content = w.log.content
	}
	c.count.NoticesSent++
	return item
}

// carriesContent reports whether a short commit travels inside its notice. A thin link carries it only if no fast
// path leads to the neighbor, and unless the neighbor is known to lack earlier ones: a pull would bring it a second time.
func (c *Core) carriesContent(l *link, of *log, sequence uint64) bool {
	held := l.node.holding(of)
	if l.thin() {
		return (held == sequence-1 || held == 0) && !c.routes().Near.Has(l.node.place)
	}
	return held < sequence
}
