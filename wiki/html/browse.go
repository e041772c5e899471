package html

import (
	"cmp"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/accents"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	folderLength = 1000 // entries on a page of a folder
	listLength   = 100  // entries on a page of other lists
	minLetters   = 60   // entries that get a row of first letters
)

// PagesPage serves GET /-/pages?in=, all pages or those of a folder.
func (h *listingHandler) PagesPage(w http.ResponseWriter, r *http.Request) error {
	folder := strings.Trim(r.URL.Query().Get("in"), "/")
	if r.URL.Query().Get("part") == "menu" {
		return h.menu.menuPart(w, r, folder)
	}
	return h.folderPage(w, r, folder)
}

// folderPage lists one level of a folder.
func (h *listingHandler) folderPage(w http.ResponseWriter, r *http.Request, folder string) error {
	show := &web.Folder{Chrome: h.layout.Chrome(r, h.lang.T("All pages")), Folder: folder, Total: h.wiki.Catalog.Count(folder)}
	if folder == "" {
		show.Chrome.Active = "pages"
		show.Links = []web.Link{{URL: "/-/tags", Text: h.lang.T("Tags")}, {URL: "/-/wanted", Text: h.lang.T("Wanted pages")}, {URL: "/-/orphans", Text: h.lang.T("Pages without links to them")}, {URL: "/-/deleted", Text: h.lang.T("Deleted pages")}}
	} else if name, err := page.ParseName(folder); err == nil {
		show.Chrome = h.layout.pageChrome(r, name, "folder")
		show.Chrome.Title = h.titles.shownTitle(name)
		show.Links = []web.Link{{URL: recentURL(folder), Text: h.lang.T("Recent changes")}}
		show.Chrome.Missing, show.Chrome.NoIndex = true, false
		notices, err := h.notices.lastDeletionNotices(name)
		if err != nil {
			return err
		}
		for _, notice := range notices {
			show.Links = append(show.Links, notice.Links...)
		}
	}
	first, after := h.wiki.Order().Of(folder), r.URL.Query().Get("cursor")
	show.ByHand = len(first) > 0 && show.Chrome.Arranges && h.wiki.Principal.Writes.Has(folder)
	children, next := h.wiki.Catalog.Arranged(folder, first, cmp.Or(r.URL.Query().Get("from"), after), folderLength)
	if after != "" && len(children) > 0 && children[0].Name == after {
		children = children[1:]
	}
	branches := h.titles.branchesOf(children)
	hasLetters := len(branches) >= minLetters && lettersAreInRuns(branches)
	last := ""
	for i, branch := range branches {
		c := children[i]
		item := web.FolderItem{Link: branch.Link, Pages: c.Pages}
		if branch.Title != "" {
			item.Text += " (" + c.Name + ")"
		}
		if c.Pages > 0 && (c.Page || h.wiki.Catalog.IndexOf(c.Path) != "") {
			item.URL = folderURL(c.Path)
		}
		if first := firstLetter(branch.Text); first != last && hasLetters {
			item.Group, last = first, first
			show.Letters = append(show.Letters, web.Link{URL: letterURL(first), Text: first})
		}
		show.Items = append(show.Items, item)
	}
	if next != "" {
		show.NextURL = "/-/pages?" + url.Values{"in": {folder}, "cursor": {children[len(children)-1].Name}}.Encode()
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.Folder(show))
}

// lettersAreInRuns reports whether all titles with one first letter stand together.
func lettersAreInRuns(branches []web.Branch) bool {
	runs := slices.Compact(api.Map(branches, func(b web.Branch) string { return firstLetter(b.Text) }))
	count := len(runs)
	slices.Sort(runs)
	return len(slices.Compact(runs)) == count
}

// firstLetter returns the heading above a name. Numbers share one, since 10 comes after 2.
func firstLetter(name string) string {
	first, _ := utf8.DecodeRuneInString(accents.Strip(name))
	if '0' <= first && first <= '9' {
		return "0–9"
	}
	return strings.ToUpper(string(first))
}

// letterURL leads to the first entry with a letter. The colon is escaped, or the template would take
// what stands before it for an unsafe scheme.
func letterURL(letter string) string { return "#ui%3A" + url.PathEscape(letter) }

// awaitLists waits a moment for the links and tags of all pages. It returns a notice if some are still missing.
func (h *listingHandler) awaitLists(w http.ResponseWriter, r *http.Request) []web.Notice {
	if through.AwaitCatalog(h.wiki, w, r) {
		return nil
	}
	return []web.Notice{{Class: "warn", Text: h.lang.T("This list may be incomplete: the node is still reading the pages.")}}
}

// TagsPage serves GET /-/tags, and GET /-/tags?tag= with the pages of a tag.
func (h *listingHandler) TagsPage(w http.ResponseWriter, r *http.Request) error {
	notices := h.awaitLists(w, r)
	if tag := r.URL.Query().Get("tag"); tag != "" {
		names, next := catalog.Cut(h.wiki.Catalog.Tagged(tag), cursorOf(r), listLength)
		return h.namesPage(w, r, &web.List{Chrome: h.layout.Chrome(r, "#"+tag), Notices: notices, Empty: h.lang.T("No page has this tag.")}, names, next)
	}
	show := &web.Tags{Chrome: h.layout.Chrome(r, h.lang.T("Tags")), Notices: notices}
	tags, _ := h.wiki.Catalog.Tags("", math.MaxInt)
	for _, t := range tags {
		show.Tags = append(show.Tags, web.FolderItem{Link: web.Link{URL: markdown.TagURL(t.Name), Text: "#" + t.Name}, Pages: t.Pages})
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.Tags(show))
}

// OrphansPage serves GET /-/orphans.
func (h *listingHandler) OrphansPage(w http.ResponseWriter, r *http.Request) error {
	show := &web.List{
		Notices: h.awaitLists(w, r), Chrome: h.layout.Chrome(r, h.lang.T("Pages without links to them")),
		Intro: h.lang.T("Readers find these pages only by search or in their folder."), Empty: h.lang.T("Every page has a link to it."),
	}
	names, next := h.wiki.Catalog.Orphans(cursorOf(r), listLength)
	return h.namesPage(w, r, show, names, next)
}

// cursorOf returns the page after which a list by name goes on.
func cursorOf(r *http.Request) page.Name { return page.Name(r.URL.Query().Get("cursor")) }

// namesPage lists pages by name. Next is the cursor for the rest, or empty.
func (h *listingHandler) namesPage(w http.ResponseWriter, r *http.Request, show *web.List, names []page.Name, next page.Name) error {
	for _, name := range names {
		show.Items = append(show.Items, h.titles.pageItem(name))
	}
	if next != "" {
		query := r.URL.Query()
		query.Set("cursor", string(next))
		show.NextURL = r.URL.Path + "?" + query.Encode()
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.List(show))
}

// WantedPage serves GET /-/wanted, the missing pages to which others link.
func (h *listingHandler) WantedPage(w http.ResponseWriter, r *http.Request) error {
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.layout.Chrome(r, h.lang.T("Wanted pages")), Intro: h.lang.T("Other pages link to these, but they are not written yet."), Empty: h.lang.T("No page is missing.")}
	show.Notices = h.awaitLists(w, r)
	wanted, more := h.wiki.Catalog.Wanted(skip, listLength)
	if more {
		show.NextURL = "/-/wanted?cursor=" + strconv.Itoa(skip+listLength)
	}
	for _, m := range wanted {
		note := h.lang.T("Linked from %s", m.From[0])
		if more := len(m.From) - 1; more > 0 {
			note = h.lang.T("Linked from %s and %d other pages", m.From[0], more)
		}
		show.Items = append(show.Items, web.ListItem{Link: web.Link{URL: h.wantedURL(m.Name, m.From), Text: string(m.Name)}, Note: note})
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.List(show))
}

// BacklinksPage serves GET /-/backlinks/{page}.
func (h *listingHandler) BacklinksPage(w http.ResponseWriter, r *http.Request) error {
	name, notices := mux.Vars(r)["path"], h.awaitLists(w, r)
	links, next, err := h.wiki.Catalog.Backlinks(r.Context(), name, r.URL.Query().Get("cursor"), listLength)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.layout.Chrome(r, h.lang.T("Pages that link to %s", name)), Empty: h.lang.T("No page links to it."), Items: h.titles.linkItems(links), Notices: notices}
	if next != "" {
		show.NextURL = r.URL.EscapedPath() + "?cursor=" + url.QueryEscape(next)
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.List(show))
}

// NewPage serves GET /-/new, the editor of a page that has no name yet. With ?name=, it leads to the editor of that
// name, or asks for a better one.
func (h *editingHandler) NewPage(w http.ResponseWriter, r *http.Request) error {
	wanted := strings.Trim(r.URL.Query().Get("name"), " /")
	if wanted == "" {
		return h.editUnnamed(w, r)
	}
	show := &web.NewPage{Chrome: h.layout.Chrome(r, h.lang.T("New page")), Name: wanted}
	show.Chrome.Asks = true
	name, err := page.ParseName(wanted)
	twin := page.Name("")
	if err == nil {
		twin = twinOf(h.wiki.Pages, h.wiki.Catalog, name)
	}
	switch {
	case err != nil:
		detail, _ := h.words.wordsOf(err)
		show.Notices = []web.Notice{{Class: "bad", Text: h.words.asSentence(detail)}}
	case twin != "":
		show.Notices = []web.Notice{{Class: "warn", Text: h.lang.T("There is a page “%s” already.", twin), Links: []web.Link{
			{URL: server.PageURL(twin), Text: h.lang.T("Open it")}, {URL: h.layout.createURL(name), Text: h.lang.T("Write “%s” all the same", name)},
		}}}
	default:
		http.Redirect(w, r, h.layout.createURL(name), http.StatusSeeOther)
		return nil
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.NewPage(show))
}

// createURL is the editor of exactly this name, even if the name redirects to a renamed page.
func (l frameLayout) createURL(name page.Name) string {
	if l.wiki.Pages.Holds(name) && !l.wiki.Pages.IsLive(name) {
		return server.PageURL(name) + "?edit&new"
	}
	return server.PageURL(name) + "?edit"
}

// twinOf returns a page whose name differs from a new one only in capitals, or "".
func twinOf(pages *page.Service, names *catalog.Catalog, name page.Name) page.Name {
	if pages.Exists(string(name)) {
		return ""
	}
	for _, s := range names.Suggest(string(name), 3) {
		if strings.EqualFold(string(s.Name), string(name)) && pages.IsLive(s.Name) {
			return s.Name
		}
	}
	return ""
}

// NameForm serves GET /-/name, the question who the reader is.
func (h *Handler) NameForm(w http.ResponseWriter, r *http.Request) error {
	show := &web.Name{Chrome: h.layout().Chrome(r, h.Lang.T("Your name")), Next: route.LocalPath(cameFrom(r))}
	if cookie, err := r.Cookie(i18n.Cookie); err == nil {
		show.Language = cookie.Value
	}
	show.Chrome.Asks = true
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Name(show))
}

// cameFrom returns the page of this wiki from which the reader comes.
func cameFrom(r *http.Request) string {
	if from, err := url.Parse(r.Referer()); err == nil && from.Host == r.Host {
		return from.EscapedPath()
	}
	return "/"
}

// Name serves the answer.
func (h *Handler) Name(w http.ResponseWriter, r *http.Request) error {
	form, err := h.ReadForm(w, r)
	if err != nil {
		return err
	}
	authorOf(w, r, form)
	if form.Has("language") {
		keepLanguage(w, r, form.Get("language"))
	}
	http.Redirect(w, r, route.LocalPath(form.Get("next")), http.StatusSeeOther)
	return nil
}
