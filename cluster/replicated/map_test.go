package replicated

import (
	"encoding/binary"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

func all(e *Entry) []byte { return e.Value }

// TestMapsBecomeEqual: owners write entries, restart and are restored from backups. In any
// order of arrival, one exchange of summaries makes two maps equal.
func TestMapsBecomeEqual(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := New(all), New(all)
		var made []*Entry
		for i := range rapid.IntRange(0, 40).Draw(t, "entries") {
			e := &Entry{
				Owner: format.NodeID{byte(rapid.IntRange(0, 3).Draw(t, "owner"))}, Incarnation: uint64(rapid.IntRange(1, 3).Draw(t, "incarnation")),
				Kind: Kind(rapid.IntRange(1, 2).Draw(t, "kind")), Key: rapid.SampledFrom([]string{"", "x"}).Draw(t, "key"),
				Version: uint64(rapid.IntRange(1, 4).Draw(t, "version")),
			}
			if rapid.IntRange(0, 3).Draw(t, "deleted") > 0 {
				e.Value = binary.AppendUvarint(nil, uint64(i))
			}
			made = append(made, e)
		}
		for _, e := range made {
			if rapid.Bool().Draw(t, "a") {
				a.Put(e)
			}
		}
		for _, e := range rapid.Permutation(made).Draw(t, "order") {
			if rapid.Bool().Draw(t, "b") {
				b.Put(e)
			}
		}
		part := rapid.IntRange(1, 50).Draw(t, "part")
		for first, more := (Short{}), true; more; {
			s := b.Summary(first, part)
			first, more = s.Next()
			here, there := a.Difference(s)
			for _, e := range b.Named(there) {
				a.Put(e)
			}
			for _, e := range here {
				b.Put(e)
			}
		}
		x, y := a.Summary(Short{}, 1000), b.Summary(Short{}, 1000)
		if !slices.Equal(x.Versions, y.Versions) || a.Digest() != b.Digest() {
			t.Fatalf("%v\n%v", x, y)
		}
		again := New(all)
		for _, id := range a.Owners() {
			for _, e := range a.Of(id) {
				again.Put(e)
			}
		}
		if again.Digest() != a.Digest() {
			t.Fatal("the digest depends on the order of changes")
		}
	})
}

//suite:decoders
func FuzzEntry(f *testing.F) {
	e := &Entry{Owner: format.NodeID{1}, Incarnation: 2, Kind: 1, Key: "x", Version: 3, Value: []byte("y")}
	f.Add(e.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := wire.NewReader(b)
		e := Read(&r)
		if r.Done() == nil && string(e.Append(nil)) != string(b) {
			t.Errorf("%x has a second encoding", b)
		}
	})
}
