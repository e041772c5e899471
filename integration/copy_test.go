package integration

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// fillHistory saves about 2 MB that do not compress, which take 16 s at 1 Mbit/s.
func (n *node) fillHistory(between func(round int)) {
	n.t.Helper()
	ballast := make([]byte, 100_000)
	for round := range 20 {
		between(round)
		rand.Read(ballast)
		n.mustPut("Ballast", hex.EncodeToString(ballast))
	}
}

// operate runs a command of erwik on the host of a node, with its data directory.
func (w *network) operate(n *node, args string) string {
	w.t.Helper()
	return strings.TrimSpace(w.sh("ip netns exec %s %s %s --data %s", n.space, erwik, args, n.dir))
}

func (n *node) copying() *api.Copy {
	n.t.Helper()
	var s api.Status
	if err := n.get("status", &s); err != nil {
		n.t.Fatal(err)
	}
	return s.Copying
}

// awaitCopying waits until the node knows that it lacks commits.
func (n *node) awaitCopying() {
	n.t.Helper()
	eventually(n.t, n.name+" is copying", func() error {
		if c := n.copying(); c == nil || c.Missing == 0 {
			return fmt.Errorf("%+v", c)
		}
		return nil
	})
}

// wantRead checks the status of a response, and a part of its body.
func (n *node) wantRead(path string, status int, want string) {
	n.t.Helper()
	got, body, err := n.do("GET", path, nil, nil)
	if err != nil || got != status || !contains(body, want) {
		n.t.Fatalf("%s%s: %d, %v; want %d with %q: %.6000s", n.name, path, got, err, status, want, body)
	}
}

// readsCurrent is wantRead, unless the node says that its response may be outdated: a busy neighbor answers too late.
func (n *node) readsCurrent(path string, status int, want string) bool {
	n.t.Helper()
	response, err := n.client.Get("http://localhost:8000" + path)
	noError(n.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	noError(n.t, err)
	if response.Header.Get("Erwik-Outdated") != "" {
		return false
	}
	if response.StatusCode != status || !contains(body, want) {
		n.t.Fatalf("%s%s: %d; want %d with %q: %.6000s", n.name, path, response.StatusCode, status, want, body)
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
	w := newNetwork(t, "e1", "e2")
	e1 := w.node("e1").start().awaitReady()
	e1.mustPut("Deleted", "an old text\n")
	e1.mustPut("Renamed", "it has moved\n")
	e1.fillHistory(func(round int) {
		for i := range pages {
			e1.mustPut(fmt.Sprint("Page-", i), fmt.Sprintf("revision-%d\n", round))
		}
		e1.mustPut("Shared", fmt.Sprintf("one %d\n\ntwo\n\nthree\n", round))
	})
	if status, body, err := e1.do("DELETE", "/-/api/v1/pages/Deleted?base=current", nil, nil); status != http.StatusOK {
		t.Fatalf("delete: %d %s %v", status, body, err)
	}
	move := strings.NewReader(`{"from": "Renamed", "to": "Arrived", "base": ["current"]}`)
	if status, body, err := e1.do("POST", "/-/api/v1/move", jsonBody, move); status != http.StatusCreated {
		t.Fatalf("move: %d %s %v", status, body, err)
	}
	w.throttle("e1", "e2", "1mbit")
	e2 := w.node("e2", "--join", w.ip("e1")+":8000").start().awaitReady()
	e2.awaitCopying()

	var seen struct {
		pageInfo
		Through string
	}
	eventually(t, "e2 reads through e1", func() error { // on a busy machine, the first attempt may be too slow
		if err := e2.get("pages/Shared", &seen); err != nil || seen.Through != "e1" {
			return fmt.Errorf("%+v, %v", seen, err)
		}
		return nil
	})
	e1.mustPut("Shared", "one 19\n\ntwo\n\nthree, on e1\n")
	eventually(t, "the edit is merged", func() error { // a busy neighbor means 409, and the user tries again
		_, _, err := e2.put("Shared", "one 19, on e2\n\ntwo\n\nthree\n", seen.Heads...)
		return err
	})
	const merged = "one 19, on e2\n\ntwo\n\nthree, on e1\n"

	samples, marked := 0, 0
	want := func(path string, status int, text string) {
		t.Helper()
		if !e2.readsCurrent(path, status, text) {
			marked++
		}
	}
	for ; e2.copying() != nil; samples++ {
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
	awaitEqual(t, e1, e2)
	if p, err := e2.page("Shared"); err != nil || p.Text != merged || len(p.Heads) != 1 {
		t.Errorf("after the copy: %+v, %v", p, err)
	}
	t.Logf("%d rounds of samples; %d responses were marked as outdated, and all others were current", samples, marked)
	if marked > 0 && os.Getenv("ERWIK_TIMING") != "" {
		t.Error("on an idle machine, all responses must be current")
	}
}

// TestFirstCopyAtSecondHand: e3 knows only e2, which is copying. Both restart without their source. At no moment
// does one of them show an old revision without a notice.
func TestFirstCopyAtSecondHand(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2", "e3")
	e1 := w.node("e1").start().awaitReady()
	e1.fillHistory(func(round int) {
		for i := range 6 {
			e1.mustPut("Page", fmt.Sprintf("revision-%d-%d\n", round, i))
		}
	})
	w.throttle("e1", "e2", "200kbit")
	w.cut("e1", "e3")
	e2 := w.node("e2", "--join", w.ip("e1")+":8000").start().awaitReady()
	e3 := w.node("e3", "--join", w.ip("e2")+":8000").start().awaitReady()
	bothHaveOldPage := func() error {
		for _, n := range []*node{e2, e3} {
			n.readsCurrent("/Page.md", http.StatusOK, "revision-19-5")
			if n.mustStatus().Pages == 0 {
				return fmt.Errorf("%s has no page yet", n.name)
			}
		}
		return nil
	}
	eventually(t, "a part has arrived", bothHaveOldPage)
	e3.awaitCopying()

	w.cut("e1", "e2")
	e2.stop()
	e3.stop()
	for _, n := range []*node{e3, e2} {
		n.address = ":8000" // the first start has left a loopback address here
		n.start().awaitReady().wantRead("/Page", http.StatusOK, "This page may be outdated")
	}
	e2.awaitCopying()

	w.mend("e1", "e2")
	w.heal("e1", "e2")
	eventually(t, "both copies end", func() error {
		noError(t, bothHaveOldPage())
		if c2, c3 := e2.copying(), e3.copying(); c2 != nil || c3 != nil {
			return fmt.Errorf("e2 is at %v, and e3 at %v", c2, c3)
		}
		return nil
	})
	e3.wantRead("/Page.md", http.StatusOK, "revision-19-5")
}

// TestCatchingUpObeysMissedRules: a node returns to a wiki that has got its first rule meanwhile. Until that
// rule has arrived, the node reads nothing through its neighbor, and says so.
func TestCatchingUpObeysMissedRules(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2")
	e1 := w.node("e1").start().awaitReady()
	e2 := w.node("e2", "--join", w.ip("e1")+":8000").start().awaitReady()
	e1.mustPut("Open", "the old text\n")
	awaitEqual(t, e1, e2)
	e1.awaitNodes(2)
	e2.stop()
	e1.fillHistory(func(int) {})
	e1.mustPut("Open", "the new text\n")
	e1.mustPut("Board/Minutes", "harmless\n")
	w.operate(e1, "user add ann --role editor")
	w.operate(e1, "access set Board --read ann --write ann --yes")
	text := `{"text": "confidential", "base": ["current"]}`
	header := e1.operatorHeader()
	header["Content-Type"] = "application/json"
	if status, body, err := e1.do("PUT", "/-/api/v1/pages/Board/Minutes", header, strings.NewReader(text)); status != http.StatusOK {
		t.Fatalf("save: %d %s %v", status, body, err)
	}
	w.throttle("e1", "e2", "1mbit")
	e2.start().awaitReady().awaitCopying()

	e2.wantRead("/Board/Minutes", http.StatusNotFound, "This page is not here yet")
	e2.wantRead("/Open", http.StatusOK, "This page may be outdated")
	e2.wantRead("/-/api/v1/pages/Open", http.StatusOK, `"outdated":true`)
	w.mend("e1", "e2")
	eventually(t, "the copy is complete", func() error {
		if _, body, _ := e2.do("GET", "/Board/Minutes.md", nil, nil); contains(body, "confidential") {
			t.Fatal("a visitor has read a closed page")
		}
		if e2.copying() != nil {
			return errors.New("e2 is copying")
		}
		return nil
	})
	e2.wantRead("/Open.md", http.StatusOK, "the new text")
}

// TestFarSiteStartsFromBackup follows the guide: the history travels by hand, and only later saves cross the line.
func TestFarSiteStartsFromBackup(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "far")
	e1 := w.node("e1").start().awaitReady()
	e1.fillHistory(func(int) {})
	far := w.node("far")
	far.env = nil // the token is its only credential
	file := filepath.Join(t.TempDir(), "wiki.backup")
	w.operate(e1, "backup "+file)
	token, _, _ := strings.Cut(w.operate(e1, "token --ttl 168h"), "\n")
	e1.mustPut("Later", "saved while the backup travelled\n")

	w.operate(far, "restore "+file+" --as-new")
	w.throttle("e1", "far", "64kbit")
	before := w.traffic("e1")
	w.cut("e1", "far")
	far.start("--join", w.ip("e1")+":8000", "--token", token)
	eventually(t, "the page has its notice", func() error {
		_, body, err := far.do("GET", "/-/api/v1/pages/Ballast", nil, nil)
		if err == nil && !contains(body, `"outdated":true`) {
			t.Fatalf("the page of the backup counts as current: %.200s", body)
		}
		return err
	})
	if backup := w.operate(far, "backup "+file+".2 --json"); !strings.Contains(backup, "still copying") {
		t.Errorf("a backup during the copy does not say so: %s", backup)
	}
	w.heal("e1", "far")
	far.awaitReady()
	far.mustPut("Answer", "from the far site\n")
	awaitEqual(t, e1, far)
	if bytes := w.traffic("e1") - before; bytes > 500_000 {
		t.Errorf("%d bytes crossed the line: the history came again", bytes)
	}
}
