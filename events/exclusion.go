package events

import (
	"encoding/binary"
	"slices"

	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// MaxNodes is the largest number of nodes in a mesh. See Set.
const MaxNodes = 1024

// Exclusion is an exclusion list: the nodes that the receiver of a notice need not notify. It
// excludes all nodes, except those with a tag in the list.
type Exclusion struct{ Except []uint16 } // in ascending order

// Tag is a two-byte hash of a node and an event. If two nodes have the same tag, one
// of them may get a needless notice.
func Tag(id format.NodeID, sum Checksum) uint16 {
	x := (binary.BigEndian.Uint64(id[0:8]) ^ binary.BigEndian.Uint64(sum[0:8])) * 0x9E3779B97F4A7C15
	x += (binary.BigEndian.Uint64(id[8:16]) ^ binary.BigEndian.Uint64(sum[8:16])) * 0xC2B2AE3D27D4EB4F
	x = (x ^ x>>32) * 0xD6E8FEB86659FD93
	return uint16(x >> 48)
}

// ExcludeBut returns the list that excludes all nodes except open.
func ExcludeBut(open []format.NodeID, sum Checksum) Exclusion {
	tags := make([]uint16, len(open))
	for i := range open {
		tags[i] = Tag(open[i], sum)
	}
	slices.Sort(tags)
	return Exclusion{slices.Compact(tags)}
}

// Excludes reports whether the list excludes the node with a tag.
func (x *Exclusion) Excludes(tag uint16) bool {
	_, listed := slices.BinarySearch(x.Except, tag)
	return !listed
}

// Append appends the encoded list.
func (x *Exclusion) Append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(x.Except)))
	for _, t := range x.Except {
		dst = binary.BigEndian.AppendUint16(dst, t)
	}
	return dst
}

// ReadExclusion reads one list. r keeps errors.
func ReadExclusion(r *wire.Reader) (x Exclusion) {
	n := r.Count(MaxNodes, 2)
	for i := range n {
		x.Except = append(x.Except, r.Uint16())
		if i > 0 && x.Except[i] <= x.Except[i-1] {
			r.Fail(wire.ErrCanonical)
		}
	}
	return x
}
