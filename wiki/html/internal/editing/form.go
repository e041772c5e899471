package editing

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// Form holds the fields of a page's forms.
type Form struct {
	Name      page.Name
	Values    url.Values
	Text      string
	Confirmed bool    // the author has accepted wider readers; see act
	Undo      bool    // text is the result of an undo that conflicts with later edits
	naming    *Naming // of a page that this form names
}

// marker returns the length of the conflict markers that the editor put into the
// text, or 0.
func (f *Form) marker() int {
	n, _ := strconv.Atoi(f.Values.Get("marker"))
	return max(0, n)
}

// MoveSource returns what the form renames: the page, or a folder with all pages below it.
func (f *Form) MoveSource() string {
	if f.Values.Has("below") {
		return string(f.Name) + "/"
	}
	return string(f.Name)
}

// fillIn puts into the editor what the form held.
func (h *Handler) fillIn(r *http.Request, show *web.Edit, f *Form) {
	show.Text, show.Base, show.Marker = f.Text, f.Values.Get("base"), f.marker()
	if f.naming != nil {
		h.showUnnamed(r, show, *f.naming)
		show.Text = f.Values.Get("text") // without the title
	}
	show.Summary, show.Author, show.Others = f.Values.Get("summary"), f.Values.Get("author"), f.Values.Get("others")
	show.Login = cmp.Or(show.Login, f.Values.Get("login"))
}
