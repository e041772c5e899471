package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestPushKeepsReaders(t *testing.T) {
	t.Parallel()
	n, dir := harness.NewNode(t, "e1").Start().AwaitReady(), t.TempDir()
	n.MustPut("HR/Plan", "Bob leaves at the end of May\n")
	n.MustPut("HR/Case", "Carl is ill\n")
	n.MustPut("HR/计划", "公司计划在明年九月关闭武汉办事处。\n")
	n.MustPut("Notes", "Nothing new\n")
	n.MustPut("Index", "All pages\n")
	hana := n.AddUser("hana", "editor")
	n.Restrict("HR", "hana", "hana")
	script := func(want, commands string) {
		t.Helper()
		const git = `git() { command git -c user.name=root -c user.email=root@example.org "$@"; }; `
		cmd := exec.Command("sh", "-ec", git+commands)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Fatalf("%s: want %q:\n%s", commands, want, out)
		}
	}
	script("Carl", "git clone http://git:"+hana+"@"+n.Address+"/wiki.git .; cat HR/Case.md")
	const push, reset = "; git commit -qam move; git push", "git reset -q --hard origin/main; "
	script("erwik page mv HR/Plan Plan --yes", "git mv HR/Plan.md Plan.md"+push)
	script("visitors and new users would gain", reset+"git mv HR/Plan.md Aims.md; echo maybe >>Aims.md"+push)
	script("would gain", reset+"git rm -q HR/计划.md; echo 公司计划在明年十月关闭武汉办事处。 >zh.md; git add -A"+push)
	script("main -> main", reset+"git mv Notes.md HR/Dismissal.md; echo more >>Index.md; git commit -qam 'Dismissal of Bob'; git push")
	for name, want := range map[string]string{"Notes": "moved", "Index": "pushed with git", "HR/Dismissal": "Dismissal of Bob"} {
		log := exec.Command(harness.Binary(), "page", "log", name, "--node", "http://"+n.Address)
		if name == "HR/Dismissal" {
			log.Env = append(os.Environ(), "ERWIK_EDIT_TOKEN="+hana)
		}
		out, _ := log.CombinedOutput()
		if !strings.Contains(string(out), want) || log.Env == nil && strings.Contains(string(out), "Dismissal") {
			t.Errorf("the history of %s should say only %q: %s", name, want, out)
		}
	}
	const add = "mkdir -p Pub; echo template | tee "
	script("main -> main", reset+add+"HR/draft.md Pub/final.md; git add -A"+push)
	script("main -> main", "git mv HR/draft.md HR/final.md; git mv Pub/final.md Pub/done.md"+push)
	script("main -> main", add+"HR/a.md Pub/b.md; git add -A"+push)
	script("New/c starts without a history", "mkdir New Old; git mv HR/a.md New/c.md; git mv Pub/b.md Old/b.md"+push)
	n.AwaitStatus(200, "/New/c", "")
	n.AwaitStatus(404, "/HR/a", hana) // no redirect
	script("Access rules follow their pages and folders to: People", reset+"git mv HR People"+push)
	n.AwaitStatus(200, "/People/Plan", hana)
	n.AwaitStatus(404, "/People/Plan", "")
	log := exec.Command(harness.Binary(), "page", "log", "People/Plan", "--node", "http://"+n.Address)
	log.Env = append(os.Environ(), "ERWIK_EDIT_TOKEN="+hana)
	if out, _ := log.CombinedOutput(); !strings.Contains(string(out), "root (sent by hana)") {
		t.Errorf("the history lacks who pushed: %s", out)
	}
}

// TestHeldFilesOfATieKeepAllPages: nobody knows which file is which page, so none may be deleted.
func TestHeldFilesOfATieKeepAllPages(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := harness.NewNode(t, "e1", "--folder", dir).Start().AwaitReady()
	for _, name := range []string{"g", "h"} {
		n.MustPut("HR/"+name, "template\n")
	}
	n.MustPut("Later", "other words\n")
	hana := n.AddUser("hana", "editor")
	n.Restrict("HR", "hana", "hana")
	awaitDoctor(n, "3 files, equal to the wiki")
	harness.NoError(t, os.Rename(filepath.Join(dir, "HR/g.md"), filepath.Join(dir, "q.md")))
	harness.NoError(t, os.Rename(filepath.Join(dir, "HR/h.md"), filepath.Join(dir, "r.md")))
	awaitDoctor(n, " r --yes")
	harness.NoError(t, os.Remove(filepath.Join(dir, "Later.md")))
	n.AwaitStatus(404, "/Later", hana) // so the time for earlier deletions has passed
	n.AwaitStatus(200, "/HR/g", hana)
	n.AwaitStatus(200, "/HR/h", hana)
}

func awaitDoctor(n *harness.Node, text string) {
	n.T.Helper()
	timing.Eventually(n.T, "doctor reports "+text, func() error {
		out, _ := harness.Run("doctor", "--data", n.Dir)
		return harness.Holds(out, text)
	})
}

// TestHeldFileOutlastsRestart: a synced file that has moved to wider readers waits for its confirmation, also after
// a crash, and if it moved while the node was down.
func TestHeldFileOutlastsRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := harness.NewNode(t, "e1", "--folder", dir).Start().AwaitReady()
	n.MustPut("HR/Plan", "Bob leaves at the end of May\n")
	n.MustPut("HR/Case", "Carl is ill\n")
	n.MustPut("HR/List", "Stays here\n")
	hana := n.AddUser("hana", "editor")
	n.Restrict("HR", "hana", "hana")
	awaitDoctor(n, "3 files, equal to the wiki")

	harness.NoError(t, os.Rename(filepath.Join(dir, "HR/Plan.md"), filepath.Join(dir, "Plan.md")))
	awaitDoctor(n, "erwik page mv HR/Plan Plan --yes")
	n.Kill()
	harness.NoError(t, os.Rename(filepath.Join(dir, "HR/Case.md"), filepath.Join(dir, "Case.md")))
	n.Start().AwaitReady()
	for _, name := range []string{"Plan", "Case"} {
		awaitDoctor(n, "erwik page mv HR/"+name+" "+name+" --yes")
		n.AwaitStatus(200, "/HR/"+name, hana)
		n.AwaitStatus(404, "/"+name, "")
	}
}

func TestFileMoveKeepsReaders(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	run := func(token, want string, args ...string) {
		t.Helper()
		cmd := exec.Command(harness.Binary(), append(args, "--node", "http://"+n.Address)...)
		cmd.Env, cmd.Stdin = append(os.Environ(), "ERWIK_EDIT_TOKEN="+token), strings.NewReader("content")
		out, _ := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) {
			t.Fatalf("%v: want %q: %s", args, want, out)
		}
	}
	run("", "saved", "file", "put", "plan.drawio")
	run("", "saved", "file", "put", "pay.csv")
	n.MustPut("Start", "[plan](plan.drawio) [[hidden.drawio]]\n")
	hana := n.AddUser("hana", "admin")
	n.Restrict("HR", "hana", "hana")
	run(hana, "saved", "file", "put", "HR/hidden.drawio")

	run("", "right to write", "file", "mv", "plan.drawio", "HR/secret.drawio", "--yes")
	run(hana, "would lose", "file", "mv", "plan.drawio", "HR/secret.drawio")
	run(hana, "moved HR/secret", "file", "mv", "plan.drawio", "HR/secret.drawio", "--yes")
	run(hana, "would gain", "file", "mv", "HR/secret.drawio", "open.drawio")
	run(hana, "moved HR/pay", "file", "mv", "pay.csv", "HR/pay.csv", "--yes")
	n.AwaitStatus(404, "/-/files/plan.drawio", "")
	n.AwaitStatus(404, "/-/files/pay.csv", "")
	if response := n.Exchange("", "GET", "/-/files/plan.drawio?history", ""); strings.Contains(response, "HR/") {
		t.Errorf("a visitor learns the closed name from the versions: %s", response)
	}
	for _, address := range []string{"/Start", "/-/recent", "/-/files/plan.drawio?history&name"} {
		if status, body, err := n.Do("GET", address, nil, nil); status != 200 || strings.Contains(string(body), "HR/") {
			t.Errorf("a visitor gets %d, %v for %s: %s", status, err, address, body)
		}
	}
}

func TestMoveNamesPagesWithBrokenLinks(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	if _, _, err := n.Do("PUT", "/-/files/Art/logo.jpg", nil, strings.NewReader("content")); err != nil {
		t.Fatal(err)
	}
	n.MustPut("Art/Guide", "text\n")
	for _, name := range []string{"Open/Short", "Fixed/Short", "HR/Short"} {
		n.MustPut(name, "![[logo.jpg]] [[Guide]]\n")
	}
	n.MustPut("Fixed/Full", "![[Art/logo.jpg]] [a](../Art/logo.jpg) [[Art/Guide]]\n")
	n.AddUser("hana", "admin")
	bob := n.AddUser("bob", "editor")
	n.Restrict("HR", "hana", "hana")
	n.Restrict("Fixed", "hana,bob", "hana")
	for _, args := range [][]string{{"file", "mv", "Art/logo.jpg", "Art/sign.jpg"}, {"page", "mv", "Art/Guide", "Art/Manual"}} {
		cmd := exec.Command(harness.Binary(), append(args, "--node", "http://"+n.Address)...)
		cmd.Env = append(os.Environ(), "ERWIK_EDIT_TOKEN="+bob)
		out, err := cmd.CombinedOutput()
		if err != nil || !strings.Contains(string(out), "no longer lead to their target, in Fixed/Short\n") {
			t.Errorf("%v: %v: %s", args, err, out)
		}
	}
}
