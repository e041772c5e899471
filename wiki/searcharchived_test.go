package wiki_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestSearchListsArchivedPagesLast(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 30 {
		w.write(fmt.Sprint("Pump ", i), "A tyre, among other things of the shop.")
	}
	w.write("Tyre shop", "Closed on Sundays.")
	w.write("Tyre", "---\narchived: true\n---\n# Tyre\n\nAll about the tyre.")
	w.awaitBody(v1+"search?q=about", `"Tyre"`)
	w.awaitBody(v1+"suggest?archived=last&q=tyre", `"archived":true`)

	// places lists the first and the last result, with "!" behind an archived one.
	places := func(query string) string {
		items := decode(t, w.get(v1+query))["items"].([]any)
		var names []string
		for _, at := range []int{0, len(items) - 1} {
			item := items[at].(map[string]any)
			name := item["path"].(string)
			if item["archived"] != nil {
				name += "!"
			}
			names = append(names, name)
		}
		return strings.Join(names, ", ")
	}
	for query, want := range map[string]string{
		"search?q=tyre&limit=2":                "Tyre, Tyre shop",
		"search?q=tyre&limit=50&archived=last": "Tyre shop, Tyre!",
		"suggest?q=tyre":                       "Tyre, Tyre shop",
		"suggest?q=tyre&archived=last":         "Tyre shop, Tyre!",
		"suggest?q=tyre&archived=last&limit=1": "Tyre shop, Tyre shop",
	} {
		if got := places(query); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}

	const labeled = `>Tyre</a></span><small><b>Archived</b>`
	if body := w.get("/-/search?q=tyre").Body.String(); strings.Contains(body, "Archived") {
		t.Errorf("the first results have the archived page: %s", body)
	}
	if body := w.get("/-/search?q=tyre&cursor=31").Body.String(); !strings.Contains(body, labeled) {
		t.Errorf("the last result is not the archived page: %s", body)
	}

	w.write("Tyre", "# Tyre\n\nAll about the tyre.")
	w.awaitBody(v1+"search?q=tyre&limit=1&archived=last", `"path":"Tyre"`)
}
