package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// oldWord stands in the texts and summaries of revisions that a move closes.
const oldWord = "Zanzibar"

// writeOldWord saves a revision with oldWord, and returns its commit.
func (c caller) writeOldWord(name string, number int) string {
	c.t.Helper()
	edit := fmt.Sprintf(`{"text": "# %s\n\n%d\n", "summary": %[1]q, "base": ["current"]}`, oldWord, number)
	return decoded[api.Saved](c.t, c.send("PUT", "pages/"+name, edit).Body.String()).Commit.String()
}

// missesOldWord fails if a request about the page Notes, or its revision old, reveals oldWord or breaks.
func (c caller) missesOldWord(old string) {
	c.t.Helper()
	if err := c.node.wiki.Catalog.WithLinks().Links.Await(c.t.Context()); err != nil { // the menu has the title until then
		c.t.Fatal(err)
	}
	check := func(method, path, body string) {
		c.t.Helper()
		got := c.send(method, path, body)
		if got.Code >= 500 || strings.Contains(got.Body.String(), oldWord) {
			c.t.Errorf("%s %s %s: got %d %s, want neither a failure nor %q", method, path, body, got.Code, got.Body, oldWord)
		}
	}
	check("PUT", "pages/Notes", fmt.Sprintf(`{"text": "mine", "base": [%q]}`, old))
	check("DELETE", "pages/Notes?base="+old, "")
	check("POST", "revert", fmt.Sprintf(`{"path": "Notes", "rev": %q}`, old))
	check("POST", "restore", `{"path": "Notes"}`)
	check("POST", "undo", `{"by": "hana", "since": "2000-01-01T00:00:00Z", "dry_run": true}`)
	check("POST", "/Notes", url.Values{"text": {"mine"}, "base": {old}}.Encode())
	check("POST", "/Notes", url.Values{"action": {"undo"}, "rev": {old}}.Encode())
	for _, path := range []string{"history/Notes", "diff/Notes", "recent", "/Notes?diff", "/-/recent", "/-/deleted", "/-/recent.atom"} {
		c.lacks(path, oldWord)
	}
	for _, path := range []string{
		"pages/Notes", "blame/Notes", "/Notes", "/Notes?edit", "/Notes?blame", "/Notes?history", "/notes.json", "commits/" + old,
		"/Notes?rev=" + old, "/Notes.md?rev=" + old, "/Notes?edit&rev=" + old, "/Notes?diff=" + old + "..", "/Notes?diff=.." + old,
	} {
		check("GET", path, "")
	}
	c.want(404, "GET", "pages/Notes?rev="+old, "")
}

func TestOldRevisionsFollowThePresentName(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	edgar := o.operator.addUser("edgar", api.RoleEditor)
	o.hana.create("Earlier", "a")
	old := o.hana.writeOldWord("Notes", 1)
	o.hana.writeOldWord("Notes", 2)
	o.hana.move("Notes", "Draft")
	for _, path := range []string{"/Notes?rev=" + old, "/Notes?history&name", "/-/recent", "/-/recent.atom"} { // fills the caches
		edgar.want(200, "GET", path, "", oldWord)
	}

	o.hana.move("Draft", "HR/Notes")
	edgar.missesOldWord(old)
	edgar.want(200, "GET", "recent?limit=3", "", "Earlier") // after the deletions of both renames
	o.hana.want(200, "GET", "pages/HR/Notes?rev="+old, "", oldWord)

	o.hana.want(200, "DELETE", "pages/HR/Notes?base=current", "")
	edgar.missesOldWord(old)

	other := edgar.create("Notes", "another page")
	edgar.overwrite("Notes", "its second text")
	edgar.missesOldWord(old)
	edgar.want(200, "GET", "pages/Notes?rev="+other, "", "another page")
	edgar.want(200, "GET", "/Notes?diff=.."+other, "", "another page")
	edgar.want(200, "GET", "/notes.json", "", "its second text")

	o.hana.want(200, "POST", "restore", `{"path": "HR/Notes"}`)
	o.hana.move("HR/Notes", "Published")
	edgar.want(200, "GET", "pages/Published?rev="+old, "", oldWord)
	o.operator.restrict("Published", "hana", "hana")
	edgar.missesOldWord(old)
}

func TestConflictAtTheOldNameStaysVisible(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	edgar := o.operator.addUser("edgar", api.RoleEditor)
	old := o.hana.writeOldWord("Notes", 1)
	o.hana.move("Notes", "HR/Notes")
	edgar.create("Notes", "another page\n")
	edgar.want(200, "PUT", "pages/Notes", fmt.Sprintf(`{"text": "late words\n", "base": [%q], "keep_both": true}`, old))
	for _, path := range []string{"pages/Notes", "/Notes", "/Notes?edit"} {
		edgar.want(200, "GET", path, "", "late words", "another page")
	}
	edgar.missesOldWord(old)
	edgar.decide("Notes", "settled")
	edgar.missesOldWord(old)
}

func TestEditThatMissedTheMoveStaysVisible(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	edgar := o.operator.addUser("edgar", api.RoleEditor)
	old := o.hana.writeOldWord("Notes", 1)
	o.hana.move("Notes", "HR/Notes")
	base, err := storage.ParseHash(old)
	if err != nil {
		t.Fatal(err)
	}
	_, err = o.hana.node.store.Save(t.Context(), storage.Draft{ // as from the other side of a partition
		Kind: storage.KindPage, Path: "Notes.md", Content: []byte("late words\n"), Parents: []storage.Hash{base}, Author: storage.Ident{Name: "edgar"},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"pages/Notes", "/Notes", "/Notes?edit"} {
		edgar.want(200, "GET", path, "", "late words")
	}
	edgar.want(200, "GET", "conflicts", "", "Notes")
	edgar.missesOldWord(old)
	edgar.decide("Notes", "settled")
	edgar.missesOldWord(old)
}

func TestOldRevisionsOfAFileFollowItsPresentName(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	saved := decoded[api.SavedFile](t, o.hana.want(201, "PUT", "/-/files/pay.csv?summary="+oldWord, oldWord))
	old := "/-/files/pay.csv?rev=" + saved.Commit.String()
	o.hana.move("-/files/pay.csv", "-/files/wages.csv")
	o.rita.want(200, "GET", old, "", oldWord)
	o.hana.move("-/files/wages.csv", "-/files/HR/pay.csv")
	o.hana.want(201, "PUT", "/-/files/pay.csv", "another file")
	o.rita.want(404, "GET", old, "")
	o.rita.lacks("/-/files/pay.csv?history", oldWord)
	o.rita.want(200, "GET", "/-/files/pay.csv", "", "another file")
	o.hana.want(200, "GET", old, "", oldWord)
}
