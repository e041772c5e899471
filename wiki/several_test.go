package wiki_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// forkBy leaves a page with two heads, by Ann (earlier) and by Ben.
func (w *world) forkBy(name page.Name, base, ann, ben string) (annHead, benHead string) {
	w.t.Helper()
	var heads [2]string
	for i, text := range []string{ann, ben} {
		commits, err := w.store.Save(context.Background(), storage.Draft{Kind: storage.KindPage, Path: name.Path(), Content: []byte(text),
			Parents: []storage.Hash{hash(w.t, base)}, Author: storage.Ident{Name: []string{"Ann", "Ben"}[i], Time: int64(1000 * (i + 1))}})
		if err != nil {
			w.t.Fatal(err)
		}
		heads[i] = commits[0].Hash.String()
	}
	return heads[0], heads[1]
}

// TestSeveralHeads: of a page with several heads, author, time and the ends of a diff
// are those of the text that is shown, whichever head has the smaller hash.
func TestSeveralHeads(t *testing.T) {
	w := newWorld(t, nil)
	first, pages := map[bool]int{}, 0
	for ; pages < 8 || len(first) < 2; pages++ { // which hash is smaller is up to the node's key
		name := fmt.Sprintf("P%d", pages)
		ann, ben := w.forkBy(page.Name(name), w.put(name, five), "A\n2\n3\n4\n5\n", "B\n2\n3\n4\n5\n")
		first[ann < ben]++
		shown, author, text, at := ann, "Ann", "A\n2\n3\n4\n5\n", "1970-01-01T00:16:40Z"
		if ben < ann {
			shown, author, text, at = ben, "Ben", "B\n2\n3\n4\n5\n", "1970-01-01T00:33:20Z"
		}
		got := decode(t, w.get(v1+"pages/"+name))
		if got["text"] != text || got["author"] != author || got["time"] != at {
			t.Errorf("%s: text %q by %v at %v, want %q by %s at %s", name, got["text"], got["author"], got["time"], text, author, at)
		}
		for _, from := range []string{"", ann, ben} {
			d := decode(t, w.get(v1+"diff/"+name+"?from="+from))
			if d["to"] != shown || (d["diff"] == "") != (from == shown) || from != "" && d["from"] != from {
				t.Errorf("%s: diff from %.8q is from %v to %v, want to %s: %v", name, from, d["from"], d["to"], shown, d["diff"])
			}
		}
	}
	for _, item := range decode(t, w.get(v1+"conflicts"))["items"].([]any) {
		if c := item.(fields); c["author"] != "Ben" || c["time"] != "1970-01-01T00:33:20Z" {
			t.Errorf("the newest version of a conflict is Ben's: %v", c)
		}
	}
	if list := w.get("/-/conflicts").Body.String(); strings.Count(list, "the newest by Ben") != pages {
		t.Errorf("the list of conflicts: %s", list)
	}

	ann, ben := w.forkBy("Merged", w.put("Merged", five), "A\n2\n3\n4\n5\n", "1\n2\n3\n4\nB\n")
	if got := decode(t, w.get(v1+"pages/Merged")); got["commit"] != nil || got["conflict"] != false || got["text"] != "A\n2\n3\n4\nB\n" {
		t.Errorf("no commit holds the text of a merge: %v", got)
	}
	d := decode(t, w.get(v1+"diff/Merged"))
	if d["to"] != nil || d["from"] != ann && d["from"] != ben || d["diff"] == "" {
		t.Errorf("the merge: %v", d)
	}
	d = decode(t, w.get(v1+"diff/Merged?from="+ann))
	if d["to"] != nil || d["from"] != ann || !strings.Contains(d["diff"].(string), "+B") {
		t.Errorf("from Ann's to the merge: %v", d)
	}
	if html := w.get("/Merged?diff=" + ann + "..").Body.String(); !strings.Contains(html, "What Ben changed in Merged") {
		t.Errorf("the diff does not say what it shows: %s", html)
	}
}

// TestRevisionThatDeletes: it is in the history, has no text, and says so.
func TestRevisionThatDeletes(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Gone", five)
	wantStatus(t, w.do("DELETE", v1+"pages/Gone?base=current", ""), 200)
	items := decode(t, w.get(v1+"history/Gone"))["items"].([]any)
	rev := items[0].(fields)["commit"].(string)
	answer := w.get(v1 + "pages/Gone?rev=" + rev)
	wantStatus(t, answer, 404)
	if p := decode(t, answer); p["code"] != "deleted" {
		t.Errorf("%v", p)
	}
}

// TestSlashesAtTheEnd: they lead to the address without them, with every method.
func TestSlashesAtTheEnd(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Page", five)
	for _, path := range []string{v1 + "pages/Page/", v1 + "history/Page//", v1 + "diff/Page/?to=x", v1 + "recent/", v1 + "files/deleted/", "/-/recent/?cursor=3", "/-/mesh/"} {
		answer := w.get(path)
		wantStatus(t, answer, 308)
		want := strings.Replace(strings.Replace(path, "//", "/", 1), "/?", "?", 1)
		if got := answer.Header().Get("Location"); got != strings.TrimSuffix(want, "/") {
			t.Errorf("%s leads to %s", path, got)
		}
	}
	for _, path := range []string{"pages/", "pages//", "pages/%2F", "nothing/"} { // no name is no list
		if code := w.get(v1 + path).Code; code != 400 && code != 404 {
			t.Errorf("%s: %d", path, code)
		}
	}
}

// TestLongNamesHaveRawText: the ending .md is not part of the name.
func TestLongNamesHaveRawText(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{strings.Repeat("x", page.MaxSegment), strings.Repeat("y", page.MaxSegment-1), strings.Repeat(strings.Repeat("z", 199)+"/", 5)[:page.MaxName-1]} {
		w.put(name, "text of it\n")
		answer := w.get("/" + name + ".md")
		wantStatus(t, answer, 200)
		wantBody(t, answer, "text of it\n")
	}
}

// TestErrorsQuote checks that errors keep quoted words, and have no names of packages.
func TestErrorsQuote(t *testing.T) {
	w := newWorld(t, nil)
	for path, want := range map[string]string{
		"pages/.x:%20wiki:%20y":      `".x: wiki: y"`,
		"pages/Page?rev=storage:%20": `"storage: "`,
	} {
		detail, _ := decode(t, w.get(v1+path))["detail"].(string)
		if !strings.Contains(detail, want) || strings.Contains(strings.ReplaceAll(detail, want, ""), "storage:") {
			t.Errorf("%s: %s", path, detail)
		}
	}
}

// TestConflictOnAConflict: who edits one of two versions that conflict, or deletes it,
// or began before both, is shown each version that the page has by now, since saving
// on its heads takes the place of all of them.
func TestConflictOnAConflict(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", five)
	ann, ben := w.forkBy("Page", base, "ann\n2\n3\n4\n5\n", "ben\n2\n3\n4\n5\n")
	for _, seen := range []string{base, ann, ben} {
		for _, what := range []string{"edit", "delete", "form"} {
			mine := "mine\n2\n3\n4\n5\n"
			unseen := map[string]bool{"ann": seen != ann, "ben": seen != ben}
			var shown string
			switch what {
			case "form":
				answer := w.form("/Page", "text", mine, "base", seen, "action", "save")
				wantStatus(t, answer, 409)
				shown = answer.Body.String()
			default:
				answer := w.json("PUT", v1+"pages/Page", fields{"text": mine, "base": []string{seen}})
				if what == "delete" {
					answer = w.do("DELETE", v1+"pages/Page?base="+seen, "")
				}
				wantStatus(t, answer, 409)
				got := decode(t, answer)
				shown = got["merged_with_markers"].(string)
				if versions := got["versions"].([]any); len(versions) != 2 || len(got["heads"].([]any)) != 2 {
					t.Errorf("%s on %.8s: %d versions", what, seen, len(versions))
				}
				if what == "edit" && !strings.Contains(shown, "mine\n") {
					t.Errorf("%s on %.8s: own text is not in %q", what, seen, shown)
				}
			}
			for text, must := range unseen {
				if must && !strings.Contains(shown, text+"\n") {
					t.Errorf("%s on %.8s: the text of %s is not in %q", what, seen, text, shown)
				}
			}
		}
	}
	saved := w.json("PUT", v1+"pages/Page", fields{"text": "all\n", "base": []string{ann, ben}, "confirm": true})
	if wantStatus(t, saved, 200); len(decode(t, saved)["heads"].([]any)) != 1 {
		t.Error("an edit that names both resolves the conflict")
	}
}

// TestNextSteps checks that each error suggests a next step that fits the request.
func TestNextSteps(t *testing.T) {
	w := newWorld(t, nil)
	for _, path := range []string{v1 + "pages/Gone?base=current", "/-/files/gone.txt?base=current"} {
		answer := w.do("DELETE", path, "")
		if wantStatus(t, answer, 404); strings.Contains(answer.Body.String(), "PUT") {
			t.Errorf("the answer to a delete suggests to create the page: %s", answer.Body)
		}
	}
	answer := w.get(v1 + "commits/" + strings.Repeat("1", 40))
	if wantStatus(t, answer, 404); !strings.Contains(answer.Body.String(), "no commit with this hash") {
		t.Errorf("of a commit that is not there: %s", answer.Body)
	}
}

// TestUndoOfRenamedFolder: Undo moves the folder back, unless it joined another one.
func TestUndoOfRenamedFolder(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"A", "A/x", "B/y"} {
		w.put(name, "text\n")
	}
	rename := func(to string) string {
		answer := w.form("/A", "action", "move", "to", to, "below", "1")
		wantStatus(t, answer, 303)
		return answer.Header().Get("Location")
	}
	if to := rename("Old/"); !strings.HasPrefix(to, "/Old/A?") || !strings.Contains(to, "saved=") {
		t.Errorf("the folder is at %s", to)
	}
	moved := w.get("/Old/A?below=1&saved=" + decode(t, w.get(v1+"pages/Old/A"))["commit"].(string))
	wantStatus(t, w.form("/Old/A", "action", "undo", "rev", field(t, moved, "rev"), "below", field(t, moved, "below")), 303)
	wantStatus(t, w.get("/A/x"), 200)
	if to := rename("B"); strings.Contains(to, "saved=") {
		t.Errorf("Undo would move B/y: %s", to)
	}
	answer := w.form("/B", "action", "move", "to", "/no//name")
	wantStatus(t, answer, 409)
	wantBody(t, answer, "This name is refused", `value="/no//name"`)
}
