package mesh

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage/format"
)

// append encodes a frame, for tests that compare what was decoded.
func (f *frame) append(dst []byte) []byte {
	dst = appendUvarints(append(dst, frameVersion), f.number, f.ack)
	for _, item := range f.items {
		switch item := item.(type) {
		case *beat:
			dst = item.append(dst)
		case same:
			dst = binary.BigEndian.AppendUint64(append(dst, itemSame), uint64(item))
		case *noticeItem:
			dst = item.append(dst)
		case []*replicated.Entry:
			dst = appendEntries(dst, item)
		case replicated.Summary:
			dst = item.Append(append(dst, itemSummary))
		case offer:
			dst = replicated.AppendVersions(append(dst, itemOffer), item)
		case padding:
			dst = append(binary.AppendUvarint(append(dst, itemPadding), uint64(item)), make([]byte, item)...)
		case []replicated.Short:
			dst = appendWanted(dst, item)
		case []originSum:
			dst = appendOrigins(dst, item)
		case *logsItem:
			dst = item.append(dst)
		}
	}
	return dst
}

// FuzzFrame: whatever a neighbor sends is refused, or has this one encoding.
//
//suite:decoders
func FuzzFrame(f *testing.F) {
	heads := &logsItem{origin: format.NodeID{1}, to: 9, heads: []logHead{{nonce: 3, sequence: 300}}}
	for _, items := range [][]any{
		{&beat{1, 2, true}, same(7)},
		{offer{{Version: 1}}, padding(3), replicated.Summary{Versions: []replicated.Version{{Version: 2}}}},
		{heads, []originSum{{id: [6]byte{1}}}, []replicated.Short{{5}}},
	} {
		f.Add((&frame{number: 1, ack: 300, items: items}).append(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if got, err := parseFrame(b); err == nil && !bytes.Equal(got.append(nil), b) {
			t.Fatalf("another encoding: %x", b)
		}
	})
}
