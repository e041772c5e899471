package html

import (
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/internal/proposal"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// conflictScreen adds its proposal to a conflict that has one.
func (h *conflictHandler) conflictScreen(r *http.Request, show *web.Conflict, p *page.Page) (screens.Screen, error) {
	text, err := proposal.For(r.Context(), h.wiki.Store, p)
	if err != nil || text == "" {
		return screens.Conflict(show), err
	}
	doc, err := h.renderer.renderPart(r.Context(), p.Name, []byte(text))
	if err != nil {
		return nil, err
	}
	screen := screens.ConflictWithProposal{ConflictData: show, Proposal: template.HTML(doc.Whole())}
	if h.layout.mayWrite(r, p.Name) {
		screen.Base = joinBase(p.Heads)
	}
	return screen, nil
}

// acceptProposal saves the proposal of a page whose heads the reader has seen.
func (s pageSaver) acceptProposal(w http.ResponseWriter, r *http.Request, p *page.Page, author string) error {
	text, err := proposal.For(r.Context(), s.wiki.Store, p)
	if err != nil {
		return err
	}
	if text == "" {
		return proposal.ErrChanged
	}
	return s.afterSave(w, r, proposal.Edit(s.wiki.Pages, p, text, author), s.wiki.Pages.Save)
}

// conflictsScreen adds the proposals that the reader may accept to the list of conflicts, also those of its next parts.
func (h *conflictHandler) conflictsScreen(r *http.Request, show *web.List) (screens.Screen, error) {
	query := r.URL.Query()
	if count, _ := strconv.Atoi(query.Get("resolved")); count > 0 {
		show.Notices = append(show.Notices, web.Notice{Text: h.lang.T("Conflicts resolved: %d.", count)})
	}
	if count, _ := strconv.Atoi(query.Get("left")); count > 0 {
		text := h.lang.T("Left as they are, because the pages or your rights have changed: %d.", count)
		show.Notices = append(show.Notices, web.Notice{Class: "warn", Text: text})
	}
	if len(show.Items) == 0 || !h.wiki.Principal.Accounts && !h.wiki.Guard.MayEdit(r) {
		return screens.List(show), nil
	}
	proposals, _, err := proposal.List(r.Context(), h.wiki, query.Get("cursor"))
	if err != nil || len(proposals) == 0 {
		return screens.List(show), err
	}
	screen := screens.ListWithProposals{ListData: show}
	for _, p := range proposals {
		screen.Proposals = append(screen.Proposals, screens.Proposed{Page: p.Path, Base: joinBase(p.Heads)})
		address := server.PageURL(page.Name(p.Path))
		if i := slices.IndexFunc(show.Items, func(item web.ListItem) bool { return item.URL == address }); i >= 0 {
			show.Items[i].Badge = h.lang.T("Proposal")
		}
	}
	return screen, nil
}

// AcceptProposals serves POST /-/conflicts.
func (s pageSaver) AcceptProposals(w http.ResponseWriter, r *http.Request) error {
	values, err := s.wiki.ReadForm(w, r)
	if err != nil {
		return err
	}
	request := api.AcceptRequest{Author: authorOf(w, r, values)}
	for _, field := range values["proposal"] {
		heads, name, _ := strings.Cut(field, ":")
		var seen page.Edit
		if err := server.SetBase(&seen, strings.Fields(heads)); err != nil {
			return err
		}
		request.Pages = append(request.Pages, api.SeenPage{Path: name, Heads: seen.Base})
	}
	results, err := proposal.Accept(w, r, s.wiki, request)
	if err != nil {
		return err
	}
	resolved := 0
	for _, result := range results {
		if result.Outcome == api.ProposalAccepted {
			resolved++
		}
	}
	http.Redirect(w, r, fmt.Sprintf("/-/conflicts?resolved=%d&left=%d", resolved, len(results)-resolved), http.StatusSeeOther)
	return nil
}
