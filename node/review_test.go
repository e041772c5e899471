package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// saveText saves a page, and returns the commit.
func (c caller) saveText(page, text string) string {
	c.t.Helper()
	response := c.send("PUT", "pages/"+page, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, text))
	return decoded[struct{ Commit string }](c.t, response.Body.String()).Commit
}

func (c caller) wantMentions(want int) {
	c.t.Helper()
	if inbox := c.want(200, "GET", "inbox", ""); strings.Count(inbox, api.PageMentioned) != want {
		c.t.Errorf("want %d mentions in %s", want, inbox)
	}
}

func TestAuthorsHearOfComments(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	cy := operator.addUser("cy", api.RoleEditor)
	ann.create("Draft", "one")
	cy.rename("Draft", "Plan")
	bob.want(200, "POST", "comments/Plan", `{"text": "why?"}`, `"notified":{"told":[{"name":"ann"}]}`)
	ann.want(200, "GET", "/-/inbox", "", "bob commented on Plan")
	cy.wantWithout("inbox", "why?")
	operator.restrict("Plan", "bob", "bob")
	ann.wantWithout("inbox", "why?", "Plan")
}

func TestMentionsInPages(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	cy := operator.addUser("cy", api.RoleEditor)
	operator.want(204, "PATCH", "groups/crew", `{"add": ["bob"]}`)
	report := func(page, commit string, texts ...string) string {
		t.Helper()
		return ann.want(200, "GET", "/-/notified/"+page+"?commit="+commit, "", texts...)
	}
	first := ann.saveText("Plan", "请@crew看, @typo, `@cy`\n")
	bob.await("/-/inbox", "ann mentioned you on Plan")
	report("Plan", first, "Notified: bob.", "Nobody was notified by @typo.")
	bob.wantWithout("/-/notified/Plan?commit="+first, "typo")
	cy.wantMentions(0)

	if text := report("Plan", ann.saveText("Plan", "请@crew看 again\n")); text != "" {
		t.Errorf("an old mention is reported: %s", text)
	}
	ann.saveText("Plan", "nobody\n")
	ann.want(200, "POST", "revert", `{"path": "Plan", "rev": "`+first+`", "base": ["current"]}`)
	ann.rename("Plan", "Final")
	ann.saveText("Last", "@cy")
	cy.await("inbox", "Last") // edits are looked at in order
	bob.wantMentions(1)
	bob.want(200, "GET", "/-/inbox", "", "ann mentioned you on Final")

	operator.restrict("Board", "ann", "ann")
	report("Board/Pay", ann.saveText("Board/Pay", "@cy earns 5, @crew"), "cannot read this page: cy.", "1 member of the groups")
	ann.rename("Board/Pay", "Pay")
	cy.wantWithout("inbox", "Pay", "earns")
}

func TestDuplicateMentionsNobodyAgain(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	cy := operator.addUser("cy", api.RoleEditor)
	ann.saveText("Plan", "Ask @bob.\n")
	ann.want(303, "POST", "/Plan", "action=duplicate&to=Copy")
	ann.want(204, "DELETE", "watches?page=Copy", "")
	bob.want(200, "POST", "comments/Copy", `{"text": "why?"}`, `"told":[{"name":"ann"}]`) // she is its author all the same
	ann.saveText("Copy", "Ask @bob.\n\nAnd @cy.\n")
	cy.await("inbox", "Copy") // edits are looked at in order
	bob.wantMentions(1)
}

func TestCompletionNamesOnlyReaders(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("Board", "ann", "ann")
	ann.want(200, "GET", "mentionable/New?q=B", "", `"name":"bob"`)
	ann.wantWithout("mentionable/Board/Pay", "bob")
	ann.want(200, "GET", "mentionable/New?text=@Bob.", "", `"name":"bob"`)
	ann.wantWithout("mentionable/Board/Pay?text=@bob", "bob")
	bob.want(404, "GET", "mentionable/Board/Pay?text=@ann", "")
	bob.want(403, "GET", "mentionable/Board/Pay", "")
	operator.node.bearer(t, "").want(401, "GET", "mentionable/New", "")
}

func TestRecentCommentsAndTheirLinks(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("Board", "ann", "ann")
	ann.create("Board/Pay", "# Sums")
	ann.create("Plan", "one")
	ann.comment("Board/Pay", "secret", "")
	ann.comment("Plan", "see [[Pay#Sums]]", "")
	ann.want(200, "GET", "/-/comments", "", "Recent comments", "ann commented on Board/Pay", "secret")
	bob.want(200, "GET", "/-/comments?part=1", "", "ann commented on Plan")
	bob.wantWithout("/-/comments?part=1", "Board", "secret", "<html")
	ann.await("/-/comments/Plan", `href="/Board/Pay#sums"`) // short links need the catalog, which follows the saves
	bob.wantWithout("/-/comments/Plan?part=1", "Board")
}
