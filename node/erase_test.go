package node

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/lib/timing"
)

const leaked = "zq7kfplm2xw9vbnr4tj"

func (c caller) erase(request api.EraseRequest) api.ErasePlan {
	c.t.Helper()
	request.Yes = true
	body, _ := json.Marshal(request)
	return decoded[api.ErasePlan](c.t, c.want(200, "POST", "erasures", string(body)))
}

func (c caller) eraseText(text string) api.ErasePlan {
	c.t.Helper()
	return c.erase(api.EraseRequest{Kind: api.EraseText, Text: text})
}

func (c caller) erasures() []api.Erasure {
	c.t.Helper()
	return decoded[api.List[api.Erasure]](c.t, c.want(200, "GET", "erasures", "")).Items
}

// awaitErased waits until each node says that all are done, and then searches their disks.
func awaitErased(text string, nodes ...caller) {
	t := nodes[0].t
	t.Helper()
	timing.Eventually(t, "the erasures are done", func() error {
		for _, c := range nodes {
			all := c.erasures()
			if len(all) == 0 || slices.ContainsFunc(all, func(e api.Erasure) bool { return !e.Done && !e.Revoked }) {
				return fmt.Errorf("%s: %+v", c.node.cfg.Name, all)
			}
		}
		return nil
	})
	for _, c := range nodes {
		if hits, err := canary.Find(c.node.cfg.Data, text); err != nil || hits != nil {
			t.Fatalf("%s has %s in %v: %v", c.node.cfg.Name, text, hits, err)
		}
	}
}

// head returns the commit of a page.
func (c caller) head(name string) string {
	c.t.Helper()
	return decoded[struct{ Commit string }](c.t, c.want(200, "GET", "pages/"+name, "")).Commit
}

// TestNoRouteShowsErasedText walks the route table with warm caches.
//
//suite:heavy
func TestNoRouteShowsErasedText(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{SearchDocuments: true})
	plantCanary(operator) // its text is in names too, which stay
	operator.overwrite(canaryPage, strings.ReplaceAll(operator.want(200, "GET", "/"+canaryPage+".md", ""), canaryText, leaked))
	operator.want(200, "PUT", "/-/files/"+canaryPage+".txt?base=current", leaked)
	operator.comment(canaryPage, leaked, "")
	operator.await("search?only=pages&q=walrus", leaked)
	operator.awaitDocuments()
	commit := operator.head(canaryPage)
	admin := operator.addUser("admin", api.RoleAdmin)
	reads := slices.DeleteFunc(probes(operator, commit), func(p probe) bool { return p.method != "GET" })
	showing := func() (found []probe) {
		for _, p := range reads {
			w := admin.send(p.method, p.path, "")
			if w.Code == 500 {
				t.Errorf("%v: %s", p, w.Body)
			}
			if strings.Contains(w.Body.String(), leaked) {
				found = append(found, p)
			}
		}
		return found
	}
	if before := len(showing()); before < 100 {
		t.Fatalf("only %d routes show the text before", before)
	}
	admin.eraseText(leaked)
	admin.want(410, "GET", "/"+canaryPage+"?rev="+commit, "", "admin")
	operator.await("erasures", `"done":true`)
	if found := showing(); found != nil {
		t.Errorf("the text is shown by %v", found)
	}
	operator.want(200, "GET", "access/audit", "", "erased content from the history")
}

func TestErasureRefusals(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		editor, admin := operator.addUser("editor", api.RoleEditor), operator.addUser("admin", api.RoleAdmin)
		other := editor.create("Other", "text")
		editor.create("Servers", leaked)
		text := `{"kind": "text", "text": "` + leaked + `"`
		editor.want(403, "POST", "erasures", text+`, "yes": true}`)
		editor.want(403, "GET", "/-/erase", "")
		admin.want(401, "POST", "erasures/confirm", `{"yes": true}`)
		admin.want(400, "POST", "erasures", text+`, "yes": true, "reason": "it was `+leaked+`"}`, "kept for ever")
		admin.want(400, "POST", "erasures", text+`, "path": "Servers"}`)
		admin.want(400, "POST", "erasures", `{"kind": "text", "text": " a "}`)
		admin.want(404, "POST", "erasures", `{"kind": "text", "text": "nowhere", "yes": true}`, "nothing_to_erase")
		admin.want(404, "POST", "erasures", `{"kind": "revision", "path": "Servers", "revisions": ["`+other+`"]}`)
		plan := decoded[api.ErasePlan](t, admin.want(200, "POST", "erasures", text+"}", `"erased":false`))
		editor.create("Copy", leaked)
		admin.want(409, "POST", "erasures", text+`, "yes": true, "plan": "`+plan.Plan+`"}`)
		admin.wantSource("Servers", leaked)
	})
}

func TestEraseRevisionByForm(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		admin := startAsOperator(t, Config{}).addUser("admin", api.RoleAdmin)
		admin.create("Servers", "web\n")
		admin.overwrite("Servers", "web\n"+leaked+"\n")
		rev := admin.head("Servers")
		admin.want(200, "POST", "comments/Servers", `{"text": "remove that", "quote": "web", "after": " `+leaked+`"}`)
		admin.want(200, "GET", "/-/erase?path=Servers&rev="+rev, "", `value="`+rev)
		form := url.Values{"kind": {"revision"}, "path": {"Servers"}, "rev": {rev}, "reason": {"<b>wrong"}}
		preview := admin.want(200, "POST", "/-/erase", form.Encode(), "goes back to the revision before")
		form.Set("plan", regexp.MustCompile(`name="plan" value="(\w+)"`).FindStringSubmatch(preview)[1])
		admin.want(303, "POST", "/-/erase", form.Encode())
		admin.wantSource("Servers", "web\n")
		admin.want(200, "GET", "comments/Servers", "", `"quote":"web"`, "remove that")
		awaitErased(leaked, admin)
		admin.want(200, "GET", "/-/erase", "", "All nodes are done", "&lt;b&gt;wrong")
	})
}

func TestErasureCleansComments(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator, ann, bob := annAndBob(t)
		ann.create("Servers", "@bob the password is "+leaked+"\n\nother words\n")
		bob.await("inbox", leaked)
		ann.want(200, "POST", "comments/Servers", `{"text": "cut", "quote": "password", "after": " is `+leaked[:12]+`"}`)
		ann.want(200, "POST", "comments/Servers", `{"text": "untouched", "quote": "other words"}`)
		c := decoded[api.Comment](t, ann.want(200, "POST", "comments/Servers", `{"text": "first wording"}`))
		for _, text := range []string{"try " + leaked, "last wording"} {
			c = decoded[api.Comment](t, ann.want(200, "PUT", "comments/Servers", fmt.Sprintf(`{"id": %q, "version": %q, "text": %q}`, c.ID, c.Version, text)))
		}
		if plan := operator.eraseText(leaked); plan.Comments != 3 {
			t.Errorf("%+v", plan)
		}
		ann.want(200, "GET", "comments/Servers", "", "last wording", `"quote":"password"`, `"quote":"other words"`)
		ann.wantWithout("comments/Servers", "first wording", leaked[:12])
		bob.want(200, "GET", "inbox", "", "the password is [erased]")
		awaitErased(leaked[:12], operator)
	})
}

func TestErasePageAndFileUnderAllNames(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.create("Draft", leaked)
		c.comment("Draft", "about "+leaked, "")
		c.want(201, "PUT", "/-/files/scan.txt", "pay "+leaked)
		c.rename("Draft", "Applicant")
		c.want(201, "POST", "move", `{"from": "-/files/scan.txt", "to": "-/files/Applicant/pay.txt"}`)
		c.create("Draft", "another page")
		c.comment("Draft", "another comment", "")
		plan := c.erase(api.EraseRequest{Kind: api.ErasePage, Path: "Applicant"})
		if !strings.Contains(fmt.Sprint(plan.Unreachable), "Applicant/pay.txt") {
			t.Errorf("the plan omits the file: %+v", plan)
		}
		c.erase(api.EraseRequest{Kind: api.EraseFile, Path: "Applicant/pay.txt"})
		awaitErased(leaked, c)
		c.wantSource("Draft", "another page")
		c.want(200, "GET", "comments/Draft", "", "another comment")
		for _, path := range []string{"recent", "pages", "files", "history/Draft", "erasures", "/-/recent", "/-/deleted", "/-/nodes"} {
			c.wantWithout(path, "Applicant", "scan.txt")
		}
		c.want(404, "POST", "erasures", `{"kind": "page", "path": "Applicant"}`)
		c.create("Applicant", "a new page")
	})
}

func TestPreviewNamesWhatStays(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		first := c.create("Applicant", "# Applicant\n\npassword "+leaked+"\n")
		c.overwrite("Applicant", "# Applicant\n\nnow "+leaked+" is changed\n")
		c.want(200, "POST", "erasures", `{"kind": "revision", "path": "Applicant", "revisions": ["`+first[:7]+`"]}`, "other revisions of Applicant")
		c.create("Twin", "# Twin\n\nnow "+leaked+" is changed\n")
		c.create("Applicant/Notes", "text")
		c.create("List", "[[Applicant]]")
		c.want(200, "POST", "erasures", `{"kind": "page", "path": "Applicant"}`,
			"other revisions of Twin;", "erase it: Applicant/Notes", "summaries of List,")
	})
}
