//go:build network

package network

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// fillHistory saves about 2 MB that do not compress, which take 16 s at 1 Mbit/s.
func fillHistory(n *harness.Node, between func(round int)) {
	n.T.Helper()
	ballast := make([]byte, 100_000)
	for round := range 20 {
		between(round)
		rand.Read(ballast)
		n.MustPut("Ballast", hex.EncodeToString(ballast))
	}
}

// operateOn runs a command of erwik on the host of a node, with its data directory.
func operateOn(w *harness.Network, n *harness.Node, args string) string {
	w.T.Helper()
	return strings.TrimSpace(w.Sh("ip netns exec %s %s %s --data %s", n.Namespace, harness.Binary(), args, n.Dir))
}

func copying(n *harness.Node) *api.Copy {
	n.T.Helper()
	var s api.Status
	if err := n.Get("status", &s); err != nil {
		n.T.Fatal(err)
	}
	return s.Copying
}

// awaitCopying waits until the node knows that it lacks commits.
func awaitCopying(n *harness.Node) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+" is copying", func() error {
		if c := copying(n); c == nil || c.Missing == 0 {
			return fmt.Errorf("%+v", c)
		}
		return nil
	})
}

// readsCurrent is wantRead, unless the node says that its response may be outdated: a busy neighbor answers too late.
func readsCurrent(n *harness.Node, path string, status int, want string) bool {
	n.T.Helper()
	response, err := n.Client.Get("http://localhost:8000" + path)
	harness.NoError(n.T, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	harness.NoError(n.T, err)
	if response.Header.Get("Erwik-Outdated") != "" {
		return false
	}
	if response.StatusCode != status || !harness.Contains(body, want) {
		n.T.Fatalf("%s%s: %d; want %d with %q: %.6000s", n.Name, path, response.StatusCode, status, want, body)
	}
	return true
}

// TestFirstCopyShowsCurrentPages: history arrives oldest first over 1 Mbit/s. Meanwhile every sampled page
// is current, and edits merge.
//
//suite:timing
func TestFirstCopyShowsCurrentPages(t *testing.T) {
	t.Parallel()
	const pages = 6
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1").Start().AwaitReady()
	e1.MustPut("Deleted", "an old text\n")
	e1.MustPut("Renamed", "it has moved\n")
	fillHistory(e1, func(round int) {
		for i := range pages {
			e1.MustPut(fmt.Sprint("Page-", i), fmt.Sprintf("revision-%d\n", round))
		}
		e1.MustPut("Shared", fmt.Sprintf("one %d\n\ntwo\n\nthree\n", round))
	})
	if status, body, err := e1.Do("DELETE", "/-/api/v1/pages/Deleted?base=current", nil, nil); status != http.StatusOK {
		t.Fatalf("delete: %d %s %v", status, body, err)
	}
	move := strings.NewReader(`{"from": "Renamed", "to": "Arrived", "base": ["current"]}`)
	if status, body, err := e1.Do("POST", "/-/api/v1/move", harness.JSONBody, move); status != http.StatusCreated {
		t.Fatalf("move: %d %s %v", status, body, err)
	}
	w.Throttle("e1", "e2", "1mbit")
	// On a busy machine, the copy can keep the line's queue of two seconds full. No handshake then ends while a reader
	// waits. The samples allow for that, but the edit needs an answer, so it gets a shorter queue.
	limitQueue := func(size string) {
		w.Sh("ip netns exec %s tc qdisc change dev e0 parent 1:20 handle 20: bfifo limit %s", w.Namespace("e1"), size)
	}
	if !timing.IsChecked() {
		limitQueue("48k")
	}
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	defer logLinksIfFailed(t, []*harness.Node{e2})
	awaitCopying(e2)

	var seen struct {
		harness.PageInfo
		Through string
	}
	timing.Eventually(t, "e2 reads through e1", func() error { // on a busy machine, the first attempt may be too slow
		if copying(e2) == nil {
			t.Fatal("the copy has ended before any page was read through e1")
		}
		if err := e2.Get("pages/Shared", &seen); err != nil || seen.Through != "e1" {
			return fmt.Errorf("%+v, %v", seen, err)
		}
		return nil
	})
	e1.MustPut("Shared", "one 19\n\ntwo\n\nthree, on e1\n")
	timing.Eventually(t, "the edit is merged", func() error { // a busy neighbor means 409, and the user tries again
		_, _, err := e2.Put("Shared", "one 19, on e2\n\ntwo\n\nthree\n", seen.Heads...)
		return err
	})
	const merged = "one 19, on e2\n\ntwo\n\nthree, on e1\n"
	// If the edit takes over a second to reach e1, that node counts as copying, too, and lends no page.
	timing.Eventually(t, "e1 has the edit", func() error {
		p, err := e1.Page("Shared")
		if err != nil || p.Text != merged || copying(e1) != nil {
			return fmt.Errorf("%+v, %v", p, err)
		}
		return nil
	})
	limitQueue("256k")

	samples, marked := 0, 0
	want := func(path string, status int, text string) {
		t.Helper()
		if !readsCurrent(e2, path, status, text) {
			marked++
		}
	}
	for ; copying(e2) != nil; samples++ {
		name := fmt.Sprint("Page-", samples%pages)
		for _, path := range []string{"/" + name, "/" + name + ".md", "/" + name + "?edit", "/-/api/v1/pages/" + name} {
			want(path, http.StatusOK, "revision-19")
		}
		want("/Shared.md", http.StatusOK, merged)
		want("/Deleted", http.StatusNotFound, "deleted")
		want("/-/api/v1/pages/Deleted", http.StatusNotFound, "no_page")
		want("/Renamed", http.StatusOK, "it has moved")
		want("/Renamed.md", http.StatusNotFound, "")
	}
	if samples == 0 {
		t.Error("the copy was complete before the first sample")
	}
	harness.AwaitEqual(t, e1, e2)
	if p, err := e2.Page("Shared"); err != nil || p.Text != merged || len(p.Heads) != 1 {
		t.Errorf("after the copy: %+v, %v", p, err)
	}
	t.Logf("%d rounds of samples; %d responses were marked as outdated, and all others were current", samples, marked)
	if marked > 0 && timing.IsChecked() {
		t.Error("on an idle machine, all responses must be current")
	}
	wantGit(t, "", e1, e2)
}

// TestFirstCopyAtSecondHand: e3 knows only e2, which is copying. Both restart without their source. At no moment
// does one of them show an old revision without a notice.
func TestFirstCopyAtSecondHand(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	e1 := w.Node("e1").Start().AwaitReady()
	fillHistory(e1, func(round int) {
		for i := range 6 {
			e1.MustPut("Page", fmt.Sprintf("revision-%d-%d\n", round, i))
		}
	})
	w.Throttle("e1", "e2", "200kbit")
	w.Cut("e1", "e3")
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e3 := w.Node("e3", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	bothHaveOldPage := func() error {
		for _, n := range []*harness.Node{e2, e3} {
			readsCurrent(n, "/Page.md", http.StatusOK, "revision-19-5")
			if n.MustStatus().Pages == 0 {
				return fmt.Errorf("%s has no page yet", n.Name)
			}
		}
		return nil
	}
	timing.Eventually(t, "a part has arrived", bothHaveOldPage)
	awaitCopying(e3)

	w.Cut("e1", "e2")
	e2.Stop()
	e3.Stop()
	for _, n := range []*harness.Node{e3, e2} {
		n.Address = ":8000" // the first start has left a loopback address here
		n.Start().AwaitReady().WantRead("/Page", http.StatusOK, "This page may be outdated")
	}
	awaitCopying(e2)

	w.Mend("e1", "e2")
	w.Heal("e1", "e2")
	timing.Eventually(t, "both copies end", func() error {
		harness.NoError(t, bothHaveOldPage())
		if c2, c3 := copying(e2), copying(e3); c2 != nil || c3 != nil {
			return fmt.Errorf("e2 is at %v, and e3 at %v", c2, c3)
		}
		return nil
	})
	e3.WantRead("/Page.md", http.StatusOK, "revision-19-5")
	wantGit(t, "", e1, e2, e3)
}

// TestCatchingUpObeysMissedRules: a node returns to a wiki that has got its first rule meanwhile. Until that
// rule has arrived, the node reads nothing through its neighbor, and says so.
func TestCatchingUpObeysMissedRules(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.MustPut("Open", "the old text\n")
	harness.AwaitEqual(t, e1, e2)
	e1.AwaitNodes(2)
	e2.Stop()
	fillHistory(e1, func(int) {})
	e1.MustPut("Open", "the new text\n")
	e1.MustPut("Board/Minutes", "harmless\n")
	operateOn(w, e1, "access set / --read everyone --write everyone")
	operateOn(w, e1, "user add ann --role editor")
	operateOn(w, e1, "access set Board --read ann --write ann --yes")
	text := `{"text": "confidential", "base": ["current"]}`
	header := e1.OperatorHeader()
	header["Content-Type"] = "application/json"
	if status, body, err := e1.Do("PUT", "/-/api/v1/pages/Board/Minutes", header, strings.NewReader(text)); status != http.StatusOK {
		t.Fatalf("save: %d %s %v", status, body, err)
	}
	w.Throttle("e1", "e2", "1mbit")
	awaitCopying(e2.Start().AwaitReady())

	e2.WantRead("/Board/Minutes", http.StatusNotFound, "This page is not here yet")
	e2.WantRead("/Open", http.StatusOK, "This page may be outdated")
	e2.WantRead("/-/api/v1/pages/Open", http.StatusOK, `"outdated":true`)
	w.Mend("e1", "e2")
	timing.Eventually(t, "the copy is complete", func() error {
		if _, body, _ := e2.Do("GET", "/Board/Minutes.md", nil, nil); harness.Contains(body, "confidential") {
			t.Fatal("a visitor has read a closed page")
		}
		if copying(e2) != nil {
			return errors.New("e2 is copying")
		}
		return nil
	})
	e2.WantRead("/Open.md", http.StatusOK, "the new text")
	wantGit(t, regexp.MustCompile(`erwu_\S+`).FindString(operateOn(w, e1, "user token ann")), e1, e2)
}

// TestFarSiteStartsFromBackup follows the guide: the history travels by hand, and only later saves cross the line.
func TestFarSiteStartsFromBackup(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "far")
	e1 := w.Node("e1").Start().AwaitReady()
	fillHistory(e1, func(int) {})
	far := w.Node("far")
	far.Env = nil // the token is its only credential
	file := filepath.Join(t.TempDir(), "wiki.backup")
	operateOn(w, e1, "backup "+file)
	token, _, _ := strings.Cut(operateOn(w, e1, "token --ttl 168h"), "\n")
	e1.MustPut("Later", "saved while the backup travelled\n")

	operateOn(w, far, "restore "+file+" --as-new")
	w.Throttle("e1", "far", "64kbit")
	before := w.Traffic("e1")
	w.Cut("e1", "far")
	far.Start("--join", w.IP("e1")+":8000", "--token", token)
	timing.Eventually(t, "the page has its notice", func() error {
		_, body, err := far.Do("GET", "/-/api/v1/pages/Ballast", nil, nil)
		if err == nil && !harness.Contains(body, `"outdated":true`) {
			t.Fatalf("the page of the backup counts as current: %.200s", body)
		}
		return err
	})
	if backup := operateOn(w, far, "backup "+file+".2 --json"); !strings.Contains(backup, "still copying") {
		t.Errorf("a backup during the copy does not say so: %s", backup)
	}
	w.Heal("e1", "far")
	far.AwaitReady()
	far.MustPut("Answer", "from the far site\n")
	harness.AwaitEqual(t, e1, far)
	if bytes := w.Traffic("e1") - before; bytes > 500_000 {
		t.Errorf("%d bytes crossed the line: the history came again", bytes)
	}
	wantGit(t, "", e1, far)
}
