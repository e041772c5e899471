//go:build foreign

package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestRuntimeLargeFiles(t *testing.T) {
	t.Parallel()
	picture := strings.Repeat("picture ", 200)
	repository := harness.SourceDir(t, "index.html", "one", "logo.png", picture, ".lfsconfig", "[lfs]\nurl = file:///absent\n")
	harness.NoError(t, os.CopyFS(filepath.Join(repository, "shop"), os.DirFS(harness.SourceDir(t, "index.html", "shop", "ware.png", "ware"))))
	for _, command := range []string{"init -q", "lfs install --local", "lfs track *.png", "add -A", "commit -qm first"} {
		harness.Git(t, repository, strings.Fields(command)...)
	}
	n, source := harness.HostMesh(t, "js")[0], "file://"+repository
	n.MustOperate("run", source, "--name", "site", "--poll", "0")
	n.WantCall("site/logo.png", 200, picture)
	harness.WantText(t, n.MustOperate("run", source+"#HEAD:shop", "--name", "shop"), "left out: the files of Git LFS outside shop: logo.png")
	n.WantCall("shop/ware.png", 200, "ware")

	git, err := exec.LookPath("git")
	harness.NoError(t, err)
	programs := t.TempDir()
	harness.NoError(t, os.Symlink(git, filepath.Join(programs, "git")))
	plain := harness.NewNode(t, "plain", "--runtime", "js")
	plain.Env = append(plain.Env, "PATH="+programs, "HOME="+programs)
	plain.Start().AwaitReady()
	plain.WantRefusal(`lacks files of Git LFS \(.* needs git-lfs\): logo.png, shop/ware.png`, "run", source, "--name", "site")

	harness.NoError(t, os.RemoveAll(filepath.Join(repository, ".git/lfs/objects")))
	n.WantRefusal(`lacks files of Git LFS .*: logo.png, shop/ware.png`, "run", source, "--name", "site")
	n.WantCall("site/logo.png", 200, picture)
}
