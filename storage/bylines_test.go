package storage

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestChangesPassOverKnownBylines(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	for _, author := range []string{"ann", "bob", "ann"} {
		d := page(author+".md", "x")
		d.Author.Name = author
		mustSave(t, s, d)
	}
	byBob := ChangeQuery{Limit: 10, MayBeBy: func(by Byline) bool { return by.AuthorName == "bob" }}
	for _, want := range [][]string{{"ann", "bob", "ann"}, {"bob"}} {
		found, err := s.Changes(byBob)
		var got []string
		for _, r := range found {
			got = append(got, r.Author.Name)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
}

// TestChangesByOneAuthor: runs of other authors, short and long, hide none of the wanted changes.
func TestChangesByOneAuthor(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	for others := range 2 * seekSteps {
		d := page(fmt.Sprintf("Team/%d.md", others), "x")
		d.Author.Name = "bob"
		mustSave(t, s, d)
		saveBusy(t, s, others)
	}
	all, err := s.Recent(0, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	isBob := func(by Byline) bool { return by.AuthorName == "bob" }
	for _, from := range []uint64{0, s.LastArrival() / 2} {
		want := arrivalsOf(slices.DeleteFunc(slices.Clone(all), func(r Revision) bool { return !isBob(r.Byline()) || r.Arrival < from }))
		found, err := s.Changes(ChangeQuery{From: from, Limit: 1000, MayBeBy: isBob})
		if got := arrivalsOf(found); err != nil || !slices.Equal(got, want) {
			t.Errorf("from %d: got %v and %v, want %v", from, got, err, want)
		}
	}
}

func TestBylinesKeepTheNewestArrivals(t *testing.T) {
	const old, newer = 7, 7 + maxBylines // they share a place
	by := func(author string, arrival uint64) Revision {
		return Revision{Commit: &Commit{Author: Ident{Name: author}}, Arrival: arrival}
	}
	var table bylineTable
	table.add(by("ann", old))
	table.add(by("bob", newer+1))
	table.add(by("ann", old))
	rejects := table.rejects(func(Byline) bool { return false })
	for arrival, want := range map[uint64]bool{old: false, old + 1: false, newer: false, newer + 1: true} {
		if got := rejects(arrival); got != want {
			t.Errorf("arrival %d: got rejected %t, want %t", arrival, got, want)
		}
	}
}
