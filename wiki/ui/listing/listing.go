// Package listing serves the screens that help people find pages: the contents of a folder, tags, backlinks, wanted
// pages, pages without links to them, and the search. All lists come from one reader's view of the wiki, so they
// neither name nor count pages that the reader may not read. The package saves nothing.
package listing

import (
	"net/http"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

const (
	folderLength      = 1000 // entries on a page of a folder
	folderFilesLength = 500  // files and subfolders on a page of a folder
	listLength        = 100  // entries on a page of other lists
	minLetters        = 60   // the fewest entries for which a folder gets an index of letters
)

// Handler serves the lists of pages and the search to one reader.
type Handler struct {
	layout.Kit
	menu layout.Menu
}

// New returns the handler for search and lists of pages, for the reader of frame.
func New(frame layout.Layout) *Handler {
	return &Handler{
		Kit:  frame.Kit(),
		menu: frame.Menu(),
	}
}

// awaitLists waits a moment until the catalog has read the links and tags of all pages, which takes a while after a
// start or a large import. If the catalog is still behind, awaitLists marks the response w as outdated, and returns a
// notice that the list may be incomplete.
func (h *Handler) awaitLists(w http.ResponseWriter, r *http.Request) []web.Notice {
	if remotepage.AwaitCatalog(h.Wiki, w, r) {
		return nil
	}
	return h.incomplete()
}

func (h *Handler) incomplete() []web.Notice {
	return []web.Notice{{Class: "warn", Text: h.Lang.T("This list may be incomplete: the node is still reading the pages.")}}
}

// cursorOf returns ?cursor= of r for a list that is sorted by name: the last page of the previous part, or "" for the
// first part.
func cursorOf(r *http.Request) page.Name { return page.Name(r.URL.Query().Get("cursor")) }

// namesPage appends links to the named pages to a list screen, and sends the screen. If next is not empty, it becomes
// the cursor in a link to the following part of the list.
func (h *Handler) namesPage(w http.ResponseWriter, r *http.Request, show *web.List, names []page.Name, next page.Name) error {
	for _, name := range names {
		show.Items = append(show.Items, h.Titles.PageItem(name))
	}
	if next != "" {
		query := r.URL.Query()
		query.Set("cursor", string(next))
		show.NextURL = r.URL.Path + "?" + query.Encode()
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.List(show))
}
