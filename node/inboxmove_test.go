package node

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestRenameOfAFolderIsOneItem(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	bob, eve := operator.addUser("bob", api.RoleEditor), operator.addUser("eve", api.RoleEditor)
	for _, name := range []string{"Team/Plan", "Team/Old/One", "Team/Old/Two", "Team/Old/Deep/Three"} {
		bob.create(name, "first\n")
	}
	eve.want(204, "PUT", "watches?page=Team", "")
	eve.readInbox()
	unread := func() (items []api.InboxItem) {
		for _, item := range decoded[api.List[api.InboxItem]](t, eve.want(200, "GET", "inbox", "")).Items {
			if !item.Read {
				items = append(items, item)
			}
		}
		return items
	}

	bob.overwrite("Team/Old/Two", "second\n")
	bob.move("Team/Old/", "Team/New")
	if got := unread(); len(got) != 2 || got[0].Moved != 3 || got[1].Page != "Team/New/Two" || got[1].Moved != 0 {
		t.Fatalf("unread: %+v; want the move of 3 pages, and the edit of Team/New/Two", got)
	}
	eve.want(200, "GET", "/-/inbox", "", "bob moved 3 pages, including ")
	eve.want(200, "POST", "inbox", `{"ids": ["`+unread()[0].ID+`"]}`)
	if got := unread(); len(got) != 1 {
		t.Fatalf("unread after the move was read: %+v; want the edit", got)
	}
	eve.want(200, "GET", unread()[0].Path(), "", "first", "second")
	eve.readInbox()

	bob.move("Team/New/", "Archive")
	if got := unread(); len(got) != 1 || got[0].Moved != 3 {
		t.Errorf("unread after a move out of the watched folder: %+v; want the move of 3 pages", got)
	}
}
