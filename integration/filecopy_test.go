package integration

import (
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// copyNow returns a copy of a node's data directory. It restarts the node for that.
func copyNow(n *harness.Node) (dir string) {
	dir = filepath.Join(n.T.TempDir(), "early")
	n.Stop()
	harness.NoError(n.T, harness.CopyData(dir, n.Dir))
	n.Start().AwaitReady()
	return dir
}

// TestFileCopyThatLacksAPageOpens: whichever entry was copied after the save, users read, and no rule is said to be lost.
func TestFileCopyThatLacksAPageOpens(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("HR/Pay", "salaries\n")
	token := n.AddUser("ann", "admin")
	n.Restrict("HR", "users", "users")
	early := copyNow(n)
	n.Send(token, "PUT", "pages/Minutes", `{"text": "heirloom"}`)
	n.AwaitResponse("/-/api/v1/search?q=heirloom", "Minutes")
	timing.Eventually(t, "main has the page", func() error {
		dir := t.TempDir()
		if _, err := harness.TryGit(dir, "clone", "http://ann:"+token+"@"+n.Address+"/wiki.git", "."); err != nil {
			return err
		}
		_, err := harness.TryGit(dir, "cat-file", "-e", "HEAD:Minutes.md")
		return err
	})
	n.Stop()
	for _, entry := range []string{"git", "mark", "quorum", "search"} {
		t.Run(entry, func(t *testing.T) {
			restored := harness.NewNode(t, "e1")
			restored.Dir = filepath.Join(t.TempDir(), "copy")
			harness.NoError(t, harness.MixCopies(restored.Dir, early, n.Dir, entry))
			restored.Start().AwaitFinding("ACT +saves: ")
			harness.WantText(t, restored.Exchange(token, "GET", "/HR/Pay.md", ""), "200 salaries")
			restored.MustOperate("repair", "--accept-loss")
			harness.WantText(t, restored.Exchange("", "GET", "/-/api/v1/pages/HR/Pay", ""), "404 ") // a closed wiki says 401
		})
	}
}

// TestFileCopyThatLacksARuleStaysShut: the rule comes from a second node, and the newest save is an ordinary page.
func TestFileCopyThatLacksARuleStaysShut(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	n, second := all[0], all[1]
	n.MustPut("HR/Pay", "salaries\n")
	token := n.AddUser("ann", "admin")
	n.Restrict("Board", "users", "users")
	harness.AwaitEqual(t, all...)
	early := copyNow(n)
	second.Restrict("HR", "users", "users")
	n.AwaitStatus(404, "/HR/Pay.md", "")
	second.Stop()
	n.Send(token, "PUT", "pages/Minutes", `{"text": "heirloom"}`)
	n.AwaitResponse("/-/api/v1/search?q=heirloom", "Minutes")
	n.Stop()

	late := n.Dir
	n.Dir = filepath.Join(t.TempDir(), "copy")
	harness.NoError(t, harness.MixCopies(n.Dir, early, late, "search"))
	harness.WantText(t, n.Start().Exchange("", "GET", "/HR/Pay.md", ""), "503 ")
	second.Start() // it has the rule, but not the page
	n.AwaitStatus(404, "/HR/Pay.md", "")
	harness.WantText(t, n.Exchange(token, "GET", "/HR/Pay.md", ""), "200 salaries")
}
