package wiki_test

import (
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

func TestListsShowTitles(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("hr", "# People & <Pay\n")
	w.put("hr/a", "# Leave\n\n[[hr/c]]\n")
	w.put("hr/b", "# Leave\n")
	w.put("hr/c", "plain\n")
	w.awaitBody("/hr/c", `class="crumbs"><a href="/hr">People &amp; &lt;Pay</a>`, "Leave<small>b</small>", ">Leave<small>hr")
	wantBody(t, w.get("/-/pages?in=hr"), ">Leave (a)<")
	wantBody(t, w.get("/-/recent"), `>Leave</a> <small class="soft">hr<`, `>c</a> <small class="soft">hr<`)
	wantBody(t, w.get("/-/backlinks/hr/a"), "Pages that link to Leave")
	w.put("hr", "# Staff\n", first)
	w.awaitBody("/hr/c", `class="crumbs"><a href="/hr">Staff</a>`, `Staff <span class="n">`)
}

func TestDuplicate(t *testing.T) {
	w := newWorld(t, nil)
	for _, file := range []string{"T/How/a.png", "T/How/b.png", "T/old.pdf", "logo.png"} {
		w.putFile(file, file, 201, "")
	}
	w.put("T/Other", "![[logo.png]]\n")
	w.put("T/How", "# A how-to\n\n![[a.png]] ![[T/How/b.png|200]] [x](old.pdf) ![[logo.png]] [o](Other.md)\n")
	const to = "T/How (copy)"
	wantStatus(t, w.form("/T/How", "action", "duplicate", "to", to), 303)
	wantBody(t, w.get("/T/How%20(copy).md"), "# A how-to (copy)\n", "![[T/How (copy)/b.png|200]]", "![[logo.png]]")
	wantBody(t, w.get("/T/How"), `src="/-/files/T/How/a.png`)
	wantStatus(t, w.form("/T/How", "action", "duplicate", "to", to), 409)
	wantStatus(t, w.form("/T/How", "action", "duplicate", "to", ".x"), 409)
	wantStatus(t, w.form("/None", "action", "duplicate", "to", "X"), 404)

	wantStatus(t, w.form("/T/How", "action", "duplicate", "to", "U/New"), 303)
	w.awaitBody("/U/New", `src="/-/files/U/New/a.png`, `href="/-/files/U/New/old.pdf`, `href="/T/Other"`, ">New</h1>")
	wantBody(t, w.get("/-/files/U/New/b.png"), "T/How/b.png")
}

func TestDeleteFolderAndUndo(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"F", "F/A", "F/Earlier", "F/Sub/B"} {
		w.put(name, "text of "+name+" ![[own.png]]\n")
	}
	w.put("Far", "![[F/shared.png]]\n")
	w.putFile("F/A/own.png", "own", 201, "")
	w.putFile("F/shared.png", "shared", 201, "")
	digest := field(t, w.get("/F?delete-folder"), "digest")
	wantStatus(t, w.json("DELETE", v1+"pages/F/Earlier?base=current", nil), 200)
	again := w.form("/F", "action", "delete-folder", "digest", digest)
	wantStatus(t, again, 409)
	done := w.form("/F", "action", "delete-folder", "digest", field(t, again, "digest"))
	wantStatus(t, done, 303)
	for address, status := range map[string]int{"/F.md": 404, "/F/Sub/B.md": 404, "/-/files/F/A/own.png": 404, "/Far": 200, "/-/files/F/shared.png": 200} {
		wantStatus(t, w.get(address), status)
	}
	offer := w.get(done.Header().Get("Location"))
	wantBody(t, offer, "Deleted: 3 pages and 1 file")
	w.put("F/A", "written since\n")
	wantStatus(t, w.form("/F", "action", "restore-folder", "rev", field(t, offer, "rev")), 303)
	wantBody(t, w.get("/F/Sub/B.md"), "text of F/Sub/B")
	wantBody(t, w.get("/F/A.md"), "written since")
	wantStatus(t, w.get("/-/files/F/A/own.png"), 200)
	wantStatus(t, w.get("/F/Earlier.md"), 404)
	wantBody(t, w.get("/None?delete-folder"), "It has nothing that you can delete.")
}

func TestFolderUndoIsFoundAgain(t *testing.T) {
	w := newWorld(t, nil)
	w.put("F/A", "# Alpha\n")
	w.put("F/B", "![[own.png]] ![](beside.png)\n")
	for _, file := range []string{"F/A/other.png", "F/B/own.png", "F/beside.png"} {
		w.putFile(file, file, 201, "")
	}
	wantStatus(t, w.form("/F", "action", "delete-folder", "digest", field(t, w.get("/F?delete-folder"), "digest")), 303)
	offerAt := func(address string) string {
		link := regexp.MustCompile(`href="([^"]+)">Restore the folder`).FindStringSubmatch(w.get(address).Body.String())
		if link == nil {
			t.Fatalf("%s offers no undo", address)
		}
		return html.UnescapeString(link[1])
	}
	for _, address := range []string{"/F", "/F/B", "/-/deleted"} {
		wantBody(t, w.get(offerAt(address)), "Deleted: 2 pages and 3 files")
	}
	wantBody(t, w.get("/-/deleted"), ">F / Alpha<", ">F/B<")
	w.awaitBody("/-/new?in=F&title=Draft", "The folder “F” no longer exists.")

	wantBody(t, w.form("/F/B", "action", "restore"), "are still deleted", "Restore the folder")
	for file, status := range map[string]int{"F/A/other.png": 404, "F/B/own.png": 200, "F/beside.png": 200} {
		wantStatus(t, w.get("/-/files/"+file), status)
	}
	wantStatus(t, w.form("/F", "action", "restore-folder", "rev", field(t, w.get(offerAt("/F")), "rev")), 303)
	wantStatus(t, w.get("/F/A.md"), 200)
	wantStatus(t, w.get("/-/files/F/A/other.png"), 200)
}

func TestEditorNamesRenamedFolder(t *testing.T) {
	w := newWorld(t, nil)
	w.put("HR", "text\n")
	wantStatus(t, w.form("/HR", "action", "move", "to", "Board/HR"), 303)
	w.awaitBody("/-/new?in=HR&title=Layoffs", "The folder “HR” was renamed to “Board/HR”.")
	for _, folder := range []string{"Board/HR", "Unused"} {
		if strings.Contains(w.get("/-/new?title=Layoffs&in="+folder).Body.String(), "the old place") {
			t.Errorf("the editor warns of %s", folder)
		}
	}
}

func TestFormRenamesFile(t *testing.T) {
	w := newWorld(t, nil)
	w.putFile("P/a.png", "a", 201, "")
	w.putFile("P/b.png", "b", 201, "")
	w.put("P", "![[a.png]]\n")
	wantStatus(t, w.form("/-/files/P/a.png", "action", "move", "to", "P/b.png"), 409)
	done := w.form("/-/files/P/a.png", "action", "move", "to", "P/船.png")
	if got := done.Header().Get("Location"); got != "/-/files/P/"+url.PathEscape("船.png")+"?history" {
		t.Errorf("the form leads to %q", got)
	}
	wantBody(t, w.get("/P.md"), "![[船.png]]")
	for _, step := range [][3]string{{"b.png", "c", "c.png"}, {"c.png", "v1.2", "v1.2.png"}, {"v1.2.png", "d.jpg", "d.jpg"}} {
		wantStatus(t, w.form("/-/files/P/"+step[0], "action", "move", "to", "P/"+step[1]), 303)
		wantStatus(t, w.get("/-/files/P/"+step[2]), 200)
	}
}

func TestFormNamesBrokenLinks(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Docs/Hours", "x\n")
	w.fork("Torn", "", "[[Hours]] A\n", "[[Hours]] B\n")
	wantBody(t, w.form("/Docs/Hours", "action", "move", "to", "Docs/Times"), `their target, in: <a href="/Torn">`, `href="/Docs/Times?from=`)
}

func TestFormattedDiff(t *testing.T) {
	for name, c := range map[string]struct {
		before, after, want string
		showsSource         bool
	}{
		"word":    {"a **red** door", "a **blue** door", "<strong><del>red</del><ins>blue</ins></strong>", false},
		"Chinese": {"今天开门", "明天开门", "<del>今</del><ins>明</ins>天开门", false},
		"item":    {"- a\n- c\n", "- a\n- b\n- c\n", "<li>a</li><li><ins>b</ins></li>", false},
		"cell":    {"|a|\n|-|\n|1|", "|a|\n|-|\n|2|", "<td><del>1</del><ins>2</ins></td>", false},
		"task":    {"a\n\n- [ ] b", "longer\n\n- [ ] b", "<li><input", false},
		"struck":  {"~~a~~ b", "~~a~~ c", "<s>a</s> <del>b</del>", false},
		"long":    {"a", strings.Repeat("a,", 30_000), `class="lines`, true},
		"markup":  {"`a`", "`<script>`", "<ins>&lt;script&gt;</ins>", false},
		"formula": {"$x+1$", "$x+2$", "$x+2$</span></ins>", false},
		"comment": {"a <!-- x -->", "b <!-- y -->", "<ins>b</ins>", true},
		"target":  {"[a](https://x.example)", "[a](https://y.example)", "<ins><a ", true},
		"signs":   {"a, *b*", "c, _b_", "<ins>c</ins>", true},
		"unseen":  {"*a*", "_a_", `class="lines`, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.put("P", c.after, w.put("P", c.before))
			answer := w.get("/P?diff=")
			wantBody(t, answer, c.want)
			if folded := strings.Contains(answer.Body.String(), "data-source>"); folded == c.showsSource {
				t.Errorf("the source is folded: %t", folded)
			}
		})
	}
}
