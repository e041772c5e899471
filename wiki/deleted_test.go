package wiki_test

import (
	"fmt"
	"strings"
	"testing"

	historyui "github.com/erwik/erwik/wiki/ui/history"
)

// TestDeletedPages: deleted pages are listed with the person, and can be restored from there.
func TestDeletedPages(t *testing.T) {
	w := newWorld(t, nil)
	wantBody(t, w.get("/-/deleted"), "No page is deleted.")
	w.put("Old/Plan", "x\n")
	w.put("Hours", "y\n")
	wantStatus(t, w.json("DELETE", v1+"pages/Old/Plan?base=current&author=Mia", nil), 200)
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Hours", "to": "Opening hours", "author": "Bob"}), 201)
	answer := w.get("/-/deleted")
	wantBody(t, answer, "Old/Plan", "Mia", `name="action" value="restore"`)
	if _, list, _ := strings.Cut(answer.Body.String(), "<main"); strings.Contains(list, "Hours") {
		t.Error("the old name of a renamed page is listed as deleted")
	}
	for _, page := range []string{"/-/pages", "/-/recent"} {
		wantBody(t, w.get(page), `href="/-/deleted"`)
	}
	wantStatus(t, w.form("/Old/Plan", "action", "restore"), 303)
	wantBody(t, w.get("/-/deleted"), "No page is deleted.")
}

// TestDeletedPagesBehindRenames: the old names of a renamed folder do not fill the first screen.
func TestDeletedPagesBehindRenames(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Plan", "x\n")
	wantStatus(t, w.json("DELETE", v1+"pages/Plan?base=current", nil), 200)
	for i := range historyui.PageLength + 1 {
		w.put(fmt.Sprint("Shop/", i), "x\n")
		w.rename(fmt.Sprint("Shop/", i), fmt.Sprint("Yard/", i))
	}
	wantBody(t, w.get("/-/deleted"), `href="/Plan"`, `name="action" value="restore"`)
}

// TestRecentRename: a rename is one entry, and all pages of a long run can be shown.
func TestRecentRename(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Hours", "y\n")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Hours", "to": "Opening hours", "author": "Bob"}), 201)
	answer := w.get("/-/recent")
	wantBody(t, answer, "was Hours", "changed 1 page<")
	if strings.Contains(answer.Body.String(), ">deleted<") {
		t.Error("the rename is shown as a deletion, too")
	}
	for i := range 12 {
		w.put(fmt.Sprintf("Page%d", i), "x\n")
	}
	wantBody(t, w.get("/-/recent"), "And 2 more pages", "Page0<", "Page1<")
}
