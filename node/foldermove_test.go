package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestFolderIsRenamedOnlyAsAWhole(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ script, want string }{
		"renamed":                     {"Projects/ Current", "/Current"},
		"most pages leave afterwards": {"Projects/ Current; Current/A Done/A; Current/B Done/B", "/Current"},
		"most pages leave before":     {"Projects/A Done/A; Projects/B Done/B; Projects/ Current", "/Current"},
		"all leave one by one":        {"Projects/A Done/A; Projects/B Done/B; Projects/C Done/C", ""},
		"its next name is reused":     {"Projects/ Current; Current/ Now; Other Current/Other", "/Now"},
		"renamed with other pages":    {"Projects/ Current; Other Current/Other; Current/A A; Current/B B; Current/C C; Current/ Now", "/Now"},
		"renamed out of sight":        {"Projects/ HR/Projects", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, Config{})
			for _, page := range []string{"Projects/A", "Projects/B", "Projects/C", "Other"} {
				o.hana.create(page, "text")
			}
			for step := range strings.SplitSeq(c.script, "; ") {
				from, to, _ := strings.Cut(step, " ")
				o.hana.rename(from, to)
			}
			if err := o.rita.node.wiki.Catalog.Await(t.Context()); err != nil { // it knows the folders
				t.Fatal(err)
			}
			if got := o.rita.send("GET", "/Projects", "").Header().Get("Location"); got != c.want {
				t.Errorf("the old address leads to %q, want %q", got, c.want)
			}
		})
	}
}

// newWatchedFolder has a synced directory, and Projects with three pages, which rita watches.
func newWatchedFolder(t *testing.T) (o office, dir string) {
	t.Parallel()
	dir = t.TempDir()
	o = newOffice(t, Config{Folders: []string{dir}})
	for _, page := range []string{"Projects/A", "Projects/B", "Projects/C", "Done/Old"} {
		o.hana.create(page, "text of "+page+"\n")
	}
	o.rita.want(204, "PUT", "watches?page=Projects", "")
	o.operator.await("doctor", "4 files, equal to the wiki")
	return o, dir
}

// wantFolderAt fails unless the old address and rita's watch of Projects are at a name.
func (o office) wantFolderAt(want string) {
	t := o.rita.t
	t.Helper()
	timing.Eventually(t, "the old address is right", func() error {
		if got := cmp.Or(o.rita.send("GET", "/Projects", "").Header().Get("Location"), "/Projects"); got != "/"+want {
			return fmt.Errorf("it leads to %q, want %q", got, want)
		}
		return nil
	})
	watches := decoded[api.Watches](t, o.rita.want(200, "GET", "watches", ""))
	if !slices.Equal(watches.Items, []string{want}) {
		t.Errorf("rita watches %q, want %q", watches.Items, want)
	}
}

func TestFolderRenameIsRecordedWithOwnSummary(t *testing.T) {
	o, _ := newWatchedFolder(t)
	const move = `{"from": %q, "to": %q, "summary": "tidied up"}`
	o.hana.want(201, "POST", "move", fmt.Sprintf(move, "Projects/A", "Done/A"))
	o.hana.want(201, "POST", "move", fmt.Sprintf(move, "Projects/B", "Done/B"))
	o.wantFolderAt("Projects")
	o.hana.want(201, "POST", "move", fmt.Sprintf(move, "Projects/", "Current"))
	o.wantFolderAt("Current")
	o.rita.want(200, "GET", "history/Current/C", "", `"summary":"tidied up"`)

	o.hana.want(201, "POST", "move", `{"from": "Current/", "to": "HR/Secret", "summary": "tidied up", "confirm": true}`)
	for _, path := range []string{"recent", "/-/recent", "/Current/C?history&name", "watches"} {
		o.rita.lacks(path, "Secret")
	}
}

func TestSyncedFolderRecordsWhatWasRenamed(t *testing.T) {
	moveOut := func(o office, dir string, pages ...string) {
		for _, page := range pages {
			renameIn(o.hana.t, dir, "Projects/"+page+".md", "Done/"+page+".md")
			o.hana.await("/Done/"+page+".md", "text of")
		}
		o.operator.await("doctor", "4 files, equal to the wiki")
	}
	t.Run("the directory", func(t *testing.T) {
		o, dir := newWatchedFolder(t)
		moveOut(o, dir, "A", "B")
		renameIn(t, dir, "Projects", "Current")
		o.hana.await("/Current/C.md", "text of")
		o.wantFolderAt("Current")
	})
	t.Run("its pages", func(t *testing.T) {
		o, dir := newWatchedFolder(t)
		moveOut(o, dir, "A", "B", "C")
		o.wantFolderAt("Projects")
	})
}

func TestOldAddressesLeadOn(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	for _, name := range []string{"Old/Page", "Old/Sub/Deep", "-/files/Old/a.txt", "Leaf"} {
		o.hana.enter(name, "walrus")
	}
	o.hana.move("Old/", "New")
	o.hana.move("Leaf", "Twig")
	forms := []string{
		"/Old?print", "/Old/Sub?print", "/Old/Page?print", "/Old/Page.md", "/-/export/Old", "/-/export/Old/Page?format=md",
		"/-/pages?in=Old", "/-/search?in=Old&q=walrus", "/-/search?around=Old&q=walrus", "/-/recent?in=Old", "/-/recent.atom?in=Old",
		"/-/backlinks/Old/Page", "/-/files/?prefix=Old%2F", "/-/api/v1/tree?path=Old", "/Leaf?print", "/-/export/Leaf",
		"/Old/Page?history", "/Old/Page?blame", "/Old?rename", "/Leaf?duplicate",
	}
	renamed := strings.NewReplacer("Old", "New", "Leaf", "Twig")
	for _, form := range forms {
		if got, want := o.rita.send("GET", form, "").Header().Get("Location"), renamed.Replace(form); got != want {
			t.Errorf("%s leads to %q, want %q", form, got, want)
		}
	}
	o.rita.await("search?q=walrus+in:Old", "New/Sub/Deep")
	o.rita.await("pages?in=Old", "New/Page")

	o.hana.move("New/", "HR/Secret")
	o.hana.move("Twig", "HR/Secret twig")
	for _, form := range append(forms, "search?q=walrus+in:Old", "pages?in=Old") {
		response := o.rita.send("GET", form, "")
		if told := response.Header().Get("Location") + response.Body.String(); strings.Contains(told, "Secret") {
			t.Errorf("%s tells an outsider %s, want no closed name", form, told)
		}
	}

	o.hana.enter("Old/Other", "a")
	o.hana.want(200, "GET", "/Old?print", "", "Other")
}

func TestLinkToFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.enter("Start", "[[Policies]] [[HR]] [rules](Policies/)")
	o.rita.want(200, "GET", "/Start", "", `href="/Policies" class="wikilink missing"`)
	o.hana.enter("Policies/Leave", "a")
	o.hana.enter("HR/Case", "a")
	o.rita.want(200, "GET", "/Start", "", `href="/Policies" class="wikilink"`, `<a href="/Policies">rules`, `href="/HR" class="wikilink missing"`)
	o.hana.want(200, "GET", "/Start", "", `href="/HR" class="wikilink"`)
	o.rita.lacks("wanted", "Policies")
	o.hana.want(201, "POST", "move", `{"from": "Policies/", "to": "Rules", "update_links": false}`)
	o.hana.enter("Other", "a")
	o.rita.want(200, "GET", "/Start", "", `href="/Policies" class="wikilink"`)
	o.hana.want(200, "DELETE", "pages/Rules/Leave?base=current", "")
	o.rita.await("/Start", `href="/Policies" class="wikilink missing"`)
}
