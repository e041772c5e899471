package mesh

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// Record is what a node says of itself.
type Record struct {
	Name       string
	Addresses  []string // HOST:PORT, best first
	Version    string   // of the software
	MergeRules uint64
	// Sponsor admitted the node, and Admission is its signature of that. They let links form
	// before the admission itself arrives.
	Sponsor   format.NodeID
	Admission [events.SignatureSize]byte
	Links     []LinkCost // in order of To
}

// LinkCost is a link of a node to a neighbor.
type LinkCost struct {
	To   events.ShortID
	Step events.Step
}

// Append encodes a record. The costs come last, because the digest leaves them out.
func (r *Record) Append(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(r.Links)))
	dst = wire.AppendText(dst, r.Name)
	dst = append(dst, byte(len(r.Addresses)))
	for _, a := range r.Addresses {
		dst = wire.AppendText(dst, a)
	}
	dst = wire.AppendText(dst, r.Version)
	dst = binary.AppendUvarint(dst, r.MergeRules)
	dst = append(dst, r.Sponsor[:]...)
	dst = append(dst, r.Admission[:]...)
	for _, l := range r.Links {
		dst = append(dst, l.To[:]...)
	}
	for _, l := range r.Links {
		dst = append(dst, byte(l.Step))
	}
	return dst
}

// stable is what the digest of the map covers.
func stable(e *replicated.Entry) []byte {
	if e.Kind != replicated.KindNode || len(e.Value) < 2 {
		return e.Value
	}
	links := int(binary.BigEndian.Uint16(e.Value))
	return e.Value[:max(2, len(e.Value)-links)]
}

func parseRecord(b []byte) (*Record, error) {
	rd := wire.NewReader(b)
	links := int(rd.Uint16())
	r := &Record{Name: rd.Text(events.MaxName)}
	n := int(rd.Byte())
	if n > events.MaxAddresses || links > MaxNodes {
		rd.Fail(wire.ErrTooLong)
		n, links = 0, 0
	}
	for range n {
		r.Addresses = append(r.Addresses, rd.Text(events.MaxAddress))
	}
	r.Version, r.MergeRules = rd.Text(events.MaxVersion), rd.Uvarint()
	rd.Copy(r.Sponsor[:])
	rd.Copy(r.Admission[:])
	if rd.Len() < 9*links {
		rd.Fail(wire.ErrTruncated)
		links = 0
	}
	r.Links = make([]LinkCost, links)
	for i := range r.Links {
		rd.Copy(r.Links[i].To[:])
		if i > 0 && string(r.Links[i].To[:]) <= string(r.Links[i-1].To[:]) {
			rd.Fail(wire.ErrCanonical)
		}
	}
	for i := range r.Links {
		if r.Links[i].Step = events.Step(rd.Byte()); r.Links[i].Step > events.MaxStep {
			rd.Fail(wire.ErrValue)
		}
	}
	if err := rd.Done(); err != nil {
		return nil, fmt.Errorf("mesh: decode node record: %w", err)
	}
	return r, nil
}

// link returns the cost of the link to a node.
func (r *Record) link(to format.NodeID) (events.Step, bool) {
	short := events.ShortOf(to)
	at, found := slices.BinarySearchFunc(r.Links, short, func(l LinkCost, s events.ShortID) int { return bytes.Compare(l.To[:], s[:]) })
	if !found {
		return 0, false
	}
	return r.Links[at].Step, true
}

// AdmissionBytes returns what a sponsor signs to let a node in.
func AdmissionBytes(node format.NodeID) []byte {
	return append([]byte("erwik admission 1\x00"), node[:]...)
}
