package html

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// warningsURL lists the pages whose merge has warnings.
const warningsURL = "/-/conflicts?warnings"

// listWarnings joins the warnings of a merge to one sentence.
func (w wording) listWarnings(warnings []string) string {
	return w.asSentence(strings.Join(api.Map(warnings, w.explain), "; "))
}

// showWarnings adds the notice of a page whose heads merge with warnings.
func (h articleHandler) showWarnings(r *http.Request, show *web.Page, p *page.Page) {
	if len(p.Warnings) == 0 {
		return
	}
	notice := web.Notice{
		Class: "warn",
		Text:  h.lang.T("Edits that were made at the same time are merged here. Please check the result.") + " " + h.layout.Words().listWarnings(p.Warnings),
		Links: []web.Link{{URL: server.PageURL(p.Name) + "?history", Text: h.lang.T("See the edits")}},
	}
	if h.layout.mayWrite(r, p.Name) {
		notice.Links = append(notice.Links, web.Link{URL: server.PageURL(p.Name) + "?edit", Text: h.lang.T("Correct it")})
		notice.Accept = show.Base
	}
	notice.Links = append(notice.Links, web.Link{URL: warningsURL, Text: h.lang.T("All merges to check")})
	show.Notices = append(show.Notices, notice)
}

// offerBetterMerge gives the editor of a merge with warnings a repaired text, or both versions of the doubtful places.
func (h *editingHandler) offerBetterMerge(r *http.Request, show *web.Edit, reading through.Reading) error {
	p := reading.Page
	notice := h.lang.T("This text is a merge.") + " " + h.words.listWarnings(p.Warnings)
	if reading.From == "" && !r.URL.Query().Has("rev") { // a page of another node has no history here
		marked, err := h.wiki.Pages.Marked(r.Context(), p)
		if err != nil {
			return err
		}
		if marked.Text != show.Text && marked.Left == 0 {
			show.Text, show.Marker = marked.Text, marked.Marker
			notice += " " + h.howToRepair(marked)
		}
	}
	show.Notices = []web.Notice{{Class: "warn", Text: notice}}
	return nil
}

// maxAcceptedShown is how many pages showAcceptedByMove names.
const maxAcceptedShown = 5

// showAcceptedByMove tells the mover of a page which notices of warnings the move has ended.
func (h *readingHandler) showAcceptedByMove(r *http.Request, show *web.Page) {
	notice := web.Notice{Class: "warn", Text: h.lang.T("The move has accepted merges that nobody had checked. Please check:")}
	names := r.URL.Query()["accepted"]
	for _, raw := range names[:min(len(names), maxAcceptedShown)] {
		name, err := page.ParseName(raw)
		if err == nil && h.wiki.Pages.IsLive(name) {
			notice.Links = append(notice.Links, web.Link{URL: server.PageURL(name), Text: string(name)})
		}
	}
	if len(notice.Links) > 0 {
		show.Notices = append(show.Notices, notice)
	}
}

// accept saves the merged or proposed text that the reader has seen, on all its heads.
func (s pageSaver) accept(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	p, err := s.wiki.Pages.Page(r.Context(), e.Name)
	if err != nil {
		return err
	}
	if p.Conflict && slices.Equal(p.Heads, e.Base) {
		return s.acceptProposal(w, r, p, e.Author)
	}
	if !slices.Equal(p.Heads, e.Base) || len(p.Warnings) == 0 {
		return server.BadRequest("base", "the page has changed; reload it, and check it again")
	}
	e.Text, e.Summary = p.Text, "accepted the merge"
	return s.afterSave(w, r, e, s.saveEdit)
}

// askAboutWarnings says why an edit was not saved although its lines merge.
func (h *editingHandler) askAboutWarnings(others string, c *page.ConflictError) string {
	why := h.lang.T("Not saved yet: %s changed this page too, and a merge could change the meaning. %s", others, h.words.listWarnings(slices.Concat(c.Clashes, c.Warnings)))
	return why + " " + h.howToRepair(c.Marked)
}

func (h *editingHandler) howToRepair(m page.Marked) string {
	if m.Marker > 0 {
		return h.howToChoose(m)
	}
	return h.lang.T("The text below has both changes, repaired where that was possible. Check it, then save.")
}

// addMergesToCheck adds a part of the pages with warnings to the list of conflicts.
func (h *conflictHandler) addMergesToCheck(r *http.Request, show *web.List, cursor string) error {
	pages, next, err := h.wiki.Pages.WithWarnings(r.Context(), cursor, conflictsLength)
	if err != nil || len(pages) == 0 && next == "" {
		return err
	}
	show.Further = &web.List{
		Chrome: &web.Chrome{Title: h.lang.T("Merges to check")},
		Intro:  h.lang.T("These pages are not in conflict, but their merge may have changed the meaning. Open one to correct or accept it."),
	}
	for _, p := range pages {
		show.Further.Items = append(show.Further.Items, web.ListItem{
			Link: web.Link{URL: server.PageURL(p.Name), Text: h.titles.titleInFolder(p.Name)},
			Note: h.words.listWarnings(p.Warnings), Time: new(web.At(p.Latest.Author.When())),
		})
	}
	if next != "" {
		show.Further.NextURL = warningsURL + "=" + url.QueryEscape(next)
	}
	return nil
}
