package marker

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

func sample() *Marker {
	return &Marker{ID: "A", Origins: []storage.Hash{{1}}, Closed: true, Rules: []route.Restriction{{Folder: "人事", Version: "ab"}}}
}

func TestSavedOnWindows(t *testing.T) {
	text := append([]byte("\ufeff"), bytes.ReplaceAll(sample().Encode(), []byte("\n"), []byte("\r\n"))...)
	if got, err := parse(text); err != nil || !reflect.DeepEqual(got, sample()) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestDamageNeverChangesTheMeaning(t *testing.T) {
	for bit := range 8 * len(sample().Encode()) {
		text := sample().Encode()
		text[bit/8] ^= 1 << (bit % 8)
		for _, damaged := range [][]byte{text, text[:bit/8]} {
			if got, err := parse(damaged); err == nil && !reflect.DeepEqual(got, sample()) {
				t.Fatalf("%q reads as %+v", damaged, got)
			}
		}
	}
}

func FuzzMarker(f *testing.F) {
	f.Add(sample().Encode())
	f.Add([]byte("null"))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := parse(text)
		if err != nil {
			return
		}
		if again, err := parse(m.Encode()); err != nil || !bytes.Equal(again.Encode(), m.Encode()) {
			t.Errorf("%+v comes back as %+v, %v", m, again, err)
		}
	})
}
