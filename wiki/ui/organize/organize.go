// Package organize serves the screens that rename, move, duplicate, review, archive, delete and restore pages and folders,
// and that take back earlier changes.
//
// Most actions have two steps: a GET shows a question with the consequences, and a POST acts. If the action would
// change who can read a text, or if what is to be deleted has changed since the question, the POST asks again. Package
// ui authorizes each form before it calls this package, and passes the page's name, the author and the base as a
// [page.Edit].
package organize

import (
	"net/http"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Handler serves one reader's questions and forms about moving, copying, deleting and restoring. It writes through the
// reader's view of the wiki, which refuses whatever the access rules forbid.
type Handler struct {
	layout.Kit
	saver editing.Saver
}

// New returns the handler for moving, copying, deleting and restoring pages, for the reader of frame.
func New(frame layout.Layout) *Handler {
	return &Handler{
		Kit:   frame.Kit(),
		saver: editing.NewSaver(frame.Wiki()),
	}
}

// finish ends an action on the named page by redirecting the browser to address. If there are notices, such as links
// that the action has broken, a redirect would lose them; so finish then shows the notices, with a link to address.
func (h *Handler) finish(w http.ResponseWriter, r *http.Request, name page.Name, address string, notices []web.Notice) error {
	if len(notices) == 0 {
		http.Redirect(w, r, address, http.StatusSeeOther)
		return nil
	}
	show := screens.Notices{Chrome: h.Layout.Chrome(r, name.Title()), Notices: notices, Next: address}
	return h.Layout.Respond(w, r, http.StatusOK, show)
}
