package main

import (
	"strings"
	"testing"
)

func TestReadKeys(t *testing.T) {
	if text, err := readKeys(strings.NewReader("密码x\x7f\r\rsecond\x04rest")); text != "密码\r\rsecond" {
		t.Errorf("%q, %v", text, err)
	}
	for _, keys := range []string{"half\x03", "half"} {
		if text, err := readKeys(strings.NewReader(keys)); err == nil {
			t.Errorf("%q counts as the text %q", keys, text)
		}
	}
}
