package integration

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// shopper is a browser for which shop.example.org leads to some node.
type shopper struct {
	t       *testing.T
	cookies http.CookieJar
}

func (s shopper) do(n *node, method, path string, header ...string) (string, error) {
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, n.address)
	}
	client := &http.Client{Jar: s.cookies, Timeout: patience, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	r, err := http.NewRequest(method, "http://shop.example.org"+path, nil)
	if err != nil {
		return "", err
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	response, err := client.Do(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %s", response.StatusCode, body), err
}

func (s shopper) want(n *node, method, path, want string, header ...string) string {
	s.t.Helper()
	got, err := s.do(n, method, path, header...)
	noError(s.t, err, holds(got, want))
	return got
}

// awaitNotes waits for an edition of the app, which must have all notes.
func (s shopper) awaitNotes(n *node, edition string, notes []string) {
	s.t.Helper()
	var got string
	eventually(s.t, "the "+edition+" edition", func() (err error) {
		if got, err = s.do(n, "GET", "/notes"); err != nil {
			return err
		}
		return holds(got, "200 "+edition+" edition for Ada")
	})
	for _, note := range notes {
		noError(s.t, holds(got+" ", " "+note+" "))
	}
}

// keepWriting saves notes until stop, which returns those that were confirmed.
func (s shopper) keepWriting(n *node, prefix string) (stop func() []string) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var saved []string
	var writing sync.WaitGroup
	writing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			note := fmt.Sprint(prefix, i)
			if got, _ := s.do(n, "POST", "/notes?text="+note); got == "200 saved" {
				saved = append(saved, note)
			}
			timing.Pause(50 * time.Millisecond)
		}
	})
	s.t.Cleanup(writing.Wait)
	return func() []string { cancel(); writing.Wait(); return saved }
}

func TestRuntimeExpress(t *testing.T) { checkExpress(t, 1) }

// checkExpress: an app with SQLite and a login goes from git to its own name. It keeps all committed rows through
// new commits, a kill, and a restore on another node.
func checkExpress(t *testing.T, commits int) {
	t.Parallel()
	all := hostMesh(t, "process", "process")
	e1, e2, repository := all[0], all[1], t.TempDir()
	source := sourceDir(t, ".npmrc", "offline=true\ncache=./cache\n")
	copyInto(t, source, "testdata/runtime/express", ".",
		installed(t, "express/package-lock.json"), "package-lock.json", installed(t, "express/cache/_cacache"), "cache/_cacache")
	commit := func(edition string) {
		noError(t, os.WriteFile(filepath.Join(source, "edition"), []byte(edition), 0o644))
		commitSource(t, repository, source)
	}
	commit("0")
	deploy := []string{"run", "file://" + repository, "--name", "shop", "--poll", "500ms", "--prefer", "node=e2"}
	e1.wantRefusal("found a Node.js app.*add --driver process", deploy...)
	e1.mustOperate(append(deploy, "--driver", "process", "--volume", "--external", "--host", "Shop.example.org")...)

	cookies, err := cookiejar.New(nil)
	noError(t, err)
	ada := shopper{t, cookies}
	ada.want(e1, "GET", "/notes", "401 log in")
	ada.want(e1, "POST", "/login?name=Ada", "200 welcome")
	ada.want(e2, "POST", "/notes?text=first", "200 saved")
	ada.want(e1, "GET", "/headers", `"authorization":"Bearer mine"`, "Authorization", "Bearer mine")
	key := strings.TrimSpace(string(contentOf(t, filepath.Join(e1.dir, "operator.key"))))
	seen := ada.want(e1, "GET", "/headers", `"host":"shop.example.org"`, "Authorization", "Bearer "+key, "Cookie", "erwik_session=hush")
	if strings.Contains(seen, key) || strings.Contains(seen, "hush") {
		t.Errorf("the service has got erwik's credentials: %s", seen)
	}

	stop, edition := ada.keepWriting(e1, "a"), ""
	for i := range commits {
		edition = fmt.Sprint(i + 1)
		commit(edition)
		ada.awaitNotes(e1, edition, nil)
	}
	e2.kill()
	e1.awaitOutput("it is down: its volume is on e2", "doctor")
	ada.want(e1, "GET", "/notes", "503")
	e2.start().awaitReady()
	notes := append(stop(), "first")
	ada.awaitNotes(e1, edition, notes)

	backup, restored := filepath.Join(t.TempDir(), "backup"), newNode(t, "restored", "--runtime", "process")
	noError(t, holds(e1.mustOperate("backup", backup+"1"), "only a backup of e2"))
	stop = ada.keepWriting(e1, "b")
	e2.mustOperate("backup", backup)
	stop()
	noError(t, holds(e1.mustOperate("logs", "shop"), "a backup has paused it"))
	e1.kill()
	e2.kill()
	restored.mustOperate("restore", backup, "--as-new")
	restored.start().awaitReady().awaitOutput("spare", "volume", "ls")
	restored.mustOperate("volume", "rebind", "shop", "restored")
	ada.awaitNotes(restored, edition, notes)
}

// diarist notes its start and its slow end in its volume, and serves that. With FRAGILE, it fails on old data.
const diarist = `
import http.server, os, signal, time
os.chdir(os.environ["DATA_DIR"])
if os.environ.get("FRAGILE") and os.path.exists("diary"): raise SystemExit("cannot migrate")
def note(text):
    with open("diary", "a") as diary: diary.write(text + os.environ["V"] + " ")
def finish(*_): time.sleep(float(os.environ.get("SLOW", "0.2"))); note("end"); os._exit(0)
signal.signal(signal.SIGTERM, finish); note("start")
class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(*_): pass
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

func runDiarist(t *testing.T, flags ...string) []string {
	return append([]string{
		"run", sourceDir(t, "app.py", diarist), "--name", "diarist", "--driver", "process", "--command", "python3 app.py", "--volume",
	}, flags...)
}

// TestRuntimeVolume: one program at a time uses a volume, and only its own command deletes it.
func TestRuntimeVolume(t *testing.T) {
	t.Parallel()
	all := hostMesh(t, "process", "process")
	e1, e2 := all[0], all[1]
	e1.mustOperate(runDiarist(t, "--env", "V=1", "--prefer", "node=e2")...)
	stop := e1.keepCalling(2, "diarist/diary", "start1")
	e1.mustOperate(runDiarist(t, "--env", "V=2", "--env", "SLOW=1.5", "--prefer", "node=e1")...)
	stop()
	e1.wantCall("diarist/diary", 200, "start1 end1 start2 ")
	e1.wantRefusal("no host could start it: e2: the instance failed", runDiarist(t, "--env", "V=3", "--env", "FRAGILE=1")...)
	e1.awaitServed("diarist/diary", "start1 end1 start2 end2 start2 ")

	e2.kill() // its program is still ending when the node is back
	e2.start().awaitServed("diarist/diary", "start1 end1 start2 end2 start2 end2 start2 ")
	e1.wantRefusal("uses its volume", "volume", "rm", "diarist", "--yes")
	e1.mustOperate("stop", "diarist")
	e1.awaitOutput("kept", "volume", "ls")
	e1.mustOperate(runDiarist(t, "--env", "V=4", "--prefer", "node=e1")...)
	e1.wantCall("diarist/diary", 200, "end2 start4 ")

	e1.mustOperate("stop", "diarist")
	e1.wantRefusal("add --yes", "volume", "rm", "diarist")
	e1.mustOperate("volume", "rm", "diarist", "--yes")
	if left, err := os.ReadDir(filepath.Join(e2.dir, "volumes")); len(left) > 0 || err != nil {
		t.Errorf("left: %v, %v", left, err)
	}
}

// TestRuntimeVolumeInPartition: of two first deployments, the loser stops and keeps its directory. Later, the side
// without the volume starts nothing.
func TestRuntimeVolumeInPartition(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2")
	e1 := w.node("e1", "--runtime", "process").start().awaitReady()
	e2 := w.node("e2", "--runtime", "process", "--join", w.ip("e1")+":8000").start().awaitReady()
	e1.awaitNodes(2)
	e1.mustOperate(runDiarist(t, "--env", "V=0", "--name", "bound", "--prefer", "node=e1")...)
	e2.awaitRunning("bound", 1)
	w.cut("e1", "e2")
	e2.awaitOutput("it is down: its volume is on e1", "doctor")
	e1.awaitBody("network/nodes", `"dead"`)
	for _, n := range []*node{e1, e2} {
		n.mustOperate(runDiarist(t, "--env", "V="+n.name)...)
	}
	e2.wantCall("bound/", 503, "its volume is on e1")
	w.heal("e1", "e2")
	e1.awaitOutput("has a directory of it that it is not bound to", "doctor")
	loser := map[string]*node{"e1": e2, "e2": e1}[e1.awaitRunning("diarist", 1)[0].Node]
	eventually(t, "the loser has ended", func() error {
		return holds(string(contentOf(t, filepath.Join(loser.dir, "volumes", "diarist", "diary"))), "end"+loser.name)
	})
}
