// Package guest shows one page and its files to whoever has a guest link.
//
// A guest is no principal, so no other route answers to the link. The text is rendered as if the wiki had no other
// page, and nothing of it is cached, here or elsewhere.
package guest

import (
	"cmp"
	"context"
	"html/template"
	"net/http"
	"net/url"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/files"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/pagequery"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Routes returns the routes for guests. There are none if guests is nil.
func Routes(wiki *server.Server, site *ui.Handler, guests authz.Guests) []route.Route {
	if guests == nil {
		return nil
	}
	h := handler{wiki, site, guests}
	key := []route.Param{route.String(authz.GuestKey, "The secret of the link.")}
	return []route.Route{{
		Method: "GET", Path: authz.GuestPath, Summary: "Shows the page of a guest link.",
		Permission: authz.Public, Limit: route.Costly, Query: key,
		Handler: route.Handler{Response: route.Media("text/html"), Serve: h.serve(visit.showPage)},
	}, {
		Method: "GET", Path: authz.GuestPath + "/{file}", Summary: "Sends a file that lies directly below the page of a guest link.",
		Permission: authz.Public, Query: key,
		Handler: route.Handler{Response: route.Media("*/*"), Serve: h.serve(visit.sendFile)},
	}}
}

type handler struct {
	wiki   *server.Server
	site   *ui.Handler
	guests authz.Guests
}

// visit is a request of a guest who was admitted.
type visit struct {
	route.Call
	guests authz.Guests
	key    string
	pass   authz.GuestPass
	view   *ui.Handler // it has nothing outside the page's name
}

func (h handler) serve(respond func(visit) error) route.Func {
	return func(c route.Call) error {
		c.W = discreetWriter{c.W}
		key := c.Query(authz.GuestKey)
		pass, err := h.guests.AdmitGuest(key)
		if err != nil {
			return h.refuse(c, err)
		}
		reader := authz.Principal{
			Accounts: true, Grants: authz.Grants(0).If(true, authz.ReadSome),
			Reads: authz.NewScope(map[string]bool{"": false, pass.Page: true}), Writes: authz.NewScope(map[string]bool{"": false}),
		}
		view := *h.site.ViewFor(authz.Principal{Language: c.Language()}) // a guest's own would crowd users out of its cache
		view.View = h.wiki.For(reader)
		if err := respond(visit{c, h.guests, key, pass, &view}); err != nil {
			return h.refuse(c, err)
		}
		return nil
	}
}

// refuse responds without the wiki's frame, and without the text of the error, which may have the page's full name.
func (h handler) refuse(c route.Call, err error) error {
	problem, lang := server.ProblemOf(err), c.Language()
	h.site.LogProblem(c.R, problem, err)
	server.SetProblemHeaders(c.W.Header(), problem, err)
	advice := lang.T("It is incomplete, or works no longer. Ask whoever sent it for a new one.")
	if problem.Status >= http.StatusInternalServerError {
		advice = lang.T("This node cannot show it at present. Try again in a moment.")
	}
	if problem.Code == files.CodePositionStays {
		advice = lang.T("The file has a GPS position that erwik cannot remove, so guests do not get it.")
	}
	show := screens.Guest{Chrome: &web.Chrome{Title: lang.T("This link does not work"), Brand: h.site.NodeInfo.Brand()}, Advice: advice}
	return screens.Respond(c.W, c.R, problem.Status, h.site.Web.In(lang), show)
}

// readmit follows each read. What was read may have arrived together with its rule, or just have taken the name.
func (v visit) readmit() (authz.GuestPass, error) {
	pass, err := v.guests.AdmitGuest(v.key)
	if err == nil && pass.Page != v.pass.Page {
		return pass, limit.ErrBusy
	}
	return pass, err
}

func (v visit) showPage() error {
	presenter := media.Presenter{Files: withoutOldNames{v.view.Pages}, Shapes: v.view.Thumbnails, Lang: v.view.Lang, ForGuest: true}
	show, _, err := v.readPage(&presenter)
	if err != nil {
		return err
	}
	return screens.Respond(v.W, v.R, http.StatusOK, v.view.Web, show)
}

// readPage returns the page as the guest sees it, and the files that it leads to. A caller that needs only those
// passes no presenter, which spares a look at each file.
func (v visit) readPage(presenter *media.Presenter) (show screens.Guest, named map[string]bool, err error) {
	p, err := v.view.Pages.Page(v.Context(), page.Name(v.pass.Page))
	if err != nil {
		return show, nil, err
	}
	doc, err := v.render(v.Context(), p)
	if err != nil {
		return show, nil, err
	}
	if presenter != nil {
		presenter.Present(doc)
	}
	outline, err := v.view.Markdown.Outline(v.Context(), p.Text) // its title may be one of the properties
	if err != nil {
		return show, nil, err
	}
	pass, err := v.readmit()
	if err != nil {
		return show, nil, err
	}
	addresses := addresses{v.key, pass, map[string]bool{}}
	show = screens.Guest{
		Chrome:  &web.Chrome{Title: cmp.Or(outline.Title, p.Name.Title()), Brand: v.view.NodeInfo.Brand()},
		Heading: template.HTML(addresses.rewrite(doc.HeadingHTML)),
		Body:    template.HTML(addresses.rewrite(doc.HTML)),
		Lang:    property.Language(p.Text),

		InConflict: p.Conflict,
	}
	return show, addresses.files, nil
}

// render leaves out the properties, which arrange the page within the wiki, and the tables of other pages.
func (v visit) render(ctx context.Context, p *page.Page) (*markdown.Document, error) {
	select {
	case <-v.view.Catalog.Loaded(): // before that, short names find no pictures
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	renderer := v.view.Markdown.WithLineBreaks(v.view.LineBreaks())
	links := onlyFiles{all: v.view.Catalog.LinksOf(p.Name), pass: v.pass}
	doc, err := renderer.Render(ctx, markdown.WithoutProperties(p.Text), links)
	if err != nil {
		return nil, err
	}
	doc.HTML = pagequery.WithoutBlocks(doc.HTML)
	return doc, nil
}

// sendFile sends only what the page leads to. A rename can put the page above files that were never meant for it.
func (v visit) sendFile() error {
	name, err := page.ParseFileName(v.pass.Page + "/" + v.Var("file"))
	if err != nil {
		return page.ErrNoFile
	}
	file, err := v.view.Pages.File(name)
	if err != nil {
		return err
	}
	_, named, err := v.readPage(nil)
	if err != nil {
		return err
	}
	if !file.Live || !named[name.Shown()] {
		return page.ErrNoFile
	}
	// The handler of files gets the revision that was checked, and of the guest's query only the width.
	r := mux.SetURLVars(v.R, map[string]string{"path": string(name)})
	query := url.Values{"rev": {file.Shown.Hash.String()}, "width": {v.R.URL.Query().Get("width")}}
	r.URL = &url.URL{Path: v.R.URL.Path, RawQuery: query.Encode()}
	return (&files.Handler{Handler: v.view}).Get(v.W, r)
}

// discreetWriter keeps a response and its address from caches, other sites and search engines, whatever headers a
// handler has set. The handler must call WriteHeader.
type discreetWriter struct{ http.ResponseWriter }

func (w discreetWriter) WriteHeader(status int) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Referrer-Policy", "no-referrer")
	w.Header().Set("X-Robots-Tag", "noindex, nofollow, noarchive")
	w.ResponseWriter.WriteHeader(status)
}

func (w discreetWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
