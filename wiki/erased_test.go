package wiki_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const leaked = "zqx7hunter2"

// hide replaces the hidden commits.
func (w *world) hide(commits ...string) {
	hidden := map[storage.Hash]storage.Erasure{}
	for _, c := range commits {
		hidden[hash(w.t, c)] = storage.Erasure{By: "Root"}
	}
	w.store.Hide(hidden)
}

func (w *world) destroy(commits ...string) {
	w.t.Helper()
	w.hide(commits...)
	if err := w.store.Erase(w.t.Context(), slices.Collect(w.store.Erased().All())); err != nil {
		w.t.Fatal(err)
	}
}

// inBothStages runs a test with commits that are only hidden, and with stubs.
func inBothStages(t *testing.T, test func(t *testing.T, w *world, erase func(...string))) {
	t.Run("hidden", func(t *testing.T) {
		w := importWorld(t)
		test(t, w, w.hide)
	})
	t.Run("destroyed", func(t *testing.T) {
		w := importWorld(t)
		test(t, w, w.destroy)
	})
}

func (w *world) allCommits(name page.Name) (all []string) {
	w.t.Helper()
	commits, err := w.handler.Pages.AllCommits(name)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, c := range commits {
		all = append(all, c.String())
	}
	return all
}

func (w *world) wantNoLeak(status int, targets ...string) {
	w.t.Helper()
	for _, target := range targets {
		got := w.get(target)
		if leaks := strings.Contains(fmt.Sprint(got.Header(), got.Body), leaked); leaks || got.Code != status {
			w.t.Errorf("%s: status %d, want %d; has the erased text: %v", target, got.Code, status, leaks)
		}
	}
}

func TestReadersStepOverErasedRevisions(t *testing.T) {
	inBothStages(t, func(t *testing.T, w *world, erase func(...string)) {
		first := w.put("A", "one\n")
		bad := w.putBy(leaked, "A", "one\n"+leaked+"\n", first)
		clean := w.putBy("Cy", "A", "one\ntwo\n", bad)
		file := w.putFile("a.png", png+leaked, 201, "")
		w.putFile("a.png", png, 200, "?base=current")
		feed := w.get("/-/recent.atom").Header()
		erase(bad, file)

		w.wantNoLeak(200, "/A", "/A?history", "/A?history&compare", "/A?blame", "/A?diff=", "/a.json", "/-/recent", "/-/nodes",
			"/-/recent.atom", "/-/files/", "/-/files/a.png?history", v1+"history/A", v1+"history/-/files/a.png", v1+"recent")
		for _, target := range []string{
			"/A?rev=" + bad, "/A.md?rev=" + bad, "/A?edit&rev=" + bad, "/A?diff=.." + bad, v1 + "pages/A?rev=" + bad,
			v1 + "diff/A?from=" + bad, "/-/files/a.png?rev=" + file, "/-/files/a.png?width=100&rev=" + file,
		} {
			w.wantNoLeak(410, target)
			wantBody(t, w.get(target), "erased by Root")
		}
		wantBody(t, w.get("/A?history"), "Erased by Root")
		wantBody(t, w.get(v1+"history/A"), `"erased":true,"erased_by":"Root"`)
		wantBody(t, w.get(v1+"diff/A"), first, `+two`)
		if got := w.blamed("A"); got != "Ann Cy" {
			t.Errorf("blame: %s", got)
		}
		wantStatus(t, w.form("/A", "action", "undo", "rev", clean), 410)
		wantStatus(t, w.json("POST", v1+"revert", fields{"path": "A", "rev": bad}), 410)
		wantBody(t, w.json("POST", v1+"undo", fields{"by": "Cy", "since": "2000-01-01T00:00:00Z"}, "Authorization", "Bearer "+operatorKey), "was erased")
		for _, header := range []string{"Etag", "Erwik-Reader"} {
			if w.get("/-/recent.atom").Header().Get(header) == feed.Get(header) {
				t.Errorf("%s has not changed", header)
			}
		}
		erase(first, bad)
		w.wantNoLeak(200, "/A?diff=", "/A?history")
	})
}

func TestCachesFollowErasuresBothWays(t *testing.T) {
	w := newWorld(t, nil)
	head := w.put("A", "# "+leaked+"\n\n"+leaked+" [[B]] #"+leaked+"\n")
	w.put("B", "![[A]]\n")
	file := w.putFile(leaked+".png", png, 201, "")
	base := w.put("M", "a\n\nb\n\nc\n")
	w.fork("M", base, "A\n\nb\n\nc\n", "a\n\nb\n\nC\n")
	targets := []string{"/A", "/B", "/-/tags", "/-/pages", "/-/files/", v1 + "search?q=" + leaked}
	wantReadable := func() {
		for _, target := range targets {
			w.awaitBody(target, leaked)
		}
		wantBody(t, w.get("/M.md"), "A\n\nb\n\nC")
	}
	wantReadable()
	etags := w.get("/A.md").Header().Get("Etag") + "," + w.get("/M.md").Header().Get("Etag")
	var readers sync.WaitGroup
	readers.Go(func() {
		for range 20 {
			w.get("/B")
		}
	})
	w.hide(head, file, base)
	readers.Wait()
	wantBody(t, w.get("/A.md", "If-None-Match", etags), "[erased]")
	wantBody(t, w.get(v1+"pages/M", "If-None-Match", etags), `"conflict":true`)
	wantBody(t, w.get("/B"), "[erased]")
	wantStatus(t, w.get("/-/files/"+leaked+".png?thumbnail"), 410)
	for _, target := range targets {
		timing.Until(t, target+" forgets", func() bool { return !strings.Contains(w.get(target).Body.String(), leaked) })
		w.wantNoLeak(200, target)
	}
	w.awaitBody(v1+"search?q="+leaked, `"total":0`)
	timing.Until(t, "the conflict is counted", func() bool { return w.handler.Conflicts() == 1 })
	w.hide()
	wantReadable()

	w.destroy(head, file)
	wantStatus(t, w.json("PUT", v1+"pages/A", fields{"text": "new"}, "If-Match", w.get("/A.md").Header().Get("Etag")), 200)
	wantStatus(t, w.do("DELETE", "/-/files/"+leaked+".png?base=current", ""), 200)
}

func TestErasedPageIsInNoList(t *testing.T) {
	inBothStages(t, func(t *testing.T, w *world, erase func(...string)) {
		first := w.put(leaked+"old", "text")
		w.rename(leaked+"old", "Between")
		w.rename("Between", leaked)
		w.rename(leaked, "Last")
		wantStatus(t, w.do("DELETE", v1+"pages/Last?base=current", ""), 200)
		w.settle()
		all := w.allCommits("Last")
		erase(all...)
		if again := w.allCommits("Last"); len(all) != 8 || !slices.Equal(all, again) {
			t.Errorf("commits: %v, and then %v", all, again)
		}
		w.wantNoLeak(200, "/-/recent", "/-/recent.atom", "/Last?history", v1+"history/Last", v1+"history/Last?follow=1", v1+"suggest?q=zqx")
		w.wantNoLeak(404, "/Between", v1+"pages/Between", "/Last")
		wantBody(t, w.get("/Last"), "This page was erased.")
		if strings.Contains(w.get("/-/deleted").Body.String(), "Last") {
			t.Error("it is listed as deleted")
		}
		wantStatus(t, w.json("POST", v1+"restore", fields{"path": "Last"}), 410)
		next := w.put("Last", "another page")
		if got := w.allCommits("Last"); !slices.Equal(got, []string{next}) {
			t.Errorf("the new page has the commits %v", got)
		}
		if place, err := w.handler.Pages.Resolve(hash(t, first)); err != nil || len(place.Names)+len(place.Deleted) > 0 {
			t.Errorf("the erased page has the place %+v, %v", place, err)
		}
	})
}

func TestErasedRenameStillLeadsOn(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Old", leaked)
	w.rename("Old", "New")
	all := w.allCommits("New")
	w.put("New", "clean", "current")
	w.destroy(all...)
	if got := w.stateOf("Old"); got != "to New" {
		t.Errorf("Old: %s", got)
	}
	w.wantNoLeak(200, "/New?history", "/New?diff=", "/New?blame")
}

func TestAllCommitsAreThoseOfOnePage(t *testing.T) {
	w, banned := twoWorlds(t)
	w.put("Old", "text")
	w.rename("Old", "New")
	if _, err := w.handler.Pages.AllCommits("Old"); err == nil || !strings.Contains(err.Error(), `"New"`) {
		t.Errorf("a former name: %v", err)
	}
	other := w.put("Old", "another page")
	banned.pullFrom(w)
	if err := w.store.Ban(t.Context(), storage.BanTarget{Node: banned.store.Node(), Name: "b"}); err != nil {
		t.Fatal(err)
	}
	revoked := banned.put("New", "edited", "current")
	banned.rename("New", "Stolen")
	w.pullFrom(banned)
	if all := w.allCommits("New"); len(all) != 6 || slices.Contains(all, other) || !slices.Contains(all, revoked) {
		t.Errorf("New has the commits %v", all)
	}
}

func TestSaveOnErasedBaseWarns(t *testing.T) {
	inBothStages(t, func(t *testing.T, w *world, erase func(...string)) {
		text := leaked + "\n\nb\n"
		bad := w.put("A", text)
		w.put("A", "[erased]\n\nb\n", bad)
		file := w.putFile("a.txt", leaked, 201, "")
		erase(bad, file)
		for _, keepBoth := range []bool{false, true} {
			got := w.json("PUT", v1+"pages/A?verbatim=1", fields{"text": text + "typed\n", "base": []string{bad}, "keep_both": keepBoth})
			wantStatus(t, got, 409)
			wantBody(t, got, "may hold what was erased", "typed")
		}
		wantBody(t, w.form("/A", "text", text+"typed\n", "base", bad), "may hold what was erased", "typed")
		w.wantNoLeak(200, "/A")
		wantBody(t, w.json("PUT", v1+"pages/A", fields{"text": text, "base": []string{"current"}}), "had been erased")
		if got := w.do("PUT", "/-/files/a.txt", leaked); got.Code != 201 || got.Header().Get("Erwik-Warning") == "" {
			t.Errorf("upload: %d %v", got.Code, got.Header())
		}
	})
}

func TestImportSkipsWhatWasErased(t *testing.T) {
	inBothStages(t, func(t *testing.T, w *world, erase func(...string)) {
		want := func(text string, overwrite bool, result string) {
			t.Helper()
			request := fields{"source": "notes", "overwrite": overwrite, "items": []fields{{"path": "A", "text": text}}}
			wantBody(t, w.json("POST", v1+"import/items", request), result)
		}
		want(leaked, false, "created")
		bad := w.allCommits("A")[0]
		w.put("A", "[erased]", bad)
		erase(bad)
		want(leaked, false, "this version was erased")
		want(leaked, true, "this version was erased")
		want(leaked+" and more", false, "may hold what was erased")
		wantTally(t, w.imports(fields{"path": "A", "text": leaked, "source": source(1)}), 0, 1, 0)
		w.wantNoLeak(200, "/A", "/A?history")
		want("clean", true, "overwritten")
		pasted := w.put("A", "clean "+leaked, "current")
		w.put("A", "clean", pasted)
		erase(bad, pasted)
		want("cleaner", false, "updated")
	})
}

func TestOnlyAdminsAreOfferedToErase(t *testing.T) {
	w := importWorld(t)
	rev := w.put("A", "text")
	wantStatus(t, w.do("DELETE", v1+"pages/A?base=current", ""), 200)
	file := w.putFile("a.txt", "x", 201, "")
	for target, query := range map[string]string{
		"/A": "A", "/A?history": "A", "/A?rev=" + rev: "A&amp;rev=" + rev, "/-/files/a.txt?history": "-%2Ffiles%2Fa.txt&amp;rev=" + file,
	} {
		wantBody(t, w.get(target, "Authorization", "Bearer "+operatorKey), `"/-/erase?path=`+query+`"`)
		if strings.Contains(w.get(target).Body.String(), "/-/erase") {
			t.Errorf("%s offers it to an editor", target)
		}
	}
}

func TestForgetEmptiesIndexAndSnapshot(t *testing.T) {
	dir := t.TempDir()
	var cfg settings
	w := newWorld(t, func(c *settings) {
		c.SearchDir, c.CatalogDir = filepath.Join(dir, "search"), filepath.Join(dir, "catalog")
		cfg = *c
	})
	found := func() string {
		hits, err := canary.Find(dir, leaked)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(hits)
	}
	w.saveMany("Many", "Ann", "", 200)
	bad := w.put("A", "# "+leaked)
	w.put("B", "pelican")
	w.settle()
	w.awaitBody(v1+"search?q=pelican", `"total":1`) // pages wait for a search
	timing.Until(t, "the index is on the disk", func() bool { return strings.Contains(found(), "index") })
	w.handler.Close()
	if !strings.Contains(found(), "snapshot") {
		t.Fatalf("only in %s", found())
	}
	w.destroy(bad)
	var err error
	if w.handler, err = openWiki(cfg); err != nil {
		t.Fatal(err)
	}
	defer w.handler.Close()
	w.awaitBody(v1+"search?q="+leaked, `"total":0`)
	w.wantNoLeak(200, "/-/pages")
	for range 2 {
		if err := w.handler.Forget(t.Context()); err != nil || found() != "[]" {
			t.Fatalf("%v; still in %s", err, found())
		}
		if body := w.awaitUnmarked(v1 + "search?q=pelican"); !strings.Contains(body, `"total":1`) {
			t.Errorf("the search calls itself complete: %s", body)
		}
	}
}
