// This file shows why a form was refused on the screen that had the form; see [route.KeepForm].

package ui

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

// maxScreenBytes bounds a screen that is shown again. After a longer one, the reason gets a page of its own.
const maxScreenBytes = 4 << 20

// showError responds with a page about an error. A bearer token does not count for it: the page would show
// whether a guess was right, although the guess itself was refused.
func (h *Handler) showError(w http.ResponseWriter, r *http.Request, err error) {
	r = r.Clone(r.Context())
	r.Header.Del("Authorization")
	h.ViewOf(r, h.Guard.Identify(r)).Layout().ShowError(w, r, err, h.screenOfForm(r))
}

// screenOfForm returns the screen from which a browser has sent the form in r, as it is now. It returns nil if r is no
// such form, or if the screen is gone.
func (h *Handler) screenOfForm(r *http.Request) []byte {
	if r.PostForm == nil || h.Router == nil || !server.IsNavigation(r) {
		return nil
	}
	address := cmp.Or(r.PostForm.Get(htmlform.ScreenField), layout.CameFrom(r))
	target, err := url.ParseRequestURI(address)
	if err != nil || route.LocalPath(address) != address || server.IsForPrograms(target.Path) {
		return nil
	}
	get := r.Clone(r.Context())
	get.Method, get.Body, get.ContentLength, get.PostForm = http.MethodGet, http.NoBody, 0, nil
	get.URL.Path, get.URL.RawPath, get.URL.RawQuery = target.Path, target.RawPath, target.RawQuery
	for _, name := range []string{"Accept-Encoding", "Content-Type", "Content-Length", "Referer"} {
		get.Header.Del(name)
	}
	screen := &screenBuffer{header: http.Header{}, status: http.StatusOK}
	h.Router.ServeHTTP(screen, get)
	if screen.isUnfit {
		return nil
	}
	_, hasForm := htmlform.Sender(htmlform.Parse(screen.body.Bytes()), r.PostForm)
	if !hasForm && screen.status != http.StatusOK { // a deleted page has status 404, and a form
		return nil
	}
	return htmlform.Anchor(screen.body.Bytes(), address)
}

var errNoScreen = errors.New("the response is no screen, or is too long")

// screenBuffer takes a response that is one of the wiki's own screens.
type screenBuffer struct {
	header  http.Header
	status  int
	body    bytes.Buffer
	isUnfit bool
}

func (b *screenBuffer) Header() http.Header { return b.header }

func (b *screenBuffer) WriteHeader(status int) { b.status = status }

func (b *screenBuffer) Write(part []byte) (int, error) {
	isScreen := strings.HasPrefix(b.header.Get("Content-Type"), "text/html") && b.header.Get("Content-Security-Policy") == "" // files have their own
	b.isUnfit = b.isUnfit || !isScreen || b.body.Len()+len(part) > maxScreenBytes
	if b.isUnfit {
		return 0, errNoScreen
	}
	return b.body.Write(part)
}
