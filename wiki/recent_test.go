package wiki_test

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// saveMany saves new pages in a folder together, as an import does.
func (w *world) saveMany(folder, author, source string, n int) {
	w.t.Helper()
	drafts := make([]storage.Draft, n)
	for i := range drafts {
		name := page.Name(fmt.Sprintf("%s/Page %d", folder, i))
		drafts[i] = storage.Draft{Kind: storage.KindPage, Path: name.Path(), Content: []byte("x\n"), Author: storage.Ident{Name: author}}
		if source != "" {
			drafts[i].Import, drafts[i].Author.Time = fmt.Sprintf("%040x", i), time.Date(2014, 1, i%9+1, 0, 0, 0, 0, time.UTC).Unix()
			drafts[i].Author.Name = fmt.Sprint(author, i%7)
		}
	}
	if _, err := w.store.Save(w.t.Context(), drafts...); err != nil {
		w.t.Fatal(err)
	}
}

// TestRecentImport: an import is one line, so the edits before it are on the same page.
func TestRecentImport(t *testing.T) {
	w := newWorld(t, nil)
	w.putBy("Bob", "Before", "x\n")
	w.saveMany("Notes", "Ann", "", 900)
	w.saveMany("Old", "Cid", "git", 700)
	w.putBy("Bob", "After", "x\n")
	for range 2 { // the second answer knows the rows
		answer := w.get("/-/recent")
		wantBody(t, answer, "Before<", "After<", "added 900 pages", "Show older ones", "imported 700 edits", "Cid6, Cid5 and others", `>Page 899</a> <small class="soft">Notes<`)
		if strings.Contains(answer.Body.String(), ">Page 1<") || strings.Contains(answer.Body.String(), "Older changes") {
			t.Error("the page lists all of the import")
		}
		if regexp.MustCompile(`\b2014\b`).Match(answer.Body.Bytes()) { // not within a hash
			t.Error("the import is shown among the changes of 2014")
		}
	}
	older := regexp.MustCompile(`/-/recent\?cursor=\d+`).FindString(w.get("/-/recent").Body.String())
	wantBody(t, w.get(older), "imported 650 edits", "added 900 pages", "Before<")
	w.saveMany("More", "Ann", "", 60)
	wantBody(t, w.get("/-/recent"), "added 60 pages", "added 900 pages")
	w.json("POST", v1+"move", fields{"from": "Notes/", "to": "Archive", "author": "Eve"})
	wantBody(t, w.get("/-/recent"), "renamed 900 pages: moved from Notes to Archive", "Before<")
}

// TestRecentFilter: people can ask for the changes of one folder or author.
func TestRecentFilter(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 3 {
		w.putBy("Ann", fmt.Sprintf("Shop/A%d", i), "x\n")
		w.putBy("Bob", fmt.Sprintf("Shop/B%d", i), "x\n")
		w.putBy("Bob", fmt.Sprintf("Shopping%d", i), "x\n")
	}
	for query, want := range map[string]string{
		"in=Shop": "B2 A2 B1 A1 B0 A0", "in=/Shop/&author=bob": "B2 B1 B0", "author=Ann": "A2 A1 A0", "author=Eve": "", "in=Shop/A1": "A1", "in=None": "",
	} {
		_, list, _ := strings.Cut(w.get("/-/recent?"+query).Body.String(), "<main")
		var got []string
		for _, row := range strings.Split(list, `<a class="t"`)[1:] {
			name, _, _ := strings.Cut(row, "</a>")
			got = append(got, name[strings.LastIndexAny(name, "/>")+1:])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %s", query, got, want)
		}
	}
	wantBody(t, w.get("/-/recent?in=Shop&author=Bob"), "Recent changes in Shop by Bob", "All recent changes")
	wantBody(t, w.get("/-/recent"), `href="/-/recent?author=Ann"`)
	w.awaitBody("/Shop", `href="/-/recent?in=Shop"`)
}

// counting counts the changes that are read.
type counting struct {
	server.Store
	read *int
}

func (s counting) Changes(q storage.ChangeQuery) ([]storage.Revision, error) {
	all, err := s.Store.Changes(q)
	*s.read += len(all)
	return all, err
}

// TestRecentCost: an import is read only once for the list.
func TestRecentCost(t *testing.T) {
	read := 0
	w := newWorld(t, func(c *settings) { c.Store = counting{c.Store, &read} })
	w.putBy("Bob", "Before", "x\n")
	w.saveMany("Notes", "Ann", "", 4000)
	wantBody(t, w.get("/-/recent"), "added 4,000 pages")
	w.putBy("Bob", "After", "x\n")
	read = 0
	if wantBody(t, w.get("/-/recent"), "After<", "added 4,000 pages", "Before<"); read > 500 {
		t.Errorf("%d changes were read again", read)
	}
}

// TestQuietFolder: the changes of a folder are listed however busy others are, and those are not read.
func TestQuietFolder(t *testing.T) {
	read := 0
	w := newWorld(t, func(c *settings) { c.Store = counting{c.Store, &read} })
	w.putBy("Bob", "Quiet/Plan", "x\n")
	for _, folder := range []string{"A", "B", "C"} {
		w.saveMany(folder, "Ann", "", 3500)
	}
	read = 0
	wantBody(t, w.get("/-/recent.atom?in=Quiet"), "<title>Quiet/Plan</title>")
	if read != 1 {
		t.Errorf("got %d changes read, want 1", read)
	}
}

// TestQuietAuthor: the changes of an author are found without reading those of others again, and older ones by the cursor.
func TestQuietAuthor(t *testing.T) {
	read := 0
	w := newWorld(t, func(c *settings) { c.Store = counting{c.Store, &read} })
	w.putBy("Bob", "Oldest", "x\n")
	for _, folder := range []string{"A", "B", "C"} {
		w.saveMany(folder, "Ann", "", 3500)
		w.putBy("Bob", "After"+folder, "x\n")
	}
	first := w.get("/-/recent?author=bob")
	wantBody(t, first, "AfterC<", "AfterB<", "AfterA<")
	older := regexp.MustCompile(`/-/recent\?author=bob&amp;cursor=\d+`).FindString(first.Body.String())
	wantBody(t, w.get(strings.Replace(older, "&amp;", "&", 1)), "Oldest<")
	read = 0
	if wantBody(t, w.get("/-/recent?author=bob"), "AfterC<", "AfterB<", "AfterA<", "Oldest<"); read != 4 {
		t.Errorf("got %d changes read, want 4", read)
	}
}

// TestRenameOutOfAFolder: the list of a folder does not call a page deleted that was renamed.
func TestRenameOutOfAFolder(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Shop/Moved", "x\n")
	gone := w.put("Shop/Gone", "y\n")
	w.rename("Shop/Moved", "Yard/Moved")
	wantStatus(t, w.json("DELETE", v1+"pages/Shop/Gone?base="+gone, nil), 200)
	feed := w.get("/-/recent.atom?in=Shop").Body.String()
	for name, want := range map[string]int{"Shop/Moved": 1, "Shop/Gone": 2, "Yard/Moved": 0} {
		if got := strings.Count(feed, "<title>"+name+"</title>"); got != want {
			t.Errorf("%s: got %d entries, want %d", name, got, want)
		}
	}
}

// TestRecentFeed: the feed has the newest changes, each with an id that stays.
func TestRecentFeed(t *testing.T) {
	w := newWorld(t, nil)
	type feed struct {
		Title   string `xml:"title"`
		Entries []struct {
			ID      string `xml:"id"`
			Title   string `xml:"title"`
			Author  string `xml:"author>name"`
			Summary string `xml:"summary"`
			Link    struct {
				Href string `xml:"href,attr"`
			} `xml:"link"`
		} `xml:"entry"`
	}
	read := func(target string, want ...string) (f feed) {
		t.Helper()
		answer := w.get(target)
		wantStatus(t, answer, 200)
		if err := xml.Unmarshal(answer.Body.Bytes(), &f); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range f.Entries {
			got = append(got, e.Author+": "+e.Title+": "+e.Summary)
			wantStatus(t, w.get(strings.TrimPrefix(e.Link.Href, "http://example.com")), 200)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", target, got, want)
		}
		return f
	}
	read("/-/recent.atom")
	first := w.put("Shop/Tires", "We have <b>tyres</b>.\n")
	w.putBy("Bob", "Home", "Hello\x01\n")
	w.put("Shop/Tires", "We have many <b>tyres</b>.\n", first)
	before := read("/-/recent.atom?in=Shop", "Ann: Shop/Tires: + many", "Ann: Shop/Tires: First version")
	w.saveMany("Notes", "Cid", "", 60)
	imported := read("/-/recent.atom", "Cid: Cid added 60 pages: ", "Ann: Shop/Tires: + many", "Bob: Home: First version", "Ann: Shop/Tires: First version")
	if before.Entries[0].ID != imported.Entries[1].ID || before.Title != "erwik: Recent changes in Shop" {
		t.Errorf("%v, then %v", before, imported)
	}
	list := w.get("/-/recent?in=Shop")
	wantBody(t, list, `<link rel="alternate" type="application/atom+xml" title="Recent changes in Shop" href="/-/recent.atom?in=Shop">`)
	etag := w.get("/-/recent.atom").Header().Get("ETag")
	if answer := w.get("/-/recent.atom", "If-None-Match", etag); answer.Code != 304 || answer.Body.Len() > 0 {
		t.Errorf("nothing is new, but the answer is %d with %d bytes", answer.Code, answer.Body.Len())
	}
	w.put("New", "x\n")
	wantStatus(t, w.get("/-/recent.atom", "If-None-Match", etag), 200)
}

// TestFeedID: the id of a feed depends on its filter, but not on the host name (RFC 4287, 4.2.6).
func TestFeedID(t *testing.T) {
	w := newWorld(t, nil)
	id := func(target string) string {
		var feed struct {
			ID string `xml:"id"`
		}
		if err := xml.Unmarshal(w.get(target).Body.Bytes(), &feed); err != nil {
			t.Fatal(err)
		}
		return feed.ID
	}
	all, elsewhere, shop := id("/-/recent.atom"), id("http://localhost:8000/-/recent.atom"), id("/-/recent.atom?in=Shop")
	if all != elsewhere || all == shop {
		t.Errorf("%s, under another name %s, filtered %s", all, elsewhere, shop)
	}
}
