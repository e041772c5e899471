package wiki

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
)

// Handler serves a wiki over HTTP. Make one with [Open], Mount it, and Close it.
type Handler struct {
	*server.Server
	siteName           string
	site               *ui.Handler
	git                *githttp.Handler
	main               *gitmain.Main // nil without git; git then refuses each push before it begins
	router, pageRouter *mux.Router
	background         *task.Group // makes the copies of new photos

	host      *server.RouteHost
	rows      []route.Route
	intercept route.Interceptor // may be nil
	loginPage route.Func        // may be nil
	openAPI   func() (json.RawMessage, error)
}

// Open opens a wiki. Its pages can then be read and saved, so that other features can be built on
// them. The handler must not get a request before [Handler.Mount]. Close it in any case.
func Open(cfg server.Config) (*Handler, error) {
	s, err := server.New(cfg)
	if err != nil {
		return nil, err
	}
	return &Handler{Server: s, git: withoutGit(), siteName: cfg.Site, background: task.NewGroup(context.Background())}, nil
}

// Close stops making copies of photos, and then does what [server.Server.Close] does.
func (h *Handler) Close() {
	_ = h.background.Close() // it only waits
	h.Server.Close()
}

// Forget does what [server.Server.Forget] does, and also removes the copies of erased pictures.
func (h *Handler) Forget(ctx context.Context) error {
	err := h.Server.Forget(ctx)
	if h.site != nil { // otherwise Mount will remove them
		err = errors.Join(err, h.site.Thumbnails.Forget())
	}
	return err
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if h.intercept != nil && h.intercept(server.RouteFront{RouteHost: h.host}, w, r) {
		return
	}
	if route.IsDrive(r.URL.Path) || strings.HasPrefix(r.URL.Path, githttp.Path+"/") {
		route.TakePasswordAsToken(r)
	}
	if h.NodeInfo.Copying() != nil {
		w.Header().Set(remotepage.OutdatedHeader, "1")
	}
	if r, ok := h.host.Admit(w, r); ok {
		h.routerFor(r.URL.Path).ServeHTTP(w, r)
	}
}
