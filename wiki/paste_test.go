package wiki_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/fromhtml"
)

// TestConvert: pasted HTML becomes Markdown. Addresses of this wiki become names.
func TestConvert(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Plan", "x\n")
	convert := func(html string) string {
		t.Helper()
		answer := w.json("POST", v1+"convert", fields{"html": html})
		wantStatus(t, answer, 200)
		return decode(t, answer)["text"].(string)
	}
	before := w.store.Stats().Commits
	for html, want := range map[string]string{
		`<h2>Ropes</h2><p>See <a href="http://example.com/Plan">the plan</a>.`: "## Ropes\n\nSee [[Plan|the plan]].\n",
		`<a href="http://example.com/None">a</a> <a href="/Plan">b</a>`:        "[a](http://example.com/None) b\n",
		`<a href="http://example.com/-/recent">a</a>`:                          "[a](http://example.com/-/recent)\n",
		"": "",

		`<h2>A<a class="anchor" href="http://example.com/Plan#a">#</a></h2>`:    "## A\n",
		`a <a class="tag" href="http://example.com/-/tags?tag=b_c">#b_c</a>`:    "a #b_c\n",
		`<a href="http://example.com/Plan#a-b">http://example.com/Plan#a-b</a>`: "[[Plan#a-b]]\n",
		`<a href="http://example.com/None?edit">None</a>`:                       "[[None]]\n",
		`<a href="http://example.com/Plan?history">a</a>`:                       "[a](http://example.com/Plan?history)\n",
	} {
		if got := convert(html); got != want {
			t.Errorf("%s: %q, want %q", html, got, want)
		}
	}
	wantBody(t, w.json("POST", v1+"convert", fields{"html": `a <img src="file:///a.png">`}), `"dropped":{"images that were not found":1}`)
	if w.store.Stats().Commits != before {
		t.Error("something was saved")
	}
	wantStatus(t, w.json("POST", v1+"convert", fields{"html": strings.Repeat("x", fromhtml.MaxHTML+1)}), 413)
	wantStatus(t, w.json("POST", v1+"convert", fields{"html": strings.Repeat("<br>", fromhtml.MaxHTML/4)}), 413)
	wantStatus(t, w.do("POST", v1+"convert", "{", "Content-Type", "application/json"), 400)
}

func TestOpenMarkLeavesAddressWhole(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Setup", "It takes ~5 minutes, see https://example.com/guide#:~:text=setup\n\n_a https://example.com/_/b_.\n")
	wantBody(t, w.get("/Setup"), "takes ~5 minutes", `href="https://example.com/guide#:~:text=setup"`, "/_/b</a></em>.")
}
