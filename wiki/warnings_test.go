package wiki_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	claims      = "The well is safe.\n\nThe bridge is closed.\n"
	wellCited   = "The well is safe.[^1]\n\nThe bridge is closed.\n\n[^1]: Water test\n"
	bridgeCited = "The well is safe.\n\nThe bridge is closed.[^1]\n\n[^1]: Road office\n"
	twoNotes    = "oth edits define the footnote “[^1]”"
)

func TestEditorIsAskedAboutDoubtfulMerge(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", claims)
	w.put("P", wellCited, base)
	answer := w.form("/P", "text", bridgeCited, "base", base, "action", "save")
	wantStatus(t, answer, 409)
	wantBody(t, answer, twoNotes)
	if got := w.get("/P.md").Body.String(); got != wellCited {
		t.Errorf("the refused edit has changed the page: %q", got)
	}
	const both = "The well is safe.[^1]\n\nThe bridge is closed.[^2]\n\n[^2]: Road office\n\n[^1]: Water test\n"
	if got := textarea(t, answer); got != both {
		t.Errorf("the editor holds %q", got)
	}
	wantStatus(t, w.form("/P", "text", both, "base", field(t, answer, "base"), "action", "save"), 303)
}

func TestProgramsSaveWithWarnings(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", claims)
	w.put("P", wellCited, base)
	answer := w.json("PUT", "/-/api/v1/pages/P", map[string]any{"text": bridgeCited, "base": []string{base}})
	wantStatus(t, answer, 200)
	if got := fmt.Sprint(decode(t, answer)["warnings"]); !strings.Contains(got, twoNotes) {
		t.Errorf("warnings: %s", got)
	}
	wantBody(t, w.get("/P.md"), "Water test", "Road office")
}

func TestEditBesideOthersReportsWarnings(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", claims)
	w.put("P", wellCited, base)
	pages := page.NewService(page.Config{Store: w.store})
	saved, err := pages.Save(t.Context(), page.Edit{Name: "P", Text: []byte(bridgeCited), Base: []storage.Hash{hash(t, base)}, Mode: page.Beside})
	if err != nil || len(saved.Heads) != 2 || len(saved.Warnings) != 1 {
		t.Errorf("%+v, %v", saved, err)
	}
}

func TestAcceptMergedHeads(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("P", claims)
	w.get("/P") // a cached view must not hide the notice
	w.fork("P", base, wellCited, bridgeCited)
	w.fork("Harmless", w.put("Harmless", claims), wellCited, claims+"\nThe road is open.\n")
	view := w.get("/P")
	wantBody(t, view, twoNotes, "Water test")
	before := decode(t, w.get("/-/api/v1/pages/P"))
	if before["conflict"] != false || before["warnings"] == nil {
		t.Errorf("the merged page: %v", before)
	}
	list := w.get("/-/conflicts")
	wantBody(t, list, "No page is in conflict.", "Merges to check", twoNotes)
	if strings.Count(list.Body.String(), `class="t"`) != 1 {
		t.Errorf("want one page in the list: %s", list.Body)
	}

	wantStatus(t, w.form("/P", "action", "accept", "base", base), 400)
	wantStatus(t, w.form("/P", "action", "accept", "base", field(t, view, "base")), 303)
	after := decode(t, w.get("/-/api/v1/pages/P"))
	if after["text"] != before["text"] || after["warnings"] != nil || after["commit"] == nil {
		t.Fatalf("the accepted page: %v", after)
	}
	if c, err := w.store.Commit(hash(t, after["commit"].(string))); err != nil || len(c.Parents) != 2 {
		t.Errorf("the commit: %+v, %v", c, err)
	}
	for _, address := range []string{"/P", "/-/conflicts"} {
		if strings.Contains(w.get(address).Body.String(), twoNotes) {
			t.Errorf("%s still warns", address)
		}
	}
}

func TestImportWarnsOfItsMerge(t *testing.T) {
	w := newWorld(t, nil)
	imports := func(text string) string {
		answer := w.json("POST", v1+"import/items", fields{"source": "notes", "items": []fields{{"path": "P", "text": text}}})
		wantStatus(t, answer, 200)
		return answer.Body.String()
	}
	imports(claims)
	w.put("P", wellCited, "current")
	if got := imports(bridgeCited); !strings.Contains(got, `"merged"`) || !strings.Contains(got, twoNotes) {
		t.Errorf("the second import: %s", got)
	}
}

func TestMoveSaysWhichMergesItAccepts(t *testing.T) {
	w := newWorld(t, nil)
	for name, link := range map[page.Name]string{"P": "", "Q": "", "ToP": "See [[P]].\n\n", "ToQ": "See [[Q]].\n\n"} {
		w.fork(name, w.put(string(name), link+claims), link+wellCited, link+bridgeCited)
	}
	if got := fmt.Sprint(w.all(v1+"merges?limit=1", "path")); got != "[P Q ToP ToQ]" {
		t.Errorf("merges to check: %s", got)
	}
	answer := w.json("POST", v1+"move", fields{"from": "P", "to": "P2"})
	if got := fmt.Sprint(decode(t, answer)["accepted"]); got != "[P2 ToP]" {
		t.Errorf("the move has accepted %s", got)
	}
	answer = w.form("/Q", "action", "move", "to", "Q2")
	wantStatus(t, answer, 303)
	view := w.get(answer.Header().Get("Location")).Body.String()
	_, notice, _ := strings.Cut(view, "nobody had checked")
	notice, _, _ = strings.Cut(notice, "</div>")
	if !strings.Contains(notice, `href="/Q2"`) || !strings.Contains(notice, `href="/ToQ"`) {
		t.Errorf("the notice: %s", notice)
	}
}
