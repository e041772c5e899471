package format

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"
)

// TestEnvelopeBytes pins the format.
func TestEnvelopeBytes(t *testing.T) {
	got, err := (&Envelope{Key: "k", Clock: 2, Replaces: [][32]byte{{7}}, Value: []byte("{}")}).Encode()
	want := "01" + "0000000000000002" + "0001" + "01" + "6b" + "07" + strings.Repeat("00", 31) + "7b7d"
	if err != nil || hex.EncodeToString(got) != want {
		t.Errorf("got %x, %v", got, err)
	}
	for path, valid := range map[string]bool{".erwik/records/t/f31e38a4251c28e34c5d3af84b76d674": true, RecordPath("t", "other"): false, RecordPath("t/u", "k"): false, "t.md": false} {
		if err := (&Commit{Kind: KindRecord, Path: path}).CheckContent(got); (err == nil) != valid {
			t.Errorf("%s: %v", path, err)
		}
	}
}

//suite:decoders
func FuzzEnvelope(f *testing.F) {
	seed, _ := (&Envelope{Key: "k", Clock: 2, Replaces: [][32]byte{{7}}, Value: []byte("{}")}).Encode()
	f.Add(seed)
	f.Add(seed[:20])
	f.Fuzz(func(t *testing.T, content []byte) {
		if e, err := ParseEnvelope(content); err == nil {
			if again, err := e.Encode(); err != nil || !bytes.Equal(again, content) {
				t.Errorf("%x became %x, %v", content, again, err)
			}
		}
	})
}
