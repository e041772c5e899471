// Package viewcache keeps whole responses for pages, so that a view runs no template.
//
// One new page changes the menu and the count of pages in every view. So a response is kept as a [Frame], which has
// gaps for those, and a cheap [View] fills them. The frame also has a gap for the page's text, which all readers share.
//
// The cache never decides that a frame is current: each carries its caller's record of what it was made of.
// All types may be used concurrently, and none starts a goroutine.
package viewcache

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Gap stands for what is inserted into a frame. Rendered and escaped text has no NUL.
const Gap = "\x00"

// Frame is the HTML of a page without its navigation. Inputs is what that was made of.
type Frame[Inputs any] struct {
	Inputs Inputs
	parts  [5][]byte
	text   []byte
	sum    [sha256.Size]byte // of parts and text
}

// NewFrame takes HTML with a [Gap] each for the search form, the menu, the text and the links that lead on from it, in
// this order. It copies the HTML, and shares the text.
func NewFrame[Inputs any](html, text []byte, inputs Inputs) (*Frame[Inputs], error) {
	f := &Frame[Inputs]{Inputs: inputs, text: text}
	parts := bytes.Split(bytes.Clone(html), []byte(Gap))
	if len(parts) != len(f.parts) {
		return nil, fmt.Errorf("the frame has %d parts, want %d", len(parts), len(f.parts))
	}
	copy(f.parts[:], parts)
	hash := sha256.New()
	hash.Write(html)
	hash.Write(text)
	hash.Sum(f.sum[:0])
	return f, nil
}

// Navigation is what changes in every view when a page comes or goes. State is what that was made of.
type Navigation[State comparable] struct {
	State                    State
	SearchForm, Menu, Onward string
}

// View is a whole response.
type View[Inputs any, State comparable] struct {
	*Frame[Inputs]
	Navigation[State]
	etag    []string
	gzipped atomic.Pointer[[]byte] // made on demand
}

// Cache holds views by all that they take from a request.
type Cache[Key comparable, Inputs any, State comparable] struct {
	views   *lru.Cache[Key, *View[Inputs, State]]
	buffers sync.Pool
}

// New returns a cache of at most so many bytes. A shared text counts for each of its views.
func New[Key comparable, Inputs any, State comparable](maxBytes int) *Cache[Key, Inputs, State] {
	return &Cache[Key, Inputs, State]{
		views:   lru.New[Key, *View[Inputs, State]](maxBytes, nil),
		buffers: sync.Pool{New: func() any { return new(bytes.Buffer) }},
	}
}

// Get returns the last view of a key, which may be outdated.
func (c *Cache[Key, Inputs, State]) Get(key Key) (v *View[Inputs, State], found bool) {
	return c.views.Get(key)
}

// Clear drops all views.
func (c *Cache[Key, Inputs, State]) Clear() { c.views.Clear() }

// Put fills the gaps of a frame, and keeps the result if there is room.
func (c *Cache[Key, Inputs, State]) Put(key Key, frame *Frame[Inputs], navigation Navigation[State]) *View[Inputs, State] {
	etag := etagOf(frame.sum, navigation.SearchForm, navigation.Menu, navigation.Onward)
	v := &View[Inputs, State]{Frame: frame, Navigation: navigation, etag: []string{etag}}
	size := len(navigation.Menu) + len(navigation.Onward) + len(frame.text)
	for _, part := range frame.parts {
		size += len(part)
	}
	c.views.Put(key, v, size+size/4) // with room for gzipped
	return v
}

// etagOf returns the entity tag of a view. Each new page has all menus hashed again, so they get a quick hash.
// A collision of that would only leave an old menu in a browser.
func etagOf(frame [sha256.Size]byte, navigation ...string) string {
	sums := frame[:]
	for _, part := range navigation {
		sums = binary.BigEndian.AppendUint64(sums, xxhash.Sum64String(part))
	}
	sum := sha256.Sum256(sums)
	return `"` + hex.EncodeToString(sum[:12]) + `"`
}

// Send responds with a view: compressed if the client takes that, and without a body if it has the view.
func (c *Cache[Key, Inputs, State]) Send(w http.ResponseWriter, r *http.Request, v *View[Inputs, State]) {
	header := w.Header()
	header["Content-Type"] = server.ValueHTML
	header["Cache-Control"] = server.ValueNoCache
	header["Etag"] = v.etag
	match := r.Header.Get("If-None-Match")
	if match != "" && server.ETagMatches(match, v.etag[0]) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	if web.AcceptsGzip(r) {
		header.Set("Content-Encoding", "gzip")
		header.Add("Vary", "Accept-Encoding")
		server.Answer(w, r, http.StatusOK, v.compressed())
		return
	}
	buffer := c.buffer() // one write costs fewer system calls than several
	defer c.buffers.Put(buffer)
	v.writeTo(buffer)
	server.Answer(w, r, http.StatusOK, buffer.Bytes())
}

// buffer returns an empty buffer. Put it back into c.buffers.
func (c *Cache[Key, Inputs, State]) buffer() *bytes.Buffer {
	buffer := c.buffers.Get().(*bytes.Buffer)
	buffer.Reset()
	return buffer
}

func (v *View[Inputs, State]) writeTo(out *bytes.Buffer) {
	out.Write(v.parts[0])
	out.WriteString(v.SearchForm)
	out.Write(v.parts[1])
	out.WriteString(v.Menu)
	out.Write(v.parts[2])
	out.Write(v.text)
	out.Write(v.parts[3])
	out.WriteString(v.Onward)
	out.Write(v.parts[4])
}

func (v *View[Inputs, State]) compressed() []byte {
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
