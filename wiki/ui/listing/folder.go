package listing

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Pages serves GET /-/pages, the contents of the folder in ?in=, or of the top level. With ?part=menu, it sends only
// the HTML fragment by which the browser extends the menu.
func (h *Handler) Pages(w http.ResponseWriter, r *http.Request) error {
	folder := strings.Trim(r.URL.Query().Get("in"), "/")
	if r.URL.Query().Get("part") == "menu" {
		return h.menu.ServePart(w, r, folder)
	}
	if h.Wiki.Catalog.CountFiles(folder) == 0 && h.Wiki.RedirectFilter(w, r, "in") {
		return nil
	}
	return h.Folder(w, r, folder)
}

// Folder shows what lies directly in folder, which is empty for the top level: its pages, and then its files. Where one
// of the two lists is too long, its further parts stand alone.
func (h *Handler) Folder(w http.ResponseWriter, r *http.Request, folder string) error {
	show := &web.Folder{Notices: h.awaitFiles(w, r), Folder: folder}
	show.Total, show.TotalFiles = h.Wiki.Catalog.Count(folder), h.Wiki.Catalog.CountFiles(folder)
	err := h.describeFolder(r, show)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	if !query.Has(filesCursor) {
		h.addPages(r, show)
	}
	if !query.Has("from") && !query.Has("cursor") {
		if show.Files, err = h.folderFiles(r, folder); err != nil {
			return err
		}
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Folder(show))
}

// describeFolder gives the screen of a folder its frame, and its links to other lists.
func (h *Handler) describeFolder(r *http.Request, show *web.Folder) error {
	name, err := page.ParseName(show.Folder)
	if err != nil {
		show.Chrome = h.Layout.Chrome(r, h.Lang.T("All pages"))
		if show.Folder == "" {
			show.Chrome.Active = "pages"
			show.Links = []web.Link{{URL: "/-/tags", Text: h.Lang.T("Tags")}, {URL: "/-/wanted", Text: h.Lang.T("Wanted pages")}, {URL: "/-/orphans", Text: h.Lang.T("Pages without links to them")}, {URL: "/-/deleted", Text: h.Lang.T("Deleted pages")}}
		}
		return nil
	}
	show.Chrome = h.Layout.PageChrome(r, name, "folder")
	show.Chrome.Title = h.Titles.Of(name)
	show.Links = []web.Link{{URL: history.RecentURL(show.Folder), Text: h.Lang.T("Recent changes")}}
	show.Chrome.Missing, show.Chrome.NoIndex = true, false
	show.IsPage = h.Wiki.Pages.IsLive(name)
	isKept, err := h.Wiki.Readers.Folders().Has(show.Folder)
	if err != nil {
		return err
	}
	show.IsSaved = isKept || h.Wiki.Pages.HoldsBelow(name) || h.Wiki.Pages.Holds(name)
	notices, err := h.Notices.AboutLastDeletion(name)
	if err != nil {
		return err
	}
	for _, notice := range notices {
		show.Links = append(show.Links, notice.Links...)
	}
	if show.IsPage || show.Total > 0 {
		return nil
	}
	moved, err := h.Wiki.Pages.FolderMovedTo(name)
	if moved = cmp.Or(moved, h.Wiki.Pages.RenamedTo(name)); moved != "" { // and files have stayed or come since
		link := web.Link{URL: server.PageURL(moved), Text: string(moved)}
		show.Notices = append(show.Notices, web.Notice{Text: h.Lang.T("The pages that were here have moved:"), Links: []web.Link{link}})
	}
	return err
}

// addPages lists the pages and subfolders of a folder in the order of the menu. One screen has up to folderLength
// entries; it begins at the entry in ?from=, or after the entry in ?cursor=. A long list gets an index of first letters,
// if its order allows one.
func (h *Handler) addPages(r *http.Request, show *web.Folder) {
	folder := show.Folder
	first, after := h.Wiki.Order().Of(folder), r.URL.Query().Get("cursor")
	show.ByHand = len(first) > 0 && show.Chrome.Arranges != "" && (!h.Wiki.Principal.Accounts || h.Wiki.Principal.CanArrange(folder))
	children, next := h.Wiki.Catalog.Arranged(folder, first, cmp.Or(r.URL.Query().Get("from"), after), folderLength)
	if after != "" && len(children) > 0 && children[0].Name == after {
		children = children[1:]
	}
	branches := h.Titles.Branches(children)
	hasLetters := len(branches) >= minLetters && lettersAreInRuns(branches)
	last := ""
	for i, branch := range branches {
		c := children[i]
		item := web.FolderItem{Link: branch.Link, Pages: c.Pages}
		if branch.Title != "" {
			item.Text += " (" + c.Name + ")"
		}
		if c.Pages > 0 && (c.Page || h.Wiki.Catalog.IndexOf(c.Path) != "") {
			item.URL = layout.FolderURL(c.Path)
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
}

// lettersAreInRuns reports whether all entries of branches that begin with the same letter stand together. That may not
// hold in a folder that was arranged by hand, such as "Apple, Pear, Apricot", where an index of letters would mislead.
func lettersAreInRuns(branches []web.Branch) bool {
	runs := slices.Compact(api.Map(branches, func(b web.Branch) string { return firstLetter(b.Text) }))
	count := len(runs)
	slices.Sort(runs)
	return len(slices.Compact(runs)) == count
}

// firstLetter returns the heading under which an index lists name: its first letter as a capital without accents. All
// digits share the heading "0–9", because numbers are sorted by value, so that 10 comes after 2.
func firstLetter(name string) string {
	first, _ := utf8.DecodeRuneInString(collate.StripAccents(name))
	if '0' <= first && first <= '9' {
		return "0–9"
	}
	return strings.ToUpper(string(first))
}

// letterURL returns the fragment address of the heading letter in a folder's list. The colon of the heading's id, such
// as "ui:A", is escaped, or html/template would take the part before it for an unsafe URL scheme.
func letterURL(letter string) string { return "#ui%3A" + url.PathEscape(letter) }
