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
func (h *Handler) PagesPage(w http.ResponseWriter, r *http.Request) error {
	folder := strings.Trim(r.URL.Query().Get("in"), "/")
	if r.URL.Query().Get("part") == "menu" {
		return h.menuPart(w, r, folder)
	}
	return h.folderPage(w, r, folder)
}

// folderPage lists one level of a folder.
func (h *Handler) folderPage(w http.ResponseWriter, r *http.Request, folder string) error {
	show := &web.Folder{Chrome: h.Chrome(r, h.Lang.T("All pages")), Folder: folder, Total: h.Catalog.Count(folder)}
	if folder == "" {
		show.Chrome.Active = "pages"
		show.Links = []web.Link{{URL: "/-/tags", Text: h.Lang.T("Tags")}, {URL: "/-/wanted", Text: h.Lang.T("Wanted pages")}, {URL: "/-/orphans", Text: h.Lang.T("Pages without links to them")}, {URL: "/-/deleted", Text: h.Lang.T("Deleted pages")}}
	} else if name, err := page.ParseName(folder); err == nil {
		show.Chrome = h.pageChrome(r, name, "folder")
		show.Chrome.Title = h.shownTitle(name)
		show.Links = []web.Link{{URL: recentURL(folder), Text: h.Lang.T("Recent changes")}}
		show.Chrome.Missing, show.Chrome.NoIndex = true, false
		notices, err := h.lastDeletionNotices(name)
		if err != nil {
			return err
		}
		for _, notice := range notices {
			show.Links = append(show.Links, notice.Links...)
		}
	}
	first, after := h.Order().Of(folder), r.URL.Query().Get("cursor")
	show.ByHand = len(first) > 0 && show.Chrome.Arranges && h.Principal.Writes.Has(folder)
	children, next := h.Catalog.Arranged(folder, first, cmp.Or(r.URL.Query().Get("from"), after), folderLength)
	if after != "" && len(children) > 0 && children[0].Name == after {
		children = children[1:]
	}
	branches := h.branchesOf(children)
	hasLetters := len(branches) >= minLetters && lettersAreInRuns(branches)
	last := ""
	for i, branch := range branches {
		c := children[i]
		item := web.FolderItem{Link: branch.Link, Pages: c.Pages}
		if branch.Title != "" {
			item.Text += " (" + c.Name + ")"
		}
		if c.Pages > 0 && (c.Page || h.Catalog.IndexOf(c.Path) != "") {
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
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Folder(show))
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
func (h *Handler) awaitLists(w http.ResponseWriter, r *http.Request) []web.Notice {
	if through.AwaitCatalog(h.Server, w, r) {
		return nil
	}
	return []web.Notice{{Class: "warn", Text: h.Lang.T("This list may be incomplete: the node is still reading the pages.")}}
}

// TagsPage serves GET /-/tags, and GET /-/tags?tag= with the pages of a tag.
func (h *Handler) TagsPage(w http.ResponseWriter, r *http.Request) error {
	notices := h.awaitLists(w, r)
	if tag := r.URL.Query().Get("tag"); tag != "" {
		names, next := catalog.Cut(h.Catalog.Tagged(tag), cursorOf(r), listLength)
		return h.namesPage(w, r, &web.List{Chrome: h.Chrome(r, "#"+tag), Notices: notices, Empty: h.Lang.T("No page has this tag.")}, names, next)
	}
	show := &web.Tags{Chrome: h.Chrome(r, h.Lang.T("Tags")), Notices: notices}
	tags, _ := h.Catalog.Tags("", math.MaxInt)
	for _, t := range tags {
		show.Tags = append(show.Tags, web.FolderItem{Link: web.Link{URL: markdown.TagURL(t.Name), Text: "#" + t.Name}, Pages: t.Pages})
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Tags(show))
}

// OrphansPage serves GET /-/orphans.
func (h *Handler) OrphansPage(w http.ResponseWriter, r *http.Request) error {
	show := &web.List{
		Notices: h.awaitLists(w, r), Chrome: h.Chrome(r, h.Lang.T("Pages without links to them")),
		Intro: h.Lang.T("Readers find these pages only by search or in their folder."), Empty: h.Lang.T("Every page has a link to it."),
	}
	names, next := h.Catalog.Orphans(cursorOf(r), listLength)
	return h.namesPage(w, r, show, names, next)
}

// cursorOf returns the page after which a list by name goes on.
func cursorOf(r *http.Request) page.Name { return page.Name(r.URL.Query().Get("cursor")) }

// namesPage lists pages by name. Next is the cursor for the rest, or empty.
func (h *Handler) namesPage(w http.ResponseWriter, r *http.Request, show *web.List, names []page.Name, next page.Name) error {
	for _, name := range names {
		show.Items = append(show.Items, h.pageItem(name))
	}
	if next != "" {
		query := r.URL.Query()
		query.Set("cursor", string(next))
		show.NextURL = r.URL.Path + "?" + query.Encode()
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.List(show))
}

// WantedPage serves GET /-/wanted, the missing pages to which others link.
func (h *Handler) WantedPage(w http.ResponseWriter, r *http.Request) error {
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.Chrome(r, h.Lang.T("Wanted pages")), Intro: h.Lang.T("Other pages link to these, but they are not written yet."), Empty: h.Lang.T("No page is missing.")}
	show.Notices = h.awaitLists(w, r)
	wanted, more := h.Catalog.Wanted(skip, listLength)
	if more {
		show.NextURL = "/-/wanted?cursor=" + strconv.Itoa(skip+listLength)
	}
	for _, m := range wanted {
		note := h.Lang.T("Linked from %s", m.From[0])
		if more := len(m.From) - 1; more > 0 {
			note = h.Lang.T("Linked from %s and %d other pages", m.From[0], more)
		}
		show.Items = append(show.Items, web.ListItem{Link: web.Link{URL: h.wantedURL(m.Name, m.From), Text: string(m.Name)}, Note: note})
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.List(show))
}

// BacklinksPage serves GET /-/backlinks/{page}.
func (h *Handler) BacklinksPage(w http.ResponseWriter, r *http.Request) error {
	name, notices := mux.Vars(r)["path"], h.awaitLists(w, r)
	links, next, err := h.Catalog.Backlinks(r.Context(), name, r.URL.Query().Get("cursor"), listLength)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.Chrome(r, h.Lang.T("Pages that link to %s", name)), Empty: h.Lang.T("No page links to it."), Items: h.linkItems(links), Notices: notices}
	if next != "" {
		show.NextURL = r.URL.EscapedPath() + "?cursor=" + url.QueryEscape(next)
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.List(show))
}

// NewPage serves GET /-/new, the editor of a page that has no name yet. With ?name=, it leads to the editor of that
// name, or asks for a better one.
func (h *Handler) NewPage(w http.ResponseWriter, r *http.Request) error {
	wanted := strings.Trim(r.URL.Query().Get("name"), " /")
	if wanted == "" {
		return h.editUnnamed(w, r)
	}
	show := &web.NewPage{Chrome: h.Chrome(r, h.Lang.T("New page")), Name: wanted}
	show.Chrome.Asks = true
	name, err := page.ParseName(wanted)
	twin := page.Name("")
	if err == nil {
		twin = h.twinOf(name)
	}
	switch {
	case err != nil:
		detail, _ := h.wordsOf(err)
		show.Notices = []web.Notice{{Class: "bad", Text: h.asSentence(detail)}}
	case twin != "":
		show.Notices = []web.Notice{{Class: "warn", Text: h.Lang.T("There is a page “%s” already.", twin), Links: []web.Link{
			{URL: server.PageURL(twin), Text: h.Lang.T("Open it")}, {URL: h.createURL(name), Text: h.Lang.T("Write “%s” all the same", name)},
		}}}
	default:
		http.Redirect(w, r, h.createURL(name), http.StatusSeeOther)
		return nil
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.NewPage(show))
}

// createURL is the editor of exactly this name, even if the name redirects to a renamed page.
func (h *Handler) createURL(name page.Name) string {
	if h.Pages.Holds(name) && !h.Pages.IsLive(name) {
		return server.PageURL(name) + "?edit&new"
	}
	return server.PageURL(name) + "?edit"
}

// twinOf returns a page whose name differs from a new one only in capitals, or "".
func (h *Handler) twinOf(name page.Name) page.Name {
	if h.Pages.Exists(string(name)) {
		return ""
	}
	for _, s := range h.Catalog.Suggest(string(name), 3) {
		if strings.EqualFold(string(s.Name), string(name)) && h.Pages.IsLive(s.Name) {
			return s.Name
		}
	}
	return ""
}

// NameForm serves GET /-/name, the question who the reader is.
func (h *Handler) NameForm(w http.ResponseWriter, r *http.Request) error {
	show := &web.Name{Chrome: h.Chrome(r, h.Lang.T("Your name")), Next: route.LocalPath(cameFrom(r))}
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
