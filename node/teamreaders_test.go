package node

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestCommentEditedWhileClosedStaysClosed(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Offer", "We hire.")
	c := decoded[api.Comment](t, o.hana.want(200, "POST", "comments/Offer", `{"text": "@rita fine"}`))
	o.hana.move("Offer", "HR/Offer")
	o.hana.want(200, "PUT", "comments/HR/Offer", fmt.Sprintf(`{"id": %q, "version": %q, "text": "@rita @root Carl asks"}`, c.ID, c.Version))
	o.hana.move("HR/Offer", "Offer")
	for _, path := range []string{"comments/Offer", "/-/comments/Offer", "/-/comments", "inbox", "/-/inbox"} {
		o.root.want(200, "GET", path, "", "Carl asks")
		o.rita.lacks(path, "Carl asks")
	}
}

func TestGuestIsOfferedOnlyOwnGroups(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	guest := o.operator.addUser("gus", api.RoleEditor)
	o.operator.want(204, "PATCH", "groups/merger", `{"add": ["hana"]}`)
	o.operator.want(204, "PATCH", "groups/project", `{"add": ["hana", "gus"]}`)
	o.operator.restrict("Project", "@project", "@project")
	guest.want(200, "GET", "mentionable/Project/Plan", "", "merger")
	o.operator.restrict("/", "hana", "hana")
	guest.want(200, "GET", "mentionable/Project/Plan", "", "hana", "project")
	guest.lacks("mentionable/Project/Plan", "merger")
}

func TestMentionTellsNamesakesApart(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Plan", "a")
	o.hana.comment("Plan", "@rita", "")
	o.operator.want(200, "PATCH", "users/rita", `{"display_name": "Kim Berg"}`)
	o.hana.want(200, "GET", "/-/comments/Plan", "", ">@Kim Berg<")
	o.operator.want(200, "PATCH", "users/root", `{"display_name": "Kim Berg"}`)
	o.hana.want(200, "GET", "/-/comments/Plan", "", ">@Kim Berg (rita)<")
}

func TestReadingTokenChangesOnlyItsOwnLists(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Plan", "a")
	o.operator.restrict("/", "users", "users")
	ann := o.operator.addUser("ann", api.RoleEditor)
	reading := ann.node.bearer(t, decoded[api.Token](t, o.operator.want(200, "POST", "users/ann/tokens", `{"scope": "read"}`)).Secret)
	for _, list := range []string{"favourites", "watches"} {
		o.rita.want(204, "PUT", list+"?page=Plan", "")
		reading.want(204, "PUT", list+"?page=Plan", "")
		ann.want(200, "GET", list, "", "Plan")
		reading.want(204, "DELETE", list+"?page=Plan", "")
		ann.lacks(list, "Plan")
		o.rita.want(200, "GET", list, "", "Plan")
	}
	reading.want(303, "POST", "/-/favourites", "remove=Plan")
	reading.want(303, "POST", "/-/inbox", "unwatch=Plan")
	reading.want(200, "POST", "inbox", `{"ids": []}`)
	reading.want(403, "PUT", "pages/New", `{"text": "x"}`)
}
