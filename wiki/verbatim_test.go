package wiki_test

import "testing"

// TestVerbatimSave: the commit is a true base for a further edit, and a repeated request makes no second one.
func TestVerbatimSave(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("List", "Monday\n\n- milk\n")
	w.put("List", "Friday\n\n- milk\n", base)
	edit := fields{"text": "Monday\n\n- milk\n- bread\n", "base": []string{base}, "keep_both": true}
	own := decode(t, w.json("PUT", v1+"pages/List?verbatim=1", edit))["commit"].(string)
	wantBody(t, w.json("PUT", v1+"pages/List?verbatim=1", edit), `"merged":true`)
	w.put("List", "Monday\n\n- milk\n- six rolls\n", own)
	if got := w.get("/List.md").Body.String(); got != "Friday\n\n- milk\n- six rolls\n" {
		t.Errorf("the page is %q", got)
	}
}
