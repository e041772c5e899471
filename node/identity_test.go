package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func (c caller) rename(from, to string) {
	c.t.Helper()
	c.want(201, "POST", "move", fmt.Sprintf(`{"from": %q, "to": %q, "confirm": true}`, from, to))
}

// wantWithout gets an address whose response must have none of some texts.
func (c caller) wantWithout(path string, texts ...string) {
	c.t.Helper()
	body := c.want(200, "GET", path, "")
	for _, text := range texts {
		if strings.Contains(body, text) {
			c.t.Errorf("%s has %q: %s", path, text, body)
		}
	}
}

func annAndBob(t *testing.T) (operator, ann, bob caller) {
	operator = startAsOperator(t, Config{})
	return operator, operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
}

func TestCommentsOfADeletedPage(t *testing.T) {
	t.Parallel()
	_, ann, _ := annAndBob(t)
	ann.create("Offer", "old supplier")
	ann.comment("Offer", "Approved, order it.", "")
	ann.want(200, "DELETE", "pages/Offer?base=current", "")
	ann.want(200, "POST", "restore", `{"path": "Offer"}`)
	ann.want(200, "GET", "comments/Offer", "", "Approved")
	ann.want(200, "DELETE", "pages/Offer?base=current", "")
	ann.create("Draft", "new supplier")
	ann.comment("Draft", "Still too expensive.", "")
	ann.rename("Draft", "Offer")
	ann.want(200, "GET", "comments/Offer", "", "Still too expensive")
	ann.wantWithout("comments/Offer", "Approved")
}

func TestCommentsKeepTheirReaders(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("Board", "ann", "ann")
	ann.create("Board/Plan", "We close Lyon.")
	added := ann.want(200, "POST", "comments/Board/Plan", `{"text": "@bob Remove this.", "quote": "We close Lyon."}`)
	thread := decoded[api.Comment](t, added).ID
	ann.overwrite("Board/Plan", "We focus.")
	ann.rename("Board/Plan", "Plan")
	bob.want(204, "PUT", "watches?page=/", "")
	bob.want(404, "POST", "comments/Plan", `{"text": "a", "reply_to": "`+thread+`"}`)
	ann.comment("Plan", "It is published.", thread)
	for _, path := range []string{"comments/Plan", "/-/comments/Plan", "inbox", "/-/inbox"} {
		bob.want(200, "GET", path, "", "It is published.")
		bob.wantWithout(path, "Lyon", "Remove this", "Board")
	}
	ann.want(200, "GET", "comments/Plan", "", "Lyon", "Remove this")
}

func TestLostQuoteIsMarked(t *testing.T) {
	t.Parallel()
	_, ann, _ := annAndBob(t)
	ann.create("P", "Roof is approved\nVan is approved\n")
	ann.want(200, "POST", "comments/P", `{"text": "no", "quote": "approved", "before": "Van is "}`)
	ann.overwrite("P", "Roof is approved\nThe van is approved\n")
	ann.wantWithout("/-/comments/P", "data-fewer")
	ann.overwrite("P", "Roof is approved\n")
	ann.want(200, "GET", "/-/comments/P", "", "data-fewer")
}

func TestWatchStaysWithItsPage(t *testing.T) {
	t.Parallel()
	_, ann, bob := annAndBob(t)
	ann.create("Budget", "one")
	bob.want(204, "PUT", "watches?page=Budget", "")
	bob.rename("Budget", "Old")
	ann.create("Budget", "another page")
	ann.overwrite("Old", "two")
	bob.want(200, "GET", "watches", "", `["Old"]`)
	bob.wantInbox("ann changed Old")
	bob.rename("Old", "Older")
	bob.wantInbox("ann changed Older")
	bob.want(204, "PUT", "watches?page=Budget", "")
	bob.want(200, "GET", "watches", "", `["Budget","Older"]`)
	bob.want(204, "DELETE", "watches?page=Older", "")
	bob.want(200, "GET", "watches", "", `["Budget"]`)
}

func TestWatchStaysWithItsFolder(t *testing.T) {
	t.Parallel()
	_, ann, bob := annAndBob(t)
	ann.create("Boats/Gull", "one")
	ann.create("Boats/Tern", "one")
	bob.want(204, "PUT", "watches?page=Boats", "")
	ann.create("Boats/Late", "one")
	ann.rename("Boats/Gull", "Sold/Gull")
	bob.want(200, "GET", "watches", "", `["Boats"]`)
	ann.rename("Boats/", "Ships")
	ann.create("Boats/Toy", "another folder")
	ann.rename("Ships/", "Fleet/Ships")
	ann.want(200, "DELETE", "pages/Fleet/Ships/Tern?base=current", "")
	bob.want(200, "GET", "watches", "", `["Fleet/Ships"]`)
	bob.wantInbox("ann changed Fleet/Ships/Late; ann changed Fleet/Ships/Tern; ann deleted Fleet/Ships/Tern")
	bob.want(200, "GET", "/-/inbox", "", "ann moved 2 pages, including Fleet/Ships/Tern")
}

func TestEditorsStayWithTheirPage(t *testing.T) {
	t.Parallel()
	_, ann, bob := annAndBob(t)
	ann.create("Minutes", "January")
	ann.want(204, "PUT", "editors/Minutes?tab=1", "")
	bob.rename("Minutes", "January")
	bob.create("Minutes", "February")
	ann.want(204, "PUT", "editors/Minutes?tab=1", "")
	bob.want(200, "GET", "editors/January", "", "ann")
	bob.wantWithout("editors/Minutes", "ann")
	bob.want(204, "PUT", "editors/January?tab=2", "")
	ann.want(200, "GET", "editors/Minutes?tab=1", "", "bob")
}

func TestHistoryRunsThroughNames(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	draft := ann.create("Minutes", "shared\ndraft\n")
	ann.overwrite("Minutes", "shared\nfinal\n")
	bob.rename("Minutes", "January")
	february := bob.create("Minutes", "shared\nFebruary\n")
	paths := func(c caller, query string) (all []string) {
		for cursor := ""; ; {
			list := decoded[api.List[api.Revision]](t, c.want(200, "GET", "history/"+query+"&limit=2"+cursor, ""))
			all = append(all, api.Map(list.Items, func(r api.Revision) string { return r.Path })...)
			if list.Next == nil {
				return all
			}
			cursor = "&cursor=" + *list.Next
		}
	}
	for query, want := range map[string]string{
		"January?follow=1": "[January Minutes Minutes]", "January?": "[January]",
		"Minutes?follow=1": "[Minutes]", "Minutes?": "[Minutes Minutes Minutes Minutes]",
	} {
		if got := fmt.Sprint(paths(ann, query)); got != want {
			t.Errorf("%s lists %s, want %s", query, got, want)
		}
	}
	ann.wantWithout("blame/Minutes", "ann")
	ann.wantWithout("blame/January", "bob")
	ann.wantWithout("/Minutes?history", draft)
	ann.want(200, "GET", "/Minutes?history&name", "", draft, february)
	ann.want(200, "GET", "/January?history", "", "/January?rev="+draft)
	ann.want(200, "GET", "/January?diff="+draft+"..", "", "2 edits by")
	ann.want(303, "POST", "/Minutes", "action=revert&base="+february+"&rev="+draft)
	ann.want(200, "GET", "/January.md", "", "draft")
	ann.want(200, "GET", "/Minutes.md", "", "February")

	operator.restrict("Minutes", "ann", "ann")
	bob.wantWithout("/January?history", draft, "Minutes")
	bob.want(404, "GET", "/January?rev="+draft, "")
}

const undoBob = `{"by": "bob", "since": "2000-01-01T00:00:00Z"}`

func TestUndoRenamesBack(t *testing.T) {
	t.Parallel()
	_, ann, bob := annAndBob(t)
	ann.create("Gate", "code 1111")
	ann.create("Start", "See [[Gate]].")
	ann.comment("Gate", "written before", "")
	bob.rename("Gate", "Entrance")
	ann.comment("Entrance", "written after", "")
	ann.overwrite("Entrance", "code 2222")
	ann.create("Gate", "another page")
	ann.want(200, "POST", "undo", undoBob, "another page has the old name", "a rename that stays")
	ann.want(200, "GET", "/Start.md", "", "[[Entrance]]")

	ann.want(200, "DELETE", "pages/Gate?base=current", "")
	ann.want(200, "POST", "undo", undoBob, `"outcome":"deleted","to":"Gate"`)
	ann.want(200, "GET", "/Gate.md", "", "code 2222")
	ann.want(200, "GET", "/Start.md", "", "[[Gate]]")
	ann.want(200, "GET", "comments/Gate", "", "written before", "written after")
	ann.want(404, "GET", "pages/Entrance", "", `"moved"`)
	if again := ann.want(200, "POST", "undo", undoBob); strings.Count(again, "unchanged") != 3 {
		t.Errorf("a second time: %s", again)
	}
}

func TestUndoOfTangledRenames(t *testing.T) {
	t.Parallel()
	_, ann, bob := annAndBob(t)
	names := []string{"A", "B", "Archived", "Gone", "Offer", "Draft", "Victim"}
	for _, name := range names {
		ann.create(name, "text of "+name+".")
	}
	bob.rename("A", "T")
	bob.rename("B", "A")
	bob.rename("T", "B")
	bob.rename("Archived", "Archive")
	bob.create("Archived", "spam")
	bob.rename("Gone", "Away")
	bob.want(200, "DELETE", "pages/Away?base=current", "")
	for victim, spam := range map[string]string{"Offer": "Draft", "Victim": "Spam"} {
		bob.want(200, "DELETE", "pages/"+victim+"?base=current", "")
		if spam == "Spam" {
			bob.create(spam, "spam")
			bob.comment(spam, "buy now", "")
		}
		bob.rename(spam, victim)
	}
	predicted := ann.want(200, "POST", "undo", strings.Replace(undoBob, "}", `, "dry_run": true}`, 1))
	if got := ann.want(200, "POST", "undo", undoBob); got != predicted || strings.Contains(got, "failed") {
		t.Errorf("got %s\nafter a dry run with %s", got, predicted)
	}
	for _, name := range names {
		ann.want(200, "GET", "/"+name+".md", "", "text of "+name+".")
	}
	ann.wantWithout("comments/Victim", "buy now")
	again := ann.want(200, "POST", "undo", undoBob)
	if strings.Count(again, "unchanged") != strings.Count(again, "outcome") {
		t.Errorf("a second time: %s", again)
	}
}

func TestUndoAsksAboutReaders(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.want(200, "PUT", "access/rules", `{"folder": "HR", "read": ["ann", "bob"], "write": ["ann", "bob"], "confirm": true}`)
	ann.create("HR/Policy", "Rules.\n\nCarl leaves.\n")
	bob.overwrite("HR/Policy", "Rules.\n")
	ann.rename("HR/Policy", "Policy")
	ann.create("Pay", "figures")
	bob.rename("Pay", "HR/Pay")
	if got := ann.want(200, "POST", "undo", undoBob, "who can read"); strings.Count(got, "failed") != 3 {
		t.Errorf("got %s", got)
	}
	ann.wantWithout("/Policy.md", "Carl")
	ann.want(200, "POST", "undo", strings.Replace(undoBob, "}", `, "confirm": true}`, 1))
	ann.want(200, "GET", "/Policy.md", "", "Carl")
	ann.want(200, "GET", "pages/Pay", "", "figures")
}
