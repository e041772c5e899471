package mesh

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// A frame is: version (2), number and acknowledged number as uvarints (0: none), then items,
// each a kind byte and a body.
const frameVersion = 2

// The kinds of items.
const (
	itemBeat    = 1  // hashes of the version vector (8) and of the map (8), 1 if the sender finds the link slow
	itemNotice  = 2  // an event with its exclusion list; length and bytes of the commit, or 0
	itemEntries = 3  // n, n entries of the map
	itemSummary = 4  // first and last name that it covers (8 each), versions of those entries
	itemOffer   = 9  // versions of entries that are newer here
	itemPadding = 10 // length, zeros
	itemWanted  = 5  // n, n x 8: short names of entries
	itemOrigins = 6  // n, n x (6 bytes of the node ID, 6 bytes of the hash of its logs)
	itemSame    = 8  // hash of the version vector (8), which is the one of the last heartbeat
	itemLogs    = 7  // origin (32), from (8), to (8), n, n x (nonce 8, sequence, 4 bytes of the tip)
)

// padding makes a frame long.
type padding int

// offer lists entries that are newer at the sender.
type offer []replicated.Version

// same is the hash of a version vector that both ends have.
type same uint64

type beat struct {
	vector, entries uint64
	slow            bool // the sender finds the link slow
}

type noticeItem struct {
	event   events.Event
	exclude events.Exclusion
	content []byte
}

// logsItem lists heads of one origin. They are all that the sender has with nonces between from
// and to. If from is greater than to, there may be others.
type logsItem struct {
	origin   format.NodeID
	from, to uint64
	heads    []logHead
}

type logHead struct {
	nonce, sequence uint64
	tip             [4]byte
}

type originSum struct{ id, sum [6]byte }

func (b *beat) append(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, itemBeat), b.vector)
	dst = binary.BigEndian.AppendUint64(dst, b.entries)
	if b.slow {
		return append(dst, 1)
	}
	return append(dst, 0)
}

func (n *noticeItem) append(dst []byte) []byte {
	dst = n.event.Append(append(dst, itemNotice), &n.exclude)
	dst = binary.AppendUvarint(dst, uint64(len(n.content)))
	return append(dst, n.content...)
}

func (l *logsItem) append(dst []byte) []byte {
	dst = append(append(dst, itemLogs), l.origin[:]...)
	dst = binary.BigEndian.AppendUint64(dst, l.from)
	dst = binary.BigEndian.AppendUint64(dst, l.to)
	dst = binary.AppendUvarint(dst, uint64(len(l.heads)))
	for _, h := range l.heads {
		dst = binary.BigEndian.AppendUint64(dst, h.nonce)
		dst = binary.AppendUvarint(dst, h.sequence)
		dst = append(dst, h.tip[:]...)
	}
	return dst
}

func appendOrigins(dst []byte, all []originSum) []byte {
	dst = binary.AppendUvarint(append(dst, itemOrigins), uint64(len(all)))
	for _, o := range all {
		dst = append(append(dst, o.id[:]...), o.sum[:]...)
	}
	return dst
}

func appendWanted(dst []byte, names []replicated.Short) []byte {
	dst = binary.AppendUvarint(append(dst, itemWanted), uint64(len(names)))
	for _, n := range names {
		dst = append(dst, n[:]...)
	}
	return dst
}

func appendEntries(dst []byte, all []*replicated.Entry) []byte {
	dst = binary.AppendUvarint(append(dst, itemEntries), uint64(len(all)))
	for _, e := range all {
		dst = e.Append(dst)
	}
	return dst
}

// frame is a decoded frame. Each item is a *beat, same, *noticeItem, *logsItem, []originSum,
// []replicated.Short, []*replicated.Entry or replicated.Summary.
type frame struct {
	number, ack uint64
	items       []any
}

func parseFrame(b []byte) (f frame, err error) {
	if len(b) > MaxFrame {
		return f, fmt.Errorf("mesh: frame of %d bytes: %w", len(b), wire.ErrTooLong)
	}
	r := wire.NewReader(b)
	if r.Byte() != frameVersion {
		r.Fail(wire.ErrVersion)
	}
	f.number, f.ack = r.Uvarint(), r.Uvarint()
	for r.Err() == nil && r.Len() > 0 {
		f.items = append(f.items, readItem(&r))
	}
	if err := r.Done(); err != nil {
		return frame{}, fmt.Errorf("mesh: decode frame: %w", err)
	}
	return f, nil
}

func readItem(r *wire.Reader) any {
	switch r.Byte() {
	case itemBeat:
		b := &beat{vector: r.Uint64(), entries: r.Uint64()}
		slow := r.Byte()
		if b.slow = slow == 1; slow > 1 {
			r.Fail(wire.ErrValue)
		}
		return b
	case itemSame:
		return same(r.Uint64())
	case itemNotice:
		n := &noticeItem{}
		n.event, n.exclude = events.ReadEvent(r)
		n.content = r.Bytes(r.Count(MaxContent, 1))
		return n
	case itemEntries:
		all := make([]*replicated.Entry, r.Count(MaxFrame/100, 100))
		for i := range all {
			all[i] = replicated.Read(r)
		}
		return all
	case itemSummary:
		return replicated.ReadSummary(r, MaxFrame/12)
	case itemPadding:
		zeros := r.Bytes(r.Count(testSize, 1))
		if len(bytes.Trim(zeros, "\x00")) > 0 {
			r.Fail(wire.ErrCanonical)
		}
		return padding(len(zeros))
	case itemOffer:
		return offer(replicated.ReadVersions(r, MaxFrame/12))
	case itemWanted:
		names := make([]replicated.Short, r.Count(MaxFrame/8, 8))
		for i := range names {
			r.Copy(names[i][:])
		}
		return names
	case itemOrigins:
		all := make([]originSum, r.Count(MaxFrame/12, 12))
		for i := range all {
			r.Copy(all[i].id[:])
			r.Copy(all[i].sum[:])
		}
		return all
	case itemLogs:
		l := &logsItem{}
		r.Copy(l.origin[:])
		l.from, l.to = r.Uint64(), r.Uint64()
		l.heads = make([]logHead, r.Count(MaxFrame/13, 13))
		for i := range l.heads {
			h := &l.heads[i]
			h.nonce, h.sequence = r.Uint64(), r.Uvarint()
			r.Copy(h.tip[:])
		}
		return l
	}
	r.Fail(wire.ErrValue)
	return nil
}

func appendUvarints(dst []byte, values ...uint64) []byte {
	for _, v := range values {
		dst = binary.AppendUvarint(dst, v)
	}
	return dst
}
