package mesh

import (
	"encoding/binary"
	"math"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// lie adds false statements to a frame of a hostile member: about costs and links, about what
// others hold, records and commits that others never signed, old entries, and lists that
// exclude everybody.
func (n *simNode) lie(b []byte) []byte {
	w := n.w
	f, err := parseFrame(b)
	if !w.chance(0.3) || err != nil {
		return b
	}
	r := w.rng
	victim := w.nodes[r.IntN(len(w.nodes))].id
	forged := [events.SignatureSize]byte{1, byte(r.Uint32())}
	out := appendUvarints([]byte{frameVersion}, f.number, f.ack)
	for _, item := range f.items {
		if notice, is := item.(*noticeItem); is {
			notice.exclude = events.Exclusion{}
			out = notice.append(out)
		}
	}
	switch r.IntN(8) {
	case 0: // links to everybody that cost nothing
		own := *n.core.self().record
		own.Links = nil
		for _, id := range n.core.Known() {
			own.Links = append(own.Links, LinkCost{To: events.ShortOf(id)})
		}
		e := &replicated.Entry{Owner: n.id, Incarnation: n.core.own.incarnation, Kind: replicated.KindNode, Version: 1 + uint64(r.IntN(1000)), Value: own.Append(nil)}
		e.Sig = fakeSig(n.id, e.SignedBytes(nil))
		return appendEntries(out, []*replicated.Entry{e})
	case 1: // the record of another node
		e := &replicated.Entry{Owner: victim, Incarnation: math.MaxUint64 - uint64(r.IntN(3)), Kind: replicated.KindNode, Version: 1, Value: (&Record{Name: "forged"}).Append(nil), Sig: forged}
		return appendEntries(out, []*replicated.Entry{e})
	case 2: // strangers
		for i := range 20 {
			var id format.NodeID
			binary.BigEndian.PutUint64(id[:], r.Uint64N(300)+1)
			e := &replicated.Entry{Owner: id, Incarnation: 1, Kind: replicated.KindNode, Version: uint64(i + 1), Value: (&Record{Name: "stranger", Sponsor: victim}).Append(nil)}
			e.Sig = fakeSig(id, e.SignedBytes(nil))
			out = appendEntries(out, []*replicated.Entry{e})
		}
		return out
	case 3: // a commit that was never made
		e := events.NewCommit(format.LogID{Node: victim, Nonce: r.Uint64()}, 1, format.Hash{2}, "X")
		e.Sig = forged
		return (&noticeItem{event: e, exclude: events.Exclusion{}}).append(out)
	case 4: // more of a log than there is
		return (&logsItem{origin: victim, heads: []logHead{{nonce: r.Uint64N(3), sequence: math.MaxUint32, tip: [4]byte{9}}}}).append(out)
	case 5: // nothing at all, as if it had lost its disk
		return (&logsItem{origin: victim, to: math.MaxUint64}).append(out)
	case 6: // other hashes than it has
		return (&beat{vector: r.Uint64(), entries: r.Uint64()}).append(out)
	}
	return b
}
