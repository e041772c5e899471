package gitmain

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// repoWithUnreadableFile returns a repository of one commit, whose only file fails with an error.
func (w *wiki) repoWithUnreadableFile(failure error) *gitrepo.Repo {
	db, err := table.Open(w.t.TempDir(), nil, w.main.log)
	w.must(err)
	w.t.Cleanup(func() { db.Close() })
	repo, err := gitrepo.Open(db, func(storage.Hash) (io.ReadCloser, error) { return nil, failure })
	w.must(err)
	c := repo.Begin(nil)
	blob := storage.Hash{1}
	c.PutFile(blob, storage.Hash{2}, 10)
	tree, _, err := c.ChangeFiles(gitrepo.EmptyTree, []gitrepo.File{{Path: "photo.png", Blob: blob}})
	w.must(err)
	w.must(c.Add(c.Put(gitrepo.Commit, commitText(tree, storage.Hash{}, 0, nil))))
	w.must(c.Commit())
	return repo
}

func TestGitShowsWhyAPackBreaksOff(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	failure := errors.New("the disk returns wrong bytes")
	repo := w.repoWithUnreadableFile(failure)
	h := &githttp.Handler{Config: githttp.Config{
		Repo:    func() (*gitrepo.Repo, error) { return repo, nil },
		Refresh: func(context.Context) error { return nil },
		Enter:   func(*http.Request) (func(), error) { return func() {}, nil },
	}}
	url := w.serveRequests(h.References, h.Fetch)
	for _, version := range []string{"0", "2"} {
		out, ok := w.tryGit("", "-c", "protocol.version="+version, "clone", "-q", url, version)
		if ok || !strings.Contains(out, failure.Error()) {
			t.Errorf("protocol %s: want a failure that says %q, got: %s", version, failure, out)
		}
	}
}

// TestGitShowsWhyAPushFindsNoRepository: git stops being served between the two requests of a push.
func TestGitShowsWhyAPushFindsNoRepository(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.decide(1)
	clone := w.clone("a")
	w.git(clone, "commit", "-q", "--allow-empty", "-m", "Nothing")
	before := &githttp.Handler{Config: githttp.Config{Repo: w.main.Repo}}
	after := &githttp.Handler{Config: githttp.Config{Repo: func() (*gitrepo.Repo, error) { return nil, errMerging }}}
	url := w.serveRequests(before.References, func(w http.ResponseWriter, r *http.Request) { after.Receive(w, r, nil) })
	if out, ok := w.tryGit(clone, "push", url, "main"); ok || !strings.Contains(out, errMerging.Error()) {
		t.Errorf("want a failure that says %q, got: %s", errMerging, out)
	}
}

// serveRequests returns the address of a git remote.
func (w *wiki) serveRequests(get, post http.HandlerFunc) string {
	routes := http.NewServeMux()
	routes.Handle("GET /", get)
	routes.Handle("POST /", post)
	server := httptest.NewServer(routes)
	w.t.Cleanup(server.Close)
	return server.URL + githttp.Path
}
