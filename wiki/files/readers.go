package files

import (
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// This file says who will read an upload, and asks before it gets wider readers than the page that lacks it.

// readersNotices says who can read a file, to those who may replace it. It says nothing in a wiki without rules.
func (h *Handler) readersNotices(name page.FileName) ([]web.Notice, error) {
	plan, err := h.Readers.Plan()
	if err != nil || !plan.HasRules() || !h.Principal.CanWrite(name.Shown()) {
		return nil, err
	}
	return []web.Notice{{Text: h.Lang.T("Who can read the file “%s”: %s.", name, plan.Who(h.Lang, name.Shown()))}}, nil
}

// isWider reports whether more people could read an upload than the page from which it was begun, if any.
func (h *Handler) isWider(name page.FileName, from string) bool {
	mayKnow := h.Principal.CanRead(from) && h.Principal.CanWrite(name.Shown())
	return from != "" && mayKnow && h.Readers.Widens(from, name.Shown())
}

// readersQuestion returns what to ask if a form with some fields would give name wider readers, and has not confirmed that.
// Otherwise it returns "".
func (h *Handler) readersQuestion(name page.FileName, fields url.Values) string {
	if !h.isWider(name, fields.Get("page")) || fields.Get("confirm") == string(name) {
		return ""
	}
	return h.Lang.T("Not uploaded yet. Change the name or tick the box, then choose the file again.")
}

// uploadScreen returns the form for a name. from is the page whose link has led to it, or "".
func (h *Handler) uploadScreen(r *http.Request, name page.FileName, from string) (screens.Upload, error) {
	show := screens.Upload{
		Chrome: h.Layout().Chrome(r, h.Lang.T("Upload a file")), Form: h.fileForm(r),
		LinkedFrom: from, IsWider: h.isWider(name, from),
	}
	show.Chrome.NoIndex, show.Form.Path = true, string(name)
	show.Form.Locked = h.Layout().IsLocked(name.Shown())
	var err error
	show.Remarks, err = h.readersNotices(name)
	if show.IsWider {
		text := h.Lang.T("Some of them cannot read the page “%s”. A name that begins with “%s” keeps the file from them.", from, from+"/")
		show.Remarks = append(show.Remarks, web.Notice{Class: "warn", Text: text})
	}
	return show, err
}

func (h *Handler) redirectNotices(name page.FileName) []web.Notice {
	return screens.RedirectNotices(h.Lang, h.Catalog.Redirects(name.Shown()))
}

// askInstead shows the form again with a question, in place of saving its file.
func (h *Handler) askInstead(w http.ResponseWriter, r *http.Request, name page.FileName, fields url.Values, file io.Reader, question string) error {
	in := h.HoldBody(w, r, io.LimitReader(file, h.receiver().Most()))
	_, err := io.Copy(io.Discard, &fileBody{in}) // a browser shows no response before it has sent everything
	in.Release()
	if err != nil {
		return err
	}
	return h.askAgain(w, r, name, fields, question)
}

// askAgain shows the form that had some fields, with the reason why its file was not saved.
func (h *Handler) askAgain(w http.ResponseWriter, r *http.Request, name page.FileName, fields url.Values, text string) error {
	show, err := h.uploadScreen(r, name, fields.Get("page"))
	if err != nil {
		return err
	}
	if fields.Has("base") { // it replaces a file
		show.Form.Action, show.Form.Fixed, show.Form.Base = fileURL(name), true, strings.Join(fields["base"], " ")
	}
	show.OtherKind = fields.Get(kindField)
	show.Remarks = append(show.Remarks, web.Notice{Class: "bad", Text: text})
	return screens.Respond(w, r, http.StatusConflict, h.Web, show)
}
