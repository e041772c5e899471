package wiki

import (
	"context"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/server"
)

// ServeGit serves the branch main below /wiki.git. Call it before the first request.
func (h *Handler) ServeGit(main *gitmain.Main) {
	h.main = main
	h.OnMain = main.Has
	h.git = &githttp.Handler{Config: githttp.Config{
		Repo: main.Repo, Refresh: main.Refresh, Build: main.Build, Progress: main.Progress, Warning: main.Warning,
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

// aboutGit answers a browser at the address of the repository.
func (h *Handler) aboutGit(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerText(w, r, http.StatusOK, "This is the whole wiki as a git repository. To copy it:\n\n  git clone "+server.GitURL(r)+"\n")
}

func (h *Handler) gitReferences(c route.Call) error {
	if githttp.IsPush(c.R) && !c.Principal().Can(authz.EditSome) {
		return askForToken(c)
	}
	h.git.References(c.W, c.R)
	return nil
}

func (h *Handler) gitFetch(w http.ResponseWriter, r *http.Request) error {
	h.git.Fetch(w, r)
	return nil
}

// gitPush needs the right to read everything too, because a pushed tree can name any object of main.
func (h *Handler) gitPush(c route.Call) error {
	p := c.Principal()
	if !p.Can(authz.ReadAll) {
		return askForToken(c)
	}
	limit.FreeBody(c.R)
	by := gitmain.Pusher{CheckWrite: p.CheckWrite, Readers: h.Readers.For(p)}
	by.Finish = func(ctx context.Context, arrived rename.Arrived) ([]string, error) {
		return rename.Finish(ctx, h.For(p).Catalog.WithLinks(), arrived)
	}
	h.git.Receive(c.W, c.R, func(ctx context.Context, tip storage.Hash, pack io.Reader, report func(string)) error {
		return h.main.Push(ctx, by, tip, pack, report)
	})
	return nil
}

// refuseLFS responds in the format whose message git-lfs prints.
func refuseLFS(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Content-Type", "application/vnd.git-lfs+json")
	server.Answer(w, r, http.StatusNotFound, []byte(`{"message":"erwik does not support Git LFS. `+
		`Commit the files themselves, up to 64 MiB each: git lfs migrate export --include='*'"}`))
	return nil
}

// askForToken makes git ask for a name and a password, or tells a known user what is missing.
func askForToken(c route.Call) error {
	const rights = "Git needs the right to read every page, and a push the right to edit."
	switch p := c.Principal(); {
	case p.Refusal != nil && p.Refusal.Status >= http.StatusInternalServerError: // after a 401, git forgets its token
		http.Error(c.W, p.Refusal.Detail.String()+"; "+p.Refusal.Next.String(), p.Refusal.Status)
	case p.User != "":
		http.Error(c.W, rights+" This token of "+p.Name+" lacks it.", http.StatusForbidden)
	case p.IsShutOut:
		c.W.Header().Set("WWW-Authenticate", `Basic realm="erwik: any name, and the edit token as the password"`)
		problem := server.ProblemOf(authz.ErrShutOut)
		http.Error(c.W, problem.Detail+"; "+problem.Next, problem.Status)
	case p.Accounts:
		c.W.Header().Set("WWW-Authenticate", `Basic realm="erwik: any name, and a token as the password"`)
		http.Error(c.W, rights+" Send a token as the password.", http.StatusUnauthorized)
	default:
		c.W.Header().Set("WWW-Authenticate", `Basic realm="erwik: any name, and the edit token as the password"`)
		http.Error(c.W, "To push, send the edit token as the password.", http.StatusUnauthorized)
	}
	return nil
}
