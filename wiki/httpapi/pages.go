package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/similar"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/erased"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
)

func (h *Handler) saveAnswerOf(s page.Saved) api.Saved {
	a := api.Saved{Path: string(s.Name), Commit: s.Commit.Hash, Heads: orEmpty(s.Heads), Merged: s.Merged, SameLine: s.SameLine}
	a.Warnings = s.Warnings
	if s.WasErased {
		a.Warning = erased.Warning
	}
	if s.Created && s.Commit.Kind != storage.KindDelete {
		a.Redirects = h.Catalog.Redirects(string(s.Name))
	}
	if s.SameLine {
		a.Diff = server.PageURL(s.Name) + "?diff=.." + s.Commit.Hash.String()
	}
	return a
}

// nameOf reads the page's name in an address.
func nameOf(r *http.Request) (page.Name, error) {
	return page.ParseName(mux.Vars(r)["path"])
}

// orEmpty keeps a list from being null in JSON.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

func (h *Handler) GetPage(w http.ResponseWriter, r *http.Request) error {
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	if rev := query.Get("rev"); rev != "" {
		return h.apiRevision(w, r, name, rev)
	}
	erasures := h.Pages.Erasures().Now()
	p, err := remotepage.Read(h.View, w, r, name)
	if err != nil {
		return err
	}
	if !p.Live {
		return p.NoPage(r.Context(), h.View)
	}
	etag := erasures.ETag(server.ETagOfHeads(p.Heads), p.Heads)
	w.Header()["Etag"] = []string{etag}
	if match := r.Header.Get("If-None-Match"); match != "" && !p.Outdated && server.ETagMatches(match, etag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	a := h.describePage(p.Page)
	if title, tags, isKnown := h.Catalog.TitleAndTags(p.Page); isKnown {
		a.Text, a.Title, a.Tags = string(p.Text), title, orEmpty(tags)
	} else if err := h.readText(r.Context(), a, p.Text); err != nil {
		return err
	}
	if err := h.warnOfWaitingEdits(w, p.Page); err != nil {
		return err
	}
	a.Through, a.Outdated = p.From, p.Outdated
	if p.Outdated { // a later 304 would keep the field
		w.Header().Set("Cache-Control", "no-store")
	}
	if p.From != "" {
		w.Header()["Cache-Control"] = server.ValueNoCache
		a.Nodes.Have = 0 // this node does not hold the page
	}
	if query.Get("fields") == "nodes" {
		a.Text, a.Versions = "", nil
	}
	return server.AnswerJSON(w, r, http.StatusOK, a)
}

// warnOfWaitingEdits says at both names of a renamed page that an edit has yet to follow it.
func (h *Handler) warnOfWaitingEdits(w http.ResponseWriter, p *page.Page) error {
	const warning = "an edit of %s waits at its old name %s, until the node that saved it hears of the rename"
	for _, old := range h.WaitingEdits(p.Name) {
		api.AddWarning(w.Header(), fmt.Sprintf(warning, p.Name, old))
	}
	to, err := h.Pages.WaitsFor(p)
	if to != "" {
		api.AddWarning(w.Header(), fmt.Sprintf(warning, to, p.Name))
	}
	return err
}

func (h *Handler) describePage(p *page.Page) *api.Page {
	a := &api.Page{
		Path: string(p.Name), Heads: orEmpty(p.Heads), Conflict: p.Conflict, Nodes: api.Spread{Have: 1, Of: 1},
	}
	if p.Latest == nil {
		return a
	}
	by := cmp.Or(p.TextCommit(), p.Latest)
	a.Author = by.Author.Name
	a.DisplayName = h.displayNameOf(by)
	a.Time = new(by.Author.When())
	a.Nodes = h.Spread(by.Hash)
	if c := p.Commit(); c != nil {
		a.Commit = &c.Hash
	}
	a.Versions = server.VersionEntries(p.View)
	a.VersionsLeft, a.Warnings = p.Omitted(), p.Warnings
	return a
}

// displayNameOf is empty unless the author of a commit is a user with a display name.
func (h *Handler) displayNameOf(c *storage.Commit) string {
	if user := scoped.UserOf(c); user != "" {
		return h.DisplayName(user)
	}
	return ""
}

// apiRevision answers with an old revision in the form of a page.
func (h *Handler) apiRevision(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	c, text, err := h.OldRevision(name, rev)
	if err != nil {
		return err
	}
	hash := c.Hash
	a := &api.Page{
		Path: string(name), Heads: []storage.Hash{hash}, Commit: &hash,
		Author: c.Author.Name, DisplayName: h.displayNameOf(c), Time: new(c.Author.When()),
	}
	a.Nodes = h.Spread(hash)
	if err := h.readText(r.Context(), a, text); err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, a)
}

// readText fills in a text, with its title and tags.
func (h *Handler) readText(ctx context.Context, a *api.Page, text []byte) error {
	outline, err := h.Markdown.Outline(ctx, text)
	if err != nil {
		return err
	}
	a.Text, a.Title, a.Tags = string(text), cmp.Or(outline.Title, page.Name(a.Path).Title()), orEmpty(outline.Tags())
	return nil
}

func (h *Handler) PutPage(w http.ResponseWriter, r *http.Request) error {
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	var body api.SaveRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	if body.Text == nil {
		return api.BadRequest("body", `the field "text" is missing`)
	}
	e := page.Edit{Name: name, Text: []byte(*body.Text), Author: body.Author, Summary: body.Summary}
	e.Confirm, e.EndsConflict = body.Confirm, body.Confirm
	if err := server.SetBase(&e, body.Base); err != nil {
		return err
	}
	if body.KeepBoth {
		return h.saveKeepingBoth(w, r, e)
	}
	return h.saveJSON(w, r, e)
}

// saveKeepingBoth saves an edit that must not be lost. If it cannot be merged, it becomes a second version.
func (h *Handler) saveKeepingBoth(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	query := r.URL.Query()
	if query.Get("merge") != "1" {
		e.Kind = editkind.KeptApart
	}
	if query.Get("verbatim") == "1" && h.mergesInPlace(r.Context(), e) {
		e.Mode = page.Beside
	}
	if err := h.applyConditions(r, &e); err != nil {
		return err
	}
	err := h.saveAndAnswer(w, r, e, "")
	if e.Mode == page.OnTop { // it has no base on which a second version could stand
		return err
	}
	e.Mode = page.Beside
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return h.saveAndAnswer(w, r, e, change.Kept())
	}
	_, conflict := errors.AsType[*page.ConflictError](err)
	if conflict || errors.Is(err, page.ErrUnknownBase) && h.NodeInfo.Copying() != nil { // a neighbor could not merge it
		return h.saveAndAnswer(w, r, e, "")
	}
	return err
}

// mergesInPlace reports whether an edit merges cleanly under its own name, and adds something to the page. A repeated
// edit adds nothing. Since it would become a head, the merge rules must say so too.
func (h *Handler) mergesInPlace(ctx context.Context, e page.Edit) bool {
	merged, err := h.Pages.Rebase(ctx, e)
	if err != nil || merged.Name != e.Name || len(e.Base) == 0 {
		return false
	}
	now, err := h.Pages.Page(ctx, e.Name)
	if err != nil || string(now.Text) != string(merged.Text) {
		return err == nil
	}
	base, err := page.ViewOf(ctx, h.Store, e.Base)
	if err != nil {
		return false
	}
	text := string(page.PlainText(e.Text))
	isRepeat, err := similar.Includes(ctx, string(now.Text), string(base.Text), text)
	return err == nil && !isRepeat
}

// saveJSON saves an edit and answers with the result.
func (h *Handler) saveJSON(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	return h.saveWithWarning(w, r, e, "")
}

func (h *Handler) saveWithWarning(w http.ResponseWriter, r *http.Request, e page.Edit, warning string) error {
	if err := h.applyConditions(r, &e); err != nil {
		return err
	}
	return h.saveAndAnswer(w, r, e, warning)
}

// saveAndAnswer takes an edit to which the conditions of r were applied.
func (h *Handler) saveAndAnswer(w http.ResponseWriter, r *http.Request, e page.Edit, warning string) error {
	saved, err := h.Save(w, r, func() (page.Saved, error) { return remotepage.Save(r.Context(), h.View, e) })
	if err != nil {
		return err
	}
	status := http.StatusOK
	if saved.Created && !e.Delete {
		status = http.StatusCreated
		w.Header().Set("Location", server.APIPrefix+"v1/pages"+server.PageURL(e.Name))
	}
	response := h.saveAnswerOf(saved)
	response.Warning = cmp.Or(warning, response.Warning)
	return server.AnswerJSON(w, r, status, response)
}

// applyConditions makes the headers If-Match and If-None-Match count for an edit. An If-Match that names the current
// version stands for a missing base. If other nodes hold a newer page than this one, the base "current" means their heads.
func (h *Handler) applyConditions(r *http.Request, e *page.Edit) error {
	hasMatch := r.Header.Get("If-Match") != ""
	if hasMatch && len(e.Base) == 0 {
		e.Mode = page.OnTop
	}
	if hasMatch || r.Header.Get("If-None-Match") != "" {
		e.Allow = func(heads []storage.Hash, exists bool) error { return h.checkMatch(r, heads, exists) }
	}
	needsHeads := e.Mode == page.OnTop || e.Allow != nil
	if !needsHeads || h.ReadRemote == nil || h.NodeInfo.Copying() == nil && h.Pages.Holds(e.Name) {
		return nil
	}
	p, err := remotepage.Read(h.View, nil, r, e.Name)
	if err != nil || p.From == "" { // this node's heads count
		return nil
	}
	e.Allow = nil
	if e.Mode == page.OnTop {
		e.Mode, e.Base = page.Merge, p.Heads
	}
	return h.checkMatch(r, p.Heads, p.Live)
}

// checkMatch compares the heads of a page with the headers If-Match and If-None-Match.
func (h *Handler) checkMatch(r *http.Request, heads []storage.Hash, exists bool) error {
	if !exists {
		return server.CheckMatch(r, "")
	}
	return server.CheckMatch(r, h.Pages.Erasures().Now().ETag(server.ETagOfHeads(heads), heads))
}

func (h *Handler) DeletePage(w http.ResponseWriter, r *http.Request) error {
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	var base []string
	for _, value := range query["base"] {
		base = append(base, strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })...)
	}
	e := page.Edit{Name: name, Delete: true, Author: query.Get("author"), Summary: query.Get("summary")}
	if err := server.SetBase(&e, base); err != nil {
		return err
	}
	warning, err := h.Readers.DeletionWarning(i18n.English, name, name)
	if err != nil {
		return err
	}
	return h.saveWithWarning(w, r, e, warning)
}

// Move serves POST move.
func (h *Handler) Move(w http.ResponseWriter, r *http.Request) error {
	var body api.MoveRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	var e page.Edit
	if err := server.SetBase(&e, body.Base); err != nil {
		return err
	}
	moved, err := h.View.Move(w, r, rename.Request{
		From: body.From, To: body.To, Base: e.Base, Author: body.Author, Summary: body.Summary,
		UpdateLinks: body.UpdateLinks == nil || *body.UpdateLinks, DryRun: body.DryRun,
		Confirm: body.Confirm, LeavesAttachments: api.IsOff(body.Attachments),
		LeavesFiles: api.IsOff(body.WithFiles), LeavesRule: api.IsOff(body.WithRule),
	})
	if err != nil {
		return err
	}
	answer := api.Moved{From: body.From, Path: string(moved.Name), Pages: moved.Pages, Files: moved.Files, Updated: api.Map(moved.Updated, func(n page.Name) string { return string(n) })}
	answer.Rules, answer.Left, answer.Warnings = moved.Rules, moved.Left, moved.Warnings
	if len(moved.Unconfirmed) > 0 {
		answer.Warnings = append(answer.Warnings, authz.UnconfirmedNote(moved.Unconfirmed).String())
	}
	for _, name := range moved.Accepted {
		answer.Accepted = append(answer.Accepted, string(name))
	}
	if moved.Commit == nil {
		return server.AnswerJSON(w, r, http.StatusOK, answer)
	}
	answer.Commit, answer.Heads = &moved.Commit.Hash, []storage.Hash{moved.Commit.Hash}
	location := server.PageURL(moved.Name)
	if !strings.HasPrefix(location, server.FilesPath) {
		location = server.APIPrefix + "v1/pages" + location
	}
	w.Header().Set("Location", location)
	return server.AnswerJSON(w, r, http.StatusCreated, answer)
}

func (h *Handler) Revert(w http.ResponseWriter, r *http.Request) error {
	var body api.RevertRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := parsePageOrFile(body.Path)
	if err != nil {
		return err
	}
	rev, err := storage.ParseHash(body.Rev)
	if err != nil {
		return api.BadRequest("rev", "%v", err)
	}
	e := page.Edit{Name: name, Author: body.Author, Summary: body.Summary, Confirm: body.Confirm, EndsConflict: body.Confirm}
	if err := server.SetBase(&e, body.Base); err != nil {
		return err
	}
	if len(e.Base) == 0 {
		e.Mode = page.OnTop
	}
	saved, err := h.Save(w, r, func() (page.Saved, error) { return h.Pages.Revert(r.Context(), e, rev) })
	if err != nil {
		return err
	}
	return h.answerRestored(w, r, saved)
}

func (h *Handler) Restore(w http.ResponseWriter, r *http.Request) error {
	var body api.RestoreRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := parsePageOrFile(body.Path)
	if err != nil {
		return err
	}
	saved, err := h.Save(w, r, func() (page.Saved, error) {
		return h.Pages.Restore(r.Context(), page.Edit{Name: name, Author: body.Author, Summary: body.Summary})
	})
	if err != nil {
		return err
	}
	return h.answerRestored(w, r, saved)
}
