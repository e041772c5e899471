package node

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// putRevisions saves each of contents as the next revision of a file.
func (c caller) putRevisions(name string, contents ...string) {
	c.t.Helper()
	for _, content := range contents {
		if w := c.send("PUT", "/-/files/"+name+"?base=current", content); w.Code/100 != 2 {
			c.t.Fatalf("upload of %s: got %d %s, want success", name, w.Code, w.Body)
		}
	}
}

func (c caller) deleteFiles(names ...string) {
	c.t.Helper()
	for _, name := range names {
		c.want(200, "DELETE", "/-/files/"+name+"?base=current", "")
	}
}

func (c caller) renameFile(from, to string) {
	c.t.Helper()
	c.want(201, "POST", "move", fmt.Sprintf(`{"from": "-/files/%s", "to": "-/files/%s"}`, from, to))
}

// previewDeleted demands that the erasure of all deleted files would take those named, and returns its request.
func (c caller) previewDeleted(want ...string) api.EraseRequest {
	c.t.Helper()
	plan := decoded[api.ErasePlan](c.t, c.want(200, "POST", "erasures", `{"kind": "deleted"}`))
	got := api.Map(plan.Items, func(item api.ErasedItem) string { return strings.TrimPrefix(item.Path, "-/files/") })
	if !slices.Equal(got, want) {
		c.t.Fatalf("the preview has %q, want %q", got, want)
	}
	return api.EraseRequest{Kind: api.EraseDeleted, Plan: plan.Plan}
}

func TestEraseDeletedTakesOnlyThePreview(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.putRevisions("before.txt", "1", "22")
		c.renameFile("before.txt", "renamed.txt")
		c.putRevisions("original.txt", "333", "4444")
		c.putRevisions("copy.txt", "4444")
		c.putRevisions("first.txt", leaked)
		c.renameFile("first.txt", "gone.txt")
		c.putRevisions("back.txt", "55555", "666666")
		c.deleteFiles("original.txt", "gone.txt", "back.txt")
		c.want(200, "GET", "/-/metrics", "", `{kind="current_files"} 6`+"\n", `{kind="old_revisions"} 4`+"\n", `{kind="deleted_files"} 30`+"\n")

		request := c.previewDeleted("back.txt", "first.txt", "gone.txt")
		c.putRevisions("back.txt", "666666")
		c.want(400, "POST", "erasures", `{"kind": "deleted", "yes": true}`)
		c.want(409, "POST", "erasures", `{"kind": "deleted", "yes": true, "plan": "`+request.Plan+`"}`)
		c.previewDeleted("first.txt", "gone.txt")

		admin := c.addUser("admin", api.RoleAdmin)
		form := url.Values{"kind": {"deleted"}}
		preview := admin.want(200, "POST", "/-/erase", form.Encode(), "gone.txt")
		form.Set("plan", regexp.MustCompile(`name="plan" value="(\w+)"`).FindStringSubmatch(preview)[1])
		admin.want(303, "POST", "/-/erase", form.Encode())
		awaitErased(leaked, c)
		c.await("/-/metrics", `{kind="deleted_files"} 0`)
		c.want(200, "GET", "/-/metrics", "", `{kind="current_files"} 12`+"\n", `{kind="old_revisions"} 9`+"\n")
		c.want(200, "GET", "/-/deleted", "")
		c.want(200, "GET", "/-/files/gone.txt?history", "")
		c.want(404, "POST", "erasures", `{"kind": "deleted"}`, "no deleted file")
	})
}

func TestEraseDeletedSparesWorkOfDisconnectedNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		for name, content := range map[string]string{"back.txt": "restored", "old.txt": "renamed", "gone.txt": leaked} {
			office.putRevisions(name, content)
			m.nodes[1].await("/-/files/"+name, content)
		}
		office.deleteFiles("back.txt", "gone.txt")
		awaitSameLogs(m.nodes...)
		laptop := m.restart(1, true)
		laptop.putRevisions("back.txt", "restored")
		laptop.renameFile("old.txt", "new.txt")
		office.deleteFiles("old.txt")
		office.erase(office.previewDeleted("back.txt", "gone.txt", "old.txt"))
		awaitDiagnosis(t, office.node, "act erasures e2 is away", true)
		m.restart(1, false)
		awaitErased(leaked, m.nodes...)
		for _, c := range m.nodes {
			c.await("/-/files/back.txt", "restored")
			c.await("/-/files/new.txt", "renamed")
			c.wantWithout("erasures", "review", "late_copies")
		}
	})
}

func TestEraseSeveralFiles(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.putRevisions("a.txt", "a "+leaked)
		c.putRevisions("b.txt", "b "+leaked)
		c.want(404, "POST", "erasures", `{"kind": "file", "paths": ["a.txt", "typo.txt"], "yes": true}`, "typo.txt")
		c.want(400, "POST", "erasures", `{"kind": "deleted", "paths": ["a.txt"]}`)
		c.erase(api.EraseRequest{Kind: api.EraseFile, Paths: []string{"a.txt", "b.txt"}})
		awaitErased(leaked, c)
		if got := len(c.erasures()); got != 1 {
			t.Errorf("got %d erasures, want 1", got)
		}
	})
}
