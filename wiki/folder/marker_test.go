package folder

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

func sampleMarker() *marker {
	return &marker{ID: "A", Origins: []storage.Hash{{1}}, Closed: true, Rules: []authz.Restriction{{Folder: "人事", Version: "ab"}}}
}

func TestSavedOnWindows(t *testing.T) {
	text := append([]byte("\ufeff"), bytes.ReplaceAll(sampleMarker().encode(), []byte("\n"), []byte("\r\n"))...)
	if got, err := parseMarker(text); err != nil || !reflect.DeepEqual(got, sampleMarker()) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestDamageNeverChangesTheMeaning(t *testing.T) {
	for bit := range 8 * len(sampleMarker().encode()) {
		text := sampleMarker().encode()
		text[bit/8] ^= 1 << (bit % 8)
		for _, damaged := range [][]byte{text, text[:bit/8]} {
			if got, err := parseMarker(damaged); err == nil && !reflect.DeepEqual(got, sampleMarker()) {
				t.Fatalf("%q reads as %+v", damaged, got)
			}
		}
	}
}

func FuzzMarker(f *testing.F) {
	f.Add(sampleMarker().encode())
	f.Add([]byte("null"))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := parseMarker(text)
		if err != nil {
			return
		}
		if again, err := parseMarker(m.encode()); err != nil || !bytes.Equal(again.encode(), m.encode()) {
			t.Errorf("%+v comes back as %+v, %v", m, again, err)
		}
	})
}
