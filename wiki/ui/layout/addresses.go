package layout

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// WithQuery returns the address of the named page with a query. pairs alternates between keys and values:
// WithQuery("Plan", "from", "Draft") is "/Plan?from=Draft".
func WithQuery(name page.Name, pairs ...string) string {
	values := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values.Add(pairs[i], pairs[i+1])
	}
	return server.PageURL(name) + "?" + values.Encode()
}

// LoginURL returns the address of the login form. The argument is the local URL to which the user is sent after logging
// in.
func LoginURL(next string) string { return "/-/login?" + url.Values{"next": {next}}.Encode() }

// FolderURL returns the address of the list of pages in folder, or at the top level if folder is empty. The folder's
// plain address would not do, because it shows a page if one has the folder's name.
func FolderURL(folder string) string {
	if folder == "" {
		return "/-/pages"
	}
	return "/-/pages?in=" + strings.TrimPrefix(markdown.URL(folder), "/")
}

// FilesURL returns the address of the files on the screen of folder.
func FilesURL(folder string) string { return FolderURL(folder) + "#ui:files" }

// CreateURL returns the address of the editor that creates a page with exactly this name. If an earlier page of the
// name was renamed or deleted, the address has "&new", which keeps the editor from following a rename.
func (l Layout) CreateURL(name page.Name) string {
	if l.wiki.Pages.Holds(name) && !l.wiki.Pages.IsLive(name) {
		return server.PageURL(name) + "?edit&new"
	}
	return server.PageURL(name) + "?edit"
}

// MovedFrom returns the former name of p from which the reader was redirected, as ?from= of r gives it. Anybody can
// write such a link, so MovedFrom returns "" unless a page of that name really was moved to p.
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

// JoinBase returns the hashes of a page's latest commits (its heads), separated by spaces, for the hidden field "base"
// of a form. When the form comes back, the field tells which versions of the page its author has seen.
func JoinBase(heads []storage.Hash) string {
	texts := make([]string, len(heads))
	for i, h := range heads {
		texts[i] = h.String()
	}
	return strings.Join(texts, " ")
}

// CameFrom returns the address of the screen of this wiki from which the sender of r comes, or "".
func CameFrom(r *http.Request) string {
	from, err := url.Parse(r.Referer())
	if err != nil || from.Host != r.Host || route.LocalPath(from.EscapedPath()) != from.EscapedPath() {
		return ""
	}
	return from.RequestURI()
}
