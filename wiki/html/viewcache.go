package html

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/stamp"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// viewKey is all that the view of a page takes from its request.
type viewKey struct {
	scopedName
	reader   reader
	mayWrite bool
	lang     i18n.Language
}

// cachedView is the whole response for a page. A new name in the wiki replaces its navigation, and keeps its frame.
type cachedView struct {
	*cachedFrame
	navigation
	etag    []string
	gzipped atomic.Pointer[[]byte] // made on demand
}

// navigation is what changes in every view when a page comes or goes.
type navigation struct {
	state menuState
	find  string // the search form, which counts the pages
	menu  template.HTML
}

// cachedFrame is a view without its navigation, and what it was made of. It is served only if these inputs have not
// been touched, or after they were compared with the present ones.
type cachedFrame struct {
	// Between the parts stand the search form, the menu and the text, which readers share.
	parts [4][]byte
	text  *cachedPage
	sum   [sha256.Size]byte // of parts and text

	// These are compared at each view.
	surroundings surroundings
	rules        <-chan struct{}
	latest       storage.Hash
	spread       spread

	// These are compared, with the heads and the text, after an input was touched.
	inputs    *stamp.Inputs
	heading   string
	closed    bool
	backlinks *web.Backlinks
}

func (h *Handler) viewKey(r *http.Request, name page.Name) viewKey {
	return viewKey{h.scoped(name), h.reader(r), h.mayWrite(r, name), h.Lang}
}

// serveCached responds with the cached view of a page if that is current, and reports whether it did.
func (h *Handler) serveCached(w http.ResponseWriter, r *http.Request, name page.Name) bool {
	key := h.viewKey(r, name)
	v, found := h.views.Get(key)
	if !found || !h.isFrameCurrent(r.Context(), name, v.cachedFrame) {
		return false
	}
	if v.state != h.menuState() {
		var err error
		v, err = h.cacheView(key, v.cachedFrame)
		if err != nil {
			return false // the caller meets it again, and reports it
		}
	}
	h.sendView(w, r, v)
	return true
}

func (h *Handler) isFrameCurrent(ctx context.Context, name page.Name, f *cachedFrame) bool {
	if f.surroundings != h.surroundings() || f.spread != h.spreadOf(f.latest) {
		return false
	}
	if f.rules != h.RightsChanged() || f.text.lineBreaks != h.LineBreaks() {
		return false
	}
	now := h.Catalog.Stamps().Now()
	if f.inputs.Unchanged() {
		return true
	}
	heads, err := h.Store.Heads(name.Path())
	isSame := func(a storage.Head, b storage.Hash) bool { return a.Hash == b }
	if err != nil || !slices.EqualFunc(heads, f.text.heads, isSame) || !h.isCurrent(f.text) {
		return false
	}
	if f.heading != h.Catalog.Heading(name) || f.closed != h.Readers.IsClosed(string(name)) {
		return false
	}
	backlinks, err := h.backlinks(ctx, name)
	if err != nil || !sameBacklinks(backlinks, f.backlinks) {
		return false
	}
	f.inputs.Confirm(now)
	return true
}

func sameBacklinks(a, b *web.Backlinks) bool {
	return a == b || a != nil && b != nil && a.More == b.More && slices.Equal(a.Items, b.Items)
}

// gap stands for what is inserted into a frame. Rendered and escaped text has no NUL.
const gap = "\x00"

// serveAndCache responds with a page that depends on nothing but its [viewKey] and the inputs of a [cachedView].
func (h *Handler) serveAndCache(w http.ResponseWriter, r *http.Request, p *page.Page, text *cachedPage) error {
	frame, err := h.newFrame(r, p, text)
	if err != nil {
		return err
	}
	v, err := h.cacheView(h.viewKey(r, p.Name), frame)
	if err != nil {
		return err
	}
	h.sendView(w, r, v)
	return nil
}

func (h *Handler) newFrame(r *http.Request, p *page.Page, text *cachedPage) (f *cachedFrame, err error) {
	f = &cachedFrame{
		text: text, surroundings: h.surroundings(), rules: h.RightsChanged(),
		latest: p.Latest.Hash, spread: h.spreadOf(p.Latest.Hash), heading: h.Catalog.Heading(p.Name),
	}
	if f.backlinks, err = h.backlinks(r.Context(), p.Name); err != nil {
		return nil, err
	}
	f.inputs = h.inputsOf(p.Name, f)
	chrome := h.bareChrome(r, p.Name.Title())
	h.describePage(chrome, r, p.Name, "")
	f.surroundings.fill(chrome, h.Lang)
	chrome.Pages, chrome.Tree, chrome.Backlinks = -1, gap, f.backlinks
	show := h.around(r, chrome, p, text.doc)
	show.Body = gap
	f.closed = chrome.Closed
	buffer := h.buffer()
	defer h.buffers.Put(buffer)
	if err := screens.Write(buffer, h.Web, screens.Page{PageData: show}); err != nil {
		return nil, err
	}
	parts := bytes.Split(bytes.Clone(buffer.Bytes()), []byte(gap))
	if len(parts) != len(f.parts) {
		return nil, fmt.Errorf("the frame of %q has %d parts, want %d", p.Name, len(parts), len(f.parts))
	}
	copy(f.parts[:], parts)
	buffer.Write(text.doc.HTML)
	f.sum = sha256.Sum256(buffer.Bytes())
	return f, nil
}

// inputsOf returns the inputs of a new frame. They count as changed, because some were read long before.
func (h *Handler) inputsOf(name page.Name, f *cachedFrame) *stamp.Inputs {
	inputs := h.Catalog.Stamps().Inputs(0)
	inputs.Include(f.text.trace.Targets)
	inputs.Include(f.text.trace.Pages)
	inputs.Add(stamp.Heads, string(name))
	inputs.Add(stamp.Around, string(name))
	if f.backlinks != nil {
		for _, from := range f.backlinks.Items {
			inputs.Add(stamp.Heads, from.Text) // for the words around its link
		}
	}
	return inputs
}

// cacheView gives a frame the present navigation, and keeps the result.
func (h *Handler) cacheView(key viewKey, frame *cachedFrame) (_ *cachedView, err error) {
	v := &cachedView{cachedFrame: frame}
	v.state = h.menuState() // before the names are looked at
	v.menu = h.menuWith(string(key.name), frame.heading)
	if v.find, err = h.findForm(h.Catalog.Count("")); err != nil {
		return nil, err
	}
	buffer := h.buffer()
	defer h.buffers.Put(buffer)
	buffer.Write(frame.sum[:])
	buffer.WriteString(v.find)
	buffer.WriteString(string(v.menu))
	sum := sha256.Sum256(buffer.Bytes())
	v.etag = []string{`"` + hex.EncodeToString(sum[:12]) + `"`}
	size := len(v.menu) + len(frame.text.doc.HTML)
	for _, part := range frame.parts {
		size += len(part)
	}
	h.views.Put(key, v, size+size/4) // with room for gzipped
	return v, nil
}

// keptForms is for how many numbers of pages the search form is kept. Readers with other rights count others.
const keptForms = 256

type formKey struct {
	pages int
	lang  i18n.Language
}

// findForm returns the search form of a wiki with so many pages.
func (h *Handler) findForm(pages int) (string, error) {
	if form, found := h.forms.Get(formKey{pages, h.Lang}); found {
		return form, nil
	}
	var form strings.Builder
	if err := screens.Write(&form, h.Web, screens.SearchForm{ChromeData: &web.Chrome{Pages: pages}}); err != nil {
		return "", err
	}
	h.forms.Put(formKey{pages, h.Lang}, form.String(), 1)
	return form.String(), nil
}

// buffer returns an empty buffer. Put it back into h.buffers.
func (h *Handler) buffer() *bytes.Buffer {
	buffer := h.buffers.Get().(*bytes.Buffer)
	buffer.Reset()
	return buffer
}

func (v *cachedView) writeTo(out *bytes.Buffer) {
	out.Write(v.parts[0])
	out.WriteString(v.find)
	out.Write(v.parts[1])
	out.WriteString(string(v.menu))
	out.Write(v.parts[2])
	out.Write(v.text.doc.HTML)
	out.Write(v.parts[3])
}

func (h *Handler) sendView(w http.ResponseWriter, r *http.Request, v *cachedView) {
	header := w.Header()
	header["Content-Type"], header["Cache-Control"], header["Etag"] = server.ValueHTML, server.ValueNoCache, v.etag
	if match := r.Header.Get("If-None-Match"); match != "" && server.ETagMatches(match, v.etag[0]) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	if web.AcceptsGzip(r) {
		header.Set("Content-Encoding", "gzip")
		header.Add("Vary", "Accept-Encoding")
		server.Answer(w, r, http.StatusOK, v.compressed())
		return
	}
	buffer := h.buffer() // one write costs fewer system calls than several
	defer h.buffers.Put(buffer)
	v.writeTo(buffer)
	server.Answer(w, r, http.StatusOK, buffer.Bytes())
}

func (v *cachedView) compressed() []byte {
	if body := v.gzipped.Load(); body != nil {
		return *body
	}
	var plain, packed bytes.Buffer
	v.writeTo(&plain)
	out, _ := gzip.NewWriterLevel(&packed, gzip.StatelessCompression) // the level is valid, and a buffer takes everything
	_, _ = out.Write(plain.Bytes())
	_ = out.Close()
	body := bytes.Clone(packed.Bytes())
	v.gzipped.Store(&body)
	return body
}
