package events

import (
	"encoding/binary"
	"fmt"

	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// Limits of a node record. Valid and the decoder refuse larger ones.
const (
	MaxName      = 64  // bytes of the name
	MaxAddresses = 4   // number of addresses
	MaxAddress   = 100 // bytes of HOST:PORT
	MaxVersion   = 32  // bytes of the software version
)

// Record describes a node, signed by itself. The id identifies the node; the name is
// only for people.
type Record struct {
	ID          format.NodeID
	Name        string
	Addresses   []string // HOST:PORT, best first
	Incarnation uint64   // increases at each start with a new record; the highest counts
	Version     string   // version of the software
	MergeRules  uint64   // version of the merge rules
	Sig         [SignatureSize]byte
}

const (
	recordVersion = 2
)

// Valid reports whether r can be encoded.
func (r *Record) Valid() error {
	if len(r.Name) > MaxName || len(r.Version) > MaxVersion || len(r.Addresses) > MaxAddresses {
		return fmt.Errorf("events: node record of %s: %w", r.ID.Short(), wire.ErrTooLong)
	}
	for _, a := range r.Addresses {
		if len(a) > MaxAddress {
			return fmt.Errorf("events: address %.120q: %w", a, wire.ErrTooLong)
		}
	}
	return nil
}

func (r *Record) appendBody(dst []byte) []byte {
	dst = append(dst, recordVersion)
	dst = append(dst, r.ID[:]...)
	dst = wire.AppendText(dst, r.Name)
	dst = append(dst, byte(len(r.Addresses)))
	for _, a := range r.Addresses {
		dst = wire.AppendText(dst, a)
	}
	dst = binary.AppendUvarint(dst, r.Incarnation)
	dst = wire.AppendText(dst, r.Version)
	return binary.AppendUvarint(dst, r.MergeRules)
}

// Append appends the encoded record.
func (r *Record) Append(dst []byte) []byte {
	return append(r.appendBody(dst), r.Sig[:]...)
}

// ReadRecord reads one record. rd keeps errors.
func ReadRecord(rd *wire.Reader) *Record {
	var r Record
	if rd.Byte() != recordVersion {
		rd.Fail(wire.ErrVersion)
	}
	rd.Copy(r.ID[:])
	r.Name = rd.Text(MaxName)
	n := int(rd.Byte())
	if n > MaxAddresses {
		rd.Fail(wire.ErrTooLong)
		n = 0
	}
	for range n {
		r.Addresses = append(r.Addresses, rd.Text(MaxAddress))
	}
	r.Incarnation = rd.Uvarint()
	r.Version = rd.Text(MaxVersion)
	r.MergeRules = rd.Uvarint()
	rd.Copy(r.Sig[:])
	return &r
}

// DecodeRecord decodes one record without trailing bytes.
func DecodeRecord(b []byte) (*Record, error) {
	rd := wire.NewReader(b)
	r := ReadRecord(&rd)
	if err := rd.Done(); err != nil {
		return nil, fmt.Errorf("events: decode node record: %w", err)
	}
	return r, nil
}
