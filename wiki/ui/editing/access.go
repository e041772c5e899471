package editing

import (
	"errors"
	"maps"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// AskToConfirm answers the form f of a button such as Undo, whose action was refused because it would change who can
// read a text, as change describes. It shows a question with status 409. Agreeing sends the same fields again, plus a
// confirmation for the name change.To. The edit token is left out, so that it never appears in the HTML.
func (h *Handler) AskToConfirm(w http.ResponseWriter, r *http.Request, f *Form, change *scoped.ChangeError) error {
	show := &web.Confirm{Chrome: h.Layout.PageChrome(r, f.Name, "confirm"), Question: h.Words.AsSentence(change.In(h.Lang))}
	show.Chrome.Asks = true
	fields := maps.Clone(f.Values)
	fields.Del("token")
	fields.Set("confirm", change.To)
	show.Fields = fields
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, http.StatusConflict, screens.Confirm(show))
}

// mayFill reports whether the editor of the named page may be prefilled with text from another page, such as a
// template. That is allowed if it would reveal the text to no new readers, or if the user has agreed through ?confirm=.
// Otherwise mayFill adds a warning to the editor, with a link to confirm.
func (h *Handler) mayFill(r *http.Request, show *web.Edit, from string, name page.Name) bool {
	query := r.URL.Query()
	err := h.Wiki.Readers.Check(from, string(name))
	if err == nil || query.Get("confirm") == string(name) {
		return true
	}
	query.Set("confirm", string(name))
	show.Notices = append(show.Notices, web.Notice{
		Class: "warn", Text: h.Lang.T("That text is not in the editor yet: %s.", h.Words.AboutReaders(err)),
		Links: []web.Link{{URL: server.PageURL(name) + "?" + query.Encode(), Text: h.Lang.T("Use it all the same")}},
	})
	return false
}

// showReaders adds a note to the editor that says who will be able to read the named page. It adds nothing in a wiki
// without access rules, or if the author may not read the page and so should not learn its rule.
func (h *Handler) showReaders(show *web.Edit, name page.Name) {
	plan, err := h.Wiki.Readers.Plan()
	if err != nil || !plan.HasRules() || h.Wiki.Principal.Accounts && !h.Wiki.Principal.CanRead(string(name)) {
		return
	}
	show.Readers = plan.Who(h.Lang, string(name))
}

// whyNameRefused returns a notice that warns, before any typing, that a new page cannot have its name, or nil. For
// example, "hr/Pay" would miss the rule for "HR". Readers of that folder get a link to the editor of "HR/Pay".
func (h *Handler) whyNameRefused(name page.Name) *web.Notice {
	err := h.Wiki.Pages.CheckNewName(string(name))
	if err == nil || h.Wiki.Principal.Accounts && !h.Wiki.Principal.CanWrite(string(name)) { // whyReadOnly says that
		return nil
	}
	refusal, _ := errors.AsType[*api.Error](err)
	if refusal == nil || refusal.Code != scoped.CodeCapitals {
		return &web.Notice{Class: "warn", Text: h.Lang.T("You may not change pages here. Ask an admin.")}
	}
	detail, _ := h.Words.OfError(err)
	link := web.Link{URL: h.Layout.CreateURL(page.Name(refusal.To)), Text: h.Lang.T("Write “%s” instead", refusal.To)}
	return &web.Notice{Class: "warn", Text: h.Words.AsSentence(detail), Links: []web.Link{link}}
}

// whyReadOnly returns a notice that warns the sender of r, before any typing, that saving the named page will be
// refused, with a link to the login for a visitor. It returns nil if the sender may save, or lacks only the edit token,
// for which the editor has a field.
func (h *Handler) whyReadOnly(r *http.Request, name page.Name) []web.Notice {
	switch p := &h.Wiki.Principal; {
	case !p.Accounts && !h.Wiki.Guard.HasEditToken():
		return h.whyRefused(h.Wiki.Guard.Identify(r)) // without accounts, all requests share h.Wiki.Principal
	case !p.Accounts || p.CanWrite(string(name)):
		return nil
	case p.User != "":
		return []web.Notice{{Class: "warn", Text: h.Lang.T("You may not change pages here. Ask an admin.")}}
	}
	return []web.Notice{{Class: "warn", Text: h.Lang.T("To save here, you need an account."), Links: []web.Link{
		{URL: layout.LoginURL(server.PageURL(name) + "?edit"), Text: h.Lang.T("Log in")},
	}}}
}

// whyRefused returns a notice that explains why the visitor p cannot edit a wiki that needs neither an account nor a
// token, for example because the node has not yet joined its mesh. It returns nil if p may edit, or if no reason is
// known.
func (h *Handler) whyRefused(p authz.Principal) []web.Notice {
	if p.Refusal == nil || p.Can(authz.EditSome) {
		return nil
	}
	detail, _ := h.Words.OfError(p.Refusal)
	help := web.Link{URL: server.HelpFor(p.Refusal.Code, p.Refusal.Status), Text: h.Lang.T("Help")}
	return []web.Notice{{Class: "warn", Text: h.Words.AsSentence(detail), Links: []web.Link{help}}}
}
