package harness

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// NoError ends the test at the first error.
func NoError(t testing.TB, errs ...error) {
	t.Helper()
	if err := cmp.Or(errs...); err != nil {
		t.Fatal(err)
	}
}

// Holds returns an error unless the text of got contains want.
func Holds(got any, want string) error {
	if !strings.Contains(fmt.Sprint(got), want) {
		return fmt.Errorf("got %.600q, want %q in it", fmt.Sprint(got), want)
	}
	return nil
}

// Contains reports whether a body has a text.
func Contains(text []byte, part string) bool { return bytes.Contains(text, []byte(part)) }

// Same returns an error unless two values print alike.
func Same[T any](got, want T) error {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		return fmt.Errorf("got %v, want %v", got, want)
	}
	return nil
}

// WantText reports each part that a text lacks.
func WantText(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in: %s", part, text)
		}
	}
}

// LineWith returns the first line that has a part, with single spaces, or "".
func LineWith(text, part string) string {
	for _, line := range strings.Split(text, "\n") {
		if strings.Contains(line, part) {
			return strings.Join(strings.Fields(line), " ")
		}
	}
	return ""
}
