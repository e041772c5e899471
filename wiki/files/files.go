package files

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/erased"
	"github.com/erwik/erwik/wiki/server"
)

func fileURL(name page.FileName) string { return markdown.URL(name.Shown()) }

// versionsURL returns the address of the screen of a file.
func versionsURL(name page.FileName) string { return fileURL(name) + "?history" }

// fileName reads a file's name in an address.
func fileName(r *http.Request) (page.FileName, error) {
	return page.ParseFileName(mux.Vars(r)["path"])
}

// Get serves GET /-/files/{path} and what its query asks for.
func (h *Handler) Get(w http.ResponseWriter, r *http.Request) error {
	name, err := fileName(r)
	if err != nil {
		return err
	}
	if string(name) != mux.Vars(r)["path"] {
		target := fileURL(name)
		if r.URL.RawQuery != "" {
			target += "?" + r.URL.RawQuery
		}
		http.Redirect(w, r, target, http.StatusPermanentRedirect)
		return nil
	}
	query := r.URL.Query()
	if query.Has("history") || query.Has("edit") {
		return h.filePage(w, r, name)
	}
	if rev := query.Get("rev"); rev != "" {
		hash, err := storage.ParseHash(rev)
		if err != nil {
			return api.BadRequest("rev", "%v", err)
		}
		v, err := h.Pages.FileRevision(name, hash)
		if err != nil {
			return err
		}
		if v.Manifest == nil {
			return page.ErrNoFile
		}
		w.Header()["Cache-Control"] = server.ValueNoCache // it may be erased
		if h.Audience(name.Shown()) != "" {
			w.Header().Set("Cache-Control", "private, no-cache")
		}
		return h.sendSized(w, r, name, v)
	}
	f, err := h.Pages.File(name)
	if err != nil {
		return err
	}
	if !f.Live {
		return h.goneFile(w, r, f)
	}
	w.Header()["Cache-Control"] = server.ValueNoCache
	if query.Has("thumbnail") {
		return h.sendThumbnail(w, r, name, f.Shown)
	}
	return h.sendSized(w, r, name, f.Shown)
}

// goneFile leads to the present name of a renamed file. As for pages, programs that ask for JSON get an error instead.
func (h *Handler) goneFile(w http.ResponseWriter, r *http.Request, f *page.File) error {
	if err := h.Pages.Erasures().Check(f.Heads...); err != nil {
		return err
	}
	to := h.Pages.RenamedTo(page.Name(f.Name.Shown()))
	if to == "" || strings.HasPrefix(r.Header.Get("Accept"), "application/json") {
		return h.missingFile(w, r, f)
	}
	target := markdown.URL(string(to))
	if r.URL.RawQuery != "" {
		target += "?" + r.URL.RawQuery
	}
	w.Header()["Cache-Control"] = server.ValueNoCache
	http.Redirect(w, r, target, http.StatusTemporaryRedirect)
	return nil
}

// fileTag is the entity tag of a revision of a file.
func fileTag(v *page.FileVersion) string {
	sum := sha256.Sum256(v.Manifest.Encode())
	return `"` + hex.EncodeToString(sum[:16]) + `"`
}

// variantTag is the entity tag of something that is made of a revision.
func variantTag(v *page.FileVersion, variant string) string {
	return strings.TrimSuffix(fileTag(v), `"`) + "-" + variant + `"`
}

// sendUnchanged sets the entity tag of the named file. If the client has that version, it responds and returns true.
func sendUnchanged(w http.ResponseWriter, r *http.Request, name page.FileName, etag string) bool {
	w.Header()["Etag"] = []string{etag}
	match := r.Header.Get("If-None-Match")
	if match == "" || !server.ETagMatches(match, etag) {
		return false
	}
	// A browser applies these headers to the file that it has, so they must not have the policy of pages.
	w.Header().Del("Content-Security-Policy")
	if contentType, known := server.FileTypes[strings.ToLower(extension(name))]; known {
		w.Header().Set("Content-Security-Policy", policyOf(contentType))
	}
	w.WriteHeader(http.StatusNotModified)
	return true
}

// policyOf returns the Content-Security-Policy for a file of a content type. None allows a script. Audio and video keep
// their origin, because the player that a browser builds around them could not load them otherwise.
func policyOf(contentType string) string {
	switch kind, _, _ := strings.Cut(contentType, "/"); {
	case contentType == "application/pdf":
		return server.PDFPolicy
	case kind == "audio" || kind == "video":
		return server.FilePolicy + " allow-same-origin"
	}
	return server.FilePolicy
}

// sendFile streams a file.
func (h *Handler) sendFile(w http.ResponseWriter, r *http.Request, name page.FileName, v *page.FileVersion) error {
	header := w.Header()
	patch, err := h.patchFor(w, r, v)
	if err != nil {
		return err
	}
	etag := fileTag(v)
	if len(patch) > 0 {
		etag = variantTag(v, "nogps")
	}
	if sendUnchanged(w, r, name, etag) {
		return nil
	}
	content := h.openFile(w, r, v)
	defer content.Close()
	first, last := FirstRange(r, v.Manifest.Size)
	content.until = last
	if r.Method == http.MethodHead {
		content.until = first
	}
	// HEAD reads the file only for its type, and fetches nothing from other nodes for that.
	needsContent := server.TypeNeedsContent(string(name))
	isRead := r.Method != http.MethodHead || needsContent && v.Missing == 0
	if isRead && v.Manifest.Size > 0 {
		if err := content.open(int(first / storage.MaxChunk)); err != nil {
			return err
		}
	}
	var head []byte
	if len(v.Manifest.Chunks) > 0 && content.chunk != nil && content.index == 0 {
		head = make([]byte, min(512, content.chunk.Size()))
		if _, err := content.chunk.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
	}
	contentType, inline := server.TypeOf(string(name), head)
	header.Set("Content-Type", contentType)
	header.Set("Content-Security-Policy", policyOf(contentType))
	disposition := "attachment"
	if inline {
		disposition = "inline"
	}
	header.Set("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": name.Title()}))
	if needsContent && !isRead { // no header is better than one that GET would contradict
		header["Content-Type"] = nil // or ServeContent would read the file for it
		header.Del("Content-Disposition")
	}
	http.ServeContent(w, r, "", time.Time{}, io.NewSectionReader(patch.Over(content), 0, v.Manifest.Size))
	return nil
}

func extension(name page.FileName) string {
	title := name.Title()
	if at := strings.LastIndexByte(title, '.'); at >= 0 {
		return title[at:]
	}
	return ""
}

// fileEdit reads what a request wants of a file, but for its bytes.
func fileEdit(name page.FileName, get func(string) string, bases []string) (page.FileEdit, error) {
	e := page.FileEdit{Name: name, Author: get("author"), Summary: get("summary")}
	var fields []string
	for _, value := range bases {
		fields = append(fields, strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })...)
	}
	var base page.Edit
	err := server.SetBase(&base, fields)
	e.Base, e.Mode = base.Base, base.Mode
	return e, err
}

// matchFile makes the headers If-Match and If-None-Match count for an edit. An If-Match that
// names the current version stands for a missing base, but it names only one side of a conflict.
func matchFile(r *http.Request, e *page.FileEdit) {
	isBase := len(e.Base) == 0 && e.Mode != page.OnTop && r.Header.Get("If-Match") != ""
	if isBase {
		e.Mode = page.OnTop
	}
	e.Allow = func(current *page.File) error {
		if !current.Live {
			return server.CheckMatch(r, "")
		}
		err := server.CheckMatch(r, fileTag(current.Shown))
		if err == nil && isBase && current.Conflict {
			err = &page.FileConflictError{Name: current.Name, Current: current, Deletes: e.Delete}
		}
		return err
	}
}

func (h *Handler) Put(w http.ResponseWriter, r *http.Request) error {
	name, err := fileName(r)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	e, err := fileEdit(name, query.Get, query["base"])
	if err != nil {
		return err
	}
	matchFile(r, &e)
	if err := h.checkUpload(r.Context(), e, r.ContentLength); err != nil {
		return err
	}
	saved, err := h.saveFile(w, r, &e, r.Body, choices{gps: query.Get("gps"), followsPage: query.Get("follow") == "true"})
	if err != nil {
		return err
	}
	name, m := e.Name, e.Manifest
	if saved.WasErased {
		api.AddWarning(w.Header(), erased.Warning)
	}
	status := http.StatusOK
	var redirects api.Redirects
	if saved.Created {
		status = http.StatusCreated
		redirects = h.Catalog.Redirects(name.Shown())
		w.Header().Set("Location", fileURL(name))
	}
	return server.AnswerJSON(w, r, status, api.SavedFile{
		Path: string(name), Commit: saved.Commit.Hash, Heads: saved.Heads, Redirects: redirects,
		Size: m.Size, SHA256: hex.EncodeToString(m.SHA256[:]), Link: markdown.WikiTarget(string(name)), GPSRemoved: saved.lostPosition,
	})
}

// choices are what the sender of a file has decided beforehand.
type choices struct {
	gps         string // see screenUpload
	followsPage bool   // see nameAfterUpload
}

// savedFile is the result of an upload.
type savedFile struct {
	page.Saved
	lostPosition bool
}

// saveFile takes the bytes of a file in and saves it, after checkUpload. It sets the manifest and the final name in e.
func (h *Handler) saveFile(w http.ResponseWriter, r *http.Request, e *page.FileEdit, body io.Reader, chosen choices) (savedFile, error) {
	owner := h.pageAbove(e.Name)
	stored, lostPosition, err := h.storeBytes(w, r, e.Name, body, chosen.gps)
	if err != nil {
		return savedFile{}, err
	}
	defer func() {
		if err := stored.Release(); err != nil {
			h.Log.Error("throw away what an upload left", "err", err)
		}
	}()
	sender, err := h.AfterUpload(r)
	if err != nil {
		return savedFile{}, err
	}
	now := &Handler{h.ViewOf(r, sender.Principal)}
	isNew := len(e.Base) == 0 && e.Mode != page.OnTop // a base belongs to the old name
	if e.Name, err = now.nameAfterUpload(w, e.Name, owner, chosen.followsPage && isNew); err != nil {
		return savedFile{}, err
	}
	e.Manifest = stored.Manifest()
	saved, err := now.Save(w, r, func() (page.Saved, error) { return now.Pages.SaveFile(r.Context(), *e) })
	return savedFile{saved, lostPosition}, err
}

// storeBytes reads body into the store. The caller releases the result.
func (h *Handler) storeBytes(w http.ResponseWriter, r *http.Request, name page.FileName, body io.Reader, gps string) (_ *storage.Upload, lostPosition bool, _ error) {
	in := h.HoldBody(w, r, body)
	defer in.Release()
	if err := in.Grow(storage.MaxChunk); err != nil {
		return nil, false, err
	}
	content, err := screenUpload(in, gps, r.ContentLength)
	if err != nil {
		return nil, false, err
	}
	stored, err := h.receiver().Receive(r.Context(), content)
	if err != nil {
		return nil, false, err
	}
	if warning := content.warning(name); warning != "" {
		api.AddWarning(w.Header(), warning)
	}
	return stored, content.hasRemoved(), nil
}

// fileBody marks the errors of a client that sends a file.
type fileBody struct{ in io.Reader }

// Read implements io.Reader.
func (b *fileBody) Read(p []byte) (int, error) {
	n, err := b.in.Read(p)
	if err != nil && err != io.EOF && !errors.Is(err, limit.ErrMemory) {
		err = api.BadRequest("body", "it ended early: %v", err)
	}
	return n, err
}

// removeFile saves that a file is deleted; fields are those of a query or a form.
func (h *Handler) removeFile(w http.ResponseWriter, r *http.Request, name page.FileName, fields url.Values) (page.Saved, error) {
	e, err := fileEdit(name, fields.Get, fields["base"])
	if err != nil {
		return page.Saved{}, err
	}
	e.Delete = true
	matchFile(r, &e)
	saved, err := h.Save(w, r, func() (page.Saved, error) { return h.Pages.SaveFile(r.Context(), e) })
	return saved, err
}

func (h *Handler) Delete(w http.ResponseWriter, r *http.Request) error {
	name, err := fileName(r)
	if err != nil {
		return err
	}
	saved, err := h.removeFile(w, r, name, r.URL.Query())
	if err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.SavedFile{Path: string(name), Commit: saved.Commit.Hash, Heads: saved.Heads})
}

func (h *Handler) List(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	files, next, err := h.Pages.Files(query.Get("prefix"), query.Get("cursor"), limit)
	if err != nil {
		return err
	}
	items := make([]api.File, len(files))
	for i, f := range files {
		v := f.Shown
		items[i] = api.File{
			Path: string(f.Name), Size: v.Manifest.Size, SHA256: hex.EncodeToString(v.Manifest.SHA256[:]), Commit: v.Hash, Heads: f.Heads,
			Time: v.Author.When(), Author: v.Author.Name, Missing: v.Missing, Conflict: f.Conflict,
		}
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(items, next))
}
