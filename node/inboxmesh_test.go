package node

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// rivalsWorld has two nodes that are cut off from each other. Eve watches a page, and is at both.
type rivalsWorld struct {
	*thinMesh
	ann, bob caller // each at another node
	eves     []caller
}

const leaveRules = "38\n\nAsk early.\n\nnotise\n"

func newRivalsWorld(t *testing.T) rivalsWorld {
	m := newThinMesh(t)
	first := m.start(Config{Name: "e1"})
	ann, bob, eve := first.addUser("ann", api.RoleEditor), first.addUser("bob", api.RoleEditor), first.addUser("eve", api.RoleEditor)
	ann.create("Leave", leaveRules)
	eve.want(204, "PUT", "watches?page=Leave", "")
	eve.readInbox()
	second := m.start(Config{Name: "e2"}, first)
	awaitSameLogs(first, second)
	m.setCut(second, true)
	return rivalsWorld{m, ann, caller{t, second.node, bob.header}, []caller{eve, {t, second.node, eve.header}}}
}

func (w rivalsWorld) reconnect() {
	w.setCut(w.bob, false)
	for _, eve := range w.eves {
		eve.await("pages/Leave", `35\n\nAsk early.\n\nnotice`)
	}
	awaitSameLogs(w.eves...)
}

func (w rivalsWorld) wantUnread(count string) {
	w.t.Helper()
	awaitSameLogs(w.eves...)
	for _, eve := range w.eves {
		eve.want(200, "GET", "watches", "", `"unread":`+count)
	}
}

func TestReadingWhileCutOffHidesNoChange(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		w := newRivalsWorld(t)
		w.ann.overwrite("Leave", strings.Replace(leaveRules, "38", "36", 1))
		w.ann.overwrite("Leave", strings.Replace(leaveRules, "38", "35", 1))
		w.bob.overwrite("Leave", strings.Replace(leaveRules, "notise", "notice", 1))
		w.eves[0].readInbox()
		w.reconnect()
		w.wantUnread("1")
		for _, eve := range w.eves {
			eve.wantNews("bob changed Leave", "-notise", "+notice")
		}
		w.eves[1].readInbox()
		w.wantUnread("0")

		w.ann.overwrite("Leave", "30\n\nAsk early.\n\nnotice\n")
		w.wantUnread("1")
		for _, eve := range w.eves {
			item := decoded[api.List[api.InboxItem]](t, eve.want(200, "GET", "inbox", "")).Items[0]
			if item.Author != "ann" || item.Since != item.ID {
				t.Errorf("got %+v, want only the last change", item)
			}
		}
	})
}

func TestReadingAfterAReconnectionMarksBothChanges(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		w := newRivalsWorld(t)
		w.ann.overwrite("Leave", strings.Replace(leaveRules, "38", "35", 1))
		w.bob.overwrite("Leave", strings.Replace(leaveRules, "notise", "notice", 1))
		w.reconnect()
		w.eves[0].wantNews("bob and ann changed Leave", "-38", "+35", "-notise", "+notice")
		w.eves[0].readInbox()
		w.wantUnread("0")
	})
}

func TestReadingARenameHidesNoChangeUnderTheOldName(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		w := newRivalsWorld(t)
		w.ann.move("Leave", "Holiday")
		w.bob.overwrite("Leave", strings.Replace(leaveRules, "38", "35", 1))
		w.eves[0].readInbox()
		w.setCut(w.bob, false)
		for _, eve := range w.eves {
			eve.await("pages/Holiday", `35\n\nAsk early.`)
		}
		w.wantUnread("1")
		w.eves[1].want(200, "GET", "/-/inbox", "", "bob changed Holiday")
		w.eves[1].readInbox()
		w.wantUnread("0")
	})
}
