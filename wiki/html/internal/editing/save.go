package editing

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/proposal"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

type Saver struct {
	wiki *server.Server // as the reader may see and change it
}

func NewSaver(wiki *server.Server) Saver {
	return Saver{wiki: wiki}
}

// SaveFunc is Save, or something that ends in it.
type SaveFunc func(ctx context.Context, e page.Edit) (page.Saved, error)

// Save is the [saveFunc] of edits and deletions.
func (s Saver) Save(ctx context.Context, e page.Edit) (page.Saved, error) {
	saved, err := through.Save(ctx, s.wiki, e)
	if err == nil {
		s.NoteCreation(ctx, saved)
	}
	return saved, err
}

// SaveAndRedirect saves and sends the reader to the page.
func (s Saver) SaveAndRedirect(w http.ResponseWriter, r *http.Request, e page.Edit, save SaveFunc) error {
	saved, err := s.wiki.Save(w, r, func() (page.Saved, error) { return save(r.Context(), e) })
	if err != nil {
		return err
	}
	pairs := []string{"saved", saved.Commit.Hash.String()}
	if saved.Merged {
		pairs = append(pairs, "merged", layout.JoinBase(e.Base))
	}
	if saved.WasErased {
		pairs = append(pairs, "erased", "1")
	}
	if saved.SameLine {
		pairs = append(pairs, "sameline", "1")
	}
	if saved.Unchanged {
		pairs = append(pairs, "unchanged", "1")
	}
	http.Redirect(w, r, layout.WithQuery(saved.Name, pairs...), http.StatusSeeOther)
	return nil
}

// NoteCreation reports a page that a user has just made. A failure is only logged, because the page is saved.
func (s Saver) NoteCreation(ctx context.Context, saved page.Saved) {
	if !saved.Created || saved.Commit == nil || s.wiki.Created == nil || s.wiki.Principal.User == "" {
		return
	}
	if err := s.wiki.Created(context.WithoutCancel(ctx), s.wiki.Principal, string(saved.Name), saved.Commit.Hash); err != nil {
		s.wiki.Log.Warn("watch a new page", "page", saved.Name, "err", err)
	}
}

func (s Saver) SaveText(w http.ResponseWriter, r *http.Request, e page.Edit, f *Form) error {
	if !f.Values.Has("text") {
		return server.BadRequest("form", `the field "text" is missing`)
	}
	if marker := f.marker(); marker > 0 {
		if line := merge.MarkerLine(f.Text, marker); line > 0 {
			return &server.MarkerError{Line: line}
		}
	}
	e.Text, e.Ask = []byte(f.Text), true
	if s.repeatsStarter(r, e) {
		http.Redirect(w, r, layout.WithQuery(e.Name, "saved", "", "unchanged", "1"), http.StatusSeeOther)
		return nil
	}
	return s.SaveAndRedirect(w, r, e, s.Save)
}

// repeatsStarter reports whether an edit leaves a page as it comes with the program. That needs no commit.
func (s Saver) repeatsStarter(r *http.Request, e page.Edit) bool {
	if len(e.Base) > 0 {
		return false
	}
	p, err := s.wiki.Pages.Page(r.Context(), e.Name)
	return err == nil && p.Starter && slices.Equal(p.Text, e.Text)
}

// Tick changes a task item of the text that the reader sees, which may not be the newest.
func (s Saver) Tick(w http.ResponseWriter, r *http.Request, e page.Edit, f *Form) error {
	at, err := strconv.Atoi(f.Values.Get("task"))
	if err != nil || len(e.Base) == 0 {
		return server.BadRequest("task", "it is none of this page; reload the page")
	}
	p, err := through.Read(s.wiki, nil, r, f.Name)
	if err != nil {
		return err
	}
	text := p.Text
	if !slices.Equal(p.Heads, e.Base) { // another user has edited the page
		if len(e.Base) > 1 { // no revision holds the text that the reader saw
			return server.BadRequest("task", "the page has changed; reload it")
		}
		if _, text, err = s.wiki.Pages.Revision(f.Name, e.Base[0]); err != nil {
			return err
		}
	}
	e.Ask = true
	done := f.Values.Get("done") != ""
	var ok bool
	if e.Text, ok = markdown.Tick(text, at, done); !ok {
		return server.BadRequest("task", "it is none of this page; reload the page")
	}
	if e.Summary == "" {
		e.Summary = "ticked a task"
		if !done {
			e.Summary = "opened a task again"
		}
	}
	saved, err := s.wiki.Save(w, r, func() (page.Saved, error) { return s.Save(r.Context(), e) })
	if err != nil {
		return err
	}
	if !saved.Merged { // otherwise the places in the text have moved
		w.Header().Set("Erwik-Base", layout.JoinBase(saved.Heads))
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// Accept saves the merged or proposed text that the reader has seen, on all its heads.
func (s Saver) Accept(w http.ResponseWriter, r *http.Request, e page.Edit) error {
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
	return s.SaveAndRedirect(w, r, e, s.Save)
}

// acceptProposal saves the proposal of a page whose heads the reader has seen.
func (s Saver) acceptProposal(w http.ResponseWriter, r *http.Request, p *page.Page, author string) error {
	text, err := proposal.For(r.Context(), s.wiki.Store, p)
	if err != nil {
		return err
	}
	if text == "" {
		return proposal.ErrChanged
	}
	return s.SaveAndRedirect(w, r, proposal.Edit(s.wiki.Pages, p, text, author), s.wiki.Pages.Save)
}

// AcceptProposals serves POST /-/conflicts.
func (s Saver) AcceptProposals(w http.ResponseWriter, r *http.Request) error {
	values, err := s.wiki.ReadForm(w, r)
	if err != nil {
		return err
	}
	request := api.AcceptRequest{Author: layout.AuthorOf(w, r, values)}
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
