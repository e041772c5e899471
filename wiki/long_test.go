//go:build !race

// These tests need megabytes of text to reach their limits, which takes too long with the race detector.

package wiki_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/page"
)

// TestManyLongVersions: an answer to a conflict with a page of many long versions is
// bounded, and names the texts that it leaves out.
func TestManyLongVersions(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", five)
	long := strings.Repeat("word ", 160_000)
	for i := range 5 {
		w.forkBy("Page", base, fmt.Sprintf("a%d %s\n", i, long), fmt.Sprintf("b%d %s\n", i, long))
	}
	answer := w.json("PUT", v1+"pages/Page", fields{"text": "mine\n", "base": []string{base}})
	if wantStatus(t, answer, 409); answer.Body.Len() > 12*page.MaxText {
		t.Errorf("an answer of %d bytes", answer.Body.Len())
	}
	got := decode(t, answer)
	if versions := len(got["versions"].([]any)); versions != 10 || got["versions_left_out"] != 5.0 {
		t.Errorf("%d versions, %v left out, want 10 and 5", versions, got["versions_left_out"])
	}
	for i, v := range got["versions"].([]any) {
		if v := v.(map[string]any); (v["left_out"] == true) != (i >= 5) || (v["text"] == "") != (i >= 5) {
			t.Errorf("version %d: left_out is %v, with the text %.20q", i, v["left_out"], v["text"])
		}
	}
	if editor := w.get("/Page?edit"); !strings.Contains(editor.Body.String(), "versions are too long to be shown here") {
		t.Error("the editor of a page in conflict does not say what it leaves out")
	}
	if form := w.form("/Page", "text", "mine\n", "base", base, "action", "save"); form.Body.Len() > 12*page.MaxText || !strings.Contains(form.Body.String(), "versions are too long to be shown here") {
		t.Errorf("a form of %d bytes", form.Body.Len())
	}
}

// TestCostOfBlame: long texts with many revisions are not searched to their end.
func TestCostOfBlame(t *testing.T) {
	w := newWorld(t, nil)
	text := strings.Repeat("a line that stays as it was\n", 30_000)
	head := w.putBy("Ann", "Page", text)
	for i := range 25 {
		head = w.putBy(fmt.Sprint("Bob", i), "Page", fmt.Sprint(i, "\n", text), head)
	}
	start := time.Now()
	answer := w.get(v1 + "blame/Page")
	wantStatus(t, answer, 200)
	t.Logf("%d bytes after %s", answer.Body.Len(), time.Since(start))
	got := decode(t, answer)
	items := got["items"].([]any)
	if len(items) != 5000 || got["next"] != "5000" {
		t.Fatalf("%d lines, next %v", len(items), got["next"])
	}
	if newest := items[0].(fields); newest["author"] != "Bob24" || newest["earlier"] != nil {
		t.Errorf("the newest line: %v", newest)
	}
	if old := items[1].(fields); old["earlier"] != true {
		t.Errorf("an old line: %v", old)
	}
}
