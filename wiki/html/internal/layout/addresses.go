package layout

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// WithQuery adds parameters to a page's address.
func WithQuery(name page.Name, pairs ...string) string {
	values := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values.Add(pairs[i], pairs[i+1])
	}
	return server.PageURL(name) + "?" + values.Encode()
}

func LoginURL(next string) string { return "/-/login?" + url.Values{"next": {next}}.Encode() }

// FolderURL returns the address that lists a folder, even if a page has its name.
func FolderURL(folder string) string {
	if folder == "" {
		return "/-/pages"
	}
	return "/-/pages?in=" + strings.TrimPrefix(markdown.URL(folder), "/")
}

// CreateURL is the editor of exactly this name, even if the name redirects to a renamed page.
func (l Layout) CreateURL(name page.Name) string {
	if l.wiki.Pages.Holds(name) && !l.wiki.Pages.IsLive(name) {
		return server.PageURL(name) + "?edit&new"
	}
	return server.PageURL(name) + "?edit"
}

// MovedFrom returns the old name of a page by which a reader asked for it, or "".
func (l Layout) MovedFrom(r *http.Request, p *page.Page) string {
	old, err := page.ParseName(r.URL.Query().Get("from"))
	if err != nil {
		return ""
	}
	from, err := l.wiki.Pages.Page(r.Context(), old)
	if err != nil || from.Live {
		return ""
	}
	if to, err := l.wiki.Pages.MovedTo(r.Context(), from); err != nil || !slices.Contains(to, p.Name) {
		return ""
	}
	return string(old)
}

// JoinBase writes heads as the hidden field of a form.
func JoinBase(heads []storage.Hash) string {
	texts := make([]string, len(heads))
	for i, h := range heads {
		texts[i] = h.String()
	}
	return strings.Join(texts, " ")
}
