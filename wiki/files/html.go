package files

import (
	"cmp"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// filesLength is how many files a page of the list has.
const filesLength = 100

// ListPage serves GET /-/files/: the list, and the form for a new one.
func (h *Handler) ListPage(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if old, isFolder := strings.CutSuffix(query.Get("prefix"), "/"); isFolder {
		if to := h.MovedFiles(old); to != "" {
			query.Set("prefix", to+"/")
			server.RedirectOnward(w, r, server.FilesPath, query.Encode())
			return nil
		}
	}
	if name, err := page.ParseFileName(query.Get("path")); err == nil {
		upload, err := h.uploadScreen(r, name, query.Get("page"))
		if err != nil {
			return err
		}
		if upload.Deleted, err = h.findDeleted(name, linkingPage(r)); err != nil {
			return err
		}
		if len(upload.Remarks) > 0 || upload.Deleted != nil { // below the list, nobody would see them
			return screens.Respond(w, r, http.StatusOK, h.Web, upload)
		}
	}
	show := &web.Files{Chrome: h.Layout().Chrome(r, h.Lang.T("Files")), Prefix: query.Get("prefix"), Query: strings.TrimSpace(query.Get("q")), Form: h.fileForm(r)}
	folder := page.Name(show.Prefix).Folder()
	show.FolderURL, show.DeletedURL = layout.FilesURL(folder), history.DeletedFilesURL(folder)
	show.Form.Path = cmp.Or(query.Get("path"), h.uploadFolder(show.Prefix))
	show.Form.Locked = h.Layout().IsLocked(strings.TrimSuffix(show.Form.Path, "/"))
	files, next, err := h.Pages.FindFiles(show.Prefix, show.Query, query.Get("cursor"), filesLength)
	if err != nil {
		return err
	}
	show.Chrome.Active, show.Chrome.NoIndex = "files", true
	for _, f := range files {
		row := h.fileRow(f.Shown)
		row.Conflict = f.Conflict
		show.Items = append(show.Items, row)
	}
	if next != "" {
		show.NextURL = server.FilesPath + "?" + url.Values{"prefix": {show.Prefix}, "q": {show.Query}, "cursor": {next}}.Encode()
	}
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Files(show))
}

// uploadFolder returns the folder that the form below the list suggests, with its slash. It is empty for a reader who
// may upload at the top of the wiki.
func (h *Handler) uploadFolder(prefix string) string {
	if !h.Layout().IsLocked("") {
		return ""
	}
	return strings.TrimPrefix(h.Layout().WritableFolder(page.Name(prefix))+"/", "/")
}

func (h *Handler) fileForm(r *http.Request) web.FileForm {
	return web.FileForm{Action: server.FilesPath, NeedToken: !h.Principal.Accounts && h.Guard.HasEditToken() && !h.Guard.MayEdit(r), Most: media.Size(h.Lang, h.receiver().Most())}
}

// fileRow describes a revision of a file.
func (h *Handler) fileRow(v *page.FileVersion) web.FileRow {
	return media.Row(h.Lang, h.Layout().Words().Revision(v.Commit), v)
}

// missingFile offers to upload a file, or to restore it; the status is 404 all the same.
func (h *Handler) missingFile(w http.ResponseWriter, r *http.Request, f *page.File) error {
	if server.WantsFileProblem(r) {
		return page.ErrNoFile
	}
	show, err := h.uploadScreen(r, f.Name, "")
	if err != nil {
		return err
	}
	show.Chrome.Title, show.Missing = f.Name.Title(), string(f.Name)
	if len(f.Heads) > h.Pages.Erasures().Now().Count(f.Heads) {
		show.HistoryURL = versionsURL(f.Name)
	}
	if show.Deleted, err = h.findDeleted(f.Name, ""); err != nil {
		return err
	}
	if show.OutOfSight, err = h.Pages.FileOutOfSight(f); err != nil {
		return err
	}
	w.Header().Del("Cache-Control")
	return screens.Respond(w, r, http.StatusNotFound, h.Web, show)
}

// The limits of the form's fields, in bytes and number.
const (
	maxField  = 64 << 10
	maxFields = 16
)

// Upload serves the form of the list; Post that of one file.
func (h *Handler) Upload(w http.ResponseWriter, r *http.Request) error {
	return h.uploadForm(w, r, "")
}

func (h *Handler) Post(w http.ResponseWriter, r *http.Request) error {
	name, err := fileName(r)
	if err != nil {
		return err
	}
	return h.uploadForm(w, r, name)
}

// uploadForm reads a form with a file in it, part by part: the file is last and
// is never whole in memory.
func (h *Handler) uploadForm(w http.ResponseWriter, r *http.Request, name page.FileName) error {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err == nil && kind == "application/x-www-form-urlencoded" {
		form, err := h.ReadForm(w, r)
		if err != nil {
			return err
		}
		return h.fileAction(w, r, name, form)
	}
	parts, err := r.MultipartReader()
	if err != nil {
		if !h.Guard.MayEdit(r) {
			return server.ErrNoToken
		}
		return api.BadRequest("form", "send it as multipart/form-data: %v", err)
	}
	fields := url.Values{}
	route.KeepForm(r, fields)
	for range maxFields {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return api.BadRequest("form", "it ended early: %v", err)
		}
		if part.FormName() == "file" {
			return h.uploadPart(w, r, name, fields, part)
		}
		value, err := io.ReadAll(io.LimitReader(part, maxField))
		if err != nil {
			return api.BadRequest("form", "it ended early: %v", err)
		}
		fields.Add(part.FormName(), string(value))
	}
	if err := h.Guard.AuthorizeForm(w, r, fields); err != nil {
		return err
	}
	return api.BadRequest("form", `the field "file" is missing`)
}

// uploadPart saves the file of a form.
func (h *Handler) uploadPart(w http.ResponseWriter, r *http.Request, name page.FileName, fields url.Values, part *multipart.Part) error {
	fields = withAuthor(r, fields)
	h, err := h.authorize(w, r, fields)
	if err != nil {
		return err
	}
	fixed := name
	if name, err = uploadName(fixed, fields, part.FileName()); err != nil {
		return err
	}
	if err := h.receiver().Check(r.ContentLength - maxField); err != nil { // the other fields take some of that
		return err
	}
	if question := cmp.Or(h.readersQuestion(name, fields), h.kindQuestion(fixed, fields, part.FileName())); question != "" {
		return h.askInstead(w, r, name, fields, part, question)
	}
	e, err := fileEdit(name, fields.Get, fields["base"])
	if err != nil {
		return err
	}
	if err := h.checkUpload(r.Context(), e, -1); err != nil {
		return err
	}
	saved, err := h.saveFile(w, r, &e, part, choices{gps: fields.Get("gps"), followsPage: true})
	if question := h.positionQuestion(err); question != "" {
		return h.askAgain(w, r, name, fields, question)
	}
	if err != nil {
		return err
	}
	next := versionsURL(e.Name)
	if saved.Created && !h.Catalog.Redirects(e.Name.Shown()).IsZero() {
		next += "&redirects"
	}
	if saved.WasErased {
		next += "&erased"
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}

// uploadName returns the name under which a form with some fields saves the file that the browser calls chosen. fixed is
// the name in the form's address, if that has one.
func uploadName(fixed page.FileName, fields url.Values, chosen string) (page.FileName, error) {
	if chosen == "" {
		return "", api.BadRequest("form", "no file was chosen")
	}
	if fixed != "" {
		return fixed, nil
	}
	raw := strings.TrimSpace(fields.Get("path"))
	if raw == "" || strings.HasSuffix(raw, "/") {
		raw += path.Base(strings.ReplaceAll(chosen, `\`, "/"))
	}
	return page.ParseFileName(raw)
}

// fileAction does what a form without a file asks for.
func (h *Handler) fileAction(w http.ResponseWriter, r *http.Request, name page.FileName, form url.Values) error {
	form = withAuthor(r, form)
	h, err := h.authorize(w, r, form)
	if err != nil {
		return err
	}
	if form.Get("action") == "check" {
		return h.checkForm(w, r, name, form)
	}
	switch action := form.Get("action"); {
	case name != "" && action == "move":
		return h.moveFile(w, r, name, form)
	case name != "" && action == "restore":
		return inPlainWords(h.restoreFile(w, r, name, form))
	case name != "" && action == "delete":
		if _, err := h.removeFile(w, r, name, form); err != nil {
			return inPlainWords(err)
		}
		http.Redirect(w, r, versionsURL(name), http.StatusSeeOther)
		return nil
	}
	return api.BadRequest("form", "send a file as multipart/form-data, or action=delete to the address of one")
}

// inPlainWords rewords the refusal of an outdated base, whose advice is for programs. Other errors stay.
func inPlainWords(err error) error {
	if _, isOutdated := errors.AsType[*page.FileConflictError](err); isOutdated {
		return api.Refuse(http.StatusConflict, "conflict", "look at its versions, and choose again", "somebody has changed the file meanwhile")
	}
	return err
}

// withAuthor gives a form without an author the name that the browser keeps. It changes a copy, since a refusal finds its
// form by the fields that were sent.
func withAuthor(r *http.Request, form url.Values) url.Values {
	form = form.Clone()
	if !form.Has("author") {
		form.Set("author", layout.TypedName(r))
	}
	return form
}

// authorize returns the handler for the sender of a form.
func (h *Handler) authorize(w http.ResponseWriter, r *http.Request, form url.Values) (*Handler, error) {
	view, err := h.Authorize(w, r, form)
	return &Handler{view}, err
}
