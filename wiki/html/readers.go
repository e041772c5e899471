package html

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// This file shows who reads a page, and asks before text gets other readers.

// act runs the action of the form's button. A confirmation counts only for the name that its question gave.
func (h *Handler) act(w http.ResponseWriter, r *http.Request, f *pageForm) error {
	err := h.actOnce(w, r, f)
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok && f.values.Get("confirm") == change.To {
		f.confirmed = true
		return h.actOnce(w, r, f)
	}
	return err
}

// askAgain shows a form without a text once more, with the question whether its readers may change.
func (h *editingHandler) askAgain(w http.ResponseWriter, r *http.Request, f *pageForm, change *scoped.ChangeError) error {
	show := &web.Confirm{Chrome: h.layout.pageChrome(r, f.name, "confirm"), Question: h.words.asSentence(change.In(h.lang))}
	show.Chrome.Asks = true
	fields := maps.Clone(f.values)
	fields.Del("token")
	fields.Set("confirm", change.To)
	show.Fields = fields
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, http.StatusConflict, screens.Confirm(show))
}

// moveNotices names the links that a move has broken, and the nodes that may still serve readers whom it has shut out.
func (h *organizeHandler) moveNotices(m catalog.Move, moved *catalog.Moved) (all []web.Notice) {
	if m.UpdateLinks {
		all = screens.BrokenNotices(h.lang, moved.Broken)
	}
	if len(moved.Unconfirmed) > 0 {
		all = append(all, web.Notice{Class: "warn", Text: h.words.asSentence(h.lang.Translate(route.UnconfirmedNote(moved.Unconfirmed)))})
	}
	return all
}

// leadOn ends a form at an address of a page. If there are notices, it shows them first.
func (h *organizeHandler) leadOn(w http.ResponseWriter, r *http.Request, name page.Name, address string, notices []web.Notice) error {
	if len(notices) == 0 {
		http.Redirect(w, r, address, http.StatusSeeOther)
		return nil
	}
	show := screens.Notices{Chrome: h.layout.Chrome(r, name.Title()), Notices: notices, Next: address}
	return h.layout.Respond(w, r, http.StatusOK, show)
}

// mayFill reports whether the editor of a page may be filled with a text from another name. If not, it asks.
func (h *editingHandler) mayFill(r *http.Request, show *web.Edit, from string, name page.Name) bool {
	query := r.URL.Query()
	err := h.wiki.Readers.Check(from, string(name))
	if err == nil || query.Get("confirm") == string(name) {
		return true
	}
	query.Set("confirm", string(name))
	show.Notices = append(show.Notices, web.Notice{
		Class: "warn", Text: h.lang.T("That text is not in the editor yet: %s.", h.words.aboutReaders(err)),
		Links: []web.Link{{URL: server.PageURL(name) + "?" + query.Encode(), Text: h.lang.T("Use it all the same")}},
	})
	return false
}

// aboutReaders translates an error that may name who would gain or lose the right to read.
func (w wording) aboutReaders(err error) string {
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return change.In(w.lang)
	}
	return w.explain(err.Error())
}

// showReaders says in the editor who will read the page. It shows nothing in a wiki without rules.
func (h *editingHandler) showReaders(show *web.Edit, name page.Name) {
	plan, err := h.wiki.Readers.Plan()
	if err != nil || !plan.HasRules() || h.wiki.Principal.Accounts && !h.wiki.Principal.CanRead(string(name)) {
		return
	}
	show.Readers = plan.Who(h.lang, string(name))
}

// twinNotices warns of a new page whose folder differs from a closed one only by its capitals.
func (h *editingHandler) twinNotices(name page.Name) []web.Notice {
	plan, err := h.wiki.Readers.Plan()
	if err != nil {
		return nil
	}
	twin := plan.ClosedTwin(string(name))
	if twin == "" {
		return nil
	}
	segments, depth := strings.Split(string(name), "/"), strings.Count(twin, "/")+1
	meant := page.Name(strings.Join(slices.Concat([]string{twin}, segments[depth:]), "/"))
	return []web.Notice{{
		Class: "warn", Text: h.lang.T("This page is not in the closed folder “%s”, because capitals count.", twin),
		Links: []web.Link{{URL: h.layout.createURL(meant), Text: h.lang.T("Write “%s” instead", meant)}},
	}}
}

// keptNotices explains the versions of a conflict that have not followed their page to wider readers.
func (h *conflictHandler) keptNotices(p *page.Page) []web.Notice {
	for _, v := range p.Versions {
		if v.Deleted {
			continue
		}
		to := h.wiki.Pages.Locate(p.Name, v.Commit.Hash)
		edit := []web.Link{{URL: server.PageURL(to) + "?edit", Text: h.lang.T("Edit “%s”", to)}}
		if change, ok := errors.AsType[*scoped.ChangeError](h.wiki.Readers.Check(string(p.Name), string(to))); ok {
			return []web.Notice{{Class: "warn", Text: h.words.asSentence(change.KeptIn(h.lang)), Links: edit}}
		}
		if to != p.Name && !h.wiki.Readers.MayCarry(v.Commit, string(to)) {
			text := h.lang.T("The page is now “%s”, which the author of this edit may not change, so the edit stays here. "+
				"To take it over, copy it into that page; then resolve the conflict.", to)
			return []web.Notice{{Class: "warn", Text: text, Links: edit}}
		}
	}
	return nil
}

// wantedURL returns where the links to a missing page lead: into a closed folder, if they all come from there.
func (h *listingHandler) wantedURL(name page.Name, from []page.Name) string {
	place := h.wiki.Catalog.PlaceOf(from[0], name)
	if slices.ContainsFunc(from[1:], func(other page.Name) bool { return h.wiki.Catalog.PlaceOf(other, name) == name }) {
		place = name
	}
	return server.PageURL(place)
}

// guestNotices is for the question whether to delete some pages at or below a name.
func (h *organizeHandler) guestNotices(name page.Name, pages ...page.Name) ([]web.Notice, error) {
	warning, err := h.wiki.Readers.DeletionWarning(h.lang, name, pages...)
	if warning == "" {
		return nil, err
	}
	return []web.Notice{{Class: "warn", Text: h.words.asSentence(warning)}}, err
}
