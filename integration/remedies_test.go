package integration

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/storage"
)

// These tests damage what a node stores besides pages. It comes back, or doctor names it and its remedy works.

const keptCount = 20

func film() string { return strings.Repeat("a long film\n", 10_000) }

// keepData stores an attachment, an object and kept messages.
func (n *node) keepData() {
	n.t.Helper()
	n.mustOperate("topic", "keep", "orders.>")
	n.putFilm()
	n.putFile("poster.png", []byte("a poster"))
	for i := range keptCount {
		n.awaitHTTP(http.StatusOK, "", "POST", "/-/api/v1/topics/orders.new", fmt.Sprint("order ", i), nil)
	}
}

func (n *node) putFilm() {
	n.awaitHTTP(http.StatusOK, "object", "PUT", "/-/api/v1/kv/films/intro", film(), nil)
}

// checkData returns an error unless the node serves all that keepData has stored.
func (n *node) checkData() error {
	if status, body, err := n.do("GET", "/-/api/v1/kv/films/intro", nil, nil); err != nil || string(body) != film() {
		return fmt.Errorf("the object: status %d, %v: %.200s", status, err, body)
	}
	out, err := n.here("timeout", "30", erwik, "topic", "sub", "orders.>", "--from", "start", "--count", fmt.Sprint(keptCount),
		"--node", "http://"+n.address)
	if err != nil || len(regexp.MustCompile(`(?m)^order \d+$`).FindAllString(out, -1)) != keptCount {
		return fmt.Errorf("the messages: %v: %s", err, out)
	}
	return nil
}

// awaitFinding waits until doctor prints a line, and returns the remedy below it.
func (n *node) awaitFinding(pattern string) (remedy string) {
	n.t.Helper()
	line := regexp.MustCompile(`(?m)^` + pattern + `.*\n(?: +last error: .*\n)?(?: +do: (.*))?`)
	eventually(n.t, n.name+" finds "+pattern, func() error {
		out, _ := n.operate("doctor")
		match := line.FindStringSubmatch(out)
		if match == nil {
			return fmt.Errorf("%s", out)
		}
		remedy = match[1]
		return nil
	})
	return remedy
}

func (n *node) awaitWell() { n.t.Helper(); n.awaitFinding("all is well") }

// wantDataOrFinding is for a node without neighbors, after damage to one file.
func (n *node) wantDataOrFinding(file string) {
	n.t.Helper()
	switch {
	case strings.HasPrefix(file, "chunks/") && strings.HasSuffix(file, fmt.Sprintf("%x", sha256.Sum256([]byte("a poster")))[2:]):
		n.awaitFinding(`(ACT|note) +files: .*poster.png`)
	case strings.HasPrefix(file, "blobs/"):
		n.awaitFinding(`ACT +blobs: lost.*erwik://films/intro`)
	case strings.HasPrefix(file, "topics/") && strings.HasSuffix(file, ".log"):
		n.awaitFinding(`ACT +kept messages: orders.>.* cannot be read`)
	case strings.HasPrefix(file, "topics/"):
		eventually(n.t, "all data", n.checkData)
	}
}

// flipBit damages the middle of all files of the node that match a pattern.
func (n *node) flipBit(pattern string) {
	n.t.Helper()
	files, _ := filepath.Glob(filepath.Join(n.dir, pattern))
	if len(files) == 0 {
		n.t.Fatalf("%s has no %s", n.name, pattern)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err == nil {
			content[len(content)/2] ^= 4
			err = os.WriteFile(file, content, 0o600)
		}
		if err != nil {
			n.t.Fatal(err)
		}
	}
}

// restoreFrom replaces the data directory of a stopped node, and returns what the command prints.
func (n *node) restoreFrom(backup string, flags ...string) string {
	n.t.Helper()
	n.dir = filepath.Join(n.t.TempDir(), "restored")
	return n.mustOperate(append([]string{"restore", backup}, flags...)...)
}

// backUp returns the file, its description, and the warnings.
func (n *node) backUp(flags ...string) (file string, about storage.Backup, warnings string) {
	n.t.Helper()
	file = filepath.Join(n.t.TempDir(), "backup")
	warnings, text, _ := strings.Cut(n.mustOperate(append([]string{"backup", file, "--json"}, flags...)...), "{")
	var output struct{ Backup storage.Backup }
	if err := json.Unmarshal([]byte("{"+text), &output); err != nil {
		n.t.Fatal(err)
	}
	return file, output.Backup, warnings
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in: %s", part, text)
		}
	}
}

func TestDamagedDataComesBack(t *testing.T) {
	t.Parallel()
	a := newNode(t, "e1", "--nats", "127.0.0.1:0").start().awaitReady()
	a.keepData() // before the second node joins, and without a runtime
	b := newNode(t, "e2", "--nats", "127.0.0.1:0", "--join", a.address).start().awaitReady()
	b.awaitFinding(`ok +blobs: 1 .*1 of them on this node`)
	b.awaitFinding(fmt.Sprint(`ok +kept messages: `, keptCount))
	b.awaitFile("poster.png", []byte("a poster"))
	for _, n := range []*node{b, a} {
		n.stop()
		n.flipBit("chunks/??/*")
		for _, pattern := range []string{"blobs/pinned/*", "topics/*/*.log", "topics/*/origin.json"} {
			n.flipBit(pattern)
		}
		n.start().awaitReady()
		n.awaitFinding(`note +files: .*replaced since: poster.png`)
		n.awaitFinding(`note +blobs: damaged on this disk, and replaced`)
		n.awaitFinding(`note +kept messages: orders.>.*repaired with 1 message`)
		n.awaitWell()
	}
	b.stop()
	eventually(t, "all data without the neighbor", a.checkData)
}

func TestRemediesForLostData(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "js")[0]
	n.keepData()
	source := filepath.Join(sourceDir(t, "hello.js", returning("hi")), "hello.js")
	n.mustOperate("run", source)
	whole, about, warnings := n.backUp("--messages")
	if about.Incomplete != 0 || len(about.Inventory.Holds) != 3 || warnings != "" {
		t.Errorf("%+v: %s", about.Inventory, warnings)
	}
	n.stop()
	n.flipBit("blobs/pinned/*")
	n.flipBit("topics/*/*.log")

	lacking, about, warnings := n.backUp()
	wantText(t, warnings, "1 object (erwik://films/intro)", "1 service version (hello v1-", "orders.>")
	if about.Incomplete != 2 || about.Name != "e1" {
		t.Errorf("%+v", about)
	}
	wantText(t, newNode(t, "copy").restoreFrom(lacking), "erwik://films/intro", "hello v1-", "orders.>", "--name e1")
	if _, about, warnings = n.backUp("--messages"); about.Incomplete != 3 {
		t.Errorf("%+v: %s", about, warnings)
	}

	n.start().awaitReady()
	wantText(t, n.awaitFinding(`ACT +blobs: lost.*object erwik://films/intro`), "erwik kv put")
	n.putFilm()
	wantText(t, n.awaitFinding(`ACT +blobs: lost.*service version hello`), "erwik run")
	n.mustOperate("run", source)
	_, accepted, _ := strings.Cut(n.awaitFinding(`ACT +kept messages: .*message \d+ cannot be read`), "touch ")
	if err := os.WriteFile(strings.Trim(accepted, "'"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	n.awaitWell()
	n.awaitServed("hello/", "hi")

	n.stop()
	n.restoreFrom(whole)
	hosting := n.args
	n.args = nil
	wantText(t, n.start().awaitReady().awaitFinding(`ACT +service hello: it runs nowhere`), "--runtime js")
	wantText(t, n.awaitFinding(`note +kept messages: this node runs no broker`), "--runtime")
	n.stop()
	n.start(hosting...).awaitReady().awaitWell()
	n.awaitServed("hello/", "hi")
	eventually(t, "all data of the backup", n.checkData)
}

func TestRemedyForDamagedAttachment(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1").start().awaitReady()
	n.putFile("海报.png", []byte("a poster"))
	n.flipBit("chunks/??/*")
	wantText(t, n.awaitFinding(`ACT +files: damaged or gone.*海报.png`), "erwik file put")
	n.putFile("again.png", []byte("a poster"))
	n.awaitWell()
	n.awaitFile("海报.png", []byte("a poster"))
}

func TestRemedyForFoundersBackup(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	all[1].mustPut("Plan", "kept\n")
	backup, _, _ := all[0].backUp()
	content, err := os.ReadFile(backup)
	noError(t, err)
	key, err := os.ReadFile(filepath.Join(all[1].dir, "operator.key"))
	noError(t, err)
	all[1].putFile("e1.bin", content)
	all[1].putFile("op.txt", key)
	wantText(t, all[1].awaitFinding(`ACT +secrets: .*a backup of e1`), "found a new one")
	wantText(t, all[1].awaitFinding(`ACT +secrets: .*this node's operator key: op.txt`), "delete operator.key")
	all[0].awaitFile("op.txt", key)
	for _, n := range all {
		n.stop()
		backup, _, _ := n.backUp()
		n.restoreFrom(backup, "--as-new", "--end-logins")
	}
	for _, n := range all {
		n.start().awaitReady()
	}
	for _, n := range all {
		n.awaitNodes(2)
		n.awaitResponse("/Plan.md", "kept")
		n.awaitFinding(`note +secrets: .*which is no member`)
		n.awaitWell()
	}
}

func TestRemedyForClonedNode(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	original, clone := all[1], newNode(t, "e2")
	original.stop()
	if err := os.CopyFS(clone.dir, os.DirFS(original.dir)); err != nil {
		t.Fatal(err)
	}
	original.start().awaitReady()
	clone.start().awaitReady().mustPut("Cloned", "saved at the clone\n")
	eventually(t, "an alarm", func() error {
		first, _ := original.operate("doctor")
		second, _ := clone.operate("doctor")
		if !regexp.MustCompile(`alarm twin.*\n.*erwik backup.*erwik restore .*--as-new.*restart the original`).MatchString(first + second) {
			return fmt.Errorf("%s%s", first, second)
		}
		return nil
	})
	wantText(t, all[0].awaitFinding(`ACT +alarm twin: e2`), "--as-new", "restart the original")
	clone.stop()
	backup, _, _ := clone.backUp()
	clone.restoreFrom(backup, "--as-new")
	clone.name = "e3"
	clone.start("--join", all[0].address).awaitReady()
	original.stop()
	original.start().awaitReady()
	awaitEqual(t, all[0], original, clone)
	for _, n := range []*node{all[0], original, clone} {
		n.awaitResponse("/Cloned.md", "saved at the clone")
		n.awaitWell()
	}
}

func TestRemedyForPublishedBackup(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	other, leaking := all[0], all[1]
	leaking.mustPut("Plan", "kept\n")
	backup, _, _ := leaking.backUp()
	content, err := os.ReadFile(backup)
	if err != nil {
		t.Fatal(err)
	}
	leaking.putFile("old/holiday.jpg", content)
	other.awaitFile("old/holiday.jpg", content)
	other.command("file", "rm", "old/holiday.jpg", "--node", "http://"+other.address)
	remedy := other.awaitFinding(`ACT +secrets: .*a backup of e2.*old/holiday.jpg`)
	wantText(t, remedy, "--as-new --end-logins", "passwords")

	leaking.stop()
	backup, _, _ = leaking.backUp()
	leaking.restoreFrom(backup, "--as-new", "--end-logins")
	leaking.start().awaitReady()
	ban := regexp.MustCompile(`erwik (network ban \w+)`).FindStringSubmatch(remedy)
	other.mustOperate(strings.Fields(ban[1])...)
	for _, n := range all {
		n.awaitFinding(`note +secrets: .*which is no member`)
		n.awaitResponse("/Plan.md", "kept")
		n.awaitWell()
	}
}

// TestBrowserTryItFollowsNoRedirect: a service cannot send the reader's request on to the wiki.
func TestBrowserTryItFollowsNoRedirect(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	program := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.Header().Set("Location", "../../api/v1/pages/Planted")
		w.WriteHeader(http.StatusTemporaryRedirect)
	}))
	t.Cleanup(program.Close)
	n.awaitHTTP(http.StatusOK, "", "PUT", "/-/api/v1/services/lunch/one", `{"address":"`+program.Listener.Addr().String()+`","endpoints":[
		{"method":"PUT","path":"/order","example":{"text":"planted"}},
		{"method":"PUT","path":"/../../api/v1/pages/Planted","example":{"text":"planted"}}]}`, jsonBody)
	n.awaitResponse("/-/api/v1/services/lunch?healthy=1", `"one"`)
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.address + "/-/services/lunch"))
	b.await(`document.querySelectorAll("form[data-try]").length == 1 && document.body.innerText.includes("cannot be tried")`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("redirect, which is not followed")`)
	b.await(`document.querySelector("form[data-try]").dataset.try = "PUT /-/call/lunch/../../api/v1/pages/Planted", true`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("outside the service")`)
	if _, err := n.page("Planted"); err == nil {
		t.Error("the request has reached the wiki")
	}
}

// TestFolderAndRestoreOnFullDisk: the node's own disk has space, but another one does not.
func TestFolderAndRestoreOnFullDisk(t *testing.T) {
	t.Parallel()
	elsewhere := newNode(t, "copy")
	disk := onSmallDisk(t, elsewhere)
	folder := filepath.Join(filepath.Dir(elsewhere.dir), "notes")
	n := newNode(t, "e1", "--folder", folder).start().awaitReady()
	n.mustPut("First", "first\n")
	n.folderRest()
	backup, _, _ := n.backUp()
	disk.leave(0)
	n.mustPut("Second", "second\n")
	wantText(t, n.awaitFinding(`ACT +folder .*Second.md.*no space left`), "free some space")
	elsewhere.wantRefusal("a node needs 16.0 MiB", "restore", backup)

	disk.leave(40 << 20)
	elsewhere.mustOperate("restore", backup)
	n.awaitWell()
	waiting := newNode(t, "e2", "--folder", t.TempDir(), "--join", "127.0.0.1:1").start()
	waiting.awaitFinding(`note +folder .*not synced before this node has joined`)
}
