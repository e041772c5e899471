package join

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

// Older releases read these names, at the top of the object.
func TestMessageIsFlat(t *testing.T) {
	var wire bytes.Buffer
	sent := Message{Version: version, Name: "a", Introduction: Introduction{Admission: []byte{1}}, Standing: Standing{Since: 5}}
	if err := WriteMessage(&wire, sent); err != nil {
		t.Fatal(err)
	}
	if want := "\x00\x00\x00\x35" + `{"version":2,"name":"a","admission":"AQ==","since":5}`; wire.String() != want {
		t.Errorf("%q", wire.String())
	}
	got, err := ReadMessage(&wire)
	if err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestOtherVersionIsNamed(t *testing.T) {
	var wire bytes.Buffer
	if err := WriteMessage(&wire, Message{Version: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadMessage(&wire); !errors.Is(err, ErrVersion) {
		t.Error(err)
	}
}
