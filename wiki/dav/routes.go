package dav

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Routes returns the rows of all methods. They have no summary, because OpenAPI knows none of WebDAV's.
func (d *Drive) Routes() (rows []route.Route) {
	methods := []struct {
		name       string
		permission authz.Permission
		serve      func(*request) error
	}{
		{http.MethodGet, authz.ReadSome, (*request).get},
		{route.MethodPropfind, authz.ReadSome, (*request).propfind},
		{http.MethodPut, authz.EditSome, (*request).put},
		{http.MethodDelete, authz.EditSome, (*request).delete},
		{"MKCOL", authz.EditSome, (*request).mkcol},
		{"COPY", authz.EditSome, (*request).transfer},
		{"MOVE", authz.EditSome, (*request).transfer},
		{"PROPPATCH", authz.EditSome, (*request).proppatch},
		{"LOCK", authz.EditSome, (*request).lock},
		{"UNLOCK", authz.ReadSome, (*request).unlock},
	}
	for _, path := range []string{route.Drive, route.Drive + "/{path:(?s:.*)}"} {
		rows = append(rows, route.Route{Method: http.MethodOptions, Path: path, Permission: authz.Public, Handler: route.Handler{Serve: options}})
		for _, m := range methods {
			rows = append(rows, route.Route{Method: m.name, Path: path, Permission: m.permission, Handler: route.Handler{Serve: d.handler(m.serve)}})
		}
	}
	return rows
}

// options tells anybody that this is WebDAV with locks. Microsoft Office asks before it sends a password.
func options(c route.Call) error {
	c.W.Header()["DAV"] = []string{"1, 2"}
	c.W.Header()["MS-Author-Via"] = []string{"DAV"}
	c.W.WriteHeader(http.StatusOK)
	return nil
}

// session is the drive as one token may use it, during a request or while a held file is saved.
type session struct {
	drive *Drive
	ctx   context.Context
	view  *server.View
	// limited runs a save once the node has room for it.
	limited func(save func() (page.Saved, error)) (page.Saved, error)
	// isUnasked says that the view checks no rights, so that nothing but the held file may change.
	isUnasked bool
}

func (s *session) sender() authz.Identity { return s.view.Principal.Identity }

// request is a session with its HTTP request.
type request struct {
	*session
	w    http.ResponseWriter
	r    *http.Request
	path string
}

func (d *Drive) handler(serve func(*request) error) route.Func {
	return func(c route.Call) error {
		by := c.Principal()
		if by.Token == "" { // a browser would send along its cookie, or the login of a proxy
			if by.Refusal != nil {
				return by.Refusal
			}
			return errNeedsToken()
		}
		path, err := parsePath(c.R.URL.Path)
		if err != nil && (route.Reads(c.R.Method) || c.R.Method == http.MethodDelete) {
			return errNotFound(strings.TrimPrefix(c.R.URL.Path, route.Drive+"/"))
		}
		if err != nil {
			return err
		}
		c.W.Header().Set("Content-Security-Policy", "default-src 'none'; sandbox")
		c.W.Header().Set("Cache-Control", "private, no-cache")
		s := &session{drive: d, ctx: c.Context(), view: d.cfg.Wiki.For(by)}
		s.limited = func(save func() (page.Saved, error)) (page.Saved, error) { return s.view.Save(c.W, c.R, save) }
		return serve(&request{session: s, w: c.W, r: c.R, path: path})
	}
}

// find returns what the request names, or an error.
func (q *request) find() (*entry, error) {
	e, err := q.stat(q.path)
	if err == nil && e == nil {
		return nil, errNotFound(q.path)
	}
	return e, err
}

// respondWritten answers a request that has put something where old was, which may be nil.
func (q *request) respondWritten(old *entry) {
	if old == nil {
		q.w.WriteHeader(http.StatusCreated)
		return
	}
	q.w.WriteHeader(http.StatusNoContent)
}

// checkCopied refuses what needs a whole folder, or the knowledge that a name is free, while the node copies the wiki.
func (s *session) checkCopied() error {
	if ready, _ := s.view.NodeInfo.Ready(); !ready {
		return server.ErrNotCopied
	}
	return nil
}
