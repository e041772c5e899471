package wiki_test

import (
	"net/http"
	"strings"
	"testing"
)

// TestNamesBesideGossipRoutes: only the six exact gossip routes take precedence over pages.
func TestNamesBesideGossipRoutes(t *testing.T) {
	w := newWorld(t, withRegistry)
	for _, name := range []string{"_Sidebar", "_templates/Daily", "registry", "registry/Docker", "registry/list/more", "register", "register/list"} {
		if missing := w.get("/" + name + "?rev=x"); !strings.HasPrefix(missing.Header().Get("Content-Type"), "text/html") {
			t.Errorf("an error at %s is not a page: %s", name, missing.Body)
		}
		wantStatus(t, w.form("/"+name, "text", "a quokka", "action", "save"), http.StatusSeeOther)
		w.awaitBody("/"+name, "a quokka")
		w.awaitBody(v1+"pages", `"`+name+`"`)
		w.awaitBody(v1+"search?q=quokka", `"`+name+`"`)
	}
	w.put("registry/list", "a wombat")
	w.awaitBody("/registry/list.md", "a wombat")
	if gossip := w.get("/registry/list"); !strings.Contains(gossip.Header().Get("Content-Type"), "json") {
		t.Errorf("the page hides the gossip route: %s", gossip.Body)
	}
}
