package mesh

import (
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// legacyVersion is the first byte of node records of format 1, which a data directory may still hold.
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
// reports whether the record decodes.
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
