package worddiff

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

func TestWordsCountBeforeSpaces(t *testing.T) {
	changes, err := Changes(t.Context(), "a b c keep\n", "keep d e f\n")
	if err != nil || len(changes) != 2 || changes[0].To != len("a b c ") || changes[1].Insert != " d e f" {
		t.Errorf("%+v: %v", changes, err)
	}
}

func FuzzChanges(f *testing.F) {
	f.Add("one 😀 two\n\n中文 three", "one 😁  two\n中三文")
	f.Add(strings.Repeat("a line\n", 200), "first\n"+strings.Repeat("a line\n", 100)+"a  line")
	f.Fuzz(func(t *testing.T, old, new string) {
		if !utf8.ValidString(old) || !utf8.ValidString(new) || strings.Contains(old+new, "\x00") {
			return
		}
		changes, err := Changes(t.Context(), old, new)
		text := utf16.Encode([]rune(old))
		for _, c := range slices.Backward(changes) {
			text = slices.Replace(text, c.From, c.To, utf16.Encode([]rune(c.Insert))...)
		}
		if got := string(utf16.Decode(text)); err != nil || got != new {
			t.Errorf("%+v give %q: %v", changes, got, err)
		}
	})
}
