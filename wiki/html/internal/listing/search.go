package listing

import (
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// foundFiles is how many files the first page of results lists.
const foundFiles = 5

// Search serves GET /-/search, the pages that match the query in ?q=, within the folder in ?in= if there is one. For a
// query of plain words, the first screen of results also lists matching files. If the query could be the name of a new
// page, the screen offers to create the page.
func (h *Handler) Search(w http.ResponseWriter, r *http.Request) error {
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	show := &web.Search{Chrome: h.layout.Chrome(r, h.lang.T("Search"))}
	show.Chrome.Query, show.Chrome.Asks = strings.TrimSpace(query.Get("q")), true
	asked := show.Chrome.Query
	if folder := query.Get("in"); folder != "" && asked != "" {
		asked += ` in:"` + folder + `"`
		show.Chrome.Query = asked
	}
	lags := through.MarkSearch(h.wiki, w)
	if lags {
		show.Notices = []web.Notice{{Class: "warn", Text: h.lang.T("The results may be incomplete: the node is still indexing pages.")}}
	}
	results, total, err := h.wiki.Find(r.Context(), asked, skip, listLength/4)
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
	if skip+listLength/4 < total {
		show.NextURL = "/-/search?" + url.Values{"q": {asked}, "cursor": {strconv.Itoa(skip + listLength/4)}}.Encode()
	}
	isTitle := slices.ContainsFunc(results, func(found search.Result) bool { return strings.EqualFold(found.Title, asked) })
	if name, err := page.ParseName(show.Chrome.Query); err == nil && !isTitle && !isFiltered(asked) && !h.wiki.Pages.IsLive(name) {
		show.Create = &web.Link{URL: h.layout.CreateURL(name), Text: string(name)}
	}
	words := strings.ReplaceAll(query.Get("q"), `"`, " ")
	if skip > 0 || strings.TrimSpace(words) == "" || isFiltered(words) {
		return h.layout.Respond(w, r, http.StatusOK, screens.Search(show))
	}
	screen, err := withFiles(show, h.wiki.Pages, query.Get("in"), words)
	if err != nil {
		return err
	}
	return h.layout.Respond(w, r, http.StatusOK, screen)
}

// withFiles extends a screen of search results with up to foundFiles matching attachments in folder, and a link to the
// rest if there are more. The page service must be limited to the user's read access, so that hidden files are not
// found.
func withFiles(show *web.Search, pages *page.Service, folder, words string) (screens.SearchWithFiles, error) {
	screen := screens.SearchWithFiles{SearchData: show}
	prefix := strings.TrimPrefix(strings.Trim(folder, "/")+"/", "/")
	files, _, err := pages.FindFiles(prefix, words, "", foundFiles+1)
	if len(files) > foundFiles {
		files = files[:foundFiles]
		screen.MoreFiles = server.FilesPath + "?" + url.Values{"prefix": {prefix}, "q": {words}}.Encode()
	}
	for _, f := range files {
		link := web.Link{URL: markdown.URL(f.Name.Shown()), Text: f.Name.Title()}
		screen.Files = append(screen.Files, web.ListItem{Link: link, Badge: page.Name(f.Name).Folder()})
	}
	return screen, err
}

// isFiltered reports whether query uses search syntax beyond plain words: a filter such as in:Team, a quoted phrase, an
// excluded -word or a #tag. Such a query is not meant as the name of a page or file.
func isFiltered(query string) bool {
	return strings.ContainsAny(query, `:"`) || strings.Contains(" "+query, " -") || strings.Contains(" "+query, " #")
}
