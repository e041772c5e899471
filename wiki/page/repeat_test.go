package page_test

import (
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func TestRepeatedSaveKeepsALaterCorrection(t *testing.T) {
	s := newSides(t, 1)[0].pages
	edit := page.Edit{Name: "A", Base: saveAs(t, s, "ann", "A", "line one\n").Heads, Text: []byte("line one\n\nThe price is 10 euros.\n")}
	_, err := s.Save(t.Context(), edit)
	must(t, err)
	const want = "line one\n\nThe price is 12 euros.\n"
	saveAs(t, s, "bob", "A", want)
	again, err := s.Save(t.Context(), edit)
	must(t, err)
	if got := text(t, s, "A"); got != want || !again.Unchanged {
		t.Errorf("got %q, unchanged: %t; want %q, and no new revision", got, again.Unchanged, want)
	}
	rebased, err := s.Rebase(t.Context(), edit)
	if err != nil || string(rebased.Text) != want {
		t.Errorf("the editor goes on with %q, %v; want %q", rebased.Text, err, want)
	}
}
