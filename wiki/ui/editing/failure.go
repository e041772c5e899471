package editing

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// ShowFailure answers the form f, whose save has failed with err, by showing the editor again with the author's text,
// so that no work is lost. The HTTP status follows from err. A notice gives the reason, and the editor is prepared for
// the next try:
//   - If a login or the edit token is missing, the editor asks for it.
//   - If the page was renamed to a place with other readers, the editor asks for a confirmation.
//   - If conflict markers are left, the notice asks to choose a version, or names the line of a stray marker.
//   - If the edit conflicts with others, or its base is unknown, the text gets both versions and a new base.
func (h *Handler) ShowFailure(w http.ResponseWriter, r *http.Request, f *Form, err error) error {
	p := server.ProblemOf(err)
	if p.Code == authz.CodeLogin {
		p.Status = http.StatusForbidden
	}
	h.Wiki.LogProblem(r, p, err)
	server.SetProblemHeaders(w.Header(), p, err)
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		f.Name = conflict.Name // the edit may have followed a rename
	}
	now := &page.Page{Name: f.Name, View: &page.View{}}
	if f.Name != "" {
		if found, pageErr := remotepage.Read(h.Wiki, nil, r, f.Name); pageErr == nil {
			now = found.Page
		}
	}
	show := h.editor(r, now)
	outOfSight := h.Wiki.Principal.Accounts && !h.Wiki.Principal.CanRead(string(f.Name)) // as after the end of a login
	if f.Name != "" && f.Values.Get("base") != "" && (outOfSight || wasRenamed(err)) {
		show.Heading = h.Lang.T("Edit %s", f.Name)
	}
	if f.Name == "" { // the name is refused, so the form keeps its address
		show.Heading, show.Chrome.Title, show.Chrome.URL = h.Lang.T("Not saved"), h.Lang.T("Not saved"), r.URL.EscapedPath()
	}
	show.CanManage = false
	h.fillIn(r, show, f)
	show.NeedToken = errors.Is(err, server.ErrNoToken)
	detail, next := h.Words.OfError(err)
	notice := web.Notice{Class: "bad", Text: h.Lang.T("Not saved. Your text is still below.") + " " + h.Words.AsSentence(detail) + " " + h.Words.AsSentence(next)}
	if show.NeedLogin = p.Code == authz.CodeLogin && !show.NeedToken; show.NeedLogin {
		notice.Text = h.Lang.T("Not saved yet: %s. Your text is still below.", detail)
	}
	if show.NeedToken {
		notice.Text = h.Lang.T("Not saved yet: this wiki asks for its edit token. Your text is still below.")
		if f.Values.Get("token") != "" {
			notice.Text = h.Lang.T("Not saved yet: this is not the edit token. Your text is still below.")
		}
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		notice.Text = h.Lang.T("Not saved yet: the page was renamed while you wrote. %s Your text is still below.", h.Words.AsSentence(change.In(h.Lang)))
		show.Confirm, show.Readers = change.To, ""
	}
	if left, ok := errors.AsType[*server.MarkerError](err); ok {
		notice.Text = h.Lang.T("Not saved yet: you have not chosen everywhere. Choose one, then save.")
		if lines := strings.Split(f.Text, "\n"); !hasChoice(f.Text, f.marker()) && left.Line <= len(lines) {
			notice.Text = h.Lang.T("Not saved yet: line %d still has a mark, “%.20s”. Delete it, then save.", left.Line, strings.TrimSpace(lines[left.Line-1]))
		}
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		notice.Text = h.showConflict(show, conflict)
		if f.Undo && show.Marker > 0 {
			show.Undo, show.Yours = true, ""
			notice.Text = h.Lang.T("This change can’t be undone by itself, because later edits changed the same lines. Choose the text to keep, then save.")
		}
	}
	if errors.Is(err, page.ErrUnknownBase) {
		marked, markErr := h.Wiki.Pages.MarkUnrelated(r.Context(), f.Text, now)
		if markErr != nil {
			return markErr
		}
		notice.Text = h.Lang.T("Not saved yet: no node in reach has the version that you edited.") + " " + h.howToChoose(marked)
		if h.Wiki.NodeInfo.Copying() != nil {
			notice.Text = h.Lang.T("Not saved yet: this node is still copying the wiki, and could not merge your edit.") + " " + h.howToChoose(marked)
		}
		show.Base, show.Yours, show.Text, show.Marker = layout.JoinBase(now.Heads), f.Text, marked.Text, marked.Marker
	}
	show.Notices = []web.Notice{notice}
	return h.Layout.Respond(w, r, p.Status, screens.Edit(show))
}

// wasRenamed reports whether err says that a save has failed because the page was renamed while its author wrote:
// either to a place with other readers, or to a place that the author may not read.
func wasRenamed(err error) bool {
	conflict, isConflict := errors.AsType[*page.ConflictError](err)
	return errors.Is(err, scoped.ErrChange) || isConflict && conflict.OutOfSight
}

// hasChoice reports whether text still has lines that begin with each of the three conflict markers "<", "=" and ">",
// repeated marker times. If so, the editor can offer a choice between versions. If not, the author has removed some
// markers by hand and overlooked another.
func hasChoice(text string, marker int) bool {
	return !slices.ContainsFunc([]string{"<", "=", ">"}, func(sign string) bool {
		return !strings.Contains("\n"+text, "\n"+strings.Repeat(sign, marker))
	})
}
