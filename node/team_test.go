package node

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

func (c *contract) team() {
	thread := decoded[api.Comment](c.T, string(c.do(200, "POST", "comments/A", `{"text": "why?", "quote": "one"}`))).ID
	c.do(200, "PATCH", "comments/A", `{"id": "`+thread+`", "resolved": true}`)
	c.do(204, "PUT", "editors/A?tab=1&name=ann", "")
	c.do(200, "PUT", "settings", `{"line_breaks": true}`)
	c.do(200, "POST", "undo", `{"by": "ann", "since": "2000-01-01T00:00:00Z", "dry_run": true}`)
	c.notifications()
	c.do(200, "POST", "users", `{"name": "kim", "role": "admin"}`)
	c.do(200, "POST", "comments/A", `{"text": "@kim"}`)
	c.token = decoded[api.Token](c.T, string(c.do(200, "POST", "users/kim/tokens", "{}"))).Secret
	for path := range strings.FieldsSeq("comments/A editors/A settings webhooks watches inbox tasks") {
		c.do(200, "GET", path, "")
	}
	c.do(200, "POST", "inbox", `{"ids": []}`)
	c.arrangement()
	c.do(200, "GET", "mentionable/A?q=a", "")
	own := decoded[api.Comment](c.T, string(c.do(200, "POST", "comments/A", `{"text": "@nobody"}`)))
	c.do(200, "PUT", "comments/A", `{"id": "`+own.ID+`", "version": "`+own.Version+`", "text": "edited"}`)
	c.token = ""
}

func (c caller) comment(page, text, replyTo string) string {
	c.t.Helper()
	return decoded[api.Comment](c.t, c.want(200, "POST", "comments/"+page, fmt.Sprintf(`{"text": %q, "reply_to": %q}`, text, replyTo))).ID
}

func (c caller) overwrite(page, text string) {
	c.t.Helper()
	c.want(200, "PUT", "pages/"+page, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, text))
}

// decide is overwrite for a page that may be in conflict.
func (c caller) decide(page, text string) {
	c.t.Helper()
	c.want(200, "PUT", "pages/"+page, fmt.Sprintf(`{"text": %q, "base": ["current"], "confirm": true}`, text))
}

func TestComments(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
	ann.create("Plan", "one")
	thread := ann.comment("Plan", "<b>why?</b>", "")
	bob.want(200, "PATCH", "comments/Plan", `{"id": "`+thread+`", "resolved": true}`)
	bob.want(200, "GET", "/-/comments/Plan", "", "Resolved", "&lt;b&gt;why?")
	reply := bob.comment("Plan", "because", thread)
	ann.want(200, "GET", "comments/Plan", "", `"resolved":false`)
	ann.want(403, "DELETE", "comments/Plan?id="+reply, "")
	ann.want(400, "POST", "/-/comments/Plan", "text=kept"+strings.Repeat("x", 10_000), "Not saved", "keptxxx")
	ann.want(404, "POST", "comments/Missing", `{"text": "a"}`)
	ann.want(404, "POST", "comments/Home", `{"text": "a", "reply_to": "`+thread+`"}`)

	ann.overwrite("Plan", "two")
	ann.want(201, "POST", "move", `{"from": "Plan", "to": "Draft"}`)
	ann.want(201, "POST", "move", `{"from": "Draft", "to": "Final"}`)
	ann.create("Plan", "another page")
	ann.await("comments/Final", "because")
	ann.want(200, "GET", "comments/Plan", "", `"items":[]`)

	var backup bytes.Buffer
	restored := t.TempDir()
	backupErr := operator.node.store.Backup(t.Context(), &backup)
	if _, err := storage.Restore(t.Context(), storage.Config{Dir: restored}, &backup, false); err != nil || backupErr != nil {
		t.Fatal(backupErr, err)
	}
	startAsOperator(t, Config{Data: restored}).want(200, "GET", "comments/Final", "", "why?", "because")
}

func (c caller) wantInbox(want string) (ids []string) {
	c.t.Helper()
	var have []string
	for _, item := range decoded[api.List[api.InboxItem]](c.t, c.want(200, "GET", "inbox", "")).Items {
		have, ids = append(have, item.Headline("")), append(ids, item.ID)
	}
	if slices.Sort(have); strings.Join(have, "; ") != want {
		c.t.Fatalf("the inbox has %q, want %s", have, want)
	}
	return ids
}

func TestInbox(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		operator := startAsOperator(t, Config{Secret: secret})
		ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
		operator.restrict("Boats/Hidden", "bob", "bob")
		ann.want(400, "PUT", "watches", "", "page: it is required")
		ann.want(204, "PUT", "watches?page=Boats/", "")
		for _, name := range []string{"Boats/Gull", "Boats/Hidden", "Boatshed", "Other"} {
			bob.create(name, "one")
		}
		bob.overwrite("Boats/Gull", "two")
		ann.create("Boats/Own", "one")
		bob.comment("Boatshed", "ask @Ann.", "")
		bob.comment("Boats/Hidden", "@ann", "")
		bob.comment("Home", "write to mail@ann", "")
		bob.comment("Other", "yes", ann.comment("Other", "really?", ""))
		ids := ann.wantInbox("bob changed Boats/Gull; bob commented on Boatshed; bob commented on Other")
		ann.want(200, "GET", "/-/inbox", "", "bob mentioned you on Boatshed", "bob replied on Other")
		ann.want(200, "POST", "inbox", fmt.Sprintf(`{"ids": [%q, %q]}`, ids[0], ids[2]))

		elsewhere := caller{t, start(t, Config{Name: "e2", Secret: secret, Join: []string{operator.node.Addr().String()}}), ann.header}
		elsewhere.await("inbox", ann.want(200, "GET", "inbox", ""))
		elsewhere.want(200, "GET", "watches", "", `"unread":1`)
		bob.want(201, "POST", "move", `{"from": "Boats/", "to": "Ships", "confirm": true}`)
		elsewhere.await("watches", `["Ships"]`)
	})
}

func TestUndoByAuthor(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann, bot := operator.addUser("ann", api.RoleEditor), operator.addUser("bot", api.RoleEditor)
	for _, name := range []string{"Mixed", "Built", "Deleted", "Moved", "Renamed"} {
		ann.create(name, "a\nb\nc\n")
	}
	bot.overwrite("Mixed", "x\nb\nc\n")
	bot.overwrite("Mixed", "y\nb\nc\n")
	ann.overwrite("Mixed", "y\nann\nc\n")
	bot.overwrite("Mixed", "y\nann\nz\n")
	bot.overwrite("Built", "x\nb\nc\n")
	ann.overwrite("Built", "ann\nb\nc\n")
	bot.create("Spam", "x")
	bot.want(200, "DELETE", "pages/Deleted?base=current", "")
	bot.want(201, "POST", "move", `{"from": "Moved", "to": "Away"}`)
	bot.overwrite("Renamed", "x\nb\nc\n")
	ann.want(201, "POST", "move", `{"from": "Renamed", "to": "New"}`)
	ann.want(201, "PUT", "/-/files/a.txt", "good")
	bot.want(200, "PUT", "/-/files/a.txt?base=current", "bad")

	const request = `{"by": "bot", "since": "2000-01-01T00:00:00Z"`
	ann.want(200, "POST", "undo", `{"by": "bot", "since": "2200-01-01T00:00:00Z"}`, `"items":[]`)
	predicted := ann.want(200, "POST", "undo", request+`, "dry_run": true}`, `"Built","edits":1,"outcome":"failed"`, `"Mixed","edits":3,"outcome":"reverted"`)
	ann.want(200, "POST", "undo", request+"}", predicted)
	for path, text := range map[string]string{
		"/Mixed.md": "a\nann\nc\n", "/Built.md": "ann\nb\nc\n", "/Deleted.md": "a\nb\nc\n", "/Moved.md": "a\nb\nc\n", "/New.md": "a\nb\nc\n", "/-/files/a.txt": "good",
	} {
		ann.want(200, "GET", path, "", text)
	}
	ann.want(404, "GET", "pages/Spam", "")
	ann.want(404, "GET", "pages/Away", "")

	ann.overwrite("Deleted", "later\n")
	ann.overwrite("New", "x\nb\nc\n") // what bot had written, but now by ann
	again := ann.want(200, "POST", "undo", request+"}", `"Built","edits":1,"outcome":"failed"`)
	if strings.Count(again, "unchanged") != 7 {
		t.Errorf("a second time: %s", again)
	}
	for _, text := range []string{"spam", "more spam"} {
		bot.want(200, "PUT", "pages/Mixed",
			`{"text": "`+text+`", "base": ["current"], "summary": "undid the edits of bot since 2000-01-01T00:00:00Z"}`)
	}
	ann.want(200, "POST", "undo", request+"}", `"Mixed","edits":5,"outcome":"reverted"`)
	ann.want(200, "GET", "/Mixed.md", "", "a\nann\nc\n")
}

func TestLineBreaksAndTemplates(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.create("Templates/Minutes", "# {{title}}\none\ntwo\n")
	for _, c := range [][2]string{{"false", "one\ntwo"}, {"true", "one<br>\ntwo"}, {"false", "one\ntwo"}} {
		operator.want(200, "PUT", "settings", `{"line_breaks": `+c[0]+`}`)
		operator.want(200, "GET", "/Templates/Minutes", "", c[1])
	}
	operator.want(200, "GET", "/Board/May?edit", "", "template=Minutes")
	operator.want(200, "GET", "/Board/May?edit&template=Minutes", "", "# May\none")
	operator.create("Guide", "text")
	operator.create("Templates/Linked", "[a](../Guide.md) [b](Later.md) {{date:Z}}")
	operator.want(200, "GET", "/Board/2026/May?edit&template=Linked&zone=-480", "", "[a](/Guide) [b](Later.md) -08:00")
	operator.restrict("Templates", "admins", "admins")
	caller{t, operator.node, nil}.want(404, "GET", "/Board/May?edit&template=Minutes", "")
}

func TestMCPGuards(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	ann := operator.addUser("ann", api.RoleEditor)
	operator.want(200, "PATCH", "users/ann", `{"password": "gull tar rope oar"}`)
	operator.create("Vault", "hidden")
	operator.restrict("Vault", "ann", "ann")
	cookie, _, _ := strings.Cut(operator.send("POST", "/-/login/password", "name=ann&password=gull+tar+rope+oar").Header().Get("Set-Cookie"), ";")
	browser := caller{t, ann.node, http.Header{"Cookie": {cookie}}}
	for _, c := range []caller{ann, browser} {
		c.header.Set("Accept", "application/json, text/event-stream")
		c.want(200, "GET", "pages/Vault", "")
	}
	const read = `{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "read", "arguments": {"path": "Vault"}}}`
	ann.want(200, "POST", "/-/mcp", read, "hidden")
	browser.want(200, "POST", "/-/mcp", read, "no such page", `"isError":true`)
	ann.want(405, "GET", "/-/mcp", "")
	ann.header.Set("Origin", "http://other.example")
	ann.want(403, "POST", "/-/mcp", read)

	browser.header.Set("Erwik-Expect-User", "another")
	browser.want(403, "PUT", "pages/Offline", `{"text": "a"}`)
}

func TestAgentReadsTheSectionsThatReadersSee(t *testing.T) {
	operator := startAsOperator(t, Config{})
	operator.create("Server", "## Install\n\n1. ```sh\n   make\n   ```\n\n## Backups\n\nAt midnight.\n")
	operator.header.Set("Accept", "application/json, text/event-stream")
	const read = `{"jsonrpc": "2.0", "id": 1, "method": "tools/call",
		"params": {"name": "read", "arguments": {"path": "Server", "section": "Backups"}}}`
	operator.want(200, "POST", "/-/mcp", read, "At midnight.", `from_line\":7`)
}

func TestQuotedListDisplacesNoInstance(t *testing.T) {
	operator := startAsOperator(t, Config{})
	operator.restrict("Closed", "admins", "admins")
	operator.create("Closed", "> ~~~services\n> hidden http://127.0.0.1:1\n> ~~~\n")
	operator.create("Services/files", "~~~services\nfiles http://127.0.0.1:1 weight=2\n~~~\n")
	operator.create("Howto", "> ~~~services\n> files http://127.0.0.1:1 weight=7\n> fax http://127.0.0.1:1\n> ~~~\n")
	hasFax := func() bool { return strings.Contains(operator.want(200, "GET", "services", ""), "fax") }
	timing.Until(t, "the quoted list is registered", hasFax)
	operator.want(200, "GET", "services/files", "", `"weight":2`)
	operator.want(200, "GET", "/Services/files", "", "Live</span><span>files</span>")
	operator.wantWithout("services", "hidden")
	operator.want(200, "DELETE", "pages/Howto?base=current", "")
	timing.Until(t, "the quoted list is gone", func() bool { return !hasFax() })
}
