package node

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

var (
	inboxTarget = regexp.MustCompile(`name="next" value="([^"]*)"`)
	diffRow     = regexp.MustCompile(`<span class="sign" role="cell">([+−-])</span><span role="cell">(.*)</span></div>`)
	anyTag      = regexp.MustCompile(`<[^>]*>`)
)

// wantNews opens the first item of the inbox, and compares the lines that it shows as removed and added.
func (c caller) wantNews(headline string, want ...string) {
	c.t.Helper()
	c.want(200, "GET", "/-/work", "", headline)
	target := html.UnescapeString(inboxTarget.FindStringSubmatch(c.want(200, "GET", "/-/inbox", "", headline))[1])
	var got []string
	for _, row := range diffRow.FindAllStringSubmatch(html.UnescapeString(c.want(200, "GET", target, "")), -1) {
		got = append(got, strings.Replace(row[1], "−", "-", 1)+anyTag.ReplaceAllString(row[2], ""))
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		c.t.Errorf("%s shows %q, want %q", target, got, want)
	}
}

func (c caller) readInbox() {
	c.t.Helper()
	for _, item := range decoded[api.List[api.InboxItem]](c.t, c.want(200, "GET", "inbox", "")).Items {
		c.want(200, "POST", "inbox", fmt.Sprintf(`{"ids": [%q]}`, item.ID))
	}
}

func TestInboxShowsAllUnreadChanges(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann, bob, eve := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor), operator.addUser("eve", api.RoleEditor)
	ann.create("Forms", "x")
	ann.create("Leave", "38\n\n[[Forms]]\n\nnotise\n")
	eve.want(204, "PUT", "watches?page=Leave", "")
	eve.readInbox()

	ann.overwrite("Leave", "35\n\n[[Forms]]\n\nnotise\n")
	bob.overwrite("Leave", "35\n\n[[Forms]]\n\nnotice\n")
	eve.wantNews("bob and ann changed Leave", "-38", "+35", "-notise", "+notice")
	eve.readInbox()

	bob.move("Forms", "Papers")
	bob.wantSource("Leave", "35\n\n[[Papers]]\n\nnotice\n")
	eve.want(200, "GET", "watches", "", `"unread":0`)

	ann.overwrite("Leave", "30\n\n[[Papers]]\n\nnotice\n")
	bob.move("Leave", "Holiday")
	eve.wantNews("bob and ann changed Holiday", "-35", "+30")
}

func TestInboxShowsChangesThatWereMadeAtOnce(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	eve := operator.addUser("eve", api.RoleEditor)
	base, err := storage.ParseHash(operator.create("Leave", "38\n\nAsk early.\n\nnotise\n"))
	if err != nil {
		t.Fatal(err)
	}
	eve.want(204, "PUT", "watches?page=Leave", "")
	eve.readInbox()
	fork := func(author, text string) {
		t.Helper()
		draft := storage.Draft{Kind: storage.KindPage, Path: "Leave.md", Parents: []storage.Hash{base}, Content: []byte(text), Author: storage.Ident{Name: author}}
		if _, err := operator.node.store.Save(t.Context(), draft); err != nil {
			t.Fatal(err)
		}
	}
	fork("ann", "35\n\nAsk early.\n\nnotise\n")
	fork("bob", "38\n\nAsk early.\n\nnotice\n")
	eve.wantNews("bob and ann changed Leave", "-38", "+35", "-notise", "+notice")

	fork("cy", "20\n\nAsk early.\n\nnotise\n")
	item := decoded[api.List[api.InboxItem]](t, eve.want(200, "GET", "inbox", "")).Items[0]
	eve.want(200, "GET", item.Path(), "", "conflicting versions")
}

func TestInboxComparesNoClosedRevision(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	eve := o.operator.addUser("eve", api.RoleEditor)
	eve.want(204, "PUT", "watches?page=/", "")
	closed := o.hana.writeOldWord("HR/Notes", 1)
	o.hana.overwrite("HR/Notes", "one\n")
	o.hana.move("HR/Notes", "Notes")
	o.hana.overwrite("Notes", "two\n")
	eve.wantNews("hana changed Notes", "+two")
	eve.lacks("/Notes?diff=&since="+closed, oldWord)
}

func TestInboxKeepsTheChangesOfAPageThatLeaves(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	eve := o.operator.addUser("eve", api.RoleEditor)
	o.hana.create("Rules/Stay", "x")
	eve.want(204, "PUT", "watches?page=Rules", "")
	for _, name := range []string{"Rules/Leave", "Rules/Pay", "Rules/Forms"} {
		o.hana.create(name+"-draft", "38\n")
		o.hana.move(name+"-draft", name)
	}
	eve.readInbox()

	o.hana.overwrite("Rules/Leave", "35\n")
	o.hana.move("Rules/Leave", "Archive/Leave")
	eve.wantNews("hana changed Archive/Leave", "-38", "+35")
	o.hana.move("Rules/Pay", "HR/Pay")
	o.hana.move("Rules/Forms", "Archive/Forms")
	eve.wantNews("hana changed Archive/Forms")
	var unread []string
	for _, item := range decoded[api.List[api.InboxItem]](t, eve.want(200, "GET", "inbox", "")).Items {
		if !item.Read {
			unread = append(unread, item.Kind+" "+item.Page)
		}
	}
	want := []string{api.PageChanged + " Archive/Forms", api.PageDeleted + " Rules/Pay", api.PageChanged + " Archive/Leave"}
	if !slices.Equal(unread, want) {
		t.Errorf("got %q, want %q", unread, want)
	}
}

func TestInboxCreditsNoEarlierPageOfAName(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	eve := operator.addUser("eve", api.RoleEditor)
	eve.want(204, "PUT", "watches?page=/", "")
	ann.create("Leave", "old\n")
	ann.move("Leave", "Holiday")
	eve.readInbox()
	bob.want(201, "PUT", "pages/Leave", `{"text": "new", "base": ["current"]}`)
	item := decoded[api.List[api.InboxItem]](t, eve.want(200, "GET", "inbox", "")).Items[0]
	eve.want(200, "GET", item.Path(), "", "What bob changed in Leave")
}
