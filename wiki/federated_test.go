package wiki_test

import (
	"encoding/json"
	"net/url"
	"testing"

	"github.com/erwik/erwik/wiki/fedwiki"
)

// TestPageNamedJSON: a page whose name ends in .json can be created and read, also beside a page with that slug.
func TestPageNamedJSON(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Package", "a parcel\n")
	w.awaitBody("/package.json", `"story"`)
	wantBody(t, w.get("/package.json?edit"), "<textarea")
	wantStatus(t, w.form("/package.json", "text", "about npm\n", "action", "save"), 303)
	wantBody(t, w.get("/package.json"), "<p>about npm</p>")
}

// TestSlugsOfAllScripts: Federated Wiki can open pages whose names have no Latin letters.
func TestSlugsOfAllScripts(t *testing.T) {
	w := newWorld(t, nil)
	names := []string{"Лодки 1", "Мосты 1", "船"}
	for _, name := range names {
		w.put(url.PathEscape(name), "text\n")
	}
	w.awaitBody("/system/sitemap.json", names...)
	var sitemap []fedwiki.Entry
	if err := json.Unmarshal(w.get("/system/sitemap.json").Body.Bytes(), &sitemap); err != nil {
		t.Fatal(err)
	}
	for _, e := range sitemap {
		answer := w.get("/" + e.Slug + ".json")
		if wantStatus(t, answer, 200); decode(t, answer)["title"] != e.Title {
			t.Errorf("the slug %q of %s leads to another page", e.Slug, e.Title)
		}
	}
}

// TestSitemapAfterASlug: an address enters only the names of the pages, and the sitemap still gets their texts.
func TestSitemapAfterASlug(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Shop/Tires", "We have many.\n")
	w.put("Old", "x\n")
	wantBody(t, w.get("/tires.json"), "We have many.")
	w.rename("Old", "New")
	w.awaitBody("/new.json", `"story"`)
	wantBody(t, w.get("/system/sitemap.json"), `"title":"Shop Tires"`, `"synopsis":"We have many."`)
}
