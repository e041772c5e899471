package wiki_test

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func (w *world) wantContent(name, want string) {
	w.t.Helper()
	if got := w.get("/-/files/" + name).Body.String(); got != want {
		w.t.Errorf("%s has %q, want %q", name, got, want)
	}
}

func (w *world) deleteFile(name string) {
	w.t.Helper()
	wantStatus(w.t, w.do("DELETE", "/-/files/"+name+"?base=current&author=Bob", ""), 200)
}

func TestVersionsRestore(t *testing.T) {
	w := newWorld(t, nil)
	first := w.putFile("a.txt", "one", 201, "")
	second := w.putFile("a.txt", "two", 200, "?base="+first)
	versions := w.get("/-/files/a.txt?history").Body.String()
	if got := strings.Count(versions, `value="restore"`); got != 1 || !strings.Contains(versions, `name="rev" value="`+first) {
		t.Errorf("got %d buttons, want one for %s: %s", got, first, versions)
	}
	wantStatus(t, w.form("/-/files/a.txt", "action", "restore", "rev", "nonsense", "base", second), 400)

	third := w.putFile("a.txt", "three", 200, "?base="+second)
	outdated := w.form("/-/files/a.txt", "action", "restore", "rev", first, "base", second)
	wantStatus(t, outdated, 409)
	wantBody(t, outdated, "has changed the file meanwhile")
	wantStatus(t, w.form("/-/files/a.txt", "action", "restore", "rev", first), 409)
	w.wantContent("a.txt", "three")

	form := "action=restore&rev=" + first + "&base=" + third
	wantStatus(t, w.do("POST", "/-/files/a.txt", form, "Content-Type", "application/x-www-form-urlencoded", "Cookie", "erwik_author=Mia"), 303)
	w.wantContent("a.txt", "one")
	wantBody(t, w.get("/-/pages"), "3 bytes, Mia")
}

func TestDeletedFilesAreListedAndRestored(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Trip/plan.pdf", "Trips/other.pdf", "Trip/renamed.pdf", "Trip/kept.pdf"} {
		w.putFile(name, "plan", 201, "")
	}
	w.put("Trip", "![[plan.pdf]]\n")
	w.deleteFile("Trip/plan.pdf")
	w.deleteFile("Trips/other.pdf")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "-/files/Trip/renamed.pdf", "to": "-/files/Trip/new.pdf"}), 201)

	wantBody(t, w.get("/-/deleted"), `href="/-/deleted?files"`)
	wantRows(t, w.get("/-/deleted?files"), "Trips/other.pdf", "Trip/plan.pdf")
	wantRows(t, w.get("/-/deleted?files&in=Trip"), "Trip/plan.pdf")
	const button = `<form method="post" action="/-/files/Trip/plan.pdf"`
	w.awaitBody("/Trip", `href="/-/files/?path=plan.pdf"`)
	wantBody(t, w.get("/-/files/?path=plan.pdf", "Referer", "http://example.com/Trip"), "Bob deleted the file “Trip/plan.pdf”", button)
	wantBody(t, w.get("/-/files/Trip/plan.pdf", "Accept", "text/html"), "Bob deleted the file", button)
	wantBody(t, w.get("/-/files/Trip/plan.pdf?history"), button+` class="acts"><button class="btn go" name="action" value="restore">`)

	wantStatus(t, w.form("/-/files/Trip/plan.pdf", "action", "restore"), 303)
	w.wantContent("Trip/plan.pdf", "plan")
	wantRows(t, w.get("/-/deleted?files"), "Trips/other.pdf")
	wantStatus(t, w.form("/-/files/Trip/renamed.pdf", "action", "restore"), 409)
}

func TestDeletedFilesComeInParts(t *testing.T) {
	w := newWorld(t, nil)
	var want []string
	for i := range 60 {
		want = append(want, fmt.Sprint("file", i))
	}
	w.saveFile("Ann", "x", nil, want...)
	for _, name := range slices.Backward(want) {
		w.deleteFile(name)
	}
	if got, screens := w.allRows("/-/deleted?files", "More"); !slices.Equal(got, want) || screens != 2 {
		t.Errorf("%d screens have %q, want 2 with %q", screens, got, want)
	}
}

func TestFileConflictIsResolvedByChoosing(t *testing.T) {
	for _, content := range []string{"Ann's", "that of Bob"} { // one of them is shown already
		w := newWorld(t, nil)
		first := []storage.Hash{hash(t, w.putFile("Plan/a.txt", "first", 201, ""))}
		w.put("Plan", "![[Plan/a.txt]]\n")
		w.awaitBody("/Plan", "5 bytes")
		ann, bob := w.saveFile("Ann", "Ann's", first, "Plan/a.txt")[0].Hash.String(), w.saveFile("Bob", "that of Bob", first, "Plan/a.txt")[0].Hash.String()

		w.awaitBody("/Plan", "<strong>In conflict</strong>")
		wantBody(t, w.get("/-/pages?in=Plan"), "In conflict")
		wantBody(t, w.get("/-/files/Plan/a.txt?history"), "Ann’s version", "Bob’s version", "<span>5 bytes", "<span>11 bytes",
			`href="/-/files/Plan/a.txt?rev=`+ann+`">Open`, `href="/-/files/Plan/a.txt?rev=`+bob+`">Open`)

		chosen := map[bool]string{true: ann, false: bob}[content == "Ann's"]
		wantStatus(t, w.form("/-/files/Plan/a.txt", "action", "restore", "rev", chosen, "base", chosen), 409)
		wantStatus(t, w.form("/-/files/Plan/a.txt", "action", "restore", "rev", chosen, "base", ann+" "+bob), 303)
		w.wantContent("Plan/a.txt", content)
		w.awaitBody("/-/conflicts", "No page is in conflict.")
		w.awaitBody("/Plan", "bytes <a")
	}
}

func TestConflictWithADeletionIsResolvedByChoosing(t *testing.T) {
	for action, status := range map[string]int{"delete": 404, "restore": 200} {
		w := newWorld(t, nil)
		first := w.putFile("a.txt", "first", 201, "")
		deletion := decode(t, w.do("DELETE", "/-/files/a.txt?base="+first, ""))["commit"].(string)
		edit := w.saveFile("Ann", "edited", []storage.Hash{hash(t, first)}, "a.txt")[0].Hash.String()
		wantBody(t, w.get("/-/files/a.txt?history"), "This version deletes the file.", `value="delete">Keep this version`, `value="restore">Keep this version`)
		wantStatus(t, w.form("/-/files/a.txt", "action", action, "rev", edit, "base", edit+" "+deletion), 303)
		w.awaitBody("/-/conflicts", "No page is in conflict.")
		wantStatus(t, w.get("/-/files/a.txt"), status)
	}
}

func TestReplacingWithAnotherKindAsks(t *testing.T) {
	w := newWorld(t, nil)
	replace := func(name, chosen, confirmed string) *httptest.ResponseRecorder {
		const part = "--xyz\r\nContent-Disposition: form-data; name=%q%s\r\n\r\n%s\r\n"
		body := fmt.Sprintf(part, "base", "", "current") + fmt.Sprintf(part, "other_kind", "", confirmed)
		body += fmt.Sprintf(part, "file", `; filename="`+chosen+`"`, chosen) + "--xyz--\r\n"
		return w.do("POST", "/-/files/"+name, body, "Content-Type", uploadType)
	}
	w.putFile("Minutes.docx", "minutes", 201, "")
	question := replace("Minutes.docx", "Scan.pdf", "")
	wantStatus(t, question, 409)
	wantBody(t, question, "another kind of file", `name="other_kind" value="Scan.pdf"`, `action="/-/files/Minutes.docx"`, `name="base" value="current"`)
	wantStatus(t, replace("Minutes.docx", "Other.xlsx", "Scan.pdf"), 409)
	wantStatus(t, replace("Minutes.docx", "no ending", ""), 409)
	wantStatus(t, w.form("/-/files/Minutes.docx", "action", "check", "base", "current", "size", "9", "filename", "Scan.pdf"), 409)
	w.wantContent("Minutes.docx", "minutes")

	for _, upload := range [][3]string{{"Minutes.docx", "Scan.pdf", "Scan.pdf"}, {"Minutes.docx", "New.DOCX"}, {"a.jpg", "b.jpeg"}, {"plan v1.2", "plan.pdf"}} {
		wantStatus(t, replace(strings.ReplaceAll(upload[0], " ", "%20"), upload[1], upload[2]), 303)
	}
}
