package scoped_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/scoped"
)

// outsider returns a store, and the part of it that the user rita may use: all but HR.
func outsider(t *testing.T) (*storage.Store, *scoped.Store) {
	whole, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { whole.Close() })
	scope := authz.NewScope(map[string]bool{"HR": false})
	rita := authz.Principal{
		Identity: authz.Identity{User: "id", Name: "rita"}, Accounts: true, Reads: scope, Writes: scope,
		Grants: authz.Grants(0).If(true, authz.ReadSome, authz.EditSome),
	}
	return whole, scoped.New(whole, rita)
}

func draft(path, summary string) storage.Draft {
	return storage.Draft{Kind: storage.KindPage, Path: path, Message: summary, Author: storage.Ident{Name: "root"}}
}

func TestClosedNamesStayHidden(t *testing.T) {
	whole, part := outsider(t)
	for summary, want := range map[string]string{
		"moved from HR/Plan to Plan":        "moved",
		"moved from Up to date to HR/Plan":  "moved",
		"moved from Draft to Plan":          "moved from Draft to Plan",
		"carried an edit to HR/Dismissal":   "carried an edit",
		"carried an edit to Open/Dismissal": "carried an edit to Open/Dismissal",
	} {
		commits, err := whole.Save(t.Context(), draft("Plan.md", summary), draft("HR/Plan.md", summary))
		if err != nil {
			t.Fatal(err)
		}
		open, err := part.Commit(commits[0].Hash)
		if err != nil || strings.TrimSpace(open.Message) != want {
			t.Errorf("%q is shown as %+v, %v; want %q", summary, open, err, want)
		}
		if _, err := part.Content(commits[1].Hash); !errors.Is(err, storage.ErrNotFound) {
			t.Errorf("a closed text, by its hash: %v", err)
		}
	}
}

func TestSaveNamesTheUser(t *testing.T) {
	_, part := outsider(t)
	imported := draft("Bonus.md", "")
	imported.Import, imported.Author.Email = strings.Repeat("a", 40), "root@users.erwik.invalid"
	commits, err := part.Save(t.Context(), draft("Plan.md", ""), imported)
	if err != nil {
		t.Fatal(err)
	}
	if saved := commits[0]; saved.Author.Name != "rita" || scoped.UserOf(saved) != "id" {
		t.Errorf("a save has the author %+v", saved.Author)
	}
	if sent := commits[1]; scoped.Byline(sent.Author.Name, sent) != "root (sent by rita)" || scoped.UserOf(sent) != "" {
		t.Errorf("an import has the author %+v and the committer %+v", sent.Author, sent.Committer)
	}
	if _, err := part.Save(t.Context(), draft("Plan.md", ""), draft("HR/Plan.md", "")); err == nil {
		t.Error("a closed page was saved")
	}
}

// TestChangesBehindHiddenOnes: a reader gets the changes of an open folder in a closed one, however many others follow.
func TestChangesBehindHiddenOnes(t *testing.T) {
	whole, _ := outsider(t)
	drafts := []storage.Draft{draft("HR/Open.md", ""), draft("HR/Open/Plan.md", ""), draft("HR/Open/Pay/Ann.md", ""), draft("HR/Opener/Plan.md", "")}
	for i := range 3000 {
		drafts = append(drafts, draft(fmt.Sprintf("Busy/%d.md", i), ""))
	}
	if _, err := whole.Save(t.Context(), drafts...); err != nil {
		t.Fatal(err)
	}
	part := scoped.New(whole, authz.Principal{
		Accounts: true, Grants: authz.Grants(0).If(true, authz.ReadSome),
		Reads: authz.NewScope(map[string]bool{"": false, "HR/Open": true, "HR/Open/Pay": false}),
	})
	changes, err := part.Changes(storage.ChangeQuery{Limit: 10})
	var got []string
	for _, c := range changes {
		got = append(got, c.Path)
	}
	if want := []string{"HR/Open/Plan.md", "HR/Open.md"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

// countingStore counts the paths that are read.
type countingStore struct {
	*storage.Store
	read int
}

func (s *countingStore) Paths(prefix, after string, limit int) ([]storage.PathHeads, error) {
	paths, err := s.Store.Paths(prefix, after, limit)
	s.read += len(paths)
	return paths, err
}

func TestPathsJumpOverAClosedFolder(t *testing.T) {
	whole, _ := outsider(t)
	want := []string{"A.md", "HR/M/Shared.md", "HR0.md", "Z.md"}
	var drafts []storage.Draft
	for _, path := range want {
		drafts = append(drafts, draft(path, ""))
	}
	for i := range 1000 {
		drafts = append(drafts, draft(fmt.Sprintf("HR/A/%d.md", i), ""), draft(fmt.Sprintf("HR/Z/%d.md", i), ""))
	}
	if _, err := whole.Save(t.Context(), drafts...); err != nil {
		t.Fatal(err)
	}
	reads := authz.NewScope(map[string]bool{"HR": false, "HR/M/Shared": true})
	rita := authz.Principal{Accounts: true, Reads: reads, Grants: authz.Grants(0).If(true, authz.ReadSome)}
	counting := &countingStore{Store: whole}
	paths, err := scoped.New(counting, rita).Paths("", "", 10)
	var got []string
	for _, p := range paths {
		got = append(got, p.Path)
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
	if most := 300; counting.read > most {
		t.Errorf("got %d paths read, want at most %d", counting.read, most)
	}
}
