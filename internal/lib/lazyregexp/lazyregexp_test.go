package lazyregexp

import "testing"

func TestMatches(t *testing.T) {
	if got := New(`(\w+)@`).ReplaceAllString("ann@ bob@", "$1"); got != "ann bob" {
		t.Errorf("got %q, want %q", got, "ann bob")
	}
}

func TestWrongExpressionFailsTestsAtOnce(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("got no panic, want one for an open bracket")
		}
	}()
	New(`(`)
}
