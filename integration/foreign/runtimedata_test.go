//go:build foreign

package foreign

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

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// shopper is a browser for which shop.example.org leads to some node.
type shopper struct {
	t       *testing.T
	cookies http.CookieJar
}

func (s shopper) do(n *harness.Node, method, path string, header ...string) (string, error) {
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, n.Address)
	}
	client := &http.Client{Jar: s.cookies, Timeout: timing.Patience, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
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

func (s shopper) want(n *harness.Node, method, path, want string, header ...string) string {
	s.t.Helper()
	got, err := s.do(n, method, path, header...)
	harness.NoError(s.t, err, harness.Holds(got, want))
	return got
}

// awaitNotes waits for an edition of the app, which must have all notes.
func (s shopper) awaitNotes(n *harness.Node, edition string, notes []string) {
	s.t.Helper()
	var got string
	const buildTime = 4 * timing.Patience // npm takes minutes beside the builds of other tests
	timing.Within(s.t, buildTime, "the "+edition+" edition", func() (err error) {
		if got, err = s.do(n, "GET", "/notes"); err != nil {
			return err
		}
		return harness.Holds(got, "200 "+edition+" edition for Ada")
	})
	for _, note := range notes {
		harness.NoError(s.t, harness.Holds(got+" ", " "+note+" "))
	}
}

// keepWriting saves notes until stop, which returns those that were confirmed.
func (s shopper) keepWriting(n *harness.Node, prefix string) (stop func() []string) {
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

//suite:long
func TestRuntimeExpress(t *testing.T) { checkExpress(t, 1) }

// checkExpress: an app with SQLite and a login goes from git to its own name. It keeps all committed rows through
// new commits, a kill, and a restore on another node.
func checkExpress(t *testing.T, commits int) {
	t.Parallel()
	all := harness.HostMesh(t, "process", "process")
	e1, e2, repository := all[0], all[1], t.TempDir()
	source := harness.SourceDir(t, ".npmrc", "offline=true\ncache=./cache\n")
	copyInto(t, source, "testdata/runtime/express", ".",
		installed(t, "express/package-lock.json"), "package-lock.json", installed(t, "express/cache/_cacache"), "cache/_cacache")
	commit := func(edition string) {
		harness.NoError(t, os.WriteFile(filepath.Join(source, "edition"), []byte(edition), 0o644))
		harness.CommitSource(t, repository, source)
	}
	commit("0")
	deploy := []string{"run", "file://" + repository, "--name", "shop", "--poll", "500ms", "--prefer", "node=e2"}
	e1.WantRefusal("found a Node.js app.*add --driver process", deploy...)
	e1.MustOperate(append(deploy, "--driver", "process", "--volume", "--external", "--host", "Shop.example.org")...)

	cookies, err := cookiejar.New(nil)
	harness.NoError(t, err)
	ada := shopper{t, cookies}
	ada.want(e1, "GET", "/notes", "401 log in")
	ada.want(e1, "POST", "/login?name=Ada", "200 welcome")
	ada.want(e2, "POST", "/notes?text=first", "200 saved")
	ada.want(e1, "GET", "/headers", `"authorization":"Bearer mine"`, "Authorization", "Bearer mine")
	key := strings.TrimSpace(string(harness.ContentOf(t, filepath.Join(e1.Dir, "operator.key"))))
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
	e2.Kill()
	e1.AwaitOutput("it is down: its volume is on e2", "doctor")
	ada.want(e1, "GET", "/notes", "503")
	e2.Start().AwaitReady()
	notes := append(stop(), "first")
	ada.awaitNotes(e1, edition, notes)

	backup, restored := filepath.Join(t.TempDir(), "backup"), harness.NewNode(t, "restored", "--runtime", "process")
	harness.NoError(t, harness.Holds(e1.MustOperate("backup", backup+"1"), "only a backup of e2"))
	stop = ada.keepWriting(e1, "b")
	e2.MustOperate("backup", backup)
	stop()
	harness.NoError(t, harness.Holds(e1.MustOperate("logs", "shop"), "a backup has paused it"))
	e1.Kill()
	e2.Kill()
	restored.MustOperate("restore", backup, "--as-new")
	restored.Start().AwaitReady().AwaitOutput("spare", "volume", "ls")
	restored.MustOperate("volume", "rebind", "shop", "restored")
	ada.awaitNotes(restored, edition, notes)
}

// TestRuntimeVolume: one program at a time uses a volume, and only its own command deletes it.
func TestRuntimeVolume(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "process", "process")
	e1, e2 := all[0], all[1]
	e1.MustOperate(harness.RunDiarist(t, "--env", "V=1", "--prefer", "node=e2")...)
	stop := e1.KeepCalling(2, "diarist/diary", "start1")
	e1.MustOperate(harness.RunDiarist(t, "--env", "V=2", "--env", "SLOW=1.5", "--prefer", "node=e1")...)
	stop()
	e1.WantCall("diarist/diary", 200, "start1 end1 start2 ")
	e1.WantRefusal("no host could start it: e2: the instance failed", harness.RunDiarist(t, "--env", "V=3", "--env", "FRAGILE=1")...)
	e1.AwaitServed("diarist/diary", "start1 end1 start2 end2 start2 ")

	e2.Kill() // its program is still ending when the node is back
	e2.Start().AwaitServed("diarist/diary", "start1 end1 start2 end2 start2 end2 start2 ")
	e1.WantRefusal("uses its volume", "volume", "rm", "diarist", "--yes")
	e1.MustOperate("stop", "diarist")
	e1.AwaitOutput("kept", "volume", "ls")
	e1.MustOperate(harness.RunDiarist(t, "--env", "V=4", "--prefer", "node=e1")...)
	e1.WantCall("diarist/diary", 200, "end2 start4 ")

	e1.MustOperate("stop", "diarist")
	e1.WantRefusal("add --yes", "volume", "rm", "diarist")
	e1.MustOperate("volume", "rm", "diarist", "--yes")
	if left, err := os.ReadDir(filepath.Join(e2.Dir, "volumes")); len(left) > 0 || err != nil {
		t.Errorf("left: %v, %v", left, err)
	}
}

// TestRuntimeVolumeInPartition: of two first deployments, the loser stops and keeps its directory. Later, the side
// without the volume starts nothing.
func TestRuntimeVolumeInPartition(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1", "--runtime", "process").Start().AwaitReady()
	e2 := w.Node("e2", "--runtime", "process", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.AwaitNodes(2)
	e1.MustOperate(harness.RunDiarist(t, "--env", "V=0", "--name", "bound", "--prefer", "node=e1")...)
	e2.AwaitRunning("bound", 1)
	w.Cut("e1", "e2")
	e2.AwaitOutput("it is down: its volume is on e1", "doctor")
	e1.AwaitBody("network/nodes", `"dead"`)
	for _, n := range []*harness.Node{e1, e2} {
		n.MustOperate(harness.RunDiarist(t, "--env", "V="+n.Name)...)
	}
	e2.WantCall("bound/", 503, "its volume is on e1")
	w.Heal("e1", "e2")
	e1.AwaitOutput("has a directory of it that it is not bound to", "doctor")
	loser := map[string]*harness.Node{"e1": e2, "e2": e1}[e1.AwaitRunning("diarist", 1)[0].Node]
	timing.Eventually(t, "the loser has ended", func() error {
		return harness.Holds(string(harness.ContentOf(t, filepath.Join(loser.Dir, "volumes", "diarist", "diary"))), "end"+loser.Name)
	})
}
