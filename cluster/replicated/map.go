// Package replicated holds facts that each node states about itself, and that every node
// gets: a map of signed entries.
//
// Only the owner of an entry changes or deletes it, by a new version. A new incarnation of
// the owner removes all its older entries everywhere. So two maps that exchange their entries
// in any order become equal. The package has no clock, goroutine or I/O.
package replicated

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// The limits of an entry. The decoder refuses larger ones.
const (
	MaxKey   = 64
	MaxValue = 16 << 10
	// MaxEntries is how many entries an owner may have.
	MaxEntries = 4096
)

// Kind says what an entry is about.
type Kind uint8

// The kinds. A new one gets the next number.
const (
	KindNode         Kind = 1  // the record of a node; its key is empty
	KindForgotten    Kind = 2  // a node that an operator removed: its id in text, and its last incarnation
	KindQuorum       Kind = 3  // the owner leads the quorum: a line with its name and Raft term, then one for each voter
	KindPush         Kind = 4  // the owner waits for a decision about a git push; its key is the newest commit
	KindInstance     Kind = 5  // an instance of a service that registered at the owner
	KindCheck        Kind = 6  // what the owner found out about an instance
	KindListing      Kind = 7  // an address that a program outside the mesh sent to the owner
	KindCapabilities Kind = 8  // what the owner's binary supports, separated by spaces; its key is empty
	KindRuntime      Kind = 9  // what the owner offers to host, or, with a service as its key, the instances that it runs
	KindBroker       Kind = 10 // the owner runs a broker; its key is empty
	KindEditors      Kind = 16 // who has an editor open at the owner; its key is empty
	KindCharges      Kind = 12 // credits that the owner has charged and not yet recorded
	KindOpinions     Kind = 13 // what the owner thinks of the other nodes; its key is empty
	KindCopy         Kind = 17 // the owner is copying the wiki; its key is empty
	KindURLs         Kind = 18 // where people reach the owner; its key is empty
	KindTwin         Kind = 19 // the owner has found another process with its key; its key is empty
	KindSite         Kind = 20 // the site at which the owner stands, as its operator states it; its key is empty
	KindErasures     Kind = 21 // how far the owner has carried out the erasures; its key is empty
	KindCarried      Kind = 22 // what a stick has told the owner about a member; its key is that member's id in text
	KindTogether     Kind = 23 // a session that the owner hosts, in which people write together; or an invitation to one
	KindRates        Kind = 24 // the round trips and rates of the owner's links; its key is empty
	KindShortage     Kind = 25 // the owner has no room for all files; its key is empty
	KindFiles        Kind = 26 // whether the owner has the content of all files that it knows of; its key is empty
	KindObjects      Kind = 27 // the owner has, or may have, the only copy of an object; its key is empty
	KindClaims       Kind = 28 // a file is open in a program at the owner; its key is a number
)

// Entry is a fact that its owner has signed.
type Entry struct {
	Owner       format.NodeID
	Incarnation uint64 // of the owner
	Kind        Kind
	Key         string
	Version     uint64 // starts at 1
	Value       []byte // nil: the entry is deleted
	Sig         [events.SignatureSize]byte
}

// Ref names an entry.
type Ref struct {
	Owner format.NodeID
	Kind  Kind
	Key   string
}

// Ref returns the name of the entry.
func (e *Entry) Ref() Ref { return Ref{e.Owner, e.Kind, e.Key} }

const domain = "erwik entry 1\x00"

func (e *Entry) appendBody(dst []byte) []byte {
	dst = append(dst, e.Owner[:]...)
	dst = binary.AppendUvarint(dst, e.Incarnation)
	dst = append(dst, byte(e.Kind))
	dst = wire.AppendText(dst, e.Key)
	dst = binary.AppendUvarint(dst, e.Version)
	if e.Value == nil {
		return append(dst, 0)
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.Value))+1)
	return append(dst, e.Value...)
}

// SignedBytes appends the signed bytes to dst.
func (e *Entry) SignedBytes(dst []byte) []byte { return e.appendBody(append(dst, domain...)) }

// Append appends the encoded entry to dst.
func (e *Entry) Append(dst []byte) []byte { return append(e.appendBody(dst), e.Sig[:]...) }

// Read reads one entry. r keeps errors. The signature is not checked.
func Read(r *wire.Reader) *Entry {
	e := &Entry{}
	r.Copy(e.Owner[:])
	e.Incarnation = r.Uvarint()
	e.Kind = Kind(r.Byte())
	e.Key = r.Text(MaxKey)
	e.Version = r.Uvarint()
	if n := r.Count(MaxValue+1, 0); n > 0 {
		e.Value = slices.Clone(r.Bytes(n - 1))
		if e.Value == nil {
			e.Value = []byte{}
		}
	}
	r.Copy(e.Sig[:])
	if e.Version == 0 {
		r.Fail(wire.ErrValue)
	}
	return e
}

// Newer reports whether e replaces old, which may be nil. Of two entries with one version,
// the one with the greater hash counts.
func (e *Entry) Newer(old *Entry) bool {
	if old == nil {
		return true
	}
	if c := cmp.Or(cmp.Compare(e.Incarnation, old.Incarnation), cmp.Compare(e.Version, old.Version)); c != 0 {
		return c > 0
	}
	a, b := sha256.Sum256(e.SignedBytes(nil)), sha256.Sum256(old.SignedBytes(nil))
	return bytes.Compare(a[:], b[:]) > 0
}

// Map holds the newest entry of each name.
type Map struct {
	stable func(*Entry) []byte
	owners map[format.NodeID]*owner
	byName index
	digest uint64
}

// owner holds the entries of one node.
type owner struct {
	incarnation uint64
	entries     map[Ref]*Entry
	sorted      []*Entry // by kind and key
}

// New returns an empty map. stable returns the part of a value that the digest covers. What
// changes often, such as costs, should not make two maps look different.
func New(stable func(*Entry) []byte) *Map {
	return &Map{stable: stable, owners: map[format.NodeID]*owner{}}
}

// Get returns an entry, or nil.
func (m *Map) Get(ref Ref) *Entry {
	if o := m.owners[ref.Owner]; o != nil {
		return o.entries[ref]
	}
	return nil
}

// Incarnation returns the newest incarnation that is known of an owner, or 0.
func (m *Map) Incarnation(id format.NodeID) uint64 {
	if o := m.owners[id]; o != nil {
		return o.incarnation
	}
	return 0
}

// Wants reports whether an entry is news, so that its signature is worth a check.
func (m *Map) Wants(e *Entry) bool {
	return e.Incarnation >= m.Incarnation(e.Owner) && e.Newer(m.Get(e.Ref()))
}

// Put takes an entry whose signature is valid. It reports whether the map changed.
func (m *Map) Put(e *Entry) bool {
	if !m.Wants(e) {
		return false
	}
	o := m.owners[e.Owner]
	if o == nil || e.Incarnation > o.incarnation {
		m.Remove(e.Owner)
		o = &owner{incarnation: e.Incarnation, entries: map[Ref]*Entry{}}
		m.owners[e.Owner] = o
	}
	ref := e.Ref()
	old := o.entries[ref]
	if old == nil && len(o.entries) >= MaxEntries {
		return false
	}
	m.digest += m.sum(e) - m.sum(old)
	o.entries[ref], o.sorted = e, putSorted(o.sorted, e, compareRefs)
	m.byName.put(e)
	return true
}

// HasRoom reports whether an owner may have another entry.
func (m *Map) HasRoom(ref Ref) bool {
	o := m.owners[ref.Owner]
	return o == nil || o.entries[ref] != nil || len(o.entries) < MaxEntries
}

// Remove takes out all entries of an owner.
func (m *Map) Remove(id format.NodeID) {
	if o := m.owners[id]; o != nil {
		for _, e := range o.entries {
			m.digest -= m.sum(e)
			m.byName.remove(e)
		}
		delete(m.owners, id)
	}
}

// Digest is equal for equal maps. The order of their changes does not matter.
func (m *Map) Digest() uint64 { return m.digest }

func (m *Map) sum(e *Entry) uint64 {
	if e == nil {
		return 0
	}
	b := append([]byte("erwik digest 1\x00"), e.Owner[:]...)
	b = binary.AppendUvarint(b, e.Incarnation)
	b = wire.AppendText(append(b, byte(e.Kind)), e.Key)
	if e.Value == nil {
		b = binary.AppendUvarint(append(b, 0), e.Version)
	} else {
		b = append(append(b, 1), m.stable(e)...)
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// Of returns the entries of an owner in order: all, or those of some kinds.
func (m *Map) Of(id format.NodeID, kinds ...Kind) (all []*Entry) {
	o := m.owners[id]
	if o == nil {
		return nil
	}
	for _, e := range o.sorted {
		if len(kinds) == 0 || slices.Contains(kinds, e.Kind) {
			all = append(all, e)
		}
	}
	return all
}

// Owners returns all owners, in order.
func (m *Map) Owners() []format.NodeID {
	return slices.SortedFunc(maps.Keys(m.owners), format.NodeID.Compare)
}
