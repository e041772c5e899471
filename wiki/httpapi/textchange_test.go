package httpapi

import (
	"math/rand/v2"
	"slices"
	"testing"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/api"
)

func TestChangesAreSmall(t *testing.T) {
	got, err := textChanges(t.Context(), "😀 one two three\nsame\n船舶", "😀 1 two 3\nsame\n船长\n")
	want := []api.TextChange{{From: 3, To: 6, Insert: "1"}, {From: 11, To: 16, Insert: "3"}, {From: 23, To: 24, Insert: "长\n"}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestChangesGiveTheNewText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "bc", " ", "\n", "\n\n", "😀", "船", "\r\n", "\t"}
	text := func() (s string) {
		for range random.IntN(20) {
			s += parts[random.IntN(len(parts))]
		}
		return s
	}
	for range 2000 {
		old, new := text(), text()
		changes, err := textChanges(t.Context(), old, new)
		if err != nil {
			t.Fatal(err)
		}
		units := utf16.Encode([]rune(old))
		for _, c := range slices.Backward(changes) {
			units = slices.Replace(units, c.From, c.To, utf16.Encode([]rune(c.Insert))...)
		}
		if got := string(utf16.Decode(units)); got != new {
			t.Fatalf("%q with %v is %q, want %q", old, changes, got, new)
		}
	}
}
