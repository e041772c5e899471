package node

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// conflictOfAdditions makes two heads that add a line each, and have more bases than the merge rules take.
// They are kept apart on request. It returns a function that adds another such head.
func conflictOfAdditions(c caller, name string) (add func(line string)) {
	save := func(author, text string, parents ...storage.Hash) storage.Hash {
		draft := storage.Draft{Kind: storage.KindPage, Path: name + ".md", Content: []byte(text), Parents: parents, Author: storage.Ident{Name: author}}
		draft.CommitterEmail = "keep-both@erwik.invalid"
		commits, err := c.node.store.Save(c.t.Context(), draft)
		if err != nil {
			c.t.Fatal(err)
		}
		return commits[0].Hash
	}
	var bases []storage.Hash
	for i := range 17 {
		bases = append(bases, save(fmt.Sprint("author", i), "- salt\n"))
	}
	add = func(line string) { save("ann", "- salt\n"+line, bases...) }
	add("- rice\n")
	add("- oil\n")
	return add
}

// hiddenFields returns the fields of a screen that have a name, as a browser sends them.
func hiddenFields(body, name string) string {
	values := url.Values{}
	for _, match := range regexp.MustCompile(`name="`+name+`" value="([^"]*)"`).FindAllStringSubmatch(body, -1) {
		values.Add(name, html.UnescapeString(match[1]))
	}
	return values.Encode()
}

func TestAcceptProposals(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	add := map[string]func(string){}
	for _, name := range []string{"One", "Two", "Late", "Locked/List", "Vault/List"} {
		add[name] = conflictOfAdditions(operator, name)
	}
	editor := operator.addUser("editor", api.RoleEditor)
	admin := operator.addUser("admin", api.RoleAdmin)
	operator.restrict("Locked", "editor", "admins")
	operator.restrict("Vault", "admins", "admins")

	view := editor.want(200, "GET", "/One", "", "What they share stands once", `value="accept"`)
	add["One"]("- tea\n")
	editor.want(400, "POST", "/One", "action=accept&"+hiddenFields(view, "base"))
	view = editor.want(200, "GET", "/One", "")
	editor.want(303, "POST", "/One", "action=accept&"+hiddenFields(view, "base"))
	editor.want(200, "GET", "pages/One", "", `"conflict":false`, "salt", "rice", "oil", "tea")

	admin.want(200, "GET", "/Locked/List", "", `value="accept"`)
	if view := editor.want(200, "GET", "/Locked/List", "", "What they share stands once"); strings.Contains(view, `value="accept"`) {
		t.Error("a page that the reader may not edit has the button")
	}
	if listed := editor.want(200, "GET", "proposals", "", "Two", "Late"); strings.Contains(listed, "/List") {
		t.Errorf("the proposals of the editor: %s", listed)
	}

	all := url.Values{} // the form of an older release's screen
	for _, p := range decoded[api.List[api.ProposedText]](t, admin.want(200, "GET", "proposals", "")).Items {
		all.Add("proposal", strings.Join(api.Map(p.Heads, storage.Hash.String), " ")+":"+p.Path)
	}
	add["Late"]("- tea\n")
	next := editor.send("POST", "/-/conflicts", all.Encode()).Header().Get("Location")
	editor.want(200, "GET", next, "", "Conflicts resolved: 1.", "have changed: 3.")

	for _, p := range decoded[api.List[api.ProposedText]](t, admin.want(200, "GET", "proposals", "")).Items {
		heads := strings.Join(api.Map(p.Heads, storage.Hash.String), `", "`)
		request := fmt.Sprintf(`{"pages": [{"path": %q, "heads": ["%s"]}]}`, p.Path, heads)
		admin.want(200, "POST", "proposals/accept", request, `"accepted"`)
		admin.want(200, "POST", "proposals/accept", request, `"changed"`)
		admin.want(200, "GET", "/"+p.Path+".md", "", p.Text)
	}
	admin.want(200, "GET", "conflicts", "", `"items":[]`)
}
