package wiki_test

import (
	"fmt"
	"html"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

var listedName = regexp.MustCompile(`<a class="t" href="[^"]*">([^<]*)</a>`)

// namesIn returns what the rows of a screen are called.
func namesIn(screen *httptest.ResponseRecorder) []string {
	return api.Map(listedName.FindAllStringSubmatch(screen.Body.String(), -1), func(match []string) string { return match[1] })
}

func wantRows(t *testing.T, screen *httptest.ResponseRecorder, want ...string) {
	t.Helper()
	wantStatus(t, screen, 200)
	if got := namesIn(screen); !slices.Equal(got, want) {
		t.Errorf("the list has %q, want %q", got, want)
	}
}

// saveFile saves some content under names, in one batch, as if it came from another node.
func (w *world) saveFile(author, content string, parents []storage.Hash, names ...string) []*storage.Commit {
	w.t.Helper()
	upload, err := w.store.Upload(w.t.Context(), strings.NewReader(content), storage.MaxFile)
	if err != nil {
		w.t.Fatal(err)
	}
	defer upload.Release()
	commits, err := w.store.Save(w.t.Context(), api.Map(names, func(name string) storage.Draft {
		return storage.Draft{Kind: storage.KindFile, Path: name, Content: upload.Manifest().Encode(), Parents: parents, Author: storage.Ident{Name: author, Time: 1}}
	})...)
	if err != nil {
		w.t.Fatal(err)
	}
	return commits
}

// allRows follows the button with a label to the end of a list.
func (w *world) allRows(address, label string) (names []string, screens int) {
	next := regexp.MustCompile(`<a class="btn" href="([^"]*)">` + label + `</a>`)
	for {
		screen := w.get(address)
		names, screens = append(names, namesIn(screen)...), screens+1
		link := next.FindStringSubmatch(screen.Body.String())
		if link == nil {
			return names, screens
		}
		address = html.UnescapeString(link[1])
	}
}

func TestFolderListsItsFiles(t *testing.T) {
	claimOn := func(name string) (api.Claim, bool) {
		return api.Claim{Holder: "Mia", Node: "north"}, name == "-/files/Clients/Acme/Old.doc"
	}
	w := newWorld(t, func(c *settings) { c.Features.ClaimOn = claimOn })
	for _, name := range []string{"Offer%2010.doc", "offer%209.doc", "Old/2019/a.doc", "Old/b.doc", "Old.doc", "Old-new/c.doc", "Gone/d.doc", "%3Cb%3E.doc"} {
		w.putFile("Clients/Acme/"+name, "12345", 201, "?author=Ann")
	}
	w.putFile("Clients/Acme2.doc", "beside it", 201, "")
	wantStatus(t, w.do("DELETE", "/-/files/Clients/Acme/Gone/d.doc?base=current", ""), 200)

	folder := w.get("/Clients/Acme")
	wantRows(t, folder, "Old", "Old-new", "&lt;b&gt;.doc", "offer 9.doc", "Offer 10.doc", "Old.doc")
	wantBody(t, folder, "7 files", `href="/Clients/Acme/Old">Old</a><small>2 files`, "5 bytes, Ann", "<time", `href="/-/deleted?files&amp;in=Clients%2FAcme"`)
	wantBody(t, folder, "Old.doc</a></span><small>5 bytes, Ann · <strong>Mia has this open, in north.")
	wantRows(t, w.get("/Clients"), "Acme", "Acme2.doc")
	wantRows(t, w.get("/-/pages"), "Clients")
	wantStatus(t, w.get("/Clients/Acme/Gone"), 404)
}

func TestLongFolderOfFilesComesInParts(t *testing.T) {
	w := newWorld(t, nil)
	var names, want []string
	for i := range 600 {
		names, want = append(names, fmt.Sprintf("Big/%d/a", i)), append(want, fmt.Sprint(i))
	}
	for i := range 600 { // each has the name of a folder
		names, want = append(names, fmt.Sprintf("Big/%d", i)), append(want, fmt.Sprint(i))
	}
	for batch := range slices.Chunk(names, 100) {
		w.saveFile("Ann", "x", nil, batch...)
	}
	w.settle()
	if got, screens := w.allRows("/Big", "More files"); !slices.Equal(got, want) || screens != 3 {
		t.Errorf("%d screens have %q, want 3 with %q", screens, got, want)
	}
}

func TestFilesOfAPageAreReachable(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Trip", "text\n")
	w.settle()
	wantStatus(t, w.get("/Trip"), 200) // now it is cached
	w.putFile("Trip/plan.pdf", "plan", 201, "")
	const link = `href="/-/pages?in=Trip#ui:files">1 file</a>`
	w.awaitBody("/Trip", link)
	wantRows(t, w.get("/-/pages?in=Trip"), "plan.pdf")
	wantBody(t, w.get("/-/pages"), `<a class="t" href="/-/pages?in=Trip">`)

	wantStatus(t, w.do("DELETE", v1+"pages/Trip?base=current", ""), 200)
	deleted := w.get("/Trip")
	wantStatus(t, deleted, 404)
	wantBody(t, deleted, "deleted this page", link)
}

func TestFilesUnderTheOldNameOfAFolder(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Old/Page", "text\n")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Old", "to": "New"}), 201)
	w.settle()
	wantStatus(t, w.get("/Old"), 307)
	w.putFile("Old/late.pdf", "late", 201, "")
	for _, address := range []string{"/Old", "/-/pages?in=Old"} {
		wantRows(t, w.get(address), "late.pdf")
		wantBody(t, w.get(address), `have moved: <a href="/New">`)
	}
}

// The screen of a folder offers these, also if it has no page.
func TestFolderOfFilesIsRenamedDeletedAndRestored(t *testing.T) {
	w := newWorld(t, nil)
	w.putFile("Scans/a.pdf", "a", 201, "")
	w.putFile("Scans/2019/b.pdf", "b", 201, "")
	w.settle()
	wantBody(t, w.get("/-/export/Scans"), "Scans/a.pdf", "Scans/2019/b.pdf")
	wantBody(t, w.get("/Scans?rename"), "moves with its 2 files")
	moved := w.form("/Scans", "action", "move", "title", "Papers")
	if got, want := moved.Header().Get("Location"), "/Papers"; !strings.HasPrefix(got, want) {
		t.Fatalf("the rename leads to %q, want %q: %s", got, want, moved.Body)
	}
	wantRows(t, w.get("/Papers"), "2019", "a.pdf")
	wantRows(t, w.get("/-/deleted?files"))

	digest := regexp.MustCompile(`name="digest" value="(\w+)"`).FindStringSubmatch(w.get("/Papers?delete-folder").Body.String())
	wantStatus(t, w.form("/Papers", "action", "delete-folder", "digest", digest[1]), 303)
	w.settle()
	wantBody(t, w.get("/Papers"), "Restore the folder")
	if got := strings.Count(w.get("/-/deleted?files").Body.String(), "Restore the folder"); got != 1 {
		t.Errorf("the list offers the folder %d times, want once", got)
	}
}
