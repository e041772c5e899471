package node

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// spendAllowance has a node hold its erasures for a day.
func spendAllowance(t *testing.T, n *Node) { setSpent(t, n, ledger.DailyLimit) }

func setSpent(t *testing.T, n *Node, commits int) {
	earlier := &ledger.Record{Commit: storage.Revision{Commit: &storage.Commit{}}}
	if err := n.erasures.ledger.SetProgress(earlier, ledger.Progress{Cost: commits, Time: time.Now()}); err != nil {
		t.Fatal(err)
	}
}

func (c *contract) cancelErasure() {
	spendAllowance(c.T, c.node)
	c.do(201, "PUT", "pages/Slip", `{"text": "by mistake"}`)
	c.do(200, "POST", "erasures", `{"kind": "page", "path": "Slip", "yes": true}`)
	all := c.node.erasures.ledger.All()
	c.do(200, "POST", "erasures/cancel", `{"id": "`+all[len(all)-1].ID+`", "yes": true}`)
}

func (c caller) cancel(status int, id string, texts ...string) {
	c.t.Helper()
	c.want(status, "POST", "erasures/cancel", `{"id": "`+id+`", "yes": true}`, texts...)
}

// slip is a mesh of two with a held erasure of a text, and one of a page.
type slip struct {
	*splitMesh
	ids   []string
	first string // the address of a hidden revision
}

func newSlip(t *testing.T) slip {
	s := slip{splitMesh: newSplitMesh(t, 2)}
	office := s.nodes[0]
	for _, name := range []string{"Deleted", "Edited", "Renamed", "Dropped", "Plain"} {
		s.first = "/" + name + "?rev=" + office.create(name, servers("top", leaked, "end"))
	}
	office.want(200, "DELETE", "pages/Deleted?base=current", "")
	office.comment("Plain", "about "+leaked, "")
	office.want(201, "PUT", "/-/files/key.txt", leaked)
	office.create("Whole", "zqwhole")
	office.comment("Whole", "on zqwhole", "")
	spendAllowance(t, office.node)
	s.ids = []string{office.eraseText(leaked).ID, office.erase(api.EraseRequest{Kind: api.ErasePage, Path: "Whole"}).ID}
	timing.Pause(time.Minute)
	office.overwrite("Edited", servers("later", "[erased]", "end"))
	office.want(200, "DELETE", "pages/Dropped?base=current", "")
	awaitSameLogs(s.nodes...)
	return s
}

func (s slip) wantMiddle(c caller, middle string) {
	s.t.Helper()
	c.wantSource("Edited", servers("later", middle, "end"))
	c.want(200, "POST", "restore", `{"path": "Deleted"}`)
	c.want(200, "POST", "restore", `{"path": "Dropped"}`)
	for _, name := range []string{"Plain", "Deleted", "Dropped", "Moved"} {
		c.wantSource(name, servers("top", middle, "end"))
	}
	c.want(200, "GET", "comments/Plain", "", "about "+middle)
	c.wantWithout("conflicts", `"path"`)
}

func TestCancelledErasureIsUndone(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		s := newSlip(t)
		office, branch := s.nodes[0], s.nodes[1]
		branch.rename("Renamed", "Moved")
		branch.want(200, "POST", "erasures/cancel", `{"id": "`+s.ids[0]+`"}`, `"Plain"`, `"comments":1`, `"merged":["Edited","Renamed"]`)
		branch.addUser("admin", api.RoleAdmin).cancel(401, s.ids[0])
		branch.wantSource("Plain", servers("top", "[erased]", "end"))
		for _, id := range s.ids {
			branch.cancel(200, id, `"cancelled":true`)
			branch.cancel(404, id)
		}
		s.add()
		awaitSameWiki(s.nodes...)
		s.wantMiddle(office, leaked)
		for _, c := range s.nodes {
			c.want(200, "GET", s.first, "", leaked)
			c.want(200, "GET", "/-/files/key.txt", "", leaked)
			c.want(200, "GET", "comments/Whole", "", "on zqwhole")
			c.wantSource("Whole", "zqwhole")
			awaitDiagnosis(t, c.node, "erasures", false)
		}
	})
}

func TestConfirmationDefeatsCancellation(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		s := newSlip(t)
		office := s.nodes[0]
		office.rename("Renamed", "Moved")
		laptop := s.restart(1, true)
		laptop.confirmHeld()
		for _, id := range s.ids {
			laptop.cancel(409, id, "too_late")
			office.cancel(200, id)
		}
		timing.Pause(time.Minute)
		spendAllowance(t, laptop.node)
		s.restart(1, false)
		awaitSameWiki(s.nodes...)
		office.want(200, "GET", "erasures", "", `"upheld_by":"e2"`)
		awaitDiagnosis(t, office.node, "e2 only hides", false)
		setSpent(t, s.nodes[1].node, 0)
		office.cancel(409, s.ids[0], "e2 has confirmed")
		office.want(410, "GET", s.first, "")
		office.want(404, "GET", "/-/files/key.txt", "")
		office.want(404, "GET", "pages/Whole", "")
		s.wantMiddle(office, "[erased]")
		office.confirmHeld()
		awaitErased(leaked, s.nodes...)
		awaitErased("zqwhole", s.nodes...)
		office.wantWithout("conflicts", `"path"`)
	})
}

func TestConfirmationShowsWhatElseGoes(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Servers", leaked)
		awaitSameLogs(m.nodes...)
		m.restart(1, true).create("Unaware", leaked)
		spendAllowance(t, office.node)
		office.eraseText(leaked)
		laptop := m.restart(1, false)
		awaitDiagnosis(t, laptop.node, "e2 only hides", true)
		laptop.create("Later", leaked)
		laptop.want(200, "POST", "erasures/confirm", "{}", `"pending":[{"path":"Unaware"`)
		laptop.confirmHeld()
		office.await("erasures", `"review":[{"path":"Later"`)
		laptop.wantSource("Unaware", "[erased]")
		laptop.wantSource("Later", leaked)
	})
}

func TestCancelAfterInterruptedErasure(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.create("Servers", leaked)
		selector := selection.Selector{Store: c.node.store, Ledger: c.node.erasures.ledger, Wiki: eraseWiki{node: c.node}}
		interrupted, err := selector.Text(t.Context(), selection.Query{Text: leaked})
		if err != nil {
			t.Fatal(err)
		}
		if err := interrupted.Clean(t.Context(), "admin"); err != nil {
			t.Fatal(err)
		}
		spendAllowance(t, c.node)
		c.cancel(200, c.eraseText(leaked).ID)
		c.wantSource("Servers", leaked)
	})
}

// TestForgedCancellation: a stolen node cannot keep a sleeping one from an erasure that was never held.
func TestForgedCancellation(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Servers", leaked)
		awaitSameLogs(m.nodes...)
		m.restart(1, true)
		office.eraseText(leaked)
		timing.Pause(time.Minute)
		records := office.node.erasures.ledger
		if err := records.Cancel(t.Context(), records.All()[0], ledger.Value{}); err != nil {
			t.Fatal(err)
		}
		m.restart(1, false).await("erasures", "upheld_by")
		awaitErased(leaked, m.nodes...)
	})
}

// confirmHeld confirms the erasures that wait at a node, by their IDs.
func (c caller) confirmHeld() {
	c.t.Helper()
	var held api.List[api.Erasure]
	if err := json.Unmarshal([]byte(c.want(200, "POST", "erasures/confirm", "{}")), &held); err != nil {
		c.t.Fatal(err)
	}
	for _, e := range held.Items {
		c.want(200, "POST", "erasures/confirm", `{"yes": true, "ids": ["`+e.ID+`"]}`)
	}
}
