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
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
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
	if h.Wiki.Catalog.Count(string(name)) > 0 {
		return string(name)
	}
	return name.Folder()
}

// Search serves GET /-/search, the pages and files that match the query in ?q=. ?in= names a folder, ?by= an author, and
// ?only= pages or files. Without that, the first screen lists a few files below the pages. ?around= names a page,
// whose section takes the place of ?in=.
func (h *Handler) Search(w http.ResponseWriter, r *http.Request) error {
	if h.Wiki.RedirectFilter(w, r, "in", "around") {
		return nil
	}
	asked, err := searchRequestOf(r)
	if err != nil {
		return err
	}
	if around, err := page.ParseName(r.URL.Query().Get("around")); err == nil {
		asked.folder = h.sectionOf(around)
	}
	chrome := h.Layout.Chrome(r, h.Lang.T("Search"))
	chrome.Query, chrome.Asks = asked.words, true
	isOutdated := h.Wiki.SearchLags() // before the search, since the lag may end during it
	screen := screens.Search{
		Chrome: chrome, In: asked.folder, By: asked.author, Only: asked.only, ReadsDocuments: h.Wiki.NodeInfo.Documents != nil,
	}
	if asked.only != api.OnlyFiles {
		query := search.Query{Text: asked.query(), Skip: asked.skip, Limit: foundPerScreen, Archived: h.Wiki.Catalog.Archived()}
		found, err := h.Wiki.Find(r.Context(), query)
		if err != nil {
			return err
		}
		h.showPages(asked, found, &screen)
		isOutdated = isOutdated || found.Outdated
	}
	if isOutdated {
		w.Header().Set(remotepage.OutdatedHeader, "1")
		screen.Notices = []web.Notice{{Class: "warn", Text: h.Lang.T("The results may be incomplete: the node is still indexing pages.")}}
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
	putGuessesLast(&screen)
	return h.Layout.Respond(w, r, http.StatusOK, screen)
}

// showPages adds the matching pages to screen. If the query could be the name of a new page, it offers to create that.
func (h *Handler) showPages(asked searchRequest, found api.SearchResponse, screen *screens.Search) {
	query := asked.query()
	screen.Pages = api.Map(found.Items, h.foundPage)
	screen.Total, screen.Guesses = found.Total, found.Guesses.Count()
	screen.Exact = screen.Total - screen.Guesses
	screen.GuessNotes = h.guessNotes(found.Guesses)
	if next := asked.skip + foundPerScreen; next < found.Total {
		screen.NextURL = asked.address(asked.only, next)
	}
	isTitle := slices.ContainsFunc(found.Items, func(hit api.SearchHit) bool { return strings.EqualFold(hit.Title, query) })
	if name, err := page.ParseName(query); err == nil && !isTitle && !isFiltered(query) && !h.Wiki.Pages.IsLive(name) {
		screen.Create = &web.Link{URL: h.Layout.CreateURL(name), Text: string(name)}
	}
}

func (h *Handler) foundPage(hit api.SearchHit) screens.FoundPage {
	return screens.FoundPage{
		Link: web.Link{URL: hit.URL, Text: hit.Title}, Folder: page.Name(hit.Path).Folder(), Lacks: h.quoted(hit.Lacks),
		Snippet:    template.HTML(hit.Snippet), // made by package search
		IsArchived: hit.Archived,
	}
}

// guessNotes says which words were changed or dropped to find the guesses, which may be nil.
func (h *Handler) guessNotes(guesses *api.SearchGuesses) (notes []string) {
	if guesses == nil {
		return nil
	}
	for _, changed := range guesses.Changed {
		notes = append(notes, h.Lang.T("In place of “%s”, search took %s.", changed.Word, h.quoted(changed.To)))
	}
	if len(guesses.Dropped) > 0 {
		notes = append(notes, h.Lang.T("Search also tried without %s.", h.quoted(guesses.Dropped)))
	}
	return notes
}

// quoted returns words as a list for a sentence, or "" if there are none.
func (h *Handler) quoted(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return h.Lang.List(api.Map(words, func(word string) string { return h.Lang.T("“%s”", word) }))
}

// putGuessesLast moves the pages that are guesses below the files, if one of those has all words. Otherwise the pages
// keep their rank, since the best answer to a question often lacks one of its words.
func putGuessesLast(screen *screens.Search) {
	isExact := func(d screens.FoundDocument) bool { return d.Lacks == "" }
	if len(screen.Files) == 0 && !slices.ContainsFunc(screen.Documents, isExact) {
		return
	}
	ranked := screen.Pages
	screen.Pages = nil
	for _, found := range ranked {
		if found.Lacks == "" {
			screen.Pages = append(screen.Pages, found)
		} else {
			screen.LaterPages = append(screen.LaterPages, found)
		}
	}
}

// findDocuments adds to screen the files whose texts match.
func (h *Handler) findDocuments(ctx context.Context, asked searchRequest, screen *screens.Search) error {
	limit, next := foundFiles, 0
	if asked.only == api.OnlyFiles {
		limit, next = foundPerScreen, asked.skip+foundPerScreen
	}
	found, err := server.FindInFiles(ctx, h.Wiki, filesearch.Query{Text: asked.query(), Skip: asked.skip, Limit: limit})
	if err != nil || found == nil {
		return err
	}
	screen.Documents = api.Map(found.Items, h.foundDocument)
	screen.DocumentTotal, screen.DocumentGuesses = found.Total, found.Guesses.Count()
	screen.Unread, screen.Truncated = found.Unread, found.Truncated
	if asked.skip+limit < found.Total {
		screen.MoreDocuments = asked.address(api.OnlyFiles, next)
	}
	return nil
}

func (h *Handler) foundDocument(hit api.FileHit) screens.FoundDocument {
	row := screens.FoundDocument{
		Link: web.Link{URL: hit.URL, Text: page.FileName(hit.Path).Title()}, PDFPage: hit.PDFPage,
		Folder: page.Name(hit.Path).Folder(), Lacks: h.quoted(hit.Lacks),
		Snippet: template.HTML(hit.Snippet), // made by package search
	}
	if hit.Page != "" {
		row.Page = &web.Link{URL: server.PageURL(page.Name(hit.Page)), Text: hit.Page}
	}
	return row
}

// findFileNames adds to the first screen the files whose names have all words of a plain query, unless it lists them
// as documents already. Names have no authors, so that filter leaves all out.
func (h *Handler) findFileNames(asked searchRequest, screen *screens.Search) error {
	words := strings.ReplaceAll(asked.words, `"`, " ")
	if asked.skip > 0 || asked.author != "" || strings.TrimSpace(words) == "" || isFiltered(words) {
		return nil
	}
	prefix := strings.TrimPrefix(asked.folder+"/", "/")
	files, _, err := h.Wiki.Pages.FindFiles(prefix, words, "", len(screen.Documents)+foundFiles+1)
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
