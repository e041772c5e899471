package wiki_test

import "testing"

// TestNamesWithHash: a wikilink leads to a page of its whole name as soon as there
// is one, else to a heading.
func TestNamesWithHash(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Issue", "text\n")
	w.put("Links", "[[Issue #12]] [[Issue #12#Part|part]]\n")
	wantBody(t, w.get("/Links"), `href="/Issue#12"`, `href="/Issue#part"`)
	w.put("Issue%20%2312", "text\n")
	wantBody(t, w.get("/Links"), `href="/Issue%20%2312"`, `href="/Issue%20%2312#part"`)
}

// TestPropertiesAreNoTitle: the first heading behind the properties is the title.
func TestPropertiesAreNoTitle(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Page", "---\ntags: [a]\n---\n\n# Beds\n")
	wantBody(t, w.get("/Page"), "<title>Beds")
	if title := decode(t, w.get(v1+"pages/Page"))["title"]; title != "Beds" {
		t.Errorf("title %q, want Beds", title)
	}
}

// TestEmbeddedPageChanges: a page shows the current text of the pages that it embeds.
func TestEmbeddedPageChanges(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Docs/Opening hours", "# Hours\n\nfrom nine\n\n# Rest\n\nnot here")
	w.write("Start", "Come by:\n\n![[opening hours#Hours]]")
	w.awaitBody("/Start", `<div class="embed"><a href="/Docs/Opening%20hours#hours"`, "from nine")
	w.write("Docs/Opening hours", "# Hours\n\nfrom ten")
	w.awaitBody("/Start", "from ten")
	wantStatus(t, w.do("DELETE", v1+"pages/Docs/Opening%20hours?base=current", ""), 200)
	w.awaitBody("/Start", `href="/opening%20hours#hours" class="wikilink missing"`)
}
