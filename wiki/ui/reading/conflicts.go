package reading

import (
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/proposal"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// maxSideBySide is how much text, in bytes, is shown side by side. Versions beyond
// it are only linked.
const maxSideBySide = page.MaxText

// maxDiffering is the most lines of the difference between two conflicting versions that their screen examines.
const maxDiffering = 200

// conflictsLength is how many pages in conflict, and how many merges to check, one screen lists.
const conflictsLength = 50

// warningsURL lists the pages whose merge has warnings.
const warningsURL = "/-/conflicts?warnings"

// Conflicts shows one reader the pages whose concurrent edits could not be merged, singly and as a list. Some conflicts
// have a proposal: a text with the changes of all versions, which takes effect only if somebody accepts it.
type Conflicts struct {
	layout.Kit
	renderer render.Renderer
}

// NewConflicts returns the screens about conflicts for the reader of frame. renderer must belong to the same reader.
func NewConflicts(frame layout.Layout, renderer render.Renderer) *Conflicts {
	return &Conflicts{
		Kit:      frame.Kit(),
		renderer: renderer,
	}
}

// conflictPage shows the competing versions of the page p side by side, each with its author. Once the texts exceed
// maxSideBySide bytes in all, further versions are only linked. If there are exactly two texts, the screen also lists
// the lines in which they differ.
func (h *Conflicts) conflictPage(w http.ResponseWriter, r *http.Request, p *page.Page) error {
	show := &web.Conflict{Chrome: h.Layout.PageChrome(r, p.Name, "conflict"), Why: h.Words.ConflictCause(p), More: p.Omitted()}
	if w.Header().Get(remotepage.OutdatedHeader) != "" {
		show.Why += " " + h.Notices.StillCopying(h.Lang.T("This page may be outdated."))
	}
	show.Chrome.Asks, show.Notices = true, append(h.keptNotices(p), h.Notices.AboutWaiting(h.Wiki.WaitingEdits(p.Name))...)
	if err := h.explainWait(r, show, p); err != nil {
		return err
	}
	left := maxSideBySide
	for _, v := range p.Versions {
		version := web.Version{Revision: h.Words.Revision(v.Commit)}
		left -= len(v.Text)
		version.TooLong = left < 0
		if !v.Deleted && !version.TooLong {
			doc, err := h.renderer.Part(r.Context(), p.Name, v.Text)
			if err != nil {
				return err
			}
			version.Body = template.HTML(doc.Whole())
		}
		if v.Deleted {
			to, err := h.Wiki.Pages.MovedBy(v.Commit.Hash)
			if err != nil {
				return err
			}
			if to != "" {
				version.RenamedTo = &web.Link{URL: server.PageURL(to), Text: string(to)}
			}
		}
		show.Versions = append(show.Versions, version)
	}
	if v := p.Versions; len(v) == 2 && !v[0].Deleted && !v[1].Deleted {
		hunks, _, err := merge.Diff(r.Context(), string(v[0].Text), string(v[1].Text), maxDiffering)
		if err != nil {
			return err
		}
		authors := map[merge.Op]string{merge.Remove: show.Versions[0].Author, merge.Add: show.Versions[1].Author}
		for _, hunk := range hunks {
			for _, line := range hunk.Lines {
				if author := authors[line.Op]; author != "" && strings.TrimSpace(line.Text) != "" {
					show.Differ = append(show.Differ, web.OwnLine{Author: author, Line: line})
				}
			}
		}
	}
	screen, err := h.conflictScreen(r, show, p)
	if err != nil {
		return err
	}
	return h.Layout.Respond(w, r, http.StatusOK, screen)
}

// explainWait says why the page p is in conflict, if that is only because its edits have yet to follow a rename.
func (h *Conflicts) explainWait(r *http.Request, show *web.Conflict, p *page.Page) error {
	to, err := h.Wiki.Pages.WaitsFor(p)
	if err != nil || to == "" {
		return err
	}
	show.Why = h.Lang.T("This page is now “%s”. An edit has missed the rename.", to)
	text := h.Lang.T("The edit follows when the node that saved it hears of the rename.")
	if h.Layout.MayWrite(r, p.Name) && h.Layout.MayWrite(r, to) {
		text += " " + h.Lang.T("To bring it there now, resolve the conflict.")
	}
	show.Notices = append(show.Notices, web.Notice{Text: text, Links: []web.Link{{URL: server.PageURL(to), Text: string(to)}}})
	return nil
}

// keptNotices explains a conflict that has arisen because the page p was renamed while somebody edited it under the old
// name. Normally such an edit follows the page. It stays behind if more people could read it under the new name, or if
// its author may not write there. The result is a notice about the first such version, or nil.
func (h *Conflicts) keptNotices(p *page.Page) []web.Notice {
	for _, v := range p.Versions {
		if v.Deleted {
			continue
		}
		to := h.Wiki.Pages.Locate(p.Name, v.Commit.Hash)
		edit := []web.Link{{URL: server.PageURL(to) + "?edit", Text: h.Lang.T("Edit “%s”", to)}}
		if change, ok := errors.AsType[*scoped.ChangeError](h.Wiki.Readers.Check(string(p.Name), string(to))); ok {
			return []web.Notice{{Class: "warn", Text: h.Words.AsSentence(change.KeptIn(h.Lang)), Links: edit}}
		}
		if to != p.Name && !h.Wiki.Readers.MayCarry(v.Commit, string(to)) {
			text := h.Lang.T("The page is now “%s”, which the author of this edit may not change, so the edit stays here. "+
				"To take it over, copy it into that page; then resolve the conflict.", to)
			return []web.Notice{{Class: "warn", Text: text, Links: edit}}
		}
	}
	return nil
}

// conflictScreen completes the screen that shows the conflicting versions of the page p. If the wiki can suggest a
// merged text, the screen includes the text, and a button to accept it if the sender of r may edit the page.
func (h *Conflicts) conflictScreen(r *http.Request, show *web.Conflict, p *page.Page) (screens.Screen, error) {
	text, err := proposal.For(r.Context(), h.Wiki.Store, p)
	if err != nil || text == "" {
		return screens.Conflict(show), err
	}
	doc, err := h.renderer.Part(r.Context(), p.Name, []byte(text))
	if err != nil {
		return nil, err
	}
	show.HasProposal, show.Proposal = true, template.HTML(doc.Whole())
	if h.Layout.MayWrite(r, p.Name) {
		show.Base = layout.JoinBase(p.Heads)
	}
	return screens.Conflict(show), nil
}

// List serves GET /-/conflicts, the list of pages in conflict, in parts that ?cursor= selects. The first part also
// lists the pages whose automatic merge has warnings, and those with several names.
func (h *Conflicts) List(w http.ResponseWriter, r *http.Request) error {
	pages, next, err := h.Wiki.Pages.Conflicts(r.Context(), r.URL.Query().Get("cursor"), conflictsLength)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.Layout.Chrome(r, h.Lang.T("Conflicts")), Empty: h.Lang.T("No page is in conflict."), Intro: h.introTo(pages)}
	show.Chrome.Active = "conflicts"
	for _, p := range pages {
		newest, link := p.Newest(), web.Link{URL: server.PageURL(p.Name), Text: h.Titles.InFolder(p.Name)}
		if p.File {
			link = web.Link{URL: link.URL + "?history", Text: strings.TrimPrefix(string(p.Name), page.FilesFolder)}
		}
		when := web.At(newest.Author.When())
		show.Items = append(show.Items, web.ListItem{
			Link: link, Time: &when,
			Note: h.Lang.T("%d versions, the newest by %s", p.Distinct, h.Words.Author(&storage.Commit{Author: newest.Author})),
		})
	}
	if next != "" {
		show.NextURL = "/-/conflicts?cursor=" + url.QueryEscape(next)
	}
	if !r.URL.Query().Has("cursor") {
		if err := h.addMergesToCheck(r, show, r.URL.Query().Get("warnings")); err != nil {
			return err
		}
		if err := h.addSplits(show, r.URL.Query().Get("renamed")); err != nil {
			return err
		}
	}
	show.Notices = h.acceptedNotices(r.URL.Query())
	return h.Layout.Respond(w, r, http.StatusOK, screens.List(show))
}

// introTo says what to do about some pages and files in conflict.
func (h *Conflicts) introTo(conflicts []*page.Page) string {
	if slices.ContainsFunc(conflicts, func(p *page.Page) bool { return p.File }) {
		return h.Lang.T("Several people changed these at the same time. All versions are kept. Open one to choose what stays.")
	}
	return h.Lang.T("Several people changed the same lines of these pages. All versions are kept. Open a page to choose the text that stays.")
}

// addMergesToCheck adds the section "Merges to check" to the list of conflicts. The section has up to conflictsLength
// pages that were merged automatically but with warnings, beginning after cursor. It is omitted if there are no such
// pages and none remain to be examined.
func (h *Conflicts) addMergesToCheck(r *http.Request, show *web.List, cursor string) error {
	pages, next, err := h.Wiki.Pages.WithWarnings(r.Context(), cursor, conflictsLength)
	if err != nil || len(pages) == 0 && next == "" {
		return err
	}
	section := &web.List{
		Chrome: &web.Chrome{Title: h.Lang.T("Merges to check")},
		Intro:  h.Lang.T("These pages are not in conflict, but their merge may have changed the meaning. Open one to correct or accept it."),
	}
	for _, p := range pages {
		section.Items = append(section.Items, web.ListItem{
			Link: web.Link{URL: server.PageURL(p.Name), Text: h.Titles.InFolder(p.Name)},
			Note: h.Words.ListWarnings(p.Warnings), Time: new(web.At(p.Latest.Author.When())),
		})
	}
	if next != "" {
		section.NextURL = warningsURL + "=" + url.QueryEscape(next)
	}
	show.Further = append(show.Further, section)
	return nil
}

// addSplits is addMergesToCheck for the pages that nodes have renamed differently. Each links to its old address, which
// lists the new ones.
func (h *Conflicts) addSplits(show *web.List, cursor string) error {
	splits, next, err := h.Wiki.Pages.Splits(cursor, conflictsLength)
	if err != nil || len(splits) == 0 && next == "" {
		return err
	}
	section := &web.List{
		Chrome: &web.Chrome{Title: h.Lang.T("Pages with several names")},
		Intro: h.Lang.T("These pages were renamed differently at the same time, and are now edited apart. " +
			"Copy what is missing into one, and delete the others."),
	}
	for _, split := range splits {
		section.Items = append(section.Items, web.ListItem{
			Link: web.Link{URL: server.PageURL(split.From), Text: string(split.From)},
			Note: h.Lang.List(api.Map(split.Names, func(name page.Name) string { return string(name) })),
		})
	}
	if next != "" {
		section.NextURL = "/-/conflicts?renamed=" + url.QueryEscape(next)
	}
	show.Further = append(show.Further, section)
	return nil
}

// acceptedNotices tells what POST /-/conflicts has done, whose redirect has the numbers of resolved and remaining
// conflicts in its query.
func (h *Conflicts) acceptedNotices(query url.Values) (notices []web.Notice) {
	if count, _ := strconv.Atoi(query.Get("resolved")); count > 0 {
		notices = append(notices, web.Notice{Text: h.Lang.T("Conflicts resolved: %d.", count)})
	}
	if count, _ := strconv.Atoi(query.Get("left")); count > 0 {
		text := h.Lang.T("Left as they are, because the pages or your rights have changed: %d.", count)
		notices = append(notices, web.Notice{Class: "warn", Text: text})
	}
	return notices
}
