package node

import (
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// awaitLeaving waits until the answer of safe-to-remove has a text.
func (c caller) awaitLeaving(text string) api.Leaving {
	c.t.Helper()
	var verdict api.Leaving
	timing.Within(c.t, 5*time.Minute, "safe-to-remove at "+c.node.cfg.Name, func() error {
		verdict = c.askLeaving()
		if all := fmt.Sprintf("%+v", verdict); !strings.Contains(all, text) {
			return fmt.Errorf("no %q in %s", text, all)
		}
		return nil
	})
	return verdict
}

const headerPath = "/-/nodes?part=state"

func TestNameOfFileIsNotInSync(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		laptop := m.start(Config{Name: "laptop"})
		server := m.start(Config{Name: "server"}, laptop)
		laptop.await(headerPath, "2 of 2 nodes in sync")

		laptop.putRevisions("talk.mp4", noise(1, 10*storage.MaxChunk))
		for range 500 { // from the upload until long after the commit has arrived
			laptop.wantWithout(headerPath, "in sync")
			timing.Pause(2 * time.Millisecond)
		}
		timing.Until(t, "git has decided", func() bool { return laptop.node.gitStatus().Decisions > 0 })
		timing.Pause(3 * time.Second) // that commit queues behind the file
		for _, c := range []caller{laptop, server} {
			c.await(headerPath, "Pages on 2 nodes, files on 1")
			c.want(200, "GET", "/-/nodes", "", "Files are still missing at server.")
			c.want(200, "GET", "/-/admin", "", "Pages on 2 nodes, files on 1")
			c.want(200, "GET", "status", "", `"copies":{"pages":2,"files":1,"fetching":["server"]}`)
			c.want(200, "GET", "network/pending", "", "files are still missing")
			c.want(200, "GET", "doctor", "", `"ok":true`, `"fetching":["server"]`)
			c.wantWithout("doctor", "in sync")
		}
		laptop.want(200, "GET", "doctor", "", "; files are still missing there")
		verdict := laptop.askLeaving()
		namesTalk := func(line api.OnlyHere) bool { return slices.Equal(line.Names, []string{"talk.mp4"}) && line.Bytes > 0 }
		if verdict.Safe || !slices.ContainsFunc(verdict.OnlyHere, namesTalk) {
			t.Errorf("got %+v, want a no because of talk.mp4", verdict)
		}
		server.awaitLeaving("Safe:true ReliesOn:[laptop]") // it has nothing of its own

		laptop.awaitLeaving("Safe:true ReliesOn:[server]")
		laptop.awaitLeaving("has the only vote")
		for _, c := range []caller{laptop, server} {
			c.await(headerPath, "2 of 2 nodes in sync")
			c.wantWithout("network/pending", "files")
		}
	})
}

func TestOnlyAnAnswerIsAYes(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		laptop := m.start(Config{Name: "laptop"})
		laptop.putRevisions("scan.pdf", noise(1, 1000))
		laptop.awaitLeaving("no other node has confirmed")

		laptop.putRevisions("minutes.pdf", noise(2, 1000))
		server := m.start(Config{Name: "server", FileSpace: new(int64(0))}, laptop)
		cfg := server.node.cfg
		awaitSameLogs(laptop, server)
		verdict := laptop.awaitLeaving("it is a small node")
		if verdict.Safe || !strings.Contains(fmt.Sprint(verdict), "minutes.pdf") {
			t.Errorf("a small node is a yes: %+v", verdict)
		}
		laptop.await("/-/admin", "There is no room for all files at server.")

		cfg.FileSpace = nil
		server.stop()
		server = m.start(cfg, laptop)
		laptop.awaitLeaving("Safe:true")
		laptop.await("status", `"copies":{"pages":2,"files":2}`)

		m.setCut(server, true)
		if verdict := laptop.askLeaving(); verdict.Safe || len(verdict.Unheard) != 1 {
			t.Errorf("silence is a yes: %+v", verdict)
		}
		laptop.putRevisions("late.pdf", noise(3, 1000))
		laptop.await("status", `"copies":{"pages":2,"files":1,"unknown":["server"]}`)
	})
}

func TestVanishedChunksAreNoYes(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		old := m.start(Config{Name: "old"})
		old.putRevisions("plan.pdf", noise(1, 1000), noise(2, 1000))
		fresh := m.start(Config{Name: "new"}, old)
		old.awaitLeaving("Safe:true")
		chunks, err := filepath.Glob(filepath.Join(fresh.node.cfg.Data, "chunks", "*", "*"))
		if err != nil || len(chunks) != 2 {
			t.Fatalf("got the chunks %q, %v; want two", chunks, err)
		}
		if err := errors.Join(os.Remove(chunks[0]), os.Truncate(chunks[1], 0)); err != nil {
			t.Fatal(err)
		}
		if verdict := old.askLeaving(); verdict.Safe || verdict.OnlyHere[0].Count != 2 {
			t.Errorf("got %+v, want both revisions", verdict)
		}
		old.awaitLeaving("Safe:true") // it is fetched again
	})
}

// TestLostFileKeepsNobody: a file that no node has warns whoever removes a node, and is no reason to keep another one.
func TestLostFileKeepsNobody(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		first := m.start(Config{Name: "first"})
		second := m.start(Config{Name: "second"}, first)
		laptop := m.start(Config{Name: "laptop"}, first)
		laptop.await(headerPath, "3 of 3 nodes in sync")
		laptop.putRevisions("talk.mp4", noise(1, 20*storage.MaxChunk))
		awaitSameLogs(first, second, laptop)
		m.setCut(laptop, true)
		laptop.stop()

		awaitDiagnosis(t, first.node, "talk.mp4 is missing at this node; they may be on laptop", true)
		if advised := first.advisedErasures(); len(advised) > 0 {
			t.Errorf("doctor advises to erase what a member may have: %s", advised)
		}

		const warning = "only copy of files that are missing at this node: talk.mp4"
		awaitDiagnosis(t, first.node, "  erwik network forget laptop --data DIR  but it may have the "+warning, true)
		first.want(200, "POST", "network/forget", `{"node": "laptop"}`, warning)
		first.want(200, "POST", "network/ban", fmt.Sprintf(`{"node": "%s"}`, laptop.node.store.Node()), warning)
		awaitDiagnosis(t, first.node, "erwik erase revision /-/files/talk.mp4", true)
		second.awaitLeaving("Safe:true ReliesOn:[first]")
		second.await(headerPath, "Pages on 2 nodes, files on 0")
	})
}

func TestRunningUploadKeepsANode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		laptop := m.start(Config{Name: "laptop"})
		m.start(Config{Name: "server"}, laptop)
		laptop.awaitLeaving("Safe:true")

		body, sender := io.Pipe()
		request := httptest.NewRequest("PUT", "http://localhost/-/files/slow.bin", body)
		request.RemoteAddr, request.Header = "127.0.0.1:1", laptop.header.Clone()
		var uploading sync.WaitGroup
		uploading.Go(func() { laptop.node.wiki.ServeHTTP(httptest.NewRecorder(), request) })
		if _, err := io.WriteString(sender, "the beginning"); err != nil {
			t.Error(err)
		}
		if verdict := laptop.askLeaving(); verdict.Safe || verdict.OnlyHere[0].Kind != api.OnlyHereUploads {
			t.Errorf("got %+v, want a no because of the upload", verdict)
		}
		sender.Close()
		uploading.Wait()
		laptop.want(200, "GET", "/-/files/slow.bin", "", "the beginning")
		laptop.awaitLeaving("Safe:true")
	})
}

func TestObjectsKeepANode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		old := m.start(Config{Name: "old"})
		old.want(200, "PUT", "kv/films/intro", noise(1, 2<<20))
		old.awaitLeaving("Kind:objects Count:1")
		fresh := m.start(Config{Name: "new"}, old)
		old.awaitLeaving("Safe:true")
		m.setCut(old, true)
		if got := fresh.want(200, "GET", "kv/films/intro", ""); got != noise(1, 2<<20) {
			t.Errorf("the object has %d other bytes", len(got))
		}
	})
}

func TestLeavingIsAskedByThoseWhoReadAll(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	editor := operator.addUser("ann", api.RoleEditor)
	operator.addUser("bob", api.RoleEditor)
	operator.restrict("Staff", "bob", "bob")
	editor.want(403, "GET", "network/safe-to-remove", "")
}

func TestYesNamesARecentBan(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		laptop := m.start(Config{Name: "laptop"})
		server := m.start(Config{Name: "server"}, laptop)
		office := m.start(Config{Name: "office"}, laptop)
		laptop.await(headerPath, "3 of 3 nodes in sync")
		laptop.want(200, "POST", "network/ban", fmt.Sprintf(`{"node": "%s"}`, server.node.store.Node()))
		if verdict := office.awaitLeaving("server was banned by laptop"); !slices.Equal(verdict.ReliesOn, []string{"laptop"}) {
			t.Errorf("got %+v, want a yes that relies on laptop", verdict)
		}
	})
}
