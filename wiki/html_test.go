package wiki_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

func wantBody(t testing.TB, answer *httptest.ResponseRecorder, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(answer.Body.String(), want) {
			t.Errorf("no %q in\n%s", want, answer.Body)
		}
	}
}

// textarea returns the text in the editor of a page.
func textarea(t testing.TB, answer *httptest.ResponseRecorder) string {
	t.Helper()
	root, err := html.Parse(strings.NewReader(answer.Body.String()))
	if err != nil {
		t.Fatal(err)
	}
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == "textarea" {
			if n.FirstChild == nil {
				return ""
			}
			return n.FirstChild.Data
		}
	}
	t.Fatalf("no editor in %s", answer.Body)
	return ""
}

// field returns the value of an input of a page.
func field(t testing.TB, answer *httptest.ResponseRecorder, name string) string {
	t.Helper()
	root, err := html.Parse(strings.NewReader(answer.Body.String()))
	if err != nil {
		t.Fatal(err)
	}
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == "input" && attribute(n, "name") == name {
			return attribute(n, "value")
		}
	}
	t.Fatalf("no field %s in %s", name, answer.Body)
	return ""
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func TestStarterPages(t *testing.T) {
	w := newWorld(t, nil)
	wantBody(t, w.get("/"), "Welcome", `href="/Help/Editing"`, `class="wikilink missing"`)
	for _, name := range []string{"Home", "Help/Editing", "Help/Second%20node", "Help/API"} {
		wantStatus(t, w.get("/"+name), 200)
		got := decode(t, w.get(v1+"pages/"+name))
		if got["commit"] != nil || len(got["heads"].([]any)) != 0 || got["text"] == "" {
			t.Errorf("%s: %v, want a text without a commit", name, got)
		}
	}
	if stats := w.store.Stats(); stats.Commits != 0 {
		t.Errorf("%d commits were made by reading", stats.Commits)
	}
	edit := w.get("/Home?edit")
	if base := field(t, edit, "base"); base != "" || !strings.Contains(textarea(t, edit), "# Welcome") {
		t.Errorf("editor of a starter page: base %q", base)
	}
	wantStatus(t, w.form("/", "text", "mine\n", "base", "", "action", "save"), 303)
	wantBody(t, w.get("/"), "<p>mine</p>")
	wantBody(t, w.get("/Home"), "<p>mine</p>")
}

func TestMissingPage(t *testing.T) {
	w := newWorld(t, nil)
	answer := w.get("/No/such%20page")
	wantStatus(t, answer, 404)
	wantBody(t, answer, "no page called “such page” yet", `href="/No/such%20page?edit"`, "Write it", `href="/No"`)
	if answer := w.get("/No/such%20page", "Referer", "http://example.com/Home"); answer.Code != 303 || answer.Header().Get("Location") != "/No/such%20page?edit" {
		t.Errorf("a link to a missing page: %d to %q, want its editor", answer.Code, answer.Header().Get("Location"))
	}
	wantStatus(t, w.get("/No/such%20page", "Referer", "http://example.com/No/such%20page?edit"), 404) // Cancel
	wantStatus(t, w.get("/Nothing.md"), 404)
	w.put("No/one", "x\n")
	w.put("Absent", "x\n")
	w.awaitBody("/No", "1 page", `<li><a href="/No/one">one</a></li>`)
	wantStatus(t, w.get("/No"), 200)
	if _, list, _ := strings.Cut(w.get("/No").Body.String(), "<main"); strings.Contains(list, "Absent") {
		t.Error("the folder lists a page that is not in it")
	}
}

func TestExactNameWinsOverRawText(t *testing.T) {
	w := newWorld(t, nil)
	w.put("a", "text of a\n")
	wantBody(t, w.get("/a.md"), "text of a\n")
	w.put("a.md", "text of a.md\n")
	wantBody(t, w.get("/a.md"), "<p>text of a.md</p>")
	wantBody(t, w.get("/a.md.md"), "text of a.md\n")
}

func TestOddNames(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"jc.json", "%", "[[", "~", "!", "%2E", "a b", "What?", "C#", "a\\b", "日本語/ページ", "\"quoted\"", "<b>", "a&b=c", "a+b", "ß", "'", "a;b", "👩\u200d💻", "a:b"} {
		path := (&url.URL{Path: "/" + name}).EscapedPath()
		answer := w.do("PUT", v1+"pages"+path, `{"text":"text of it\n"}`, "Content-Type", "application/json")
		wantStatus(t, answer, 201)
		if got := decode(t, answer)["path"]; got != name {
			t.Errorf("saved as %q, want %q", got, name)
		}
		for range 2 { // the second time from the cache
			answer = w.get(path)
			wantStatus(t, answer, 200)
			wantBody(t, answer, "<p>text of it</p>")
		}
		wantStatus(t, w.get(path+"?history"), 200)
		wantStatus(t, w.get(path+"?edit"), 200)
		if got := w.get(path + ".md").Body.String(); got != "text of it\n" {
			t.Errorf("raw text of %q: %q", name, got)
		}
		root, err := html.Parse(strings.NewReader(w.get("/-/recent").Body.String()))
		if err != nil {
			t.Fatal(err)
		}
		linked := false
		for n := range root.Descendants() {
			if n.Data == "a" && n.FirstChild != nil && n.FirstChild.Data == name[strings.LastIndex(name, "/")+1:] {
				u, err := url.Parse(attribute(n, "href"))
				linked = err == nil && u.Path == "/"+name
			}
		}
		if !linked {
			t.Errorf("recent changes have no good link to %q", name)
		}
	}
}

func TestRefusedNames(t *testing.T) {
	w := newWorld(t, nil)
	for _, path := range []string{"/..", "/a/../b", "/../../x", "/.git/config", "/a//b", "//example.org", "/a%00b", "/a%0Ab", "/%2e%2e/x", "/%20a",
		"/x.git", "/system", "/system/x", "/%ff", "/" + strings.Repeat("x", 201), "/a%2F%2Fb", "/..%2f..%2fx", "/-%2F..%2Fx%00"} {
		for _, method := range []string{"GET", "POST"} {
			answer := w.do(method, path, "text=x&action=save", "Content-Type", "application/x-www-form-urlencoded")
			if answer.Code != 400 && !(strings.HasPrefix(path, "/-") && answer.Code == 404) {
				t.Errorf("%s %s: status %d, want 400", method, path, answer.Code)
			}
		}
		answer := w.do("PUT", v1+"pages"+path, `{"text":"x"}`, "Content-Type", "application/json")
		if answer.Code != 400 {
			t.Errorf("PUT %s: status %d, want 400", path, answer.Code)
		} else if got := decode(t, answer); got["code"] != "bad_name" || got["next"] == "" {
			t.Errorf("PUT %s: %v", path, got)
		}
	}
	if stats := w.store.Stats(); stats.Commits != 0 {
		t.Errorf("%d commits were made", stats.Commits)
	}
	// Encoded twice it is another, harmless name.
	wantStatus(t, w.do("PUT", v1+"pages/%252e%252e", `{"text":"x"}`, "Content-Type", "application/json"), 201)
	wantStatus(t, w.get("/robots.txt"), 200)
}

func TestOneAddress(t *testing.T) {
	w := newWorld(t, nil)
	w.put("docs/Install", "x\n")
	for from, to := range map[string]string{
		"/docs/Install/": "/docs/Install", "/docs/Install/?edit": "/docs/Install?edit",
		"/Cafe%CC%81": "/Caf%C3%A9",
	} {
		answer := w.get(from)
		if answer.Code != 308 || answer.Header().Get("Location") != to {
			t.Errorf("%s: %d to %q, want 308 to %q", from, answer.Code, answer.Header().Get("Location"), to)
		}
	}
	wantStatus(t, w.get("/docs%2FInstall"), 200)
	// Both spellings of a name are one page.
	w.put("Cafe%CC%81", "one\n")
	wantBody(t, w.get("/Caf%C3%A9"), "<p>one</p>")
}

func TestFormSaves(t *testing.T) {
	w := newWorld(t, nil)
	answer := w.form("/Page", "text", "one\r\ntwo\r\n", "summary", "s", "author", "Ann", "base", "", "action", "save")
	wantStatus(t, answer, 303)
	target := answer.Header().Get("Location")
	if !strings.HasPrefix(target, "/Page?saved=") {
		t.Errorf("sent to %q", target)
	}
	wantBody(t, w.get(target), "Saved.", "one\ntwo")
	page := decode(t, w.get(v1+"pages/Page"))
	if page["text"] != "one\ntwo\n" || page["author"] != "Ann" {
		t.Errorf("page %v, want newlines without carriage returns", page)
	}
	edit := w.get("/Page?edit")
	if got := textarea(t, edit); got != "one\ntwo\n" {
		t.Errorf("editor holds %q", got)
	}
	if got := field(t, edit, "base"); got != page["commit"] {
		t.Errorf("base %q, want %q", got, page["commit"])
	}
	preview := w.form("/Page", "text", "\n\n*new*\n", "base", field(t, edit, "base"), "action", "preview", "author", "Bob", "summary", "why")
	wantStatus(t, preview, 200)
	wantBody(t, preview, "<em>new</em>", `value="Bob"`, `value="why"`)
	if got := textarea(t, preview); got != "\n\n*new*\n" {
		t.Errorf("preview keeps %q", got)
	}
	if stats := w.store.Stats(); stats.Commits != 1 {
		t.Errorf("%d commits, want 1", stats.Commits)
	}
	wantStatus(t, w.form("/Page", "action", "move", "to", "New", "base", field(t, edit, "base")), 303)
	if moved := w.get("/Page"); moved.Code != 307 || moved.Header().Get("Location") != "/New?from=Page" {
		t.Errorf("old address: %d to %s", moved.Code, moved.Header().Get("Location"))
	}
	wantBody(t, w.get("/New?from=Page"), "moved from Page")
	edit = w.get("/New?edit")
	wantStatus(t, w.form("/New", "action", "delete", "base", field(t, edit, "base")), 303)
	wantStatus(t, w.get("/New"), 404)
	wantBody(t, w.get("/New"), "deleted this page", "Restore")
	wantBody(t, w.get("/New?history"), "Deleted", "moved from Page")
}

func TestFormRevert(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Page", "one\n")
	second := w.put("Page", "two\n", first)
	w.put("Page", "three\n", second)
	diff := w.get("/Page?diff=" + first + "..")
	wantBody(t, diff, `<span class="sign" role="cell">−</span>`, `<span class="sign" role="cell">&#43;</span>`, "Restore ")
	wantBody(t, w.get("/Page?diff=&from="+first+"&to="+second), "Restore ")
	wantBody(t, diff, `name="rev" value="`+first+`"`)
	wantStatus(t, w.form("/Page", "action", "revert", "rev", first, "base", field(t, diff, "base")), 303)
	if got := w.get("/Page.md").Body.String(); got != "one\n" {
		t.Errorf("after revert %q", got)
	}
	wantBody(t, w.get("/Page?rev="+second), "<p>two</p>", "an old version", "/Page?edit&amp;rev="+second)
	wantBody(t, w.get("/Page?edit&rev="+second), "\ntwo\n</textarea>", "If you save it")
	wantStatus(t, w.get("/Page?edit&rev=x"), 400)
	wantStatus(t, w.get("/Page?rev="+strings.Repeat("1", 40)), 404)
	wantStatus(t, w.get("/Page?rev=x"), 400)
	wantStatus(t, w.get("/Page?diff=x"), 400)
}

// TestLinksOfOtherWikis: GitHub's wikis have hyphens in the names of files, and Obsidian can write relative links.
func TestLinksOfOtherWikis(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Talk-to-us", "x\n")
	w.put("a/Note", "[[Talk to us]] [[../b/Other]] [[./Note two|two]]\n")
	w.put("b/Other", "x\n")
	w.put("a/Note%20two", "x\n")
	wantBody(t, w.get("/a/Note"), `<a href="/Talk-to-us" class="wikilink">`, `<a href="/b/Other" class="wikilink">`, `<a href="/a/Note%20two" class="wikilink">two`)
	w.awaitBody("/Talk-to-us", "Linked from")
}

// TestRestoreAfterRename: a version from under the old name returns at the new one.
func TestRestoreAfterRename(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Old", "one\n")
	w.put("Old", "two\n", first)
	w.put("Taken", "x\n")
	w.put("Home2", "[[Old]]\n")
	move := w.get("/Old?move")
	taken := w.form("/Old", "action", "move", "to", "Taken", "base", field(t, move, "base"))
	wantStatus(t, taken, 409)
	wantBody(t, taken, "“Taken” already", `name="to" value="Taken"`)
	wantStatus(t, w.form("/Old", "action", "move", "to", "New", "keep_links", "1", "base", field(t, move, "base")), 303)
	diff := w.get("/Old?diff=" + first + "..")
	wantStatus(t, w.form("/Old", "action", "revert", "rev", first, "base", field(t, diff, "base")), 303)
	if got := w.get("/New.md").Body.String(); got != "one\n" {
		t.Errorf("the page has %q", got)
	}
	wantStatus(t, w.get("/Old"), 307)
	w.awaitBody("/New", "Linked from", "Home2")
}

func TestTextIsKeptOnEveryError(t *testing.T) {
	const text = "my <text> & more\nsecond line\n"
	big := strings.Repeat("€", 1<<20)
	tests := []struct {
		name   string
		change func(*settings)
		form   func(w *world) *httptest.ResponseRecorder
		status int
		want   string
	}{
		{"conflict", nil, func(w *world) *httptest.ResponseRecorder {
			base := w.put("Page", "one\n")
			w.put("Page", "theirs\n", base)
			return w.form("/Page", "text", text, "base", base, "action", "save")
		}, 409, "<<<<<<< yours\n" + text + "=======\ntheirs\n>>>>>>> current\n"},
		{"unknown base", nil, func(w *world) *httptest.ResponseRecorder {
			w.put("Page", "one\n")
			return w.form("/Page", "text", text, "base", strings.Repeat("1", 40), "action", "save")
		}, 409, "<<<<<<< yours\n" + text + "=======\none\n>>>>>>> current\n"},
		{"bad author", nil, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "author", "<a@b>", "action", "save")
		}, 400, text},
		{"bad base", nil, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "base", "x", "action", "save")
		}, 400, text},
		{"bad name", nil, func(w *world) *httptest.ResponseRecorder {
			return w.form("/a/.b", "text", text, "action", "save")
		}, 400, text},
		{"bad action", nil, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "action", "x")
		}, 400, text},
		{"no token", func(c *settings) { c.EditToken = "secret" }, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "action", "save")
		}, 403, text},
		{"wrong token", func(c *settings) { c.EditToken = "secret" }, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "action", "save", "token", "guess")
		}, 403, text},
		{"disk full", func(c *settings) { c.Store = failing{c.Store, storage.ErrDiskFull} }, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "action", "save")
		}, 507, text},
		{"store failed", func(c *settings) { c.Store = failing{c.Store, storage.ErrPoisoned} }, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", text, "action", "save")
		}, 503, text},
		{"too large", nil, func(w *world) *httptest.ResponseRecorder {
			return w.form("/Page", "text", big[:3*700_000], "action", "save")
		}, 413, big[:3*700_000]},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld(t, tt.change)
			answer := tt.form(w)
			wantStatus(t, answer, tt.status)
			if got := textarea(t, answer); got != tt.want {
				t.Errorf("the editor holds %d bytes, %.60q, want %d, %.60q", len(got), got, len(tt.want), tt.want)
			}
			if !strings.Contains(answer.Body.String(), `role="alert"`) {
				t.Error("nothing says what failed")
			}
		})
	}
}

// TestRefusedNameStaysInForm: the editor never offers to save a page of another name.
func TestRefusedNameStaysInForm(t *testing.T) {
	w := newWorld(t, nil)
	answer := w.form("/a/.b%20c", "text", "x", "action", "save")
	wantStatus(t, answer, 400)
	wantBody(t, answer, `<form method="post" action="/a/.b%20c"`, "a/.b c")
	if strings.Contains(answer.Body.String(), "unnamed") {
		t.Error("the editor names a page that the reader has not named")
	}
}

func TestConflictFormCanBeSavedAgain(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", "one\n")
	w.put("Page", "theirs\n", base)
	answer := w.form("/Page", "text", "mine\n", "base", base, "action", "save", "author", "Bob", "summary", "why")
	wantStatus(t, answer, 409)
	wantBody(t, answer, "theirs", "&lt;&lt;&lt;&lt;&lt;&lt;&lt; yours", `value="Bob"`, `value="why"`, "Ann changed the same lines")
	wantStatus(t, w.form("/Page", "text", "both\n", "base", field(t, answer, "base"), "action", "save"), 303)
	wantBody(t, w.get("/Page"), "<p>both</p>")
}

func TestFormMerges(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", five)
	w.put("Page", "one\n2\n3\n4\n5\n", base)
	answer := w.form("/Page", "text", "1\n2\n3\n4\nfive\n", "base", base, "action", "save")
	wantStatus(t, answer, 303)
	wantBody(t, w.get(answer.Header().Get("Location")), "Saved and merged with Ann&#39;s edit.", "one", "five")
}

func TestRedLinkTurnsBlue(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Page", "[[Other]] [[docs/Third]]\n")
	for range 2 {
		wantBody(t, w.get("/Page"), `<a href="/Other" class="wikilink missing">`)
	}
	etag := w.get("/Page").Header().Get("ETag")
	w.put("Other", "x\n")
	for range 2 {
		wantBody(t, w.get("/Page"), `<a href="/Other" class="wikilink">`, `<a href="/docs/Third" class="wikilink missing">`)
	}
	if answer := w.get("/Page", "If-None-Match", etag); answer.Code != 200 {
		t.Errorf("status %d for a page whose link has turned blue, want 200", answer.Code)
	}
	wantStatus(t, w.do("DELETE", v1+"pages/Other?base=current", ""), 200)
	wantBody(t, w.get("/Page"), `<a href="/Other" class="wikilink missing">`)
}

// TestRenderedTwiceAtOnce: two readers render a page at the same time; the one
// that is kept last still hears of its links.
func TestRenderedTwiceAtOnce(t *testing.T) {
	for range testsize.Pick(t, 3, 20) {
		w := newWorld(t, nil)
		w.put("Page", "[[Other]]\n")
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() { w.get("/Page") })
		}
		wg.Wait()
		w.put("Other", "x\n")
		wantBody(t, w.get("/Page"), `<a href="/Other" class="wikilink">`)
	}
}

func TestHotPageFollowsEveryChange(t *testing.T) {
	w := newWorld(t, nil)
	base := ""
	for i := range 20 {
		text := fmt.Sprintf("text %d\n", i)
		if base == "" {
			base = w.put("Page", text)
		} else {
			base = w.put("Page", text, base)
		}
		for range 2 {
			wantBody(t, w.get("/Page"), "<p>"+strings.TrimSpace(text)+"</p>")
		}
	}
	heads := w.fork("Page", base, "A\n", "B\n")
	wantBody(t, w.get("/Page"), "changed this page differently")
	w.resolve("Page", "C\n", heads)
	wantBody(t, w.get("/Page"), "<p>C</p>")
	w.awaitBody("/Page", "Recent changes</a></li>\n<li><a href=\"/-/files/\"", `<a href="/Page" aria-current`) // no conflict in the menu any more
	answer := w.get("/Page")
	if again := w.get("/Page", "If-None-Match", answer.Header().Get("ETag")); again.Code != 304 {
		t.Errorf("If-None-Match: status %d, want 304", again.Code)
	}
	if head := w.do("HEAD", "/Page", ""); head.Code != 200 || head.Body.Len() != 0 || head.Header().Get("Content-Length") != fmt.Sprint(answer.Body.Len()) {
		t.Errorf("HEAD: %d, %d bytes, Content-Length %s", head.Code, head.Body.Len(), head.Header().Get("Content-Length"))
	}
}

// wide is a mesh that has spread everything to two of three nodes.
type wide struct{ server.Alone }

func (wide) Spread(storage.Hash) api.Spread { return api.Spread{Have: 2, Of: 3} }

func TestSpreadIsShown(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Mesh = wide{} })
	answer := w.form("/Page", "text", "x\n", "action", "save")
	wantBody(t, w.get(answer.Header().Get("Location")), "<span data-spread-note> It is on 2 of 3 nodes so far.</span>", `<span data-spread="partial">on 2 of 3 nodes</span>`)
	wantBody(t, w.get("/Page"), `<span data-spread="partial">on 2 of 3 nodes</span>`)
	if nodes := decode(t, w.get(v1+"pages/Page"))["nodes"].(fields); nodes["have"] != 2.0 || nodes["of"] != 3.0 {
		t.Errorf("nodes %v", nodes)
	}
}

func TestContents(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Page", "# T\n\n## One\n\n## Two\n\n### Three\n\n## Four\n")
	wantBody(t, w.get("/Page"), `<details class="contents">`, `<a href="#three">Three</a>`)
}

// triangle is a mesh of three nodes, one link of which is slow.
type triangle struct{ server.Alone }

func (triangle) Spread(storage.Hash) api.Spread {
	return api.Spread{Have: 3, Of: 3, Took: 38}
}

func (triangle) Neighbors() []api.Neighbor {
	return []api.Neighbor{{ID: "2", Name: "e2", State: "up", RTT: 1.5, Behind: 12}, {ID: "3", Name: "e3", State: "slow", RTT: 4000}}
}

func (triangle) Links() []api.Link {
	return []api.Link{
		{From: "e1", To: "e2", State: "up", Cost: 1.2}, {From: "e2", To: "e1", State: "up", Cost: 1.5},
		{From: "e1", To: "e3", State: "up", Cost: 9000}, {From: "e2", To: "e3", State: "half", Cost: 2},
	}
}

func (triangle) Nodes() []api.Node {
	return []api.Node{
		{ID: "1", Name: "e1", State: "self", FileState: api.FilesAll},
		{ID: "2", Name: "e2", State: "alive", Address: "<host>:1", FileState: api.FilesAll},
		{ID: "3", Name: "e3", State: "alive", Via: "e2", MergeRules: 2, FileState: api.FilesAll},
	}
}

func (triangle) Stories(_ context.Context, hashes []storage.Hash) []api.Story {
	story := api.Story{
		Hops: []api.Hop{
			{Node: "e1", At: testTime},
			{Node: "e2", HeardFrom: "e1", PulledFrom: "e1", At: testTime.Add(38 * time.Millisecond)},
		},
		Discarded: map[string]int{"e1": 2},
		Notices: []api.CommitNotice{
			{From: "e1", To: "e2", Exclude: []string{"e1", "<e2>"}},
			{From: "e3", To: "e1", Exclude: []string{"e1", "e3"}, Discarded: true},
		},
	}
	return slices.Repeat([]api.Story{story}, len(hashes))
}

func TestMeshPage(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Mesh = triangle{} })
	w.put("Page", "x\n")
	wantBody(t, w.get("/-/nodes"), "e2 is catching up", `<circle`, `class="edge slow"`, "e1 to e3: slow, 9.0 s", "&lt;host&gt;:1",
		"Still needs 12 edits", "1.5 ms", "In sync, through e2", "4.0 s",
		"<strong>e2</strong> got it from e1, after a notice from e1, 38 ms", "notices that came late: 2 of e1", `data-live="change`, "e3 runs another version of erwik")
	wantBody(t, w.get("/-/nodes"), "Notice from e1 to e2. Exclusion list: e1, &lt;e2&gt;", "Late notice from e3 to e1, discarded. Exclusion list: e1, e3")
	wantBody(t, w.get("/Page"), `<span data-spread="whole">on all 3 nodes</span>`, "1 node catching up")
	if nodes := decode(t, w.get(v1+"pages/Page"))["nodes"].(fields); nodes["ms"] != 38.0 {
		t.Errorf("nodes %v", nodes)
	}
	wantBody(t, newWorld(t, nil).get("/-/nodes"), "runs on one machine", "No page was saved yet.")
	wantBody(t, w.get("/-/recent"), `data-live="change"`)
}

// abandoned is a mesh whose other node is dead.
type abandoned struct{ triangle }

func (abandoned) Links() []api.Link { return nil }

func (abandoned) Nodes() []api.Node {
	return []api.Node{{ID: "1", Name: "e1", State: "self"}, {ID: "2", Name: "e2", State: "dead"}}
}

func TestMeshPageLinksADeadNodeToTheManual(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Mesh = abandoned{} })
	wantBody(t, w.get("/-/nodes"), "This node is on its own", `href="/-/help/troubleshooting#a-node-is-gone"`)
}
