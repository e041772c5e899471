package selection

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

const deleted = "(deleted)"

// linear is a wiki whose pages have one head each, and in which the folder Closed has fewer readers than the rest.
type linear struct{ conflicting }

func (linear) View(_ context.Context, g Graph, heads []storage.Hash) (View, error) {
	text, err := g.Content(heads[0])
	return View{Live: true, Text: text}, err
}

func (linear) Widens(from, to string) bool {
	return strings.HasPrefix(from, "Closed/") && !strings.HasPrefix(to, "Closed/")
}

type history struct {
	Selector
	t *testing.T
}

func newHistory(t *testing.T) history {
	store := must(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()}))
	h := history{Selector{Store: store, Ledger: must(ledger.Open(store, nil)), Wiki: linear{}}, t}
	t.Cleanup(func() {
		if err := errors.Join(h.Ledger.Close(), store.Close()); err != nil {
			t.Error(err)
		}
	})
	return h
}

// save puts d on top of the heads of its path.
func (h history) save(d storage.Draft) storage.Hash {
	d.Author.Name = "ann"
	d.Parents = hashes(must(h.Store.Heads(d.Path)))
	return must(h.Store.Save(h.t.Context(), d))[0].Hash
}

func (h history) put(path, text string) storage.Hash {
	if text == deleted {
		return h.save(storage.Draft{Kind: storage.KindDelete, Path: path})
	}
	return h.save(storage.Draft{Kind: storage.KindPage, Path: path, Content: []byte(text)})
}

// clean checks that s has exactly the targets want, and then saves their successors.
func (h history) clean(s *Selection, want ...storage.Hash) {
	h.t.Helper()
	got := s.Commits()
	slices.SortFunc(got, storage.Hash.Compare)
	slices.SortFunc(want, storage.Hash.Compare)
	if !slices.Equal(got, want) {
		h.t.Errorf("got the targets %v at %q, want %v", got, s.Paths(), want)
	}
	if err := s.Clean(h.t.Context(), "admin"); err != nil {
		h.t.Fatal(err)
	}
}

func (h history) wantCurrent(path, want string) {
	h.t.Helper()
	heads := must(h.Store.Heads(path))
	got := deleted
	if isLive(heads[0]) {
		got = string(must(h.Store.Content(heads[0].Hash)))
	}
	if len(heads) != 1 || got != want {
		h.t.Errorf("%s has %d heads and says %q, want one with %q", path, len(heads), got, want)
	}
}

func TestTextTakesOnlyTheRevisionsThatHaveIt(t *testing.T) {
	h := newHistory(t)
	h.put("Old.md", "before")
	old := h.put("Old.md", "it was hunter2")
	h.put("Old.md", "after")
	current := h.put("Now.md", "it is hunter2 today")
	summary := h.save(storage.Draft{Kind: storage.KindPage, Path: "Summary.md", Content: []byte("text"), Message: "set hunter2"})
	h.put("hunter2.md", "Hunter2 has a capital")

	s := must(h.Text(t.Context(), Query{Text: "hunter2"}))
	for path, want := range map[string]string{"Old.md": Kept, "Now.md": Cleaned} {
		if got := must(s.Outcome(t.Context(), path)).Current; got != want {
			t.Errorf("the preview says that %s is %s, want %s", path, got, want)
		}
	}
	if !s.Remains.Names["hunter2.md"] {
		t.Errorf("the text remains in the names %v, want hunter2.md", s.Remains.Names)
	}
	h.wantCurrent("Now.md", "it is hunter2 today")
	h.clean(s, old, current, summary)
	h.wantCurrent("Old.md", "after")
	h.wantCurrent("Now.md", "it is [erased] today")
	h.wantCurrent("Summary.md", "text")
}

func TestTextSparesWhatTheAdminLeavesOut(t *testing.T) {
	h := newHistory(t)
	h.put("Word.md", "Marketing")
	h.put("Kept.md", "Mark")
	h.put("Team/Kept.md", "Mark")
	earlierName := h.put("Draft.md", "Mark")
	taken := h.put("Teams.md", "Mark of Marketing")

	except := Exceptions{Paths: []string{"Kept.md", "Team/"}, Commits: map[storage.Hash]bool{earlierName: true}}
	h.clean(must(h.Text(t.Context(), Query{Text: "Mark", Options: pattern.Options{WholeWords: true}, Except: except})), taken)
	h.wantCurrent("Teams.md", "[erased] of Marketing")
}

func TestFileWithTheTextIsDeleted(t *testing.T) {
	h := newHistory(t)
	upload := func(name, content string) storage.Hash {
		manifest := must(h.Store.Upload(t.Context(), strings.NewReader(content), 100)).Manifest()
		return h.save(storage.Draft{Kind: storage.KindFile, Path: name, Content: manifest.Encode()})
	}
	taken := upload("notes.txt", "hunter2")
	upload("other.txt", "nothing")
	upload("photo.bin", "\x00\x01\xff hunter2 \x00")
	h.clean(must(h.Text(t.Context(), Query{Text: "hunter2", Options: pattern.Options{SkipBinary: true}})), taken)
	h.wantCurrent("notes.txt", deleted)
}

func TestDeletedPageStaysDeletedAndRestorable(t *testing.T) {
	h := newHistory(t)
	taken := h.put("P.md", "work and hunter2")
	h.put("P.md", deleted)
	h.clean(must(h.Text(t.Context(), Query{Text: "hunter2"})), taken)
	h.wantCurrent("P.md", deleted)
	deletion := must(h.Store.Commit(must(h.Store.Heads("P.md"))[0].Hash))
	if got := string(must(h.Store.Content(deletion.Parents[0]))); got != "work and [erased]" || deletion.Author.Name != "ann" {
		t.Errorf("%s has deleted %q, want ann and the cleaned text", deletion.Author.Name, got)
	}
}

func TestRevisionGoesBackOnlyToTextOfTheSameReaders(t *testing.T) {
	for oldPath, want := range map[string]string{"Open/P.md": "before the move", "Closed/P.md": deleted} {
		h := newHistory(t)
		from := &storage.Source{Path: oldPath, Commit: h.put(oldPath, "before the move")}
		moved := h.save(storage.Draft{Kind: storage.KindPage, Path: "P.md", Content: []byte("second"), From: from})
		h.put(oldPath, deleted)
		current := h.put("P.md", "third")
		h.clean(must(h.Revisions(t.Context(), "P.md", []storage.Hash{moved, current})), moved, current)
		h.wantCurrent("P.md", want)
	}
}

func TestPageSparesALaterOneOfItsName(t *testing.T) {
	h := newHistory(t)
	first := []storage.Hash{h.put("P.md", "first page"), h.put("P.md", deleted)}
	h.put("P.md", "second page")
	h.clean(must(h.Page(t.Context(), func() ([]storage.Hash, error) { return first, nil })), first...)
	h.wantCurrent("P.md", "second page")
}

func TestLateTakesACopyThatTheSearchCouldNotSee(t *testing.T) {
	h := newHistory(t)
	original := h.put("P.md", "hunter2")
	s := must(h.Text(t.Context(), Query{Text: "hunter2"}))
	copied := h.put("Copy.md", "also hunter2")
	h.put("Other.md", "unrelated")
	h.clean(s, original)
	must(h.Ledger.Add(t.Context(), s.Value, "admin", "erased"))

	h.clean(must(h.Late(t.Context(), h.Ledger.All()[0].First(), nil)), copied)
	h.wantCurrent("Copy.md", "also [erased]")
}

func TestLateReadsTheTextFromTheSceneOfADrawing(t *testing.T) {
	h := newHistory(t)
	scene := base64.StdEncoding.EncodeToString([]byte(`{"text":"hunter2"}`))
	svg := "<svg><!-- payload-start -->" + scene + "<!-- payload-end --></svg>"
	manifest := must(h.Store.Upload(t.Context(), strings.NewReader(svg), 1000)).Manifest()
	drawing := h.save(storage.Draft{Kind: storage.KindFile, Path: "a.excalidraw.svg", Content: manifest.Encode()})
	s := must(h.Text(t.Context(), Query{Text: "hunter2"}))
	copied := h.put("Copy.md", "also hunter2")
	h.clean(s, drawing)
	must(h.Ledger.Add(t.Context(), s.Value, "admin", "erased"))

	h.clean(must(h.Late(t.Context(), h.Ledger.All()[0].First(), nil)), copied)
}

func TestUndoGivesTheTextBackOnce(t *testing.T) {
	h := newHistory(t)
	original := h.put("P.md", "it is hunter2")
	s := must(h.Text(t.Context(), Query{Text: "hunter2"}))
	h.clean(s, original)
	must(h.Ledger.Add(t.Context(), s.Value, "admin", "erased"))
	erasure := h.Ledger.All()[0]

	must(h.UndoCleanings(t.Context(), erasure, "admin", true))
	h.wantCurrent("P.md", "it is [erased]")
	for range 2 {
		must(h.UndoCleanings(t.Context(), erasure, "admin", false))
		h.wantCurrent("P.md", "it is hunter2")
	}
}
