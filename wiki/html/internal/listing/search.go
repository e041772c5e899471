package listing

import (
	"context"
	"html/template"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/wiki/internal/serve/filehits"
	"github.com/erwik/erwik/wiki/internal/serve/screens"
	"github.com/erwik/erwik/wiki/internal/serve/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	// foundPerScreen is how many results a screen lists.
	foundPerScreen = listLength / 4
	// foundFiles is how many files the first screen lists below the pages, by their texts and again by their names.
	foundFiles = 5
)

// searchRequest is what a reader has entered into the form of the search.
type searchRequest struct {
	words, folder, author, only string
	skip                        int
}

func searchRequestOf(r *http.Request) (searchRequest, error) {
	query := r.URL.Query()
	get := func(name string) string { return strings.TrimSpace(query.Get(name)) }
	skip, err := server.SkipOf(r)
	return searchRequest{words: get("q"), folder: strings.Trim(get("in"), "/"), author: get("by"), only: get("only"), skip: skip}, err
}

// query returns the words and the filters in the language of package search.
func (s searchRequest) query() string {
	filter := func(name, value string) string {
		if value == "" {
			return ""
		}
		return name + `:"` + strings.ReplaceAll(value, `"`, " ") + `" `
	}
	if s.words == "" {
		return ""
	}
	return filter("in", s.folder) + filter("by", s.author) + s.words // last, because they may leave a quote open
}

// address returns that of the same search among the kind in only, after the first skip results.
func (s searchRequest) address(only string, skip int) string {
	values := url.Values{"q": {s.words}, "in": {s.folder}, "by": {s.author}, "only": {only}}
	maps.DeleteFunc(values, func(_ string, value []string) bool { return value[0] == "" })
	if skip > 0 {
		values.Set("cursor", strconv.Itoa(skip))
	}
	return "/-/search?" + values.Encode()
}

// sectionOf returns the folder of the pages below the named page, or the folder that it lies in if it has none.
func (h *Handler) sectionOf(name page.Name) string {
	if h.wiki.Catalog.Count(string(name)) > 0 {
		return string(name)
	}
	return name.Folder()
}

// Search serves GET /-/search, the pages and files that match the query in ?q=. ?in= names a folder, ?by= an author, and
// ?only= pages or files. Without that, the first screen lists a few files below the pages. ?around= names a page,
// whose section takes the place of ?in=.
func (h *Handler) Search(w http.ResponseWriter, r *http.Request) error {
	asked, err := searchRequestOf(r)
	if err != nil {
		return err
	}
	if around, err := page.ParseName(r.URL.Query().Get("around")); err == nil {
		asked.folder = h.sectionOf(around)
	}
	show := &web.Search{Chrome: h.layout.Chrome(r, h.lang.T("Search"))}
	show.Chrome.Query, show.Chrome.Asks = asked.words, true
	if through.MarkSearch(h.wiki, w) {
		show.Notices = []web.Notice{{Class: "warn", Text: h.lang.T("The results may be incomplete: the node is still indexing pages.")}}
	}
	screen := screens.SearchWithFiles{
		SearchData: show, In: asked.folder, By: asked.author, Only: asked.only, ReadsDocuments: h.wiki.NodeInfo.Documents != nil,
	}
	if asked.only != api.OnlyFiles {
		if err := h.findPages(r.Context(), asked, show); err != nil {
			return err
		}
	}
	wantsFiles := asked.only == api.OnlyFiles || asked.only != api.OnlyPages && asked.skip == 0
	if wantsFiles && asked.words != "" {
		if err := h.findDocuments(r.Context(), asked, &screen); err != nil {
			return err
		}
		if err := h.findFileNames(asked, &screen); err != nil {
			return err
		}
	}
	return h.layout.Respond(w, r, http.StatusOK, screen)
}

// findPages adds the matching pages to show. If the query could be the name of a new page, it offers to create that.
func (h *Handler) findPages(ctx context.Context, asked searchRequest, show *web.Search) error {
	query := asked.query()
	results, total, err := h.wiki.Find(ctx, query, asked.skip, foundPerScreen)
	if err != nil {
		return err
	}
	show.Total = total
	for _, found := range results {
		show.Items = append(show.Items, web.ListItem{
			Link: web.Link{URL: server.PageURL(found.Name), Text: found.Title}, Badge: found.Name.Folder(),
			Snippet: template.HTML(found.Snippet), // made by package search
		})
	}
	if next := asked.skip + foundPerScreen; next < total {
		show.NextURL = asked.address(asked.only, next)
	}
	isTitle := slices.ContainsFunc(results, func(found search.Result) bool { return strings.EqualFold(found.Title, query) })
	if name, err := page.ParseName(query); err == nil && !isTitle && !isFiltered(query) && !h.wiki.Pages.IsLive(name) {
		show.Create = &web.Link{URL: h.layout.CreateURL(name), Text: string(name)}
	}
	return nil
}

// findDocuments adds to screen the files whose texts match.
func (h *Handler) findDocuments(ctx context.Context, asked searchRequest, screen *screens.SearchWithFiles) error {
	limit, next := foundFiles, 0
	if asked.only == api.OnlyFiles {
		limit, next = foundPerScreen, asked.skip+foundPerScreen
	}
	found, err := filehits.Find(ctx, h.wiki, filesearch.Query{Text: asked.query(), Skip: asked.skip, Limit: limit})
	if err != nil || found == nil {
		return err
	}
	screen.Documents = api.Map(found.Items, foundDocument)
	screen.DocumentTotal, screen.Unread = found.Total, found.Unread
	if asked.skip+limit < found.Total {
		screen.MoreDocuments = asked.address(api.OnlyFiles, next)
	}
	return nil
}

func foundDocument(hit api.FileHit) screens.FoundDocument {
	row := screens.FoundDocument{
		Link: web.Link{URL: hit.URL, Text: page.FileName(hit.Path).Title()}, PDFPage: hit.PDFPage,
		Folder:  page.Name(hit.Path).Folder(),
		Snippet: template.HTML(hit.Snippet), // made by package search
	}
	if hit.Page != "" {
		row.Page = &web.Link{URL: server.PageURL(page.Name(hit.Page)), Text: hit.Page}
	}
	return row
}

// findFileNames adds to the first screen the files whose names have all words of a plain query, unless it lists them
// as documents already. Names have no authors, so that filter leaves all out.
func (h *Handler) findFileNames(asked searchRequest, screen *screens.SearchWithFiles) error {
	words := strings.ReplaceAll(asked.words, `"`, " ")
	if asked.skip > 0 || asked.author != "" || strings.TrimSpace(words) == "" || isFiltered(words) {
		return nil
	}
	prefix := strings.TrimPrefix(asked.folder+"/", "/")
	files, _, err := h.wiki.Pages.FindFiles(prefix, words, "", len(screen.Documents)+foundFiles+1)
	for _, f := range files {
		title, folder := f.Name.Title(), page.Name(f.Name).Folder()
		isSame := func(d screens.FoundDocument) bool { return d.Text == title && d.Folder == folder }
		if !slices.ContainsFunc(screen.Documents, isSame) {
			screen.Files = append(screen.Files, web.ListItem{Link: web.Link{URL: markdown.URL(f.Name.Shown()), Text: title}, Badge: folder})
		}
	}
	if len(screen.Files) > foundFiles {
		screen.Files = screen.Files[:foundFiles]
		screen.MoreFiles = server.FilesPath + "?" + url.Values{"prefix": {prefix}, "q": {words}}.Encode()
	}
	return err
}

// isFiltered reports whether query uses search syntax beyond plain words: a filter such as in:Team, a quoted phrase, an
// excluded -word or a #tag. Such a query is not meant as the name of a page or file.
func isFiltered(query string) bool {
	return strings.ContainsAny(query, `:"`) || strings.Contains(" "+query, " -") || strings.Contains(" "+query, " #")
}
