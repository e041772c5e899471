package wiki

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/server"
)

// ServeGit serves the branch main below /wiki.git. Call it before the first request.
func (h *Handler) ServeGit(main *gitmain.Main) {
	h.OnMain = func(commit storage.Hash) bool {
		repo, err := main.Repo()
		return err == nil && repo.Has(commit)
	}
	h.git = &githttp.Handler{Config: githttp.Config{
		Repo: main.Repo, Refresh: main.Refresh, Push: main.Push,
		Enter: func(r *http.Request) (leave func(), err error) {
			return h.Limits.Packs.Enter(r.Context(), h.ClientOf(r))
		},
	}}
}

// withoutGit answers on a node that has no branch main.
func withoutGit() *githttp.Handler {
	return &githttp.Handler{Config: githttp.Config{
		Repo: func() (*gitrepo.Repo, error) { return nil, server.ErrNoRoute }, Refresh: func(context.Context) error { return nil },
	}}
}

// gitToken lets git send the edit token as a password, because it knows no other way.
func gitToken(r *http.Request) {
	if _, password, ok := r.BasicAuth(); ok && strings.HasPrefix(r.URL.Path, githttp.Path+"/") {
		r.Header.Set("Authorization", "Bearer "+password)
	}
}

// aboutGit answers a browser at the address of the repository.
func (h *Handler) aboutGit(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerText(w, r, http.StatusOK, "This is the whole wiki as a git repository. To copy it:\n\n  git clone "+server.GitURL(r)+"\n")
}

func (h *Handler) gitReferences(w http.ResponseWriter, r *http.Request) error {
	if githttp.IsPush(r) && !h.Guard.MayEdit(r) {
		return askForToken(w)
	}
	h.git.References(w, r)
	return nil
}

func (h *Handler) gitFetch(w http.ResponseWriter, r *http.Request) error {
	h.git.Fetch(w, r)
	return nil
}

func (h *Handler) gitPush(w http.ResponseWriter, r *http.Request) error {
	limit.FreeBody(r)
	h.git.Receive(w, r)
	return nil
}

// refuseLFS responds in the format whose message git-lfs prints.
func refuseLFS(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Content-Type", "application/vnd.git-lfs+json")
	server.Answer(w, r, http.StatusNotFound, []byte(`{"message":"erwik does not support Git LFS. `+
		`Commit the files themselves, up to 64 MiB each: git lfs migrate export --include='*'"}`))
	return nil
}

// askForToken makes git ask for a name and a password.
func askForToken(w http.ResponseWriter) error {
	w.Header().Set("WWW-Authenticate", `Basic realm="erwik: any name, and the edit token as the password"`)
	http.Error(w, "To push, send the edit token as the password.", http.StatusUnauthorized)
	return nil
}
