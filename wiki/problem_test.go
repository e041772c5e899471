package wiki_test

import (
	"strings"
	"testing"
)

// TestAdviceFitsTheRequest: a missing page is not to be created where that would not help.
func TestAdviceFitsTheRequest(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Old", "x\n")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Old", "to": "Guides/New"}), 201)
	w.putFile("a.txt", "one", 201, "")
	for _, c := range []struct {
		method, target string
		body           fields
		detail, next   string
	}{
		{"GET", v1 + "pages/Old", nil, `the page was moved to "Guides/New"`, "use the new name"},
		{"GET", v1 + "pages/None", nil, "no such page", "PUT it"},
		{"POST", v1 + "restore", fields{"path": "None"}, "no such page", "check the name"},
		{"POST", v1 + "move", fields{"from": "None", "to": "New"}, "no such page", "check the name"},
		{"DELETE", "/-/files/a.txt", nil, `delete file "a.txt": it is there`, "to delete it"},
	} {
		got := decode(t, w.json(c.method, c.target, c.body))
		if detail, next := got["detail"].(string), got["next"].(string); !strings.Contains(detail, c.detail) || !strings.Contains(next, c.next) {
			t.Errorf("%s %s: %q, next %q; want %q, next %q", c.method, c.target, detail, next, c.detail, c.next)
		}
	}
}
