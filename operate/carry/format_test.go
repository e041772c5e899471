package carry

import (
	"bytes"
	"encoding/json"
	"errors"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

const sampleCode Code = "ABCDEFGHIJKLMNOPQRST2345"

func TestParseCode(t *testing.T) {
	for _, text := range []string{sampleCode.String(), " abcd efgh\u00a0ijkl–mnop\r\nqrst2345\r\n", "A8CD-EFGH-1JKL-MN0P-QRST-2345"} {
		if code, err := ParseCode(text); code != sampleCode {
			t.Errorf("%q: %q, %v", text, code, err)
		}
	}
	for _, text := range []string{"", "ABCD", "ABCDEFGHIJK9MNOPQRST2345", string(sampleCode) + "A"} {
		if _, err := ParseCode(text); !errors.Is(err, ErrWrongCode) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestProofIsOfOneNode(t *testing.T) {
	p := sampleCode.prove(storage.NodeID{1}, storage.NodeID{9})
	if !p.isOf(storage.NodeID{1}) || p.isOf(storage.NodeID{2}) {
		t.Error("the proof is not that of its node alone")
	}
}

// FuzzBodies: no body panics, items have one encoding, and nobody else can make a node's state.
//
//suite:decoders
func FuzzBodies(f *testing.F) {
	id := sampleCode.publicKey()
	s := &state{Missing: chunkList{{1}}, CarriedState: api.CarriedState{Node: id, Members: []api.CarriedMember{{Node: id, Name: "e1"}}}}
	signErr := s.sign(sampleCode.key())
	packed, err := packStates([]*state{s})
	if err := errors.Join(signErr, err); err != nil {
		f.Fatal(err)
	}
	f.Add(s.signed)
	f.Add(packed)
	f.Add(appendItem(nil, []byte("item")))
	f.Add([]byte(`{"kind": "chunks", "chunks": "AAAA"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		_ = json.Unmarshal(body, new(header))
		_, _ = parseContents(body)
		items, _ := unpackStates(body)
		for _, signed := range append(items, body) {
			if got, err := parseState(signed); err == nil && got.Node == id && !bytes.Equal(signed, s.signed) {
				t.Errorf("a forged state: %q", signed)
			}
		}
		items, err := parseItems(body)
		var again []byte
		for _, item := range items {
			again = appendItem(again, item)
		}
		if err == nil && !bytes.Equal(again, body) {
			t.Errorf("%q became %q", body, again)
		}
	})
}
