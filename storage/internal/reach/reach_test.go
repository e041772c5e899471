package reach

import (
	"encoding/hex"
	"maps"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
)

func logOf(n byte) format.LogID { return format.LogID{Node: format.NodeID{n}} }

func TestLayout(t *testing.T) {
	b := Append(nil, logOf(9), End{3, 2, 1})
	got := hex.EncodeToString(b[:2]) + " " + hex.EncodeToString(b[41:65])
	if want := "0109 000000000000000300000000000000020000000000000001"; got != want || len(b) != 128 {
		t.Errorf("got %s in %d bytes, want %s", got, len(b), want)
	}
}

func TestDamageCostsOneEntry(t *testing.T) {
	fs := vfs.NewMem()
	f := Open(fs, "/vector")
	for i := range 6 {
		f.Set(logOf(byte(i%3)), End{Last: uint64(i + 1)})
		if err := f.Write(); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := f.file.WriteAt([]byte{0xff}, entrySize+50); err != nil {
		t.Fatal(err)
	}
	want := map[format.LogID]End{logOf(0): {Last: 4}, logOf(2): {Last: 6}}
	if got := Open(fs, "/vector").Ends; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func FuzzEach(f *testing.F) {
	f.Add(Append(Append(nil, logOf(1), End{3, 2, 1}), logOf(2), End{}))
	f.Add(AppendBan(nil, format.NodeID{3}, Place{logOf(1), 2}))
	f.Fuzz(func(t *testing.T, b []byte) {
		eachBan(b, func(offset int64, node format.NodeID, at Place) {
			const fields = 1 + format.LogIDSize + 8 + 32
			if again := AppendBan(nil, node, at); string(again[:fields]) != string(b[offset:offset+fields]) {
				t.Errorf("the ban at %d becomes %x", offset, again)
			}
		})
		Each(b, func(offset int64, log format.LogID, e End) {
			const fields = 1 + format.LogIDSize + 3*8
			if again := Append(nil, log, e); string(again[:fields]) != string(b[offset:offset+fields]) {
				t.Errorf("the entry at %d becomes %x", offset, again)
			}
		})
	})
}
