package wiki_test

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// twoWorlds returns two members that exchange commits only in heal.
func twoWorlds(t *testing.T) (a, b *world) {
	a, b = newWorld(t, nil), newWorld(t, nil)
	if err := errors.Join(a.store.Admit(t.Context(), b.store.Node(), "b"), b.store.Admit(t.Context(), a.store.Node(), "a")); err != nil {
		t.Fatal(err)
	}
	return a, b
}

func (w *world) pullFrom(other *world) {
	w.t.Helper()
	var spans []storage.Span
	for log := range other.store.Vector() {
		spans = append(spans, storage.Span{Log: log, After: w.store.Position(log).Sequence})
	}
	var records []storage.Record
	err := other.store.Range(spans, func(r storage.Record) bool {
		records = append(records, r)
		return true
	})
	if got, receiveErr := w.store.Receive(w.t.Context(), records); err != nil || receiveErr != nil || got.First != nil {
		w.t.Fatal(err, receiveErr, got.First)
	}
}

// heal exchanges commits until state returns want on both sides.
func heal(a, b *world, want string, state func(*world) string) {
	a.t.Helper()
	timing.Eventually(a.t, "both sides agree", func() error {
		first, second := state(a), state(b)
		if first == want && second == want {
			return nil
		}
		a.pullFrom(b)
		b.pullFrom(a)
		return fmt.Errorf("got %q and %q, want %q", first, second, want)
	})
}

func (w *world) rename(from, to string) {
	w.t.Helper()
	wantStatus(w.t, w.json("POST", v1+"move", fields{"from": from, "to": to}), 201)
}

// stateOf returns the text of a page, where it redirects, or that it is in conflict.
func (w *world) stateOf(name string) string {
	switch p := decode(w.t, w.get(v1+"pages/"+name)); {
	case p["conflict"] == true:
		return fmt.Sprint(len(p["versions"].([]any)), " versions")
	case p["text"] == nil:
		return fmt.Sprint("to ", p["to"])
	default:
		return p["text"].(string)
	}
}

func TestEditFollowsRenameAcrossPartition(t *testing.T) {
	const base, edited = "one\n\ntwo\n", "one\n\nTWO\n"
	for name, c := range map[string]struct {
		meanwhile func(*world)
		want      string // r, r2
	}{
		"renamed":       {func(w *world) { w.rename("r", "r2") }, "to r2, " + edited},
		"renamed twice": {func(w *world) { w.rename("r", "x"); w.rename("x", "r2"); w.write("x", "other") }, "to r2, " + edited},
		"edited there":  {func(w *world) { w.rename("r", "r2"); w.write("r2", "ONE\n\ntwo\n") }, "to r2, ONE\n\nTWO\n"},
		"same line":     {func(w *world) { w.write("r", "one\n\n2\n"); w.rename("r", "r2") }, "to r2, 2 versions"},
		"name reused":   {func(w *world) { w.rename("r", "r2"); w.write("r", "new\n\ntwo\n") }, "new\n\ntwo\n, " + edited},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := twoWorlds(t)
			a.write("r", base)
			b.pullFrom(a)
			c.meanwhile(a)
			b.write("r", edited)
			heal(a, b, c.want, func(w *world) string { return w.stateOf("r") + ", " + w.stateOf("r2") })
		})
	}
}

func TestOpenEditFollowsItsPage(t *testing.T) {
	w := newWorld(t, nil)
	opened := w.put("week", "# 1\n\nplan\n")
	w.rename("week", "week-old")
	w.put("week", "# 2\n\nplan\n")
	wantStatus(t, w.form("/week", "text", "# 1\n\nplan\n\nmore\n", "base", opened), 303)
	if old, next := w.text("week-old"), w.text("week"); old != "# 1\n\nplan\n\nmore\n" || next != "# 2\n\nplan\n" {
		t.Errorf("the renamed page has %q, and the next one %q", old, next)
	}
	conflict := w.form("/week", "text", "# 1\n\nother\n", "base", w.put("week", "# 2\n\nlast\n", "current"))
	wantStatus(t, conflict, 303) // an edit of the new page stays there
	w.write("week-old", "# 1\n\nchanged\n")
	conflict = w.form("/week", "text", "# 1\n\nclashing\n", "base", opened)
	wantStatus(t, conflict, 409)
	wantBody(t, conflict, `action="/week-old`)
}

func TestNewPageAtRedirect(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Agenda", "archive")
	w.rename("Agenda", "Week1")
	editor := w.get(w.get("/-/new?name=Agenda").Header().Get("Location"))
	wantStatus(t, editor, 200)
	base := regexp.MustCompile(`name="base" value="([^"]*)"`).FindStringSubmatch(editor.Body.String())[1]
	wantStatus(t, w.form("/Agenda", "text", "fresh", "base", base), 303)
	if w.text("Agenda") != "fresh" || w.text("Week1") != "archive" {
		t.Errorf("Agenda has %q, and Week1 %q", w.text("Agenda"), w.text("Week1"))
	}
	w.rename("Agenda", "Week2")
	wantBody(t, w.get("/-/search?q=Agenda"), "/Agenda?edit&amp;new")
}

func TestOldFolderRedirects(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Ops/Db/Runbook", "x")
	w.rename("Ops", "Team/Operations")
	w.awaitBody(v1+"tree?path=Team", "Operations")
	w.rename("Team", "Crew") // waits for the catalog
	for from, to := range map[string]string{"/Ops": "/Crew/Operations", "/Ops/Db": "/Crew/Operations/Db"} {
		if response := w.get(from); response.Code != 307 || response.Header().Get("Location") != to {
			t.Errorf("%s: status %d to %q", from, response.Code, response.Header().Get("Location"))
		}
	}
}

func TestUploadsOfOneNameBothSurvive(t *testing.T) {
	for _, linkLater := range []bool{false, true} {
		a, b := twoWorlds(t)
		wantStatus(t, a.do("PUT", "/-/files/F/image.png", "a"), 201)
		wantStatus(t, b.do("PUT", "/-/files/F/image.png", "bb"), 201)
		if linkLater {
			heal(a, b, "1", func(w *world) string { return fmt.Sprint(len(w.values("conflicts", "path"))) })
		}
		a.write("F/A", "![[F/image.png]]")
		b.write("F/B", "![](image.png)")
		a.pullFrom(b)
		b.pullFrom(a)
		wantStatus(t, a.do("PUT", "/-/files/late/b.bin", "bb"), 201) // the content arrives after the commit
		wantStatus(t, b.do("PUT", "/-/files/late/a.bin", "a"), 201)
		picture := regexp.MustCompile(`<img src="/-/files/([^"?]+)`)
		heal(a, b, "sizes 1 2, conflicts []", func(w *world) string {
			state := "sizes"
			for _, name := range []string{"/F/A", "/F/B"} {
				if shown := picture.FindStringSubmatch(w.get(name).Body.String()); shown != nil {
					state += fmt.Sprint(" ", decode(t, w.get(v1+"files?prefix="+shown[1]))["items"].([]any)[0].(map[string]any)["size"])
				}
			}
			return fmt.Sprint(state, ", conflicts ", w.values("conflicts", "path"))
		})
	}
}

// TestEditWaitsAtTheOldName: its node does not hear of the rename, so both names say so until somebody resolves it.
func TestEditWaitsAtTheOldName(t *testing.T) {
	const lacks = "lacks an edit that was made under its old name"
	town, village := twoWorlds(t)
	town.write("Order", "beans\n")
	village.pullFrom(town)
	town.rename("Order", "Seeds")
	wantStatus(t, town.get("/Seeds"), 200) // so that the view is cached
	village.write("Order", "beans\n\nmillet\n")
	town.pullFrom(village)
	town.awaitBody("/Seeds", lacks)
	town.rename("Seeds", "Seed")
	town.awaitBody("/Seed", lacks)
	wantBody(t, town.get("/Order"), "This page is now “Seed”. An edit has missed the rename.")
	for _, name := range []string{"Order", "Seed"} {
		if got := town.get(v1 + "pages/" + name).Header().Get("Erwik-Warning"); !strings.Contains(got, "Seed waits at its old name Order") {
			t.Errorf("%s has the warning %q", name, got)
		}
	}

	editor := town.get("/Order?edit")
	wantBody(t, editor, "Saving merges the text below into it.")
	base := regexp.MustCompile(`name="base" value="([^"]*)"`).FindStringSubmatch(editor.Body.String())[1]
	saved := town.form("/Order", "text", "beans\n\nmillet\n", "base", base)
	if to := saved.Header().Get("Location"); !strings.HasPrefix(to, "/Seed?") {
		t.Errorf("the save leads to %q, want Seed", to)
	}
	if strings.Contains(town.get("/Seed").Body.String(), lacks) {
		t.Error("right after the save, the page says that it lacks the edit")
	}
	heal(town, village, "to Seed, beans\n\nmillet\n, false", func(w *world) string {
		return fmt.Sprint(w.stateOf("Order"), ", ", w.stateOf("Seed"), ", ", strings.Contains(w.get("/Seed").Body.String(), lacks))
	})
}
