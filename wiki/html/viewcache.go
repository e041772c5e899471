package html

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"

	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// viewKey is all that the view of a page takes from its request.
type viewKey struct {
	scopedName
	reader   reader
	mayWrite bool
}

// cachedView is the whole response for a page, and what it was made of. It is served only after these
// inputs were compared with the present ones.
type cachedView struct {
	// The response is before, text.doc.HTML and after, so that readers share the text.
	before, after []byte
	text          *cachedPage
	etag          []string
	gzipped       atomic.Pointer[[]byte] // made on demand

	surroundings surroundings
	latest       storage.Hash
	spread       web.State
	heading      string
	closed       bool
	backlinks    *web.Backlinks
	// checked is the last settled position at which text, heading and backlinks were current.
	checked atomic.Uint64
}

func (h *Handler) viewKey(r *http.Request, name page.Name) viewKey {
	return viewKey{h.scoped(name), h.reader(r), h.mayWrite(r, name)}
}

// settled returns the position in the change feed if the catalog has reached it, and otherwise 0.
func (h *Handler) settled() uint64 {
	if reached := h.Catalog.Reached(); reached == h.Store.LastArrival() {
		return reached
	}
	return 0
}

// serveCached responds with the cached view of a page if that is current, and reports whether it did.
func (h *Handler) serveCached(w http.ResponseWriter, r *http.Request, name page.Name) bool {
	v, found := h.views.Get(h.viewKey(r, name))
	if !found || v.surroundings != h.surroundings() || v.spread != h.spreadOf(v.latest) {
		return false
	}
	if position := h.settled(); position == 0 || position != v.checked.Load() {
		heads, err := h.Store.Heads(name.Path())
		if err != nil || !slices.EqualFunc(heads, v.text.heads, func(a storage.Head, b storage.Hash) bool { return a.Hash == b }) {
			return false
		}
		backlinks, err := h.backlinks(r.Context(), name)
		if err != nil || !sameBacklinks(backlinks, v.backlinks) || v.heading != h.Catalog.Heading(name) || !h.isCurrent(v.text) {
			return false
		}
		if v.closed != h.Readers.IsClosed(string(name)) {
			return false
		}
		v.checked.Store(position)
	}
	h.sendView(w, r, v)
	return true
}

func sameBacklinks(a, b *web.Backlinks) bool {
	return a == b || a != nil && b != nil && a.More == b.More && slices.Equal(a.Items, b.Items)
}

// textMark stands for the text while the page around it is written. Rendered and escaped text has no NUL.
const textMark = "\x00"

// serveAndCache responds with a page that depends on nothing but its [viewKey] and the inputs of a [cachedView].
func (h *Handler) serveAndCache(w http.ResponseWriter, r *http.Request, p *page.Page, text *cachedPage) (err error) {
	v := &cachedView{text: text, surroundings: h.surroundings(), latest: p.Latest.Hash, heading: h.Catalog.Heading(p.Name)}
	if v.backlinks, err = h.backlinks(r.Context(), p.Name); err != nil {
		return err
	}
	show := h.around(r, p, text.doc)
	show.Body, show.Chrome.Backlinks = textMark, v.backlinks
	v.closed = show.Chrome.Closed
	v.surroundings.fill(show.Chrome)
	if show.Spread != nil {
		v.spread = *show.Spread
	}
	var buffer bytes.Buffer
	if err := h.Web.Write(&buffer, "page", show); err != nil {
		return err
	}
	v.before, v.after, _ = bytes.Cut(bytes.Clone(buffer.Bytes()), []byte(textMark))
	sum := sha256.New()
	v.writeTo(sum)
	v.etag = []string{fmt.Sprintf(`"%.12x"`, sum.Sum(nil))}
	if v.heading == h.Catalog.Heading(p.Name) { // which the menu has read in between
		size := buffer.Len() + len(text.doc.HTML)
		h.views.Put(h.viewKey(r, p.Name), v, size+size/4) // with room for gzipped
	}
	h.sendView(w, r, v)
	return nil
}

// writeTo writes the response to a buffer or hash, which cannot fail.
func (v *cachedView) writeTo(w io.Writer) {
	for _, part := range [...][]byte{v.before, v.text.doc.HTML, v.after} {
		_, _ = w.Write(part)
	}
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
	buffer := h.buffers.Get().(*bytes.Buffer) // one write costs fewer system calls than three
	defer h.buffers.Put(buffer)
	buffer.Reset()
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
