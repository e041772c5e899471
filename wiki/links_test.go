package wiki_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestShortLinksPreferTheNearestFolder(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Alpha/Setup", "Zeta/Setup", "Zeta/Old/Deep/Setup", "Zetas/Setup"} {
		w.write(name, "text of "+name)
	}
	for _, name := range []string{"Alpha/arch.png", "Zeta/img/arch.png"} {
		wantStatus(t, w.do("PUT", "/-/files/"+name, name), 201)
	}
	for _, c := range []struct{ from, link, want string }{
		{"Zeta/Design", "[[Setup]]", `href="/Zeta/Setup" class="wikilink"`},
		{"Zeta/New/Design", "![[setup]]", "text of Zeta/Setup"},
		{"Zeta/Old/Design", "[[Setup]]", `href="/Zeta/Old/Deep/Setup" class="wikilink"`},
		{"Zeta/Plan", "![[arch.png]]", `src="/-/files/Zeta/img/arch.png`},
		{"Elsewhere", "[[Setup]]", `href="/Alpha/Setup" class="wikilink" title="Ambiguous link: it could also mean Zeta/Setup"`},
	} {
		w.write(c.from, c.link)
		w.awaitBody("/"+c.from, c.want)
	}
	if strings.Contains(w.get("/Zeta/Design").Body.String(), "Ambiguous") {
		t.Error("a link to the page beside it is marked as ambiguous")
	}
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Zeta/Design", "to": "Alpha/Design"}), 201)
	if got := w.text("Alpha/Design"); got != "[[Zeta/Setup]]" {
		t.Errorf("after a move to the other folder: %q", got)
	}
}

// TestLinksOfOtherDialects: each link resolves once its target appears, is a backlink, and follows a rename.
func TestLinksOfOtherDialects(t *testing.T) {
	for _, c := range []struct{ link, target, text, renamed string }{
		{"[g](guide/)", "guide/index", "x", "[g](Moved)"},
		{"[[guide]]", "docs/guide/README", "x", "[[Moved]]"},
		{"[[how we work|House Rules]]", "House-Rules", "x", "[[how we work|Moved]]"},
		{"[[Boats/Gull]]", "pages/Boats___Gull", "x", "[[Moved]]"},
		{"[[Port]]", "pages/Harbour", "alias:: Port\n\n- x", "[[Port]]"},
		{"> <p>a\n> <A title='href=x' HREF='Plan.md#b'>c</A></p>", "Plan", "x", "> <p>a\n> <A title='href=x' HREF='Moved.md#b'>c</A></p>"},
	} {
		w := newWorld(t, nil)
		w.write("Start", c.link)
		w.awaitBody(v1+"wanted", `"Start"`)
		w.write(c.target, c.text)
		w.awaitBody(v1+"backlinks/"+c.target, `"Start"`)
		if _, article, _ := strings.Cut(w.get("/Start").Body.String(), "<article"); !strings.Contains(article, `href="/`+c.target) {
			t.Errorf("%s does not link to %s: %.600s", c.link, c.target, article)
		}
		wantStatus(t, w.json("POST", v1+"move", fields{"from": c.target, "to": "Moved"}), 201)
		if got := w.text("Start"); got != c.renamed {
			t.Errorf("%s after the rename: %q, want %q", c.link, got, c.renamed)
		}
	}
}

// TestMoveKeepsWordsOfLinks: a move into a folder puts no path into the sentences that link to the page.
func TestMoveKeepsWordsOfLinks(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Docker", "x")
	w.write("Note", "See [[docker]], [[Docker|this]], [[that|Docker]].\n\n![[Docker]]\n\n| [[Docker]] |\n|-|")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Docker", "to": "Ops/Docker"}), 201)
	want := "See [[Ops/Docker|docker]], [[Ops/Docker|this]], [[that|Ops/Docker]].\n\n![[Ops/Docker]]\n\n| [[Ops/Docker\\|Docker]] |\n|-|"
	if got := w.text("Note"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRenameKeepsHTMLPictures(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Ann's/plan.png", "Archive/plan.png"} {
		wantStatus(t, w.do("PUT", "/-/files/"+name, name), 201)
	}
	w.write("Ann's/Shed", "a <img width=9 src='plan.png'> `<img src=plan.png>`")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Ann's/Shed", "to": "Archive/Shed"}), 201)
	if got, want := w.text("Archive/Shed"), "a <img width=9 src='../Ann%27s/plan.png'> `<img src=plan.png>`"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFolderShowsItsIndex(t *testing.T) {
	w := newWorld(t, nil)
	w.write("guide/index", "Welcome")
	w.awaitBody(v1+"tree", "guide")
	if response := w.get("/guide"); response.Code != 307 || response.Header().Get("Location") != "/guide/index" {
		t.Errorf("status %d to %q", response.Code, response.Header().Get("Location"))
	}
}

// TestFolderExistsWithItsFirstPage: the catalog, which knows the folders, follows a save only a moment later.
func TestFolderExistsWithItsFirstPage(t *testing.T) {
	w := newWorld(t, nil)
	text := strings.Repeat("A [[link]] takes the catalog a while.\n\n", 500)
	for i := range 20 {
		folder := fmt.Sprint("Folder", i)
		w.put(folder+"/Pump", text)
		if response := w.get("/" + folder); response.Code != 200 {
			t.Fatalf("%s has status %d", folder, response.Code)
		}
	}
}
