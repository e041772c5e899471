package mesh

import (
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// legacyVersion is the first byte of the frames and the node records of release 0.1.0. Its stored
// records are read; its frames are only recognized.
const legacyVersion = 1

// parseLegacyRecord decodes a node record of format 1: version (1), node ID (32), name, number of
// addresses (1), addresses, incarnation (uvarint), software version, signature (64).
func parseLegacyRecord(b []byte) (id format.NodeID, incarnation uint64, r *Record, err error) {
	rd := wire.NewReader(b)
	if rd.Byte() != legacyVersion {
		rd.Fail(wire.ErrVersion)
	}
	rd.Copy(id[:])
	r = &Record{Name: rd.Text(events.MaxName)}
	for range rd.Count(events.MaxAddresses, 1) {
		r.Addresses = append(r.Addresses, rd.Text(events.MaxAddress))
	}
	incarnation, r.Version = rd.Uvarint(), rd.Text(events.MaxVersion)
	rd.Bytes(events.SignatureSize) // checked before it was stored
	return id, incarnation, r, rd.Done()
}

// restoreLegacy lists and dials a node by its record of format 1, until a current one arrives. It
// reports whether the record decodes. The stored value stays, so that a rollback finds it.
func (c *Core) restoreLegacy(value []byte) bool {
	id, incarnation, r, err := parseLegacyRecord(value)
	if err != nil {
		return false
	}
	if id == c.cfg.Self || c.table.banned[id] {
		return true
	}
	if n := c.addNode(id); n != nil && n.entry == nil {
		n.entry = &replicated.Entry{Owner: id, Incarnation: incarnation, Kind: replicated.KindNode}
		n.record, n.recordAt, n.known, n.legacy = r, c.now, true, true
	}
	return true
}

// speaksOurProtocol looks at the first frame of a link, and takes the link down if it is of protocol
// 1. The connection stays open and silent until the neighbor closes it: the neighbor would redial
// at once, and it takes each of our frames for an attack.
func (c *Core) speaksOurProtocol(l *link, frame []byte) bool {
	if l.greeted {
		return true
	}
	n := l.node
	l.greeted, n.outdated = true, len(frame) > 0 && frame[0] == legacyVersion
	if n.outdated {
		c.alarm(Alarm{Kind: AlarmVersion, Node: n.id, Text: "version mismatch: " + c.nameOf(n) + " speaks mesh protocol 1, this node 2; they exchange nothing until it is upgraded"})
		c.linkDown(l)
	}
	return !n.outdated
}
