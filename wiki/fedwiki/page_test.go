package fedwiki

import (
	"encoding/json"
	"slices"
	"testing"
	"time"
)

func TestSlug(t *testing.T) {
	for title, want := range map[string]string{"Welcome Visitors": "welcome-visitors", "Ward's  Wiki (2011)": "wards-wiki-2011", "Übung": "bung"} {
		if got := Slug(title); got != want {
			t.Errorf("%q: %q, want %q", title, got, want)
		}
	}
}

// TestJournal: a replay of the journal gives all revisions again.
func TestJournal(t *testing.T) {
	texts := []string{
		"One.\n\nTwo.\n",
		"Zero.\n\nOne.\n\nThree.\n",
		"Three.\n\nZero.\n\nSame.\n\nSame.\n",
		"Same.\n\n```go\na\n\nb\n```\n\nThree.\n",
	}
	var revisions []Revision
	for i, text := range texts {
		revisions = append(revisions, Revision{text, "Ann", time.Unix(int64(1000+i), 0)})
	}
	written, err := json.Marshal(Page{"A page", Story(texts[3]), Journal("A page", revisions)})
	if err != nil {
		t.Fatal(err)
	}
	var p Page
	if err := json.Unmarshal(written, &p); err != nil {
		t.Fatal(err)
	}
	last := make(map[int64]Revision) // several actions can lead to one revision
	for _, r := range p.Revisions() {
		last[r.Time.Unix()] = r
	}
	for i, text := range texts {
		if got := last[int64(1000+i)]; got.Text != text || got.Author != "Ann" {
			t.Errorf("revision %d: %q by %s, want %q", i, got.Text, got.Author, text)
		}
	}
}

func TestItems(t *testing.T) {
	story := []Item{
		{"type": "paragraph", "id": "1", "text": "See [[Other Page]] and [https://example.org/ an example]."},
		{"type": "image", "id": "2", "url": "https://example.org/a b.png", "text": "A boat"},
		{"type": "graphviz", "id": "3", "text": "digraph {}"},
	}
	text := Text(story)
	want := "See [[Other Page]] and [an example](https://example.org/).\n\n![A boat](https://example.org/a%20b.png)\n\n```json\n{\n  \"id\": \"3\",\n  \"text\": \"digraph {}\",\n  \"type\": \"graphviz\"\n}\n```\n"
	if text != want {
		t.Errorf("got %s", text)
	}
	back := Story(text)
	if len(back) != 3 || back[2].field("type") != "graphviz" || back[2].field("id") != "3" {
		t.Errorf("back: %v", back)
	}
}

// TestMoves replays moves as the client does: the named item goes behind its predecessor in the order.
func TestMoves(t *testing.T) {
	const before, after = "a\n\nb\n\nc\n\nd\n", "d\n\nb\n\na\n\nc\n"
	order := ids(Story(before))
	for _, a := range Journal("t", []Revision{{Text: before}, {Text: after}})[1:] {
		order = slices.DeleteFunc(order, func(id string) bool { return id == a.ID })
		to := 0
		if i := slices.Index(a.Order, a.ID); i > 0 {
			to = slices.Index(order, a.Order[i-1]) + 1
		}
		order = slices.Insert(order, to, a.ID)
	}
	if want := ids(Story(after)); !slices.Equal(order, want) {
		t.Errorf("%q, want %q", order, want)
	}
}

func TestSplitFollowsTheParser(t *testing.T) {
	for text, want := range map[string][]string{
		"a\n~~~\nb\n\nc\n~~~\nd":                  {"a", "~~~\nb\n\nc\n~~~", "d"},
		"1. ~~~\n   a\n\n   ~~~\n\nb\n\nc\n":      {"1. ~~~\n   a\n\n   ~~~", "b", "c"},
		"<!--\n\n~~~services\na\n~~~\n-->\n\nb\n": {"<!--\n\n~~~services\na\n~~~\n-->", "b"},
		"<div>a\n~~~services\nb\n~~~\n</div>":     {"<div>a", "~~~services\nb\n~~~", "</div>"},
		"~~~ad-note\na\n\nb\n~~~\nc\n":            {"~~~ad-note\na\n\nb\n~~~", "c"},
	} {
		if got := split(text); !slices.Equal(got, want) {
			t.Errorf("%q: got the items %q, want %q", text, got, want)
		}
	}
}
