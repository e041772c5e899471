package editing

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// Form is a submitted form about a page: the editor, or a button such as Delete or Undo. It lasts for one request, and
// keeps the author's input so that a failed save can show it again.
type Form struct {
	Name      page.Name  // the page that the form is about; empty if its address has no valid name
	Values    url.Values // all fields, as they were submitted
	Text      string     // the text to save, or to show again after a failure
	Confirmed bool       // the author has agreed that the text gets other readers
	Undo      bool       // Text is the result of an undo that conflicts with later edits
	naming    *Naming    // nil unless the form creates a page that its title names
}

// marker returns the length of the conflict markers that the node put into the editor's text, such as 7 for "<<<<<<<",
// or 0 if it put in none. The form carries the length in a hidden field, so that a save can tell leftover markers from
// the author's own text.
func (f *Form) marker() int {
	n, _ := strconv.Atoi(f.Values.Get("marker"))
	return max(0, n)
}

// MoveSource returns what a form that renames a page wants to move, as a value for rename.Request.From: "Team" for the
// page alone, or "Team/" if the box for the pages below it is ticked.
func (f *Form) MoveSource() string {
	if f.Values.Has("below") {
		return string(f.Name) + "/"
	}
	return string(f.Name)
}

// fillIn copies the author's input from the submitted form f back into the editor: text, summary, name and hidden
// fields. These include the version from which the author started, so the next save is still merged with whatever
// others have saved meanwhile.
func (h *Handler) fillIn(r *http.Request, show *web.Edit, f *Form) {
	show.Text, show.Base, show.Marker = f.Text, f.Values.Get("base"), f.marker()
	if f.naming != nil {
		h.showUnnamed(r, show, *f.naming)
		show.Text = f.Values.Get("text") // without the title
	}
	show.Summary, show.Author, show.Others = f.Values.Get("summary"), f.Values.Get("author"), f.Values.Get("others")
	show.Login = cmp.Or(show.Login, f.Values.Get("login"))
}
