package wiki_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

func block(lines ...string) string { return "```pages\n" + strings.Join(lines, "\n") + "\n```\n" }

var (
	tableRow = regexp.MustCompile(`<tr><td dir="auto">(.*)</td></tr>`)
	anyTag   = regexp.MustCompile(`<[^>]*>`)
)

// wantRows compares the rows of all tables of pages at an address. It does not wait, because a table does.
func (w *world) wantRows(address string, want ...string) {
	w.t.Helper()
	var got []string
	for _, row := range tableRow.FindAllStringSubmatch(w.get(address).Body.String(), -1) {
		got = append(got, anyTag.ReplaceAllString(strings.ReplaceAll(row[1], "</td>", "|"), ""))
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		w.t.Errorf("%s has the rows %q, want %q", address, got, want)
	}
}

func TestTableOfPagesFollowsItsPages(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Policies/index", "# All policies\n\n"+block("where: status != retired", "show: [owner, review]", "sort: review"))
	w.put("Policies/Leave", "---\nowner: \"[[Ann]]\"\nreview_date: 1 March 2999\n---\n# Leave <b>\n")
	w.put("Policies/IT/README", "+++\nowner = \"<i>Bob\"\nlast_reviewed_on = 2020-01-31\nreview_in = \"1 month\"\n+++\n")
	w.put("Policies/Old", "---\nstatus: retired\n---\n")
	w.put("Policies-2/Other", "---\nowner: Cy\n---\n")
	rows := []string{"IT Review overdue|&lt;i&gt;Bob|2020-02-29", "Leave &lt;b&gt;|Ann|2999-03-01"}
	w.wantRows("/Policies/index", rows...)
	wantBody(t, w.get("/Policies/index"), `href="/Ann" class="wikilink missing"`, `href="/-/new?in=Policies&amp;property=owner&amp;property=review"`, "2 pages")

	w.put("Policies/Old", "---\narchived: true\nreview: 2001-01-01\n---\n", "current")
	rows = append([]string{"Old Archived||2001-01-01"}, rows...)
	w.put("Templates/Policies", "---\nreview: 2001-01-01\n---\n")
	w.put("Elsewhere", "![[Policies/index]]")
	for _, address := range []string{"/Policies/index", "/Policies?print", "/Elsewhere"} {
		w.wantRows(address, rows...)
	}
	wantBody(t, w.get("/Elsewhere"), `href="/-/new?in=Policies&amp;use=Policies"`)
	wantBody(t, w.json("POST", v1+"preview", fields{"path": "Policies", "text": block("limit: 1")}), `data-filter=`, "The first 1 of 3 pages")
}

func TestFolderHasItsOwnTemplate(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Plans", block("show: [status, Due date]", "where: review < today"))
	const columns = "property=status&property=Due+date"
	wantBody(t, w.get("/Plans"), "no pages below “Plans” yet", `href="/Plans/_Template?edit&amp;property=status&amp;property=Due&#43;date"`)
	for _, editor := range []string{"/Plans/_Template?edit&" + columns, "/-/new?in=Plans&" + columns} {
		wantBody(t, w.get(editor), "\n---\nstatus:\nDue date:\n---\n</textarea>")
	}
	w.put("Plans/_Template", "---\nstatus: new\nreview: 2001-01-01\n---\n")
	w.put("Plans/A", "---\nreview: 2001-01-01\nstatus: a\nstatus: b\n---\n")
	w.put("Plans/B", "text")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Plans/", "to": "Aims"}), 201)
	w.wantRows("/Aims", "A Review overdue|a, b|")
	wantBody(t, w.get("/Aims"), "1 page has no value for: review", `href="/-/new?in=Aims&amp;use=%2FAims%2F_Template"`)
	editor := w.get("/-/new?in=Aims&use=/Aims/_Template&title=C").Header().Get("Location")
	if got := textarea(t, w.get(editor)); !strings.HasPrefix(got, "---\nstatus: new\n") {
		t.Errorf("%s begins with %q", editor, got)
	}
	wantStatus(t, w.get("/Aims/C?edit&template=/Aims/A"), 400)
}

func TestTableFindsItsFolder(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Team/Plans/A", "Team/Plans/A/Notes", "Team/Plans/B/index", "Templates/Plans"} {
		w.put(name, "text")
	}
	for in, want := range map[string]string{
		"Team/Plans/*": "A B", "Plans": "A Notes B", "../Plans/A": "Notes", "[[Team/Plans]]": "A Notes B", "/": "A Notes B", "/Plans": "",
	} {
		w.put("Team/List", block("in: "+in), "current")
		w.wantRows("/Team/List", strings.Fields(want)...)
	}
	w.put("List", block("in: Team/Plans/*"))
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Team/Plans/", "to": "Projects"}), 201)
	w.wantRows("/List", "A", "B")
}

func TestTableSaysWhatItLacks(t *testing.T) {
	w := newWorld(t, nil)
	w.put("A/Unclear", "---\nreview: 3/4/2020\n---\n")
	w.put("A/Long", "---\nlist:\n"+strings.Repeat("- some item\n", 500)+"---\n")
	w.fork("A/Torn", "", "---\nstatus: a\n---\n", "---\nstatus: b\n---\n")
	w.put("A", block("where: review < today", "show: ownr")+block("wher: <b>")+strings.Repeat(block(), 20))
	got := w.get("/A")
	wantBody(t, got, "1 page is left out", `href="/A/Unclear"`, "1 page has more properties", "has a value for: ownr",
		"The line &#34;wher: &lt;b&gt;&#34; is not understood.", ">3/4/2020</td>", "A page can have 10 of them.", ">In conflict<")
	if tables := strings.Count(got.Body.String(), "<tr><th>Page</th>"); tables != 9 {
		t.Errorf("%d tables are shown, want 9 beside the mistake", tables)
	}
	wantBody(t, w.get("/A/Unclear"), "Review date unclear")
}

func TestPagesAreListedByProperties(t *testing.T) {
	w := newWorld(t, nil)
	for i, cost := range []string{"1,200", "90", "n/a", "300"} {
		w.put(fmt.Sprint("Buy/", i), "---\ncost: "+cost+"\ntags: [t"+fmt.Sprint(i%2)+"]\n---\n")
	}
	const query = v1 + "pages?in=Buy&where=cost>100&sort=cost+desc&show=cost&show=owner&limit=1"
	first := w.get(query)
	wantBody(t, first, `"path":"Buy/0"`, `"properties":{"cost":["1,200"],"owner":[]}`, `"next":"1"`)
	if warnings := fmt.Sprint(first.Header()); !strings.Contains(warnings, "Buy/2") || !strings.Contains(warnings, "owner") {
		t.Errorf("the headers are %s", warnings)
	}
	wantBody(t, w.get(query+"&cursor=1"), `"path":"Buy/3"`, `"next":null`)
	wantBody(t, w.get(v1+"pages?where=cost>100&tag=t1&prefix=Bu"), `{"items":[{"path":"Buy/3"`, `"tags":["t1"]`)
	wantStatus(t, w.get(v1+"pages?where=cost"), 400)
	wantStatus(t, w.get(v1+"pages?in=Buy&cursor=x"), 400)
	if body := w.get(v1 + "pages").Body.String(); strings.Contains(body, "properties") {
		t.Errorf("without a filter: %s", body)
	}
	wantBody(t, w.get(v1+"properties?in=Buy"), `{"name":"tags","pages":4,"values":["t0","t1"]}`)
}

// The zones are 28 hours apart, so the eastern reader's day is always the later one.
const west, east = "erwik_zone=-840", "erwik_zone=840"

func TestOverduePageIsReviewed(t *testing.T) {
	w := newWorld(t, nil)
	dayAt := func(hours int) string { return time.Now().In(time.FixedZone("", hours*3600)).Format(time.DateOnly) }
	due := dayAt(-14)
	w.put("Leave", "---\nreview: "+due+" # yearly\n---\ntext\n")
	for _, zone := range []string{west, east, west} { // from the cache, too
		isOverdue := strings.Contains(w.get("/Leave", "Cookie", zone).Body.String(), "Review overdue")
		if isOverdue != (zone == east) && dayAt(-14) == due {
			t.Errorf("with %s, overdue is %v", zone, isOverdue)
		}
	}
	wantBody(t, w.get("/Leave?review"), `type="date" name="next" value="2`)
	for _, next := range []string{"", "3/4/2999", "2001-01-01"} {
		wantStatus(t, w.form("/Leave", "action", "review", "next", next), 400)
	}
	wantStatus(t, w.form("/Leave", "action", "review", "next", "2999-01-15"), 303)
	wantBody(t, w.get("/Leave.md"), "---\nreview: 2999-01-15 # yearly\n---\ntext\n")
	wantBody(t, w.get("/Leave?history"), "reviewed the page")

	w.put("Manual", "---\nlast_reviewed_on: 2020-01-01\nreview_in: 6 months\n---\n")
	wantBody(t, w.get("/Manual"), "Review overdue", `name="action" value="review"`)
	wantStatus(t, w.form("/Manual", "action", "review"), 303)
	if body := w.get("/Manual").Body.String(); strings.Contains(body, "overdue") || strings.Contains(body, "2020-01-01") {
		t.Errorf("after the review: %s", body)
	}
}

func TestArchivingIsASave(t *testing.T) {
	w := newWorld(t, nil)
	const text = "---\nreview: 2001-01-01\n---\n# Old\n"
	w.put("Old", text)
	wantStatus(t, w.form("/Old", "action", "archive"), 303)
	got := w.get("/Old")
	wantBody(t, got, "This page is archived", `value="unarchive"`, "<article data-archived>")
	if strings.Contains(got.Body.String(), "overdue") {
		t.Error("an archived page is overdue")
	}
	wantStatus(t, w.form("/Old", "action", "unarchive"), 303)
	if got := w.get("/Old.md").Body.String(); got != text {
		t.Errorf("the page reads %q", got)
	}
	w.fork("Torn", "", "A\n", "B\n")
	wantStatus(t, w.form("/Torn", "action", "archive"), 409)
	wantStatus(t, w.form("/Missing", "action", "archive"), 404)
}

func TestErasedValueLeavesTables(t *testing.T) {
	inBothStages(t, func(t *testing.T, w *world, erase func(...string)) {
		w.put("Keys", block())
		w.put("Keys/A", "---\nkey: public\n---\n")
		secret := w.put("Keys/A", "---\nkey: "+leaked+"\n---\n", "current")
		w.wantRows("/Keys", "A|"+leaked)
		erase(secret)
		timing.Until(t, "the catalog forgets", func() bool { return !strings.Contains(w.get("/Keys").Body.String(), leaked) })
		w.wantNoLeak(200, "/Keys", "/Keys?print", v1+"pages?in=Keys", v1+"properties")
	})
}

// TestFilteredListInOnePart: a filtered list can be had whole, so that it is sorted once.
func TestFilteredListInOnePart(t *testing.T) {
	w := newWorld(t, nil)
	w.saveMany("Notes", "Ann", "", 1200)
	w.settle()
	list := decode(t, w.get(v1+"pages?in=Notes&limit=100000"))
	if got := len(list["items"].([]any)); got != 1200 || list["next"] != nil {
		t.Errorf("got %d pages and the cursor %v, want 1200 and none", got, list["next"])
	}
}

// TestTitleAndTagsByTheAPI: they are those of the present text, whether or not the catalog has read it.
func TestTitleAndTagsByTheAPI(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.CatalogDir = t.TempDir() })
	long := strings.Repeat("é", 150)
	for _, c := range []struct{ text, want string }{
		{"# One\n\n#red #Blue\n", "One [red Blue]"},
		{"# Two\n\n#blue\n", "Two [blue]"},
		{"No heading.\n", "Plan []"},
		{"# " + long + "\n", long + " []"},
	} {
		w.put("Team/Plan", c.text, "current")
		for _, when := range []string{"at once", "later"} {
			p := decode(t, w.get(v1+"pages/Team/Plan"))
			if got := fmt.Sprint(p["title"], " ", p["tags"]); got != c.want {
				t.Errorf("%s: got %s, want %s", when, got, c.want)
			}
			w.settle()
		}
	}
}
