package wiki_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// write saves a page on top of the current one.
func (w *world) write(path, text string) {
	w.t.Helper()
	body := fields{"text": text, "author": "Ann", "base": []string{"current"}}
	if a := w.json("PUT", v1+"pages/"+(&url.URL{Path: path}).EscapedPath(), body); a.Code >= 300 {
		w.t.Fatalf("save %s: %d %s", path, a.Code, a.Body)
	}
}

// text returns the current text of a page.
func (w *world) text(path string) string {
	w.t.Helper()
	a := w.get("/" + (&url.URL{Path: path}).EscapedPath() + ".md")
	if a.Code != 200 {
		w.t.Fatalf("read %s: %d %s", path, a.Code, a.Body)
	}
	return a.Body.String()
}

// values returns one field of all items of a list.
func (w *world) values(target, field string) (all []string) {
	w.t.Helper()
	var list struct{ Items []map[string]any }
	if err := json.Unmarshal(w.get(v1+target).Body.Bytes(), &list); err != nil {
		w.t.Fatal(err)
	}
	for _, item := range list.Items {
		text, _ := item[field].(string)
		all = append(all, text)
	}
	return all
}

// TestLinksLead: a link means the exact name, then other capitals, then the end of a
// name in the fewest folders, then an alias.
func TestLinksLead(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Plan", "a/b/Tyres", "c/Tyres", "Docs/Setup", "Docs/Old/Setup", "docs/plan", "x/b[1]"} {
		w.write(name, name)
	}
	w.write("Velo", "---\naliases: [Bike, Two wheels]\n---\nA page.")
	for _, c := range []struct{ from, link, want string }{
		{"X", "[[Plan]]", `"/Plan" class="wikilink"`},
		{"X", "[[plan]]", `"/Plan" class="wikilink"`},
		{"X", "[[Docs/Plan]]", `"/docs/plan" class="wikilink"`},
		{"X", "[[tyres]]", `"/c/Tyres" class="wikilink"`},
		{"X", "[[b/Tyres]]", `"/a/b/Tyres" class="wikilink"`},
		{"X", "[[Old/Setup#Steps]]", `"/Docs/Old/Setup#steps" class="wikilink"`},
		{"X", "[[two wheels]]", `"/Velo" class="wikilink"`},
		{"X", "[[Setup.md]]", `"/Docs/Setup" class="wikilink"`},
		{"X", "[[Elsewhere/Plan]]", `"/Elsewhere/Plan" class="wikilink missing"`},
		{"X", "[[Nothing]]", `"/Nothing" class="wikilink missing"`},
		{"X", "[[b%5B1%5D]]", `"/x/b%5B1%5D" class="wikilink"`},
		{"Docs/Y", "[s](Setup.md)", `"/Docs/Setup"`},
		{"Docs/Y", "[s](Docs/Old/Setup.md)", `"/Docs/Old/Setup"`},
		{"Docs/Y", "[s](../Plan)", `"/Plan"`},
		{"Docs/Y", "[s](Later.md)", `"/Docs/Later" class="missing"`},
	} {
		w.write(c.from, c.link)
		w.awaitBody("/"+c.from, "href="+c.want)
	}
	if got := w.values("suggest?q=b%5B1", "link"); !slices.Equal(got, []string{"x/b%5B1%5D"}) {
		t.Errorf("suggested links: %q", got)
	}
}

func TestLinkTurnsWithPages(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Start", "[[tar]]")
	w.awaitBody("/Start", `href="/tar" class="wikilink missing"`)
	w.write("linux/x/tar", "deep")
	w.awaitBody("/Start", `href="/linux/x/tar" class="wikilink"`)
	w.write("common/tar", "less deep")
	w.awaitBody("/Start.md", "[[linux/x/tar|tar]]")
	w.write("Start", "[[tar]]")
	w.awaitBody("/Start", `href="/common/tar" class="wikilink"`)
	if a := w.do("DELETE", v1+"pages/common/tar"+"?base=current", ""); a.Code != 200 {
		t.Fatal(a.Code, a.Body)
	}
	w.awaitBody("/Start", `href="/linux/x/tar" class="wikilink"`)
}

func TestBrowse(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Shop/Tools", "See [[Pump]] and [[Missing one]]. #shop")
	w.write("Shop/Big/Pump", "A *strong* [[Tools|tool]] for tyres, not #1.")
	w.write("shop", "---\ntags: Shop, bike\n---\n[[Missing one]]")
	w.write("Alone", "`#code` and [[Alone]]")
	w.awaitBody(v1+"suggest?q=alone", "Alone")
	wantBody(t, w.get(v1+"wanted"), `{"path":"Missing one","from":["Shop/Tools","shop"]}`)
	for _, c := range []struct {
		target, field string
		want          []string
	}{
		{"backlinks/Shop/Tools", "context", []string{"A strong tool for tyres, not #1."}},
		{"backlinks/Shop/Big/Pump", "path", []string{"Shop/Tools"}},
		{"backlinks/Alone", "path", nil},
		{"tree", "path", []string{"Alone", "Help", "Home", "shop", "Shop"}},
		{"tree?limit=1&cursor=shop", "path", []string{"Shop"}},
		{"tree?path=Shop", "path", []string{"Shop/Big", "Shop/Tools"}},
		{"tags", "tag", []string{"bike", "shop"}},
		{"pages?tag=SHOP", "path", []string{"Shop/Tools", "shop"}},
		{"suggest?q=to", "path", []string{"Shop/Tools"}},
		{"suggest?q=big+pu", "path", []string{"Shop/Big/Pump"}},
	} {
		got := w.values(c.target, c.field)
		if c.target == "tags" {
			for i := range got {
				got[i] = strings.ToLower(got[i])
			}
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %q, not %q", c.target, got, c.want)
		}
	}
	if orphans := w.values("orphans", "path"); !slices.Contains(orphans, "Alone") || slices.Contains(orphans, "Shop/Tools") {
		t.Errorf("orphans: %q", orphans)
	}
}

// TestMoveUpdatesLinks: each way to write a link leads to the new name afterwards, and
// keeps its style. The move comes right after the save of the link.
func TestMoveUpdatesLinks(t *testing.T) {
	w := newWorld(t, nil)
	for _, c := range []struct{ from, text, to, want string }{
		{"P", "[[Old#Part|words]] and [[ old ]]", "New", "[[New#Part|words]] and [[New]]"},
		{"P", "![[Old]] in `[[Old]]`", "Sub/New", "![[Sub/New]] in `[[Old]]`"},
		{"P", "| a |\n|--|\n| [[Old\\|x]] |", "New", "| a |\n|--|\n| [[New\\|x]] |"},
		{"A/P", "[x](../Old.md#part 'T') [y](/Old)", "B/New one", "[x](../B/New%20one.md#part 'T') [y](/B/New%20one)"},
		{"A/P", "[x][r] [y][r]\n\n[r]: <../Old>", "A/New (1)", "[x][r] [y][r]\n\n[r]: <New (1)>"},
		{"P", "[a](Old) [b](<Old>)", "Notes: 50%", "[a](./Notes:%2050%25) [b](<./Notes: 50%25>)"},
		{"P", "---\nrelated: '[[Old]]'\ntags: x\n---\n[[Old]]", "Ann's", "---\nrelated: '[[Old]]'\ntags: x\n---\n[[Ann's]]"},
		{"P", "[[Old#Part]] ![[Old]]", "What [a|b]", "[[What %5Ba%7Cb%5D#Part]] ![[What %5Ba%7Cb%5D]]"},
		{"P", "[web](https://old.example/Old) [[Other]]", "New", "[web](https://old.example/Old) [[Other]]"},
	} {
		w.write("Old", "old")
		w.write(c.from, c.text)
		dry := w.json("POST", v1+"move", fields{"from": "Old", "to": c.to, "dry_run": true})
		if dry.Code != 200 || strings.Contains(dry.Body.String(), `"updated":[]`) != (c.text == c.want) {
			t.Errorf("dry run of %q: %d %s", c.text, dry.Code, dry.Body)
		}
		if a := w.json("POST", v1+"move", fields{"from": "Old", "to": c.to, "author": "Ann"}); a.Code != 201 {
			t.Fatal(a.Code, a.Body)
		}
		if got := w.text(c.from); got != c.want {
			t.Errorf("%q: got %q, not %q", c.text, got, c.want)
		}
		if a := w.get("/Old"); a.Code != 307 {
			t.Errorf("the old address answers %d", a.Code)
		}
		w.do("DELETE", v1+"pages/"+(&url.URL{Path: c.to}).EscapedPath()+"?base=current", "")
		w.do("DELETE", v1+"pages/"+c.from+"?base=current", "")
	}
}

// TestMoveKeepsOtherLinks: a page that moves to a name takes over no link that meant another
// page.
func TestMoveKeepsOtherLinks(t *testing.T) {
	for _, c := range []struct{ page, from, text, to, want string }{
		{"a/Name", "P", "[[Name#Part|words]] [[a/Name]]", "Name", "[[a/Name#Part|words]] [[a/Name]]"},
		{"Plan", "P", "[[plan]]", "plan", "[[Plan]]"},
		{"a/b/Name", "P", "[[name]] [x](Name)", "c/Name", "[[a/b/Name]] [x](a/b/Name)"},
		{"Velo", "P", "[[Bike]]", "x/Bike", "[[Velo]]"},
		{"Setup", "Docs/P", "[x](Setup.md#part)", "Docs/Setup", "[x](../Setup.md#part)"},
		{"a/Name", "Mover", "[[Name]]", "Name", "[[a/Name]]"},
		{"Name", "P", "[[Name]] [[c/Name]]", "c/Name", "[[Name]] [[c/Name]]"},
	} {
		w := newWorld(t, nil)
		w.write("Mover", "a page that moves")
		w.write(c.page, "---\naliases: Bike\n---\n")
		w.write(c.from, c.text)
		wantStatus(t, w.json("POST", v1+"move", fields{"from": "Mover", "to": c.to}), 201)
		if c.from == "Mover" {
			c.from = c.to
		}
		if got := w.text(c.from); got != c.want {
			t.Errorf("%q reads %q after a page has moved to %s, not %q", c.text, got, c.to, c.want)
		}
	}
}

func TestMoveFolder(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Guides", "[[Guides/Install]] [i](Guides/Install.md) [[Install]]")
	w.write("Guides/Install", "[next](Sub/Next.md) [home](../Home) ![p](p.png) ![[p.png]] ![[Guides/p.png#x]]")
	w.write("Guides/Sub/Next", "---\nup: \"[[Guides/Install]]\"\n---\n[back](../Install.md) [later](Later.md) ![[missing.svg]]")
	if a := w.do("PUT", "/-/files/Guides/p.png", "\x89PNG"); a.Code != 201 {
		t.Fatal(a.Code, a.Body)
	}
	if a := w.json("POST", v1+"move", fields{"from": "Guides/", "to": "Docs/Howto"}); a.Code != 201 {
		t.Fatal(a.Code, a.Body)
	}
	for name, want := range map[string]string{
		"Docs/Howto":          "[[Docs/Howto/Install]] [i](Howto/Install.md) [[Install]]",
		"Docs/Howto/Install":  "[next](Sub/Next.md) [home](../../Home) ![p](p.png) ![[p.png]] ![[Docs/Howto/p.png#x]]",
		"Docs/Howto/Sub/Next": "---\nup: \"[[Docs/Howto/Install]]\"\n---\n[back](../Install.md) [later](Later.md) ![[missing.svg]]",
	} {
		if got := w.text(name); got != want {
			t.Errorf("%s reads %q, not %q", name, got, want)
		}
	}
	if wanted := w.get(v1 + "wanted").Body.String(); strings.Contains(wanted, "missing.svg") {
		t.Errorf("a missing picture is a wanted page: %s", wanted)
	}
	w.awaitBody("/Docs/Howto/Install", `src="/-/files/Docs/Howto/p.png"`, `href="/Docs/Howto/Sub/Next"`)
}

// TestMoveDuringEdits: a folder moves although a user edits its pages all the time, and no
// edit is lost.
func TestMoveDuringEdits(t *testing.T) {
	edited := make(map[string]string)
	w := newWorld(t, func(c *settings) { c.Store = busy{c.Store, edited} })
	for i := range 200 {
		w.put(fmt.Sprintf("Old/%d", i), "text\n")
	}
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Old/", "to": "New"}), 201)
	if left := w.values("pages?prefix=Old/", "path"); len(left) > 0 || len(edited) < 5 {
		t.Errorf("%d pages were edited; these did not move: %q", len(edited), left)
	}
	for path, want := range edited {
		if got := w.text("New/" + strings.TrimSuffix(path[len("Old/"):], ".md")); got != want {
			t.Errorf("%s was edited to %q, and reads %q after the move", path, want, got)
		}
	}
}

// TestTickOnMerge: a task of a merge can't be ticked once a user has edited the page,
// because no revision has its text. Nothing is lost.
func TestTickOnMerge(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Todo", "- [ ] a\n\nb\n\nc\n")
	heads := w.fork("Todo", base, "- [ ] a\n\nB\n\nc\n", "- [ ] a\n\nb\n\nC\n")
	w.write("Todo", "- [ ] a\n\nB\n\nC\n\nd\n")
	wantStatus(t, w.form("/Todo", "action", "task", "task", "2", "done", "1", "base", strings.Join(heads, " ")), 400)
	if got := w.text("Todo"); got != "- [ ] a\n\nB\n\nC\n\nd\n" {
		t.Errorf("the page reads %q", got)
	}
}

// TestTagsBelow: a page with #team/alpha also has the tag team, until an edit removes it.
func TestTagsBelow(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Both", "#team and #Team/alpha")
	w.write("Deep", "---\ntags: team/alpha/one\n---\n")
	w.write("Other", "#teams")
	w.awaitBody("/-/tags?tag=teams", "Other")
	for tag, want := range map[string][]string{"team": {"Both", "Deep"}, "TEAM/alpha": {"Both", "Deep"}, "team/alpha/one": {"Deep"}, "alpha": nil} {
		if got := w.values("pages?tag="+url.QueryEscape(tag), "path"); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", tag, got, want)
		}
	}
	wantBody(t, w.get("/-/tags?tag=team"), "Both<", "Deep<")
	w.write("Both", "#team")
	w.write("Deep", "none")
	w.write("Last", "#last")
	w.awaitBody(v1+"tags", "last")
	if got := w.values("tags", "tag"); !slices.Equal(got, []string{"last", "team", "teams"}) {
		t.Errorf("after the edits: %q", got)
	}
}
