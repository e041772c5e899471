package page_test

import (
	"context"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/page"
)

// TestChanges checks that the feed yields all pages, then changes, and continues from a
// position.
func TestChanges(t *testing.T) {
	s, _ := newService(t)
	save(t, s, "A", "one\n")
	save(t, s, "B", "two\n")
	save(t, s, "A", "three\n")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var got []string
	var position uint64
	for change, err := range s.Changes(ctx, 0) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, string(change.Name)+" "+string(change.Text))
		position = change.Position
		if len(got) == 2 { // all that was there
			save(t, s, "C", "four\n")
		}
		if len(got) == 3 {
			break
		}
	}
	if len(got) != 3 || got[0] != "B two\n" || got[1] != "A three\n" || got[2] != "C four\n" {
		t.Errorf("changes %q", got)
	}
	save(t, s, "D", "five\n")
	for change := range s.Changes(ctx, position) {
		if change.Name != page.Name("D") {
			t.Errorf("after position %d: %s", position, change.Name)
		}
		break
	}
}
