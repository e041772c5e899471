package changeset

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage/format"
)

func applied(t *testing.T, text string, sets ...Set) string {
	t.Helper()
	result := NewText(text)
	for _, s := range sets {
		if err := result.Check(s); err != nil {
			t.Fatalf("%v in %q: %v", s, result, err)
		}
		result.Apply(s)
	}
	if result.bytes != len(result.String()) {
		t.Fatalf("%q counts as %d bytes", result, result.bytes)
	}
	return result.String()
}

// TestAgreesWithCodeMirror reads random changes with emoji. A test of the editor's script keeps them current.
func TestAgreesWithCodeMirror(t *testing.T) {
	examples, err := os.ReadFile("testdata/codemirror.jsonl")
	if err != nil || len(examples) == 0 {
		t.Fatal("no examples: ", err)
	}
	for line := range bytes.Lines(examples) {
		var text, want string
		var early, late, lateAfter, earlyBefore Set
		var collides, touch bool
		if err := json.Unmarshal(line, &[]any{&text, &early, &late, &lateAfter, &earlyBefore, &want, &collides, &touch}); err != nil {
			t.Fatal(err)
		}
		if late.Collides(early) != collides || NewText(text).Touch(late, early) != touch {
			t.Fatalf("%soverlaps differently", line)
		}
		after, before := late.After(early), early.Before(late)
		if !slices.Equal(after, lateAfter) || !slices.Equal(before, earlyBefore) {
			t.Fatalf("%sgives %v and %v", line, after, before)
		}
		if got := applied(t, text, early, after); got != want {
			t.Fatalf("%sgives %q", line, got)
		}
	}
}

func TestRefusesWhatSavingWouldAlter(t *testing.T) {
	for title, s := range map[string]Set{
		"half of a character": {{From: 2, To: 3}},
		"carriage return":     {{Insert: "\r"}},
		"NUL":                 {{Insert: "\x00"}},
		"byte order mark":     {{Insert: "\ufeff"}},
		"beyond the end":      {{From: 4, To: 4, Insert: "x"}},
		"out of order":        {{From: 1, To: 1, Insert: "x"}, {Insert: "y"}},
		"negative":            {{From: -1}},
		"too long":            {{Insert: strings.Repeat("x", format.MaxContent)}},
	} {
		if err := NewText("a😀").Check(s); !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: %v", title, err)
		}
	}
}

// FuzzSets checks that two sets which a text takes give one result in either order.
func FuzzSets(f *testing.F) {
	f.Add(`[[0,1,"x"],[3,4,""]]`, `[[0,3,"😀"],[5,5,"y"]]`)
	f.Add(`[[1]]`, `[[1,1,null,4]]`)
	f.Fuzz(func(t *testing.T, first, second string) {
		const text = "a😀 中b\n"
		var a, b Set
		if json.Unmarshal([]byte(first), &a) != nil || json.Unmarshal([]byte(second), &b) != nil {
			return
		}
		if NewText(text).Check(a) != nil || NewText(text).Check(b) != nil || strings.Contains(first+second, "\ufeff") {
			return
		}
		a, b = a.Joined(), b.Joined()
		if one, other := applied(t, text, a, b.After(a)), applied(t, text, b, a.Before(b)); one != other {
			t.Errorf("%q or %q", one, other)
		}
	})
}
