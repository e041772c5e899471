package history

import (
	"cmp"
	"net/http"
	"strconv"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Blame serves GET /{page}?blame, which shows for each line of a page the commit that changed it last. Consecutive
// lines of one commit form a group. One screen has up to [page.MaxBlame] lines, and ?cursor= gives the number of lines
// to skip.
func (h *Handler) Blame(w http.ResponseWriter, r *http.Request) error {
	name, err := page.ParseName(cmp.Or(mux.Vars(r)["page"], string(starter.Home)))
	if err != nil {
		return err
	}
	after, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	lines, more, err := h.Wiki.Blame(r.Context(), name, after, page.MaxBlame)
	if err != nil {
		return err
	}
	show := &web.Blame{Chrome: h.Layout.PageChrome(r, name, "history")}
	for i, l := range lines {
		if i == 0 || l.By != lines[i-1].By || l.Earlier != lines[i-1].Earlier {
			part := web.BlamePart{Earlier: l.Earlier}
			if l.By != nil {
				part.By = new(h.Words.Revision(l.By))
			}
			show.Parts = append(show.Parts, part)
		}
		part := &show.Parts[len(show.Parts)-1]
		part.Lines = append(part.Lines, web.NumberedLine{Number: l.Number, Text: l.Text})
	}
	if more {
		show.NextURL = show.Chrome.URL + "?blame&cursor=" + strconv.Itoa(after+page.MaxBlame)
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Blame(show))
}
