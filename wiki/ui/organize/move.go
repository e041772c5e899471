package organize

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// shownUpdated is the most pages that a screen lists as having links which a move or copy affects.
const shownUpdated = 20

// searchedBelow is for how many pages below a moved one the form looks up the links.
const searchedBelow = 200

// MaxAcceptedShown is how many pages the notice after a move names, among the pages whose unchecked merges the move has
// accepted by saving them.
const MaxAcceptedShown = 5

// AskToMove serves GET /{page}?move, which asks for a new parent folder of the named page, and GET /{page}?rename,
// which asks for a new title and starts with the present one.
func (h *Handler) AskToMove(w http.ResponseWriter, r *http.Request, name page.Name) error {
	query := r.URL.Query()
	if query.Get("to") == "" {
		query.Del("to")
	}
	if query.Has("rename") {
		remotepage.AwaitSaves(r.Context(), h.Wiki)
		query.Set("title", h.Titles.Of(name))
	}
	return h.movePage(w, r, h.destinationIn(query, name, false), refusedMove{})
}

// refusedMove is a submitted form for a move or copy that was refused, with the reason, so that the question can be
// shown again with the same checkboxes and an explanation. The zero value means that the question is asked for the
// first time.
type refusedMove struct {
	why  error // see whyNotMoved
	form url.Values
}

// movePage shows the form that renames or moves a page or folder, filled in with the chosen destination. The form says
// who will be able to read the page, and in which pages links will be updated. If the last attempt was refused, the
// form explains the refusal with status 409, and asks for a confirmation if the readers would change.
func (h *Handler) movePage(w http.ResponseWriter, r *http.Request, chosen destination, last refusedMove) error {
	name, to := chosen.from, chosen.to
	onlyTitle := chosen.hasTitle && h.keepsName(name)
	p, err := h.Wiki.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	below, files := h.Wiki.Catalog.Count(string(name)), h.Wiki.Catalog.CountFiles(string(name))
	isKept, err := h.Wiki.Readers.Folders().Has(string(name))
	if err != nil {
		return err
	}
	if !p.Live && below+files == 0 && !isKept || p.Starter && !onlyTitle {
		return page.ErrNoPage
	}
	show := screens.Rename{Chrome: h.Layout.QuestionChrome(r, name, "move"), Base: layout.JoinBase(p.Heads), To: to, Below: below, IsFolder: !p.Live}
	if show.IsFolder && below == 0 {
		show.OnlyFiles = files
	}
	show.NameFields, show.KeepsName = h.nameFields(chosen), onlyTitle
	status := http.StatusOK
	if notice := h.whyNotMoved(last.why, to); notice != nil {
		status, show.Notices = http.StatusConflict, []web.Notice{*notice}
	}
	if change, ok := errors.AsType[*scoped.ChangeError](last.why); ok {
		show.Confirm = true
		show.KeepsReaders = change.KeepsReaders()
		show.KeepsRule = change.KeepsReaders() && len(change.KeptOpen.Names) > 0
	}
	if readers, err := h.Wiki.Readers.Plan(); err == nil {
		show.HasRule = readers.HasRule(string(name))
	}
	if last.form != nil {
		show.LeavesRule, show.LeavesBelow = leavesRule(last.form), !last.form.Has("below")
	}
	chosen.withRule, chosen.withBelow = !show.LeavesRule, p.Live && below > 0 && !show.LeavesBelow
	show.Readers, show.Asked = h.futureReaders(chosen), chosen.boxes()
	links, isComplete, err := h.linksInto(r.Context(), name, !p.Live || chosen.withBelow)
	if err != nil {
		return err
	}
	show.Updated = h.Titles.LinkItems(slices.DeleteFunc(links, func(l catalog.Backlink) bool { // links of starter pages do not change
		from, err := h.Wiki.Pages.Page(r.Context(), l.Name)
		return err == nil && from.Starter || !h.Wiki.Principal.Writes.Has(string(l.Name)) || h.Wiki.Readers.Widens(to, string(l.Name))
	}))
	if !isComplete {
		show.MoreUpdated = h.Lang.T("There may be more.")
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, show)
}

// linksInto returns up to shownUpdated pages that link to the named page or, if withBelow is set, to a page below it.
// isComplete is false if a limit has ended the search.
func (h *Handler) linksInto(ctx context.Context, name page.Name, withBelow bool) (all []catalog.Backlink, isComplete bool, err error) {
	targets, isComplete := []page.Name{name}, true
	if withBelow {
		below, next, err := h.Wiki.Pages.Pages(string(name)+"/", "", searchedBelow)
		if err != nil {
			return nil, false, err
		}
		for _, p := range below {
			targets = append(targets, p.Name)
		}
		isComplete = next == ""
	}
	listed, read := map[page.Name]bool{}, 0
	for _, target := range targets {
		links, next, err := h.Wiki.Catalog.Backlinks(ctx, string(target), "", shownUpdated)
		if err != nil {
			return nil, false, err
		}
		for _, link := range links {
			if !listed[link.Name] {
				all = append(all, link)
			}
			listed[link.Name] = true
		}
		read += len(links) // each costs a look into its page, also one that is listed already
		if next != "" || len(all) > shownUpdated || read > searchedBelow {
			return all[:min(len(all), shownUpdated)], false, nil
		}
	}
	return all, isComplete, nil
}

// whyNotMoved returns a notice that explains err, the refusal to move or copy a page to the given name, if the reader
// can resolve the refusal in the form: the name is taken, invalid or forbidden, or the page's readers would change. For
// any other error, and for a nil err, it returns nil.
func (h *Handler) whyNotMoved(err error, to string) *web.Notice {
	if errors.Is(err, scoped.ErrChange) {
		return &web.Notice{Class: "warn", Text: h.Lang.T("Not renamed yet: %s.", h.Words.AboutReaders(err))}
	}
	if denied, ok := errors.AsType[*api.Error](err); ok && denied.Status == http.StatusForbidden {
		return &web.Notice{Class: "bad", Text: h.Words.AsSentence(h.Lang.Translate(denied.Detail))}
	}
	if errors.Is(err, page.ErrPageExists) {
		return &web.Notice{Class: "bad", Text: h.Lang.T("There is a page “%s” already. Choose another name.", to), Links: []web.Link{{URL: markdown.URL(to), Text: h.Lang.T("Open it")}}}
	}
	if name, ok := errors.AsType[*page.NameError](err); ok {
		return &web.Notice{Class: "bad", Text: h.Lang.T("This name is refused: %s.", h.Words.Explain(name.Why)) + " " + h.Words.Sentence(name.Do)}
	}
	if field, ok := errors.AsType[*page.EditError](err); ok && field.Field == "to" {
		return &web.Notice{Class: "bad", Text: h.Lang.T("This name is refused: %s.", h.Words.Explain(field.Why))}
	}
	return nil
}

// Move handles the submitted form f that renames or moves a page or folder; e has the author, the summary and the
// version that the author saw. On success, or if the form changes nothing, it leads to the page. If the reader can
// resolve a refusal, for example by choosing another name, Move shows the form again.
func (h *Handler) Move(w http.ResponseWriter, r *http.Request, f *editing.Form, e page.Edit) error {
	remotepage.AwaitSaves(r.Context(), h.Wiki)
	chosen := h.destinationIn(f.Values, f.Name, false)
	m := rename.Request{
		From: f.MoveSource(), To: chosen.to, Base: e.Base, UpdateLinks: !f.Values.Has("keep_links"), Author: e.Author, Summary: e.Summary,
		Confirm: isConfirmed(f.Values, chosen), LeavesRule: !chosen.withRule, Retitle: true,
	}
	staysInPlace := chosen.to == string(f.Name)
	if h.Wiki.Pages.Exists(string(f.Name)) && (!staysInPlace || chosen.title != h.Titles.Of(f.Name)) {
		m.Title = chosen.title
	}
	err := chosen.refusal
	switch {
	case err != nil:
	case staysInPlace && m.Title == "" && !chosen.isTyped:
		return h.finish(w, r, f.Name, server.PageURL(f.Name), nil)
	default:
		err = h.rename(w, r, m)
	}
	if h.whyNotMoved(err, chosen.to) != nil {
		return h.movePage(w, r, chosen, refusedMove{err, f.Values})
	}
	return err
}

// rename performs the move m, including the page's files, and leads the reader to the new name. The query of that
// address lets the page say where it came from, and offer Undo. There is no Undo if a folder was merged into an
// existing folder, because moving it back would also take the pages that were there before.
func (h *Handler) rename(w http.ResponseWriter, r *http.Request, m rename.Request) error {
	below := strings.HasSuffix(m.From, "/")
	joins := below && m.From != m.To+"/" && h.Wiki.Catalog.Count(strings.Trim(m.To, "/")) > 0
	m.Interactive = true
	moved, err := h.Wiki.Move(w, r, m)
	if err != nil {
		return err
	}
	remotepage.AwaitSaves(r.Context(), h.Wiki) // so that the menu has the new title
	notices := h.moveNotices(m, moved)
	if !h.Wiki.Pages.IsLive(moved.Name) { // a folder without a page of its own
		return h.finish(w, r, moved.Name, server.PageURL(moved.Name), notices)
	}
	pairs := []string{"from", strings.TrimSuffix(m.From, "/")}
	if !joins { // else Undo would move pages that were there before
		pairs = append(pairs, "saved", moved.Commit.Hash.String())
	}
	for _, name := range moved.Accepted[:min(len(moved.Accepted), MaxAcceptedShown)] {
		pairs = append(pairs, "accepted", string(name))
	}
	if below {
		pairs = append(pairs, "below", "1") // for Undo
	}
	return h.finish(w, r, moved.Name, layout.WithQuery(moved.Name, pairs...), notices)
}

// moveNotices returns the warnings to show after the move m has completed. They name the links that are broken although
// m asked to update links, and the nodes that have not confirmed the new access rules and so may still serve the page
// to its former readers.
func (h *Handler) moveNotices(m rename.Request, moved *rename.Result) (all []web.Notice) {
	if m.UpdateLinks {
		all = screens.BrokenNotices(h.Lang, moved.Broken)
	}
	if len(moved.Unconfirmed) > 0 {
		all = append(all, web.Notice{Class: "warn", Text: h.Words.AsSentence(h.Lang.Translate(authz.UnconfirmedNote(moved.Unconfirmed)))})
	}
	return all
}
