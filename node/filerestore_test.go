package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// fileLog returns the revisions of a file, the newest first. Its name may have a query.
func (c caller) fileLog(name string) []api.Revision {
	c.t.Helper()
	return decoded[api.List[api.Revision]](c.t, c.want(200, "GET", "history/-/files/"+name, "")).Items
}

// wantDeletedFiles reads the list one name at a time, to use its cursor.
func (c caller) wantDeletedFiles(want ...string) {
	c.t.Helper()
	var got []string
	for cursor := new(""); cursor != nil; {
		list := decoded[api.List[api.DeletedFile]](c.t, c.want(200, "GET", "files/deleted?limit=1&cursor="+*cursor, ""))
		got, cursor = append(got, api.Map(list.Items, func(f api.DeletedFile) string { return f.Path })...), list.Next
	}
	if !slices.Equal(got, want) {
		c.t.Fatalf("the deleted files are %q, want %q", got, want)
	}
}

func (c caller) restoreFile(status int, name string, texts ...string) string {
	c.t.Helper()
	return c.want(status, "POST", "restore", fmt.Sprintf(`{"path": "-/files/%s"}`, name), texts...)
}

func (c caller) revertFile(status int, name string, to api.Revision, texts ...string) string {
	c.t.Helper()
	return c.want(status, "POST", "revert", fmt.Sprintf(`{"path": "-/files/%s", "rev": %q}`, name, to.Commit), texts...)
}

func TestFileRestoreMeetsRenamesAndErasures(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.putRevisions("old.txt", "one", "two")
		c.putRevisions("erased.txt", "secret")
		c.putRevisions("other.txt", "other")
		one, secret := c.fileLog("old.txt")[1], c.fileLog("erased.txt")[0]
		c.renameFile("old.txt", "new.txt")
		c.restoreFile(409, "new.txt", "file_exists")
		c.restoreFile(404, "never.txt", "no_file")
		c.deleteFiles("new.txt", "erased.txt")
		c.wantDeletedFiles("erased.txt", "new.txt")

		c.want(200, "POST", "erasures", `{"kind": "file", "path": "erased.txt", "yes": true}`)
		c.wantDeletedFiles("new.txt")
		c.restoreFile(410, "erased.txt")
		c.revertFile(410, "erased.txt", secret)

		c.restoreFile(409, "old.txt", "file_renamed", "new.txt")
		c.revertFile(409, "old.txt", one, "file_renamed")
		c.revertFile(404, "other.txt", one, "no_revision")
		c.revertFile(400, "new.txt", c.fileLog("new.txt")[0], "deleted the file")
		c.restoreFile(200, "new.txt")
		c.want(200, "GET", "/-/files/new.txt", "", "two")
		c.revertFile(200, "new.txt", one)
		c.want(200, "GET", "/-/files/new.txt", "", "one")
		c.wantDeletedFiles()

		log := c.fileLog("new.txt?follow=1")
		if len(log) != 6 || log[5].Commit != one.Commit || !log[0].File.Current || log[1].File.Current || log[2].File != nil {
			t.Errorf("the history is %+v", log)
		}
	})
}

func TestFileRestoreObeysRules(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		ann, reader := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleReader)
		for _, name := range []string{"HR/pay.txt", "open.txt", "closing.txt"} {
			operator.putRevisions(name, "text of "+name)
		}
		operator.putRevisions("HR/offer.txt", "with the margin", "without it")
		margin, closing := operator.fileLog("HR/offer.txt")[1], operator.fileLog("closing.txt")[0]
		operator.restrict("HR", "admins", "admins")
		operator.want(201, "POST", "move", `{"from": "-/files/HR/offer.txt", "to": "-/files/offer.txt", "confirm": true}`)
		operator.want(201, "POST", "move", `{"from": "-/files/closing.txt", "to": "-/files/HR/closed.txt", "confirm": true}`)
		operator.deleteFiles("HR/pay.txt", "open.txt")

		operator.wantDeletedFiles("HR/pay.txt", "open.txt")
		ann.wantDeletedFiles("open.txt")
		ann.want(404, "GET", "history/-/files/HR/pay.txt", "")
		ann.restoreFile(404, "HR/pay.txt", "no_file")
		reader.restoreFile(403, "open.txt")
		ann.restoreFile(200, "open.txt")

		if said := ann.restoreFile(404, "closing.txt") + ann.revertFile(404, "closing.txt", closing); strings.Contains(said, "HR/") {
			t.Errorf("it names the closed file: %s", said)
		}
		ann.wantWithout("history/-/files/offer.txt?follow=1", "HR/")
		ann.revertFile(404, "offer.txt", margin)
		operator.revertFile(409, "offer.txt", margin, "readers_change")
		operator.want(200, "POST", "revert", fmt.Sprintf(`{"path": "-/files/offer.txt", "rev": %q, "confirm": true}`, margin.Commit))
		ann.want(200, "GET", "/-/files/offer.txt", "", "with the margin")
	})
}

func TestFileRestoreMeetsConflicts(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		c := m.nodes[0]
		c.putRevisions("a.txt", "base")
		c.putRevisions("b.txt", "base")
		awaitSameLogs(m.nodes...)
		apart := m.restart(1, true)
		for _, name := range []string{"a.txt", "b.txt"} {
			c.putRevisions(name, "here")
			apart.putRevisions(name, "there")
		}
		awaitSameLogs(c, m.restart(1, false))
		c.await("/-/files/a.txt?rev="+c.fileLog("a.txt")[0].Commit.String(), "there")
		shown := c.want(200, "GET", "/-/files/b.txt", "")

		log := c.fileLog("a.txt")
		if !log[0].File.Current || !log[1].File.Current {
			t.Errorf("the history is %+v", log)
		}
		c.revertFile(200, "a.txt", log[0])
		c.want(200, "GET", "files?prefix=a", "", `"conflict":false`)
		c.want(200, "GET", "/-/files/a.txt", "", "there")

		c.deleteFiles("b.txt")
		c.restoreFile(200, "b.txt")
		c.want(200, "GET", "/-/files/b.txt", "", shown)
	})
}

func TestFileRestoreMeetsMissingBytes(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 1)
		m.nodes[0].putRevisions("plan.pdf", "lost", "good")
		m.nodes[0] = m.nodes[0].restartWithout(chunkOf("lost"))
		whole := m.nodes[0]
		awaitDiagnosis(t, whole.node, "missing at this node", true)
		log := whole.fileLog("plan.pdf")
		if log[0].File.Missing != 0 || log[1].File.Missing != 4 {
			t.Errorf("the history is %+v, %+v", log[0].File, log[1].File)
		}
		whole.revertFile(503, "plan.pdf", log[1], "file_missing")
		whole.want(200, "GET", "/-/files/plan.pdf", "", "good")

		whole.deleteFiles("plan.pdf")
		small := startAsOperator(t, Config{Name: "small", Secret: m.secret, FileSpace: new(int64(0)), Join: []string{whole.node.Addr().String()}})
		awaitSameLogs(whole, small)
		small.want(200, "GET", "files/deleted", "", `"missing":4`)
		answer := small.send("POST", "restore", `{"path": "-/files/plan.pdf"}`)
		if answer.Code != 200 || !strings.Contains(fmt.Sprint(answer.Header()), "missing") {
			t.Fatalf("got %d, %v: %s", answer.Code, answer.Header(), answer.Body)
		}
		small.want(200, "GET", "/-/files/plan.pdf", "", "good")
	})
}
