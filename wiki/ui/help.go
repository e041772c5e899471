// This file serves the manual to everybody. It is given no page, no catalog and no principal, so it can show nothing
// of the wiki. It renders a guide for each request, and keeps nothing.

package ui

import (
	"bytes"
	"context"
	"fmt"
	"html/template"
	"image/png"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"sync"

	"github.com/erwik/erwik/docs"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/manual"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// picturesFolder is where the manual keeps its pictures. Their addresses leave it out.
const picturesFolder = "images/"

// HelpRoutes returns the routes of the manual.
func HelpRoutes(renderer *markdown.Renderer, writer *web.Writer) []route.Route {
	h := handler{renderer, writer, sync.OnceValue(func() manual.Searcher { return manual.NewSearcher(docs.Files()) })}
	return []route.Route{{
		Method: "GET", Path: manual.Path, Summary: "Shows the index of the manual, or searches it.",
		Query:      []route.Param{route.String("q", "Words to find in the manual.")},
		Permission: authz.Public, Limit: route.Costly,
		Handler: route.Handler{Response: route.Media("text/html"), Serve: h.serve},
	}, {
		Method: "GET", Path: manual.Path + "/{topic:[^/]*}", Summary: "Shows a guide of the manual, or sends one of its pictures.",
		Permission: authz.Public, Limit: route.Costly,
		Handler: route.Handler{Response: route.Media("text/html", "image/png"), Serve: h.serve},
	}}
}

type handler struct {
	renderer *markdown.Renderer
	writer   *web.Writer
	searcher func() manual.Searcher // read at the first search, since anybody may search
}

func (h handler) serve(c route.Call) error {
	name := path.Base(c.R.URL.Path)
	if path.Clean(c.R.URL.Path) == manual.Path {
		name = manual.Index
	}
	if path.Ext(name) == ".png" && sendPicture(c, name) {
		return nil
	}
	topic, status := manual.Topic(name), http.StatusOK
	guide, found := manual.Read(docs.Files(), topic)
	if !found {
		topic, status = manual.Index, http.StatusNotFound
		guide, _ = manual.Read(docs.Files(), topic)
	}
	show, err := h.render(c.Context(), guide)
	if err != nil {
		return err
	}
	show.Topic, show.NotFound = topic, !found
	show.Query = c.Query("q")
	if show.Query != "" {
		show.Matches, show.MoreMatches = h.searcher().Search(show.Query)
	}
	return screens.Respond(c.W, c.R, status, h.writer.In(c.Language()), show)
}

func sendPicture(c route.Call, name string) (found bool) {
	picture, err := fs.ReadFile(docs.Files(), picturesFolder+name)
	if err != nil {
		return false
	}
	c.W.Header().Set("Content-Type", "image/png")
	c.W.Header().Set("Cache-Control", "public, max-age=86400")
	server.Answer(c.W, c.R, http.StatusOK, picture)
	return true
}

func (h handler) render(ctx context.Context, guide string) (screens.Guide, error) {
	doc, err := h.renderer.Render(ctx, []byte(guide), links{})
	if err != nil {
		return screens.Guide{}, err
	}
	body := pictureSource.ReplaceAllFunc(doc.HTML, pictureAttributes)
	// What is wider than a phone scrolls, and must then be reachable by keyboard.
	for _, tag := range []string{"<pre", "<table"} {
		body = bytes.ReplaceAll(body, []byte(tag), []byte(tag+` tabindex="0"`))
	}
	show := screens.Guide{
		Chrome:  &web.Chrome{Title: doc.Title},
		Heading: template.HTML(doc.HeadingHTML),
		Body:    template.HTML(body),
		Parts:   manual.Contents(docs.Files()),
	}
	for _, heading := range doc.Headings {
		if heading.Level == 2 || heading.Level == 3 {
			show.Contents = append(show.Contents, web.Heading{Level: heading.Level, ID: heading.ID, Text: heading.Text})
		}
	}
	return show, nil
}

// pictureSource matches the address of a picture. The renderer shows only files of the wiki, and escapes quotes in text.
var pictureSource = regexp.MustCompile(`src="/` + page.FilesFolder + `([^"]+)"`)

// pictureAttributes gives a picture its address in the manual, and its size. Without that, a picture that loads late
// would push away the section that a link has opened.
func pictureAttributes(source []byte) []byte {
	name := string(pictureSource.FindSubmatch(source)[1])
	file, err := docs.Files().Open(picturesFolder + name)
	if err != nil {
		return source
	}
	defer file.Close()
	size, err := png.DecodeConfig(file)
	if err != nil {
		return source
	}
	return fmt.Appendf(nil, `src="%s/%s" width="%d" height="%d"`, manual.Path, name, size.Width, size.Height)
}

// links leads from one guide to another, and to the pictures. A test follows all of them.
type links struct{ markdown.NamesOnly }

func (links) Resolve(target string, _ bool) (string, bool) {
	return manual.Path[1:] + "/" + manual.Topic(target), true
}

func (links) File(target string, _ bool) (name string, image, ok bool) {
	return page.FilesFolder + target, true, true
}

func (links) Exists(string) bool { return true }

func (links) Page() string { return "" }

func (links) Read(context.Context, string) (markdown.Source, error) { return markdown.Source{}, nil }
