package search

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api/filesearch"
)

// countingSource has one document, and counts the passages that are read.
type countingSource struct {
	passages []string
	reads    int
}

func (s *countingSource) Shows(key string) bool { return key == "open" }

func (s *countingSource) Passage(_ string, number int) string {
	s.reads++
	return s.passages[number]
}

func TestExcerptReadsOnlyItsPassage(t *testing.T) {
	passages := slices.Repeat([]string{"Some snow fell."}, 100)
	passages[10], passages[40], passages[50] = "Straßenbahnhaltestelle", "A caretaker <b>.", "The caretaker clears snow"
	passages[51], passages[60], passages[99] = "away with Wi-Fi v2.14.", "每周做数据库\n备份。", "Last"
	passages[1], passages[2], passages[3] = "Contents: Rent . . . . . . 3", "rental rental rental", "Rent: the rent is due."
	x, err := OpenAttachments("", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer x.Close()
	for _, key := range []string{"closed", "open"} {
		if err := x.Apply([]filesearch.Document{{Key: key, Path: "Office/Lease.pdf", Author: "Ann", Passages: passages}}, nil); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		query, snippet string
		passage, reads int
	}{
		{"snow", "<mark>snow</mark>", 0, 1},
		{"caretakers", "<mark>caretaker</mark> &lt;b&gt;", 40, 1},
		{"snow caretaker in:office by:ann", "<mark>caretaker</mark> clears <mark>snow</mark>", 50, 1},
		{`"clears snow away"`, "<mark>snow</mark> <mark>away</mark>", 50, 2},
		{"rent", "is due", 3, 1},
		{"contents", "Rent … 3", 1, 1},
		{"wifi", "<mark>Wi</mark>", 51, 1},
		{"2.14", "<mark>v2</mark>", 51, 1},
		{"数据库备份", "<mark>数据库</mark>", 60, 1},
		{"last", "<mark>Last</mark>", 99, 1},
		{"lease", "Some snow", 0, 1},
		{"haltestelle", "<mark>Straßenbahnhaltestelle</mark>", 10, 12},
	} {
		from := &countingSource{passages: passages}
		found, err := x.Search(t.Context(), filesearch.Query{Text: c.query, Limit: 5}, from)
		got := found.Matches
		if err != nil || found.Total != 1 || got[0].Passage != c.passage || !strings.Contains(got[0].Snippet, c.snippet) || from.reads != c.reads {
			t.Errorf("got %+v, %v after %d reads; want %+v", got, err, from.reads, c)
		}
	}
	for _, query := range []string{"know", "snow zebra", "snow -last", "snow in:Shop", "snow by:bob", `"snow caretaker"`} {
		if got, err := x.Search(t.Context(), filesearch.Query{Text: query, Limit: 5}, &countingSource{passages: passages}); err != nil || got.Total > 0 {
			t.Errorf("%s: got %+v, %v; want nothing", query, got, err)
		}
	}
}
