package wiki

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
)

// Handler serves a wiki over HTTP. Make one with [NewHandler] and Close it.
type Handler struct {
	*server.Server
	siteName           string
	cacheBytes         int
	site               *ui.Handler
	git                *githttp.Handler
	router, pageRouter *mux.Router
	background         *task.Group // makes the copies of new photos

	host      *server.RouteHost
	rows      []route.Route
	intercept route.Interceptor // may be nil
	loginPage route.Func        // may be nil
	guests    authz.Guests      // may be nil
	openAPI   func() (json.RawMessage, error)
}

// NewHandler returns the handler of all addresses of a wiki. An error is a mistake in cfg.
func NewHandler(cfg server.Config) (*Handler, error) {
	h, err := Open(cfg)
	if err != nil {
		return nil, err
	}
	if err := h.mount(&cfg); err != nil {
		h.Close()
		return nil, err
	}
	return h, nil
}

// Open is the first half of [NewHandler]: pages can be read and saved, so that other features can be built on
// them. The handler must not get a request before [Handler.Mount]. Close it in any case.
func Open(cfg server.Config) (*Handler, error) {
	s, err := server.New(cfg)
	if err != nil {
		return nil, err
	}
	guests, _ := cfg.Authority.(authz.Guests)
	return &Handler{
		Server: s, guests: guests, git: withoutGit(), siteName: cfg.Site, cacheBytes: cfg.CacheBytes,
		background: task.NewGroup(context.Background()),
	}, nil
}

// Close stops making copies of photos, and then does what [server.Server.Close] does.
func (h *Handler) Close() {
	if h.background != nil {
		_ = h.background.Close() // it only waits
	}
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

// Mount is the second half of [NewHandler]; call it once. Of features, it reads Routes, OperatorCalls,
// Intercept and LoginPage, which Open ignores. It also reads Sources, Registry, Git, Folders, Backup, BackupWith,
// Team, LineBreaks, Order and Credits; those that are nil keep what Open was given.
func (h *Handler) Mount(features server.Config) error {
	for _, source := range features.Sources {
		h.Metrics.Add(source)
	}
	if features.Registry != nil {
		h.Registry = features.Registry
	}
	if features.Git != nil {
		h.Git = features.Git
	}
	if features.Folders != nil {
		h.Folders = features.Folders
	}
	if features.Backup != nil {
		h.Backup = features.Backup
	}
	if features.BackupWith != nil {
		h.BackupWith = features.BackupWith
	}
	if features.LineBreaks != nil {
		h.LineBreaks = features.LineBreaks
	}
	if features.Order != nil {
		h.Order = features.Order
	}
	if features.Created != nil {
		h.Created = features.Created
	}
	if features.Credits != nil {
		h.Credits = features.Credits
	}
	h.Team = h.Team || features.Team
	return h.mount(&features)
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if h.intercept != nil && h.intercept(server.RouteFront{RouteHost: h.host}, w, r) {
		return
	}
	gitToken(r)
	if h.NodeInfo.Copying() != nil {
		w.Header().Set(remotepage.OutdatedHeader, "1")
	}
	if r, ok := h.host.Admit(w, r); ok {
		h.routerFor(r.URL.Path).ServeHTTP(w, r)
	}
}
