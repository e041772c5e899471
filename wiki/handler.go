package wiki

import (
	"encoding/json"
	"net/http"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/html"
	"github.com/erwik/erwik/wiki/internal/mount"
	"github.com/erwik/erwik/wiki/server"
)

// Handler serves a wiki over HTTP. Make one with [NewHandler] and Close it.
type Handler struct {
	*server.Server
	site               *html.Handler
	git                *githttp.Handler
	router, pageRouter *mux.Router

	host      *mount.Host
	rows      []route.Route
	intercept route.Interceptor // may be nil
	loginPage route.Func        // may be nil
	openAPI   func() (json.RawMessage, error)
}

// NewHandler returns the handler of all addresses of a wiki. An error is a mistake in cfg.
func NewHandler(cfg server.Config) (*Handler, error) {
	s, err := server.New(cfg)
	if err != nil {
		return nil, err
	}
	h := &Handler{Server: s, loginPage: cfg.LoginPage, git: withoutGit()}
	if h.site, err = html.New(s, cfg.Site, cfg.CacheBytes); err != nil {
		s.Close()
		return nil, err
	}
	if err := h.mount(&cfg); err != nil {
		s.Close()
		return nil, err
	}
	return h, nil
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if h.intercept != nil && h.intercept(mount.Front{Host: h.host}, w, r) {
		return
	}
	gitToken(r)
	if r, ok := h.host.Admit(w, r); ok {
		h.routerFor(r.URL.Path).ServeHTTP(w, r)
	}
}
