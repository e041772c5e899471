package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// gitServer serves repositories as plain files. Those outside the folder public need a password.
type gitServer struct {
	t        *testing.T
	dir, url string
}

func newGitServer(t *testing.T) gitServer {
	dir := t.TempDir()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" && !strings.HasPrefix(r.URL.Path, "/public/") {
			w.Header().Set("WWW-Authenticate", "Basic")
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return gitServer{t, dir, server.URL}
}

// submodule is the path of one, its address, and its commit.
type submodule struct{ path, url, commit string }

// publish makes a commit with one file, and returns its hash.
func (s gitServer) publish(repository, file, text string, submodules ...submodule) string {
	bare, files := filepath.Join(s.dir, repository), harness.SourceDir(s.t, file, text)
	harness.NoError(s.t, os.MkdirAll(bare, 0o700))
	git := func(args ...string) string {
		return harness.Git(s.t, files, append([]string{"--git-dir", bare, "--work-tree", "."}, args...)...)
	}
	harness.Git(s.t, bare, "init", "-q", "--bare", "-b", "main")
	for _, m := range submodules {
		git("config", "--file", ".gitmodules", "submodule."+m.path+".path", m.path)
		git("config", "--file", ".gitmodules", "submodule."+m.path+".url", m.url)
	}
	git("add", "-A")
	for _, m := range submodules {
		git("update-index", "--add", "--cacheinfo", fmt.Sprintf("160000,%s,%s", m.commit, m.path))
	}
	git("commit", "-qm", "next")
	git("update-server-info")
	return strings.TrimSpace(git("rev-parse", "HEAD"))
}

func TestRuntimeSubmodules(t *testing.T) {
	t.Parallel()
	s := newGitServer(t)
	home := harness.SourceDir(t, ".netrc", "machine 127.0.0.1 login node password secret\n")
	n := harness.NewNode(t, "e1", "--runtime", "js")
	n.Env = append(n.Env, "HOME="+home)
	n.Start().AwaitReady()
	fonts := submodule{"fonts", s.url + "/public/fonts.git", s.publish("public/fonts.git", "a.txt", "serif")}
	theme := submodule{"theme", "../theme.git", s.publish("team/theme.git", "style.css", "red", fonts)}
	minutes := submodule{"minutes", "../../board/minutes.git", s.publish("board/minutes.git", "a.txt", "closed")}
	s.publish("team/theme.git", "style.css", "later")
	run := []string{"run", s.url + "/team/site.git", "--poll", "0"}

	s.publish("team/site.git", "index.html", "one", theme)
	n.MustOperate(run...)
	n.WantCall("site/theme/style.css", 200, "red")
	n.WantCall("site/theme/fonts/a.txt", 200, "serif")

	s.publish("team/site.git", "index.html", "two", theme, minutes)
	n.WantRefusal("lacks the submodule minutes .*none of the node's credentials", run...)
	n.WantCall("site/", 200, "one")

	// Release 0.8.0 has left an empty folder for each submodule.
	earlier := harness.SourceDir(t, "index.html", "earlier")
	harness.NoError(t, os.Mkdir(filepath.Join(earlier, "minutes"), 0o700))
	n.MustOperate("run", earlier, "--name", "site")
	for range 2 {
		harness.WantText(t, n.MustOperate(append(run, "--name", "site")...), "left out: the submodule minutes")
	}
	n.AwaitServed("site/", "two")
	n.WantCall("site/theme/style.css", 200, "red")
}

func TestRedeployKeepsARejectedCommitInSight(t *testing.T) {
	t.Parallel()
	n, repository := harness.HostMesh(t, "js")[0], t.TempDir()
	commit := func(script string) { harness.CommitSource(t, repository, harness.SourceDir(t, "index.js", script)) }
	commit(harness.Returning("one"))
	n.MustOperate("run", "file://"+repository, "--name", "cart", "--poll", "1s")
	commit("function handle( {")
	n.AwaitOutput("rejected", "ps")
	n.AwaitCommand("it keeps the old source.*is ready", "redeploy", "cart") // the poll may still be ending
	harness.WantText(t, n.MustOperate("ps"), "rejected")
}
