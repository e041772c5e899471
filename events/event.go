package events

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// Type is the kind of an event. The numbers are part of the wire format.
type Type uint8

// The event types.
const (
	TypeCommit       Type = 1 // a page has a new revision
	TypeNewNeighbor  Type = 2 // a node is new, or has a new record
	TypeDeadNeighbor Type = 3 // a node cannot be reached any more
)

// String returns the name of the type in JSON, Erlang and logs.
func (t Type) String() string {
	switch t {
	case TypeCommit:
		return "commit"
	case TypeNewNeighbor:
		return "new_neighbor"
	case TypeDeadNeighbor:
		return "dead_neighbor"
	}
	return fmt.Sprintf("type-%d", uint8(t))
}

// MaxPage bounds the page name in an event, in bytes.
const MaxPage = 64

// SignatureSize is the length of a signature in bytes.
const SignatureSize = ed25519.SignatureSize

// Checksum identifies an event: 16 bytes of SHA-256.
type Checksum [16]byte

// ErrSignature means that a signature is invalid.
var ErrSignature = errors.New("events: wrong signature")

// Commit holds the args of a commit event.
type Commit struct {
	Log      format.LogID
	Sequence uint64 // starts at 1
	Hash     format.Hash
	Page     string // cut to MaxPage bytes; only for people
}

// Dead holds the args of a dead_neighbor event. The event's origin announces the
// death.
type Dead struct {
	Node        format.NodeID
	Incarnation uint64 // the ended incarnation; a higher one is alive
	Removed     bool   // an operator removed the node
}

// Event is a signed notice. Only the args of its type are set. Exclude is the
// exclusion list of one copy, for JSON and Erlang. It is not signed; on the wire it
// is an [Exclusion].
type Event struct {
	Type     Type
	Origin   format.NodeID
	Commit   Commit
	Neighbor *Record
	Dead     Dead
	Exclude  []format.NodeID
	Sig      [SignatureSize]byte
}

// NewCommit returns an unsigned commit event. Its origin is the owner of the log.
func NewCommit(log format.LogID, sequence uint64, hash format.Hash, page string) Event {
	return Event{Type: TypeCommit, Origin: log.Node,
		Commit: Commit{Log: log, Sequence: sequence, Hash: hash, Page: CutPage(page)}}
}

// NewNeighbor returns an unsigned new_neighbor event, in which origin announces the
// signed record of another node.
func NewNeighbor(origin format.NodeID, record *Record) Event {
	return Event{Type: TypeNewNeighbor, Origin: origin, Neighbor: record}
}

// NewDead returns an unsigned dead_neighbor event.
func NewDead(origin format.NodeID, dead Dead) Event {
	return Event{Type: TypeDeadNeighbor, Origin: origin, Dead: dead}
}

// CutPage cuts name to at most MaxPage bytes, between characters. It also cuts at the
// first invalid UTF-8.
func CutPage(name string) string {
	if len(name) > MaxPage {
		name = name[:MaxPage]
		for len(name) > 0 {
			r, size := utf8.DecodeLastRuneInString(name)
			if r != utf8.RuneError || size != 1 {
				break
			}
			name = name[:len(name)-1]
		}
	}
	if !utf8.ValidString(name) {
		for i, r := range name {
			if r == utf8.RuneError {
				if _, size := utf8.DecodeRuneInString(name[i:]); size == 1 {
					return name[:i]
				}
			}
		}
	}
	return name
}

const eventDomain = "erwik event 1\x00"

// eventVersion is the first byte of an encoded event.
const eventVersion = 1

// Checksum returns the checksum, which does not depend on the exclusion list.
func (e *Event) Checksum() Checksum {
	var buf [256]byte
	b := append(buf[:0], eventDomain...)
	b = append(b, byte(e.Type))
	b = append(b, e.Origin[:]...)
	sum := sha256.Sum256(e.appendArgs(b))
	return Checksum(sum[:16])
}

// SignedBytes appends the signed bytes to dst.
func (e *Event) SignedBytes(dst []byte) []byte {
	dst = append(dst, eventDomain...)
	dst = append(dst, eventVersion, byte(e.Type))
	dst = append(dst, e.Origin[:]...)
	return e.appendArgs(dst)
}

// appendArgs appends the encoded args without the origin.
func (e *Event) appendArgs(dst []byte) []byte {
	switch e.Type {
	case TypeCommit:
		dst = binary.BigEndian.AppendUint64(dst, e.Commit.Log.Nonce)
		dst = binary.AppendUvarint(dst, e.Commit.Sequence)
		dst = append(dst, e.Commit.Hash[:]...)
		return wire.AppendText(dst, e.Commit.Page)
	case TypeNewNeighbor:
		return e.Neighbor.Append(dst)
	case TypeDeadNeighbor:
		dst = append(dst, e.Dead.Node[:]...)
		dst = binary.AppendUvarint(dst, e.Dead.Incarnation)
		if e.Dead.Removed {
			return append(dst, 1)
		}
		return append(dst, 0)
	}
	return dst
}

// Append appends the encoded event and the exclusion list of this copy.
func (e *Event) Append(dst []byte, exclude *Exclusion) []byte {
	dst = append(dst, eventVersion, byte(e.Type))
	dst = append(dst, e.Origin[:]...)
	dst = e.appendArgs(dst)
	dst = append(dst, e.Sig[:]...)
	return exclude.Append(dst)
}

// ReadEvent reads one event and its exclusion list. r keeps errors. It does not check
// the signature, and leaves Exclude empty.
func ReadEvent(r *wire.Reader) (e Event, exclude Exclusion) {
	if r.Byte() != eventVersion {
		r.Fail(wire.ErrVersion)
		return e, exclude
	}
	e.Type = Type(r.Byte())
	r.Copy(e.Origin[:])
	switch e.Type {
	case TypeCommit:
		e.Commit.Log = format.LogID{Node: e.Origin, Nonce: r.Uint64()}
		e.Commit.Sequence = r.Uvarint()
		r.Copy(e.Commit.Hash[:])
		e.Commit.Page = r.Text(MaxPage)
		if e.Commit.Sequence == 0 {
			r.Fail(wire.ErrValue)
		}
	case TypeNewNeighbor:
		e.Neighbor = ReadRecord(r)
	case TypeDeadNeighbor:
		r.Copy(e.Dead.Node[:])
		e.Dead.Incarnation = r.Uvarint()
		switch r.Byte() {
		case 0:
		case 1:
			e.Dead.Removed = true
		default:
			r.Fail(wire.ErrValue)
		}
	default:
		r.Fail(wire.ErrValue)
	}
	r.Copy(e.Sig[:])
	exclude = ReadExclusion(r)
	if r.Err() != nil {
		return Event{}, Exclusion{}
	}
	return e, exclude
}

// DecodeEvent decodes one event without trailing bytes.
func DecodeEvent(b []byte) (Event, Exclusion, error) {
	r := wire.NewReader(b)
	e, exclude := ReadEvent(&r)
	if err := r.Done(); err != nil {
		return Event{}, Exclusion{}, fmt.Errorf("events: decode event: %w", err)
	}
	return e, exclude, nil
}
