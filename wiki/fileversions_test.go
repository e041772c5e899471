package wiki_test

import (
	"strings"
	"testing"
)

func TestVersionsOfARenamedFile(t *testing.T) {
	w := newWorld(t, nil)
	other := w.putFile("final.txt", "another file", 201, "")
	wantStatus(t, w.do("DELETE", "/-/files/final.txt?base=current", ""), 200)
	first := w.putFile("draft.txt", "one", 201, "")
	w.putFile("draft.txt", "two", 200, "?base="+first)
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "-/files/draft.txt", "to": "-/files/final.txt"}), 201)

	versions := w.get("/-/files/final.txt?history")
	wantBody(t, versions, `href="/-/files/draft.txt?rev=`+first, `href="/-/files/final.txt?history&amp;name"`)
	if strings.Contains(versions.Body.String(), other) {
		t.Errorf("the versions have %s, which is of another file", other)
	}
	wantBody(t, w.get("/-/files/draft.txt?rev="+first), "one")
	wantBody(t, w.get("/-/files/final.txt?history&name"), `href="/-/files/final.txt?rev=`+other)

	old := w.get("/-/files/draft.txt?history")
	if got, want := old.Header().Get("Location"), "/-/files/final.txt?history"; old.Code != 307 || got != want {
		t.Errorf("the old address answers %d with %q, want 307 with %q", old.Code, got, want)
	}
}
