package integration

import (
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// The link cannot be written in full, because not all readers of its page may know the closed name.
func TestCommandsWarnOfRedirectedPages(t *testing.T) {
	t.Parallel()
	n := harness.Mesh(t, "elm")[0]
	n.PutFile("HR/logo.png", []byte("a"))
	n.MustPut("HR/Prices", "a")
	n.MustPut("Shop/Offers", "[[Prices]] ![[logo.png]]")
	n.AwaitBody("/-/api/v1/backlinks/HR/Prices", "Shop/Offers")
	n.AddUser("hana", "editor")
	n.Restrict("HR", "hana", "hana")
	for kind, name := range map[string]string{"page": "Prices", "file": "logo.png"} {
		harness.WantText(t, n.MustOperate(kind, "put", name, harness.PlainFile(t, "b")),
			"warning: "+name+" takes the place of another page or file in: Shop/Offers\n")
	}
}

// inClone returns a function that runs shell commands in one directory, and fails unless they print a text.
func inClone(t *testing.T) func(want, commands string) {
	dir := t.TempDir()
	return func(want, commands string) {
		t.Helper()
		const git = `git() { command git -c user.name=root -c user.email=root@example.org "$@"; }; `
		cmd := exec.Command("sh", "-ec", git+commands)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Fatalf("%s: want %q:\n%s", commands, want, out)
		}
	}
}

func TestPushOfNewNames(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Shop/Prices", "a\n")
	n.MustPut("Shop/Offers", "[[Prices]]\n")
	n.MustPut("Shop/Rivals", "[[Prices]]\n")
	hana := n.AddUser("hana", "editor")
	n.Restrict("HR", "hana", "hana")
	script := inClone(t)
	const push = "; git add -A; git commit -qm new; git push"
	script("Prices", "git clone http://git:"+hana+"@"+n.Address+"/wiki.git .; cat Shop/Rivals.md")
	script("HR/Review", "mkdir hr; echo 4000 >hr/Review.md"+push)
	script("main -> main", "git reset -q --hard origin/main; echo b >Prices.md; echo theirs >>Shop/Rivals.md"+push)
	n.AwaitResponse("/Shop/Offers.md", "[[Shop/Prices|Prices]]")
	n.AwaitResponse("/Shop/Rivals.md", "[[Prices]]\ntheirs")
	n.AwaitStatus(http.StatusNotFound, "/hr/Review.md", "")
}

func TestPushRecordsWhatWasRenamed(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	for _, name := range []string{"Projects/A", "Projects/B", "Projects/C", "Drafts/D", "Done/Old"} {
		n.MustPut(name, "text of "+name+"\n")
	}
	script := inClone(t)
	script("text of", "git clone http://"+n.Address+"/wiki.git .; cat Done/Old.md")
	script("main -> main", "git mv Projects/A.md Projects/B.md Drafts/D.md Done; git commit -qm finished; "+
		"git mv Projects Current; git commit -qm 'a better name'; git push")
	n.AwaitResponse("/-/api/v1/history/Current/C", "a better name")
	n.AwaitResponse("/-/api/v1/pages?in=Projects", "Current/C")
	n.AwaitStatus(http.StatusNotFound, "/Drafts", "")
}
