package mesh

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

func legacyRecord(id format.NodeID) Persist {
	return Persist{Key: "node/" + id.String(), Value: slices.Concat([]byte{1}, id[:], []byte("\x02e2\x01\x07e2:8000\x05\x03old"), make([]byte, events.SignatureSize))}
}

func TestLegacyRecordIsDialed(t *testing.T) {
	peer := format.NodeID{2}
	for name, state := range map[string][]Persist{
		"6f13a3f":           {{Key: "gone/" + format.NodeID{3}.String(), Value: []byte{1}}, legacyRecord(format.NodeID{1}), legacyRecord(peer)},
		"opened by b2de6ee": {{Key: "known/" + peer.String(), Value: []byte{}}, legacyRecord(peer)},
	} {
		c := loneCore(t, peer, state...)
		c.Tick(Time(time.Second))
		var out Outputs
		c.Take(&out)
		if want := []Dial{{Node: peer, Addresses: []string{"e2:8000"}, Probe: true}}; !reflect.DeepEqual(out.Dial, want) || len(out.Alarms) > 0 {
			t.Errorf("%s: dials %v, alarms %v", name, out.Dial, out.Alarms)
		}
		if h := c.Health(); len(h) != 1 || h[0].Name != "e2" || h[0].Link != "down" || len(c.Entries()) != 1 {
			t.Errorf("%s: lists %+v, and has %d entries", name, h, len(c.Entries()))
		}
		if !c.Forget(Time(time.Second), peer) || len(c.Health()) > 0 {
			t.Errorf("%s: the node cannot be forgotten", name)
		}
	}
}

func FuzzLegacyRecord(f *testing.F) {
	f.Add(legacyRecord(format.NodeID{2}).Value)
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, _, r, err := parseLegacyRecord(b); err == nil {
			if _, err := parseRecord(r.Append(nil)); err != nil {
				t.Errorf("%+v breaks the limits of a record: %v", r, err)
			}
		}
	})
}
