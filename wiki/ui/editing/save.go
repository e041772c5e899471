package editing

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/proposal"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
)

// Saver saves the edits that one reader submits through forms. On success its handlers answer the request, mostly with
// a redirect to the page. On failure they return the error without an answer, so that the caller can show the form
// again.
type Saver struct {
	wiki *server.View
}

// NewSaver returns a Saver that writes through wiki, which must be the view of the form's sender, so that the sender's
// access rules apply.
func NewSaver(wiki *server.View) Saver {
	return Saver{wiki: wiki}
}

// SaveFunc applies the edit e to a page, and returns the outcome. Examples are [Saver.Save] and [page.Service.Restore].
type SaveFunc func(ctx context.Context, e page.Edit) (page.Saved, error)

// Save saves e, an edit or a deletion of a page. If the node is still copying the wiki and lacks the version that was
// edited, a neighbor saves the edit. A new page is reported to [Saver.NoteCreation]. Save ignores the limit on
// concurrent saves, so pass it to [Saver.SaveAndRedirect], which enforces it.
func (s Saver) Save(ctx context.Context, e page.Edit) (page.Saved, error) {
	saved, err := remotepage.Save(ctx, s.wiki, e)
	if err == nil {
		s.NoteCreation(ctx, saved)
	}
	return saved, err
}

// SaveAndRedirect applies the edit e by calling the save function, subject to the limit on concurrent saves, and
// redirects the browser to the saved page. The query of the redirect carries the commit and the outcome, such as
// "merged" or "unchanged", from which the page words its confirmation. If the save fails, nothing is sent.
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

// NoteCreation calls the hook [server.Features.Created] if saved is a page that a logged-in user has just created; the
// node uses the hook to let the user watch the page. A failure is only logged, because the page is already saved.
func (s Saver) NoteCreation(ctx context.Context, saved page.Saved) {
	if !saved.Created || saved.Commit == nil || s.wiki.Principal.User == "" {
		return
	}
	if err := s.wiki.Created(context.WithoutCancel(ctx), s.wiki.Principal, string(saved.Name), saved.Commit.Hash); err != nil {
		s.wiki.Log.Warn("watch a new page", "page", saved.Name, "err", err)
	}
}

// SaveText answers the editor's button Save. It saves the text of the form f as the edit e, which already names the
// page, the author and the version that was edited, and redirects to the page. A text that still has one of the node's
// conflict markers is refused with a [server.MarkerError].
func (s Saver) SaveText(w http.ResponseWriter, r *http.Request, e page.Edit, f *Form) error {
	if !f.Values.Has("text") {
		return api.BadRequest("form", `the field "text" is missing`)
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
	if len(e.Base) == 0 {
		if created := creationOf(r.Context(), s.wiki, e.Name, f.Text); created != nil {
			http.Redirect(w, r, layout.WithQuery(e.Name, "saved", created.Hash.String()), http.StatusSeeOther)
			return nil
		}
	}
	return s.SaveAndRedirect(w, r, e, s.Save)
}

// A form that creates a page counts as sent again if the page began so lately, and has at most so many revisions.
const (
	repeatWithin    = 24 * time.Hour
	repeatRevisions = 50
)

// creationOf returns the commit that has lately created the named page with exactly this text, if the page has been
// edited since, or else nil. A form with that text is being sent again because its answer was lost.
func creationOf(ctx context.Context, wiki *server.View, name page.Name, text string) *storage.Commit {
	if now, err := wiki.Pages.Page(ctx, name); err != nil || !now.Live || string(now.Text) == text {
		return nil
	}
	history, err := wiki.Pages.History(name, 0, repeatRevisions)
	isDeletion := func(r storage.Revision) bool { return r.Kind == storage.KindDelete }
	if err != nil || len(history) == 0 || slices.ContainsFunc(history, isDeletion) {
		return nil
	}
	first, began, err := wiki.Pages.Revision(name, history[len(history)-1].Hash)
	if err != nil || len(first.Parents) > 0 || string(began) != text || time.Since(first.Committer.When()) > repeatWithin {
		return nil
	}
	return first
}

// repeatsStarter reports whether the edit e would save a built-in page, such as the initial Home, with its text
// unchanged. Such a page has no commit yet, and needs none until somebody really changes it.
func (s Saver) repeatsStarter(r *http.Request, e page.Edit) bool {
	if len(e.Base) > 0 {
		return false
	}
	p, err := s.wiki.Pages.Page(r.Context(), e.Name)
	return err == nil && p.Starter && slices.Equal(p.Text, e.Text)
}

// Tick saves a click on a checkbox of a task list. The form f gives the task's position in the text and its new state;
// e names the page, the author and, in e.Base, the version that the reader saw.
//
// The position refers to the text that the reader saw, which may no longer be the newest. Tick answers 204 No Content.
// If that text was the newest, the header Erwik-Base gives the base for the next click. Otherwise the old base still
// serves, since the positions of a newer text may differ.
func (s Saver) Tick(w http.ResponseWriter, r *http.Request, e page.Edit, f *Form) error {
	errNoTask := api.BadRequest("task", "it is none of this page; reload the page")
	errChanged := api.BadRequest("task", "the page has changed; reload it")
	at, err := strconv.Atoi(f.Values.Get("task"))
	if err != nil || len(e.Base) == 0 {
		return errNoTask
	}
	p, err := remotepage.Read(s.wiki, nil, r, f.Name)
	if err != nil {
		return err
	}
	seen, isOutdated := p.Text, !slices.Equal(p.Heads, e.Base)
	if isOutdated {
		if len(e.Base) > 1 { // no revision holds the text that the reader saw
			return errChanged
		}
		if _, seen, err = s.wiki.Pages.Revision(f.Name, e.Base[0]); err != nil {
			return err
		}
	}
	e.Ask = true
	done := f.Values.Get("done") != ""
	var ok bool
	if e.Text, ok = markdown.Tick(seen, at, done); !ok {
		return errNoTask
	}
	// The box may have had the wanted state in the old text, and another since, as after the reader's last click. So the
	// click is merged as a change from the opposite state. The save could only do that if it is a change of the old text.
	if isOutdated && slices.Equal(e.Text, seen) {
		opposite, _ := markdown.Tick(seen, at, !done)
		merged, err := blockmerge.Merge(r.Context(), string(opposite), string(e.Text), string(p.Text))
		if err != nil {
			return err
		}
		if !p.Live || p.Conflict || !merged.Clean() {
			return errChanged
		}
		e.Text, e.Base = []byte(merged.Text()), p.Heads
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
	if !isOutdated && !saved.Merged {
		w.Header().Set("Erwik-Base", layout.JoinBase(saved.Heads))
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// Accept answers the button that accepts a merge of the page e.Name. For a page in conflict it saves the proposed text,
// and for an automatic merge with warnings it saves the merged text, which ends the warnings. Accept refuses if the
// page has changed since e.Base, the versions that the reader has checked.
func (s Saver) Accept(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	p, err := s.wiki.Pages.Page(r.Context(), e.Name)
	if err != nil {
		return err
	}
	if p.Conflict && slices.Equal(p.Heads, e.Base) {
		return s.acceptProposal(w, r, p, e.Author)
	}
	if !slices.Equal(p.Heads, e.Base) || len(p.Warnings) == 0 {
		return api.BadRequest("base", "the page has changed; reload it, and check it again")
	}
	e.Text, e.Summary = p.Text, "accepted the merge"
	return s.SaveAndRedirect(w, r, e, s.Save)
}

// acceptProposal resolves the conflict of the page p by saving, in the name of author, the merged text that the wiki
// has suggested, and redirects to the page. The caller has checked that the reader saw the present versions. If there
// is no suggestion, the error is [proposal.ErrChanged].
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

// AcceptProposals serves POST /-/conflicts, which accepts the proposed merges of many pages at once. Each field
// "proposal" has the form "HASHES:NAME", with the versions that the reader saw, so that a page which has changed since
// is left alone. The redirect to the list of conflicts says how many were resolved and how many left.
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
