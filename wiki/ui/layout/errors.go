package layout

import (
	"bytes"
	"errors"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// ShowError answers r with a page that explains err in the reader's language, says what to do next, and links to the
// help. The HTTP status follows from err. If a browser's GET has failed for lack of a login in a wiki with accounts,
// ShowError redirects to the login form instead, which leads back afterwards. screen is the HTML of the screen whose
// form was refused, or nil. The explanation then stands at its top, in place of a page of its own.
func (l Layout) ShowError(w http.ResponseWriter, r *http.Request, err error, screen []byte) {
	p := server.ProblemOf(err)
	if l.wiki.Principal.Accounts && p.Code == authz.CodeLogin && server.WantsPage(r) {
		http.Redirect(w, r, LoginURL(r.URL.RequestURI()), http.StatusSeeOther)
		return
	}
	detail, next := l.Words().OfError(err)
	detail = l.wiki.NodeInfo.Copying().Explain(p.Code, detail)
	l.wiki.LogProblem(r, p, err)
	server.SetProblemHeaders(w.Header(), p, err)
	chrome := l.Chrome(r, l.Words().problemTitle(p))
	chrome.NoIndex = true
	show := &web.Error{Chrome: chrome, Heading: chrome.Title, Detail: l.Words().AsSentence(detail), Next: l.Words().AsSentence(next), Status: p.Status, RequestID: p.RequestID}
	if name, ok := errors.AsType[*page.NameError](err); ok {
		show.Detail, show.Next = l.lang.T("This %s is refused: %s.", l.lang.Translate(i18n.Phrase(name.What())), l.Words().Explain(name.Why)), l.Words().Sentence(name.Do)
	}
	if errors.Is(err, page.ErrBusy) {
		show.Detail, show.Next = l.lang.T("Somebody else changed this page at the same time, so nothing was done."), l.lang.T("Go back, reload the page, and try again.")
	}
	switch p.Code { // Next addresses programs; people need other words
	case "no_page":
		show.Next = l.lang.T("Open its address, without an ending such as .md, to create it.")
	case "no_file":
		show.Next = l.lang.T("The list of files is at /-/files/.")
	}
	show.Help = server.HelpFor(p.Code, p.Status)
	show.Back = CameFrom(r)
	if err := l.respondWithError(w, r, show, screen); err != nil {
		l.wiki.Log.Error("write the page of an error", "err", err)
	}
}

// contentTag begins the content of a screen in layout.html.
const contentTag = `<main id="ui:content" tabindex="-1">`

func (l Layout) respondWithError(w http.ResponseWriter, r *http.Request, show *web.Error, screen []byte) error {
	frame, content, found := bytes.Cut(screen, []byte(contentTag))
	if !found {
		return l.Respond(w, r, show.Status, screens.Error(show))
	}
	var refusal bytes.Buffer
	if err := l.Write(&refusal, screens.Refusal(show)); err != nil {
		return err
	}
	w.Header()["Content-Type"] = server.ValueHTML
	server.Answer(w, r, show.Status, slices.Concat(frame, []byte(contentTag), refusal.Bytes(), content))
	return nil
}

// problemTitle returns the heading of the error page for p. A refusal gets one of a few general headings, chosen
// by the HTTP status. The exact titles of the other errors exist only in English.
func (w Words) problemTitle(p *server.Problem) string {
	switch {
	case p.Status == http.StatusNotFound:
		return w.lang.T("Not Found")
	case p.Status == http.StatusUnauthorized, p.Status == http.StatusForbidden:
		return w.lang.T("Not allowed")
	case w.lang == i18n.English && p.Status != http.StatusBadRequest && p.Status != http.StatusConflict:
		return p.Title
	case p.Status == http.StatusServiceUnavailable, p.Status == http.StatusTooManyRequests:
		return w.lang.T("Not possible at the moment")
	case p.Status >= http.StatusInternalServerError:
		return w.lang.T("This node has a problem")
	}
	return w.lang.T("That did not work")
}
