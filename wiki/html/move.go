package html

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// shownUpdated is how many pages with changed links a question about a move names.
const shownUpdated = 20

// whyNotMoved describes why a page can't have a new name, or returns nil for other errors.
func (h *organizeHandler) whyNotMoved(err error, to string) *web.Notice {
	if errors.Is(err, server.ErrReadersChange) {
		return &web.Notice{Class: "warn", Text: h.lang.T("Not renamed yet: %s.", h.words.aboutReaders(err))}
	}
	if denied, ok := errors.AsType[*route.Error](err); ok && denied.Status == http.StatusForbidden {
		return &web.Notice{Class: "bad", Text: h.words.asSentence(h.lang.Translate(denied.Detail))}
	}
	if errors.Is(err, page.ErrPageExists) {
		return &web.Notice{Class: "bad", Text: h.lang.T("There is a page “%s” already. Choose another name.", to), Links: []web.Link{{URL: markdown.URL(to), Text: h.lang.T("Open it")}}}
	}
	if name, ok := errors.AsType[*page.NameError](err); ok {
		return &web.Notice{Class: "bad", Text: h.lang.T("This name is refused: %s.", h.words.explain(name.Why)) + " " + h.words.sentence(name.Do)}
	}
	if field, ok := errors.AsType[*page.EditError](err); ok && field.Field == "to" {
		return &web.Notice{Class: "bad", Text: h.lang.T("This name is refused: %s.", h.words.explain(field.Why))}
	}
	if field, ok := errors.AsType[*page.EditError](err); ok && field.Field == "close_old" {
		return &web.Notice{Class: "bad", Text: h.lang.T("Not renamed: %s.", h.words.explain(field.Why))}
	}
	return nil
}

// refusedMove is the last answer to the question for a new name. It is zero before the first.
type refusedMove struct {
	why  error // see whyNotMoved
	form url.Values
}

// movePage shows the question for the new name.
func (h *organizeHandler) movePage(w http.ResponseWriter, r *http.Request, chosen newName, last refusedMove) error {
	name, to := chosen.from, chosen.to
	onlyTitle := chosen.hasTitle && h.keepsName(name)
	p, err := h.wiki.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	below := h.wiki.Catalog.Count(string(name))
	if !p.Live && below == 0 || p.Starter && !onlyTitle {
		return page.ErrNoPage
	}
	show := screens.Rename{MoveData: &web.Move{Chrome: h.layout.questionChrome(r, name, "move"), Base: joinBase(p.Heads), To: to, Below: below, IsFolder: !p.Live}}
	show.NameFields, show.KeepsName = h.nameFields(chosen), onlyTitle
	status := http.StatusOK
	if notice := h.whyNotMoved(last.why, to); notice != nil {
		status, show.Notices = http.StatusConflict, []web.Notice{*notice}
	}
	if change, ok := errors.AsType[*scoped.ChangeError](last.why); ok {
		show.Confirm, show.Attachments, show.CanHide = true, change.Attachments, change.CanHide
		show.KeepsRule = len(change.Changes) == 0 && len(change.BeyondFolder) > 0
	}
	if readers, err := h.wiki.Readers.Plan(); err == nil {
		show.HasRule = p.Live && readers.HasRule(string(name))
	}
	if last.form != nil {
		show.LeavesRule, show.LeavesBelow = !last.form.Has("rule"), !last.form.Has("below")
	}
	chosen.withRule, chosen.withBelow = show.HasRule && !show.LeavesRule, p.Live && below > 0 && !show.LeavesBelow
	show.Readers, show.Asked = h.futureReaders(chosen), chosen.boxes()
	links, next, err := h.wiki.Catalog.Backlinks(r.Context(), string(name), "", shownUpdated)
	if err != nil {
		return err
	}
	show.Updated = h.titles.linkItems(slices.DeleteFunc(links, func(l catalog.Backlink) bool { // links of starter pages do not change
		from, err := h.wiki.Pages.Page(r.Context(), l.Name)
		return err == nil && from.Starter || !h.wiki.Principal.Writes.Has(string(l.Name)) || h.wiki.Readers.Widens(to, string(l.Name))
	}))
	if next != "" {
		show.MoreUpdated = h.lang.T("And more.")
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, status, show)
}

// askToMove serves GET /{page}?move, which asks for a parent, and ?rename, which asks for a title.
func (h *organizeHandler) askToMove(w http.ResponseWriter, r *http.Request, name page.Name) error {
	query := r.URL.Query()
	if query.Get("to") == "" {
		query.Del("to")
	}
	if query.Has("rename") {
		through.AwaitSaves(r.Context(), h.wiki)
		query.Set("title", h.titles.shownTitle(name))
	}
	return h.movePage(w, r, h.newNameIn(query, name, false), refusedMove{})
}

// postMove serves the answer to both.
func (h *organizeHandler) postMove(w http.ResponseWriter, r *http.Request, f *pageForm, e page.Edit) error {
	through.AwaitSaves(r.Context(), h.wiki)
	chosen := h.newNameIn(f.values, f.name, false)
	m := catalog.Move{
		From: f.moved(), To: chosen.to, Base: e.Base, UpdateLinks: !f.values.Has("keep_links"), Author: e.Author, Summary: e.Summary,
		Confirm: isConfirmed(f.values, chosen.to), Attachments: f.values.Has("attachments"), CloseOld: f.values.Has("close_old"),
		WithRule: chosen.withRule, Retitle: true,
	}
	staysInPlace := chosen.to == string(f.name)
	if h.wiki.Pages.Exists(string(f.name)) && (!staysInPlace || chosen.title != h.titles.shownTitle(f.name)) {
		m.Title = chosen.title
	}
	err := chosen.refusal
	switch {
	case err != nil:
	case staysInPlace && m.Title == "" && !chosen.isTyped:
		return h.leadOn(w, r, f.name, server.PageURL(f.name), nil)
	default:
		err = h.rename(w, r, m)
	}
	if h.whyNotMoved(err, chosen.to) != nil {
		return h.movePage(w, r, chosen, refusedMove{err, f.values})
	}
	return err
}

// undoMove gives the page of a form its earlier name. If its readers would change, it asks first.
func (h *organizeHandler) undoMove(w http.ResponseWriter, r *http.Request, f *pageForm, back catalog.Move) error {
	back.From, back.UpdateLinks, back.Retitle = f.moved(), true, true
	err := h.rename(w, r, back)
	if errors.Is(err, server.ErrReadersChange) {
		return h.movePage(w, r, newName{from: f.name, to: back.To, isTyped: true}, refusedMove{err, f.values})
	}
	return err
}

// titleBefore returns the title that the commit of a rename has replaced. It returns "" if that commit has kept the
// title, or if somebody has changed it since.
func (h *organizeHandler) titleBefore(ctx context.Context, present page.Name, rev storage.Hash) string {
	titleAt := func(rev storage.Hash) (*storage.Commit, string) {
		c, text, err := h.wiki.Pages.Revision(present, rev)
		if err != nil {
			return nil, ""
		}
		outline, err := h.wiki.Markdown.Outline(ctx, text)
		if err != nil {
			return nil, ""
		}
		return c, cmp.Or(outline.Title, page.Name(server.ShownPath(c.Path)).Title())
	}
	c, after := titleAt(rev)
	if c == nil || c.From == nil || after != h.titles.shownTitle(present) {
		return ""
	}
	if _, before := titleAt(c.From.Commit); before != after {
		return before
	}
	return ""
}

// rename moves a page or folder, and sends the reader to its new name.
func (h *organizeHandler) rename(w http.ResponseWriter, r *http.Request, m catalog.Move) error {
	below := strings.HasSuffix(m.From, "/")
	joins := below && m.From != m.To+"/" && h.wiki.Catalog.Count(strings.Trim(m.To, "/")) > 0
	m.WithFiles, m.Interactive = true, true
	moved, err := h.wiki.Move(w, r, m)
	if err != nil {
		return err
	}
	through.AwaitSaves(r.Context(), h.wiki) // so that the menu has the new title
	notices := h.moveNotices(m, moved)
	if !h.wiki.Pages.IsLive(moved.Name) { // a folder without a page of its own
		return h.leadOn(w, r, moved.Name, server.PageURL(moved.Name), notices)
	}
	pairs := []string{"from", strings.TrimSuffix(m.From, "/")}
	if !joins { // else Undo would move pages that were there before
		pairs = append(pairs, "saved", moved.Commit.Hash.String())
	}
	for _, name := range moved.Accepted[:min(len(moved.Accepted), maxAcceptedShown)] {
		pairs = append(pairs, "accepted", string(name))
	}
	if below {
		pairs = append(pairs, "below", "1") // for Undo
	}
	return h.leadOn(w, r, moved.Name, withQuery(moved.Name, pairs...), notices)
}
