// This file sends a page as a Markdown file, or as a zip with its subpages and their files.
//
// Everything is read through the reader's view of the wiki. All texts are read, and all revisions of files chosen,
// before the response begins. So a refusal comes at once, and the router's check for changed rights covers the whole zip.

package ui

import (
	"cmp"
	"errors"
	"io"
	"mime"
	"net/http"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

const (
	maxZips  = 4  // that are sent at once; a further one is refused
	maxNamed = 20 // pages or files in one notice
)

const exportPath = "/-/export"

var errWithdrawn = errors.New("the reader's rights have changed, or content was erased")

// DownloadRoutes returns the routes of the menu entry Export, for a page and for the whole wiki.
func DownloadRoutes(site *Handler) []route.Route {
	zips := limit.NewRequests(maxZips, 0, func(error) { site.Metrics.Refused("exports", "full") })
	serve := func(c route.Call) error {
		name, err := page.ParseName(c.Var("path"))
		if err != nil {
			return err
		}
		c.NoStore()
		r := request{c, site.ViewOf(c.R, c.Principal()), name}
		switch c.Query("format") {
		case "md":
			return r.sendText()
		case "zip", "":
			if r.view.RedirectSection(c.W, c.R, exportPath, name) {
				return nil
			}
			return r.sendZip(zips)
		}
		return api.BadRequest("format", "it is neither zip nor md")
	}
	partial := route.String("partial", "1 accepts that versions or files are left out, which otherwise gets 409.")
	return []route.Route{{
		Method: "GET", Path: exportPath + "/{path:(?s:.+)}", Permission: authz.ReadSome,
		Summary: "Sends a page or folder as a zip, with its subpages and their files.",
		Query: []route.Param{
			route.String("format", "zip (the default), or md for the text of one page."),
			partial,
		},
		Handler: route.Handler{Response: route.Media("application/zip", "text/markdown"), Serve: serve},
	}, {
		Method: "GET", Path: "/-/admin/export.zip", Permission: authz.Admin, Summary: "Sends all pages and files as a zip.",
		Query: []route.Param{partial},
		Handler: route.Handler{Response: route.Media("application/zip"), Serve: func(c route.Call) error {
			c.NoStore()
			return request{Call: c, view: site.ViewOf(c.R, c.Principal())}.sendZip(zips)
		}},
	}}
}

type request struct {
	route.Call
	view *Handler
	name page.Name // empty for the whole wiki
}

func (r request) sendText() error {
	p, err := remotepage.Read(r.view.View, r.W, r.R, r.name)
	if err != nil {
		return err
	}
	if !p.Live {
		return server.RedirectMoved(r.W, r.R, p.NoPage(r.Context(), r.view.View), exportPath, "")
	}
	if p.Conflict && r.Query("partial") != "1" {
		return r.ask(gaps{conflicts: []string{string(r.name)}})
	}
	r.nameFile("text/markdown; charset=utf-8", storage.PageSuffix)
	server.Answer(r.W, r.R, http.StatusOK, p.Text)
	return nil
}

func (r request) sendZip(zips *limit.Requests) error {
	leave, err := zips.Enter(r.Context(), r.view.ClientOf(r.R))
	if err != nil {
		return err
	}
	defer leave()
	check := r.checkOfAccess()
	lags := !remotepage.AwaitSaves(r.Context(), r.view.View) || r.view.NodeInfo.Copying() != nil
	all, err := collect(r.Context(), r.view.View, r.name)
	if err != nil {
		return err
	}
	all.gaps.lags = lags
	if r.view.NodeInfo.Shortage() != nil {
		all.joinAbsent()
	}
	if !all.gaps.isEmpty() && r.Query("partial") != "1" {
		return r.ask(all.gaps)
	}
	if all.omitted.note(r.view.Lang) != "" {
		r.Warn("the zip lacks files; " + noteFile + " in it names them")
	}
	r.nameFile("application/zip", ".zip")
	if r.R.Method == http.MethodHead {
		return nil
	}
	r.W.WriteHeader(http.StatusOK)
	if err := all.writeZip(r.W, r.view.Lang, check, r.patchFinder()); err != nil {
		r.view.Log.Info("an export has ended early", "err", err)
		panic(http.ErrAbortHandler) // so that the browser reports a failed download
	}
	return nil
}

// patchFinder returns how the reader's zip loses GPS positions.
func (r request) patchFinder() patchFinder {
	if !r.view.HidesPositions(r.R) {
		return func(*page.FileVersion, io.ReaderAt) (geotag.Patch, error) { return nil, nil }
	}
	return func(v *page.FileVersion, file io.ReaderAt) (geotag.Patch, error) {
		return r.view.Positions.Find(r.Context(), v, file)
	}
}

// checkOfAccess returns a function that fails once the reader may no longer get what they may get now.
func (r request) checkOfAccess() func(name string) error {
	erasures := r.view.Pages.Erasures()
	serial := erasures.Now().Serial
	return func(name string) error {
		if erasures.Now().Serial != serial || !r.Host.Principal(r.R).CanRead(name) {
			return errWithdrawn
		}
		return nil
	}
}

func (r request) nameFile(contentType, ending string) {
	file := strings.TrimSuffix(path.Base(cmp.Or(r.name, "wiki").File()), storage.PageSuffix) + ending
	r.W.Header().Set("Content-Type", contentType)
	r.W.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": file}))
}

// ask says what the download would lack, and offers it all the same.
func (r request) ask(lacks gaps) error {
	lang, query := r.view.Lang, r.R.URL.Query()
	query.Set("partial", "1")
	show := screens.Notices{Chrome: r.view.Layout().Chrome(r.R, lang.T("Export")), Next: "?" + query.Encode()}
	warn := func(text string, names []string) {
		notice := web.Notice{Class: "warn", Text: text}
		for _, name := range names[:min(len(names), maxNamed)] {
			notice.Links = append(notice.Links, web.Link{URL: markdown.URL(name), Text: strings.TrimPrefix(name, page.FilesFolder)})
		}
		show.Notices = append(show.Notices, notice)
		if len(names) > maxNamed {
			show.Notices = append(show.Notices, web.Notice{Text: lang.T("And more.")})
		}
	}
	if lacks.lags {
		warn(lang.T("This node is still reading the wiki, so the export may lack pages and files."), nil)
	}
	if len(lacks.conflicts) > 0 {
		warn(lang.T("The export has only one version of what is in conflict:"), lacks.conflicts)
	}
	if len(lacks.absent) > 0 {
		warn(lang.T("The export lacks these files, which are missing at this node:"), lacks.absent)
		if r.view.NodeInfo.Shortage() != nil {
			warn(lang.T("This node has no room for all files. For a complete export, use another node."), nil)
		}
	}
	return screens.Respond(r.W, r.R, http.StatusConflict, r.view.Web, show)
}
