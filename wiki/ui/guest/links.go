package guest

import (
	"bytes"
	"context"
	"net/url"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/media"
)

// onlyFiles resolves links as if the wiki had nothing but the files of a pass. So no page is embedded.
type onlyFiles struct {
	markdown.NamesOnly // a title or a rival would name another page
	all                markdown.Links
	pass               authz.GuestPass
}

func (l onlyFiles) Page() string { return l.all.Page() }

func (l onlyFiles) File(target string, wiki bool) (name string, image, ok bool) {
	return l.all.File(target, wiki)
}

func (l onlyFiles) Read(ctx context.Context, name string) (markdown.Source, error) {
	return l.all.Read(ctx, name)
}

// Resolve takes every wikilink for one to a missing page, and leaves other links to File.
func (onlyFiles) Resolve(_ string, wiki bool) (name string, ok bool) { return "", wiki }

func (l onlyFiles) Exists(name string) bool { return l.pass.Covers(name) && l.all.Exists(name) }

// withoutOldNames follows no rename, since that may lead to a file which the pass does not cover.
type withoutOldNames struct{ media.Files }

func (withoutOldNames) RenamedTo(page.Name) page.Name { return "" }

// addresses turns those of a rendered text into a guest's.
type addresses struct {
	key   string
	pass  authz.GuestPass
	files map[string]bool // that the rewritten texts lead to
}

// rewrite takes sanitized HTML. Of a link or picture that leads elsewhere in the wiki, only the words remain.
func (a addresses) rewrite(text []byte) string {
	var out strings.Builder
	inLink := false
	tokens := html.NewTokenizer(bytes.NewReader(text))
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		switch {
		case token.DataAtom == atom.A && token.Type == html.EndTagToken:
			if !inLink {
				continue
			}
			inLink = false
		case token.DataAtom == atom.A:
			if !a.redirect(token, "href") {
				continue
			}
			inLink = true
		case !a.redirect(token, "src"): // of a picture or a player
			continue
		}
		a.redirectCopies(token)
		out.WriteString(token.String())
	}
	return out.String()
}

// redirect changes the address in an attribute, and reports whether the tag may stay.
func (a addresses) redirect(tag html.Token, attribute string) (keep bool) {
	at := slices.IndexFunc(tag.Attr, func(attr html.Attribute) bool { return attr.Key == attribute })
	if at < 0 {
		return true
	}
	tag.Attr[at].Val, keep = a.forGuest(tag.Attr[at].Val)
	return keep
}

// redirectCopies changes the addresses in a srcset, which package media has made from the src of the same tag.
func (a addresses) redirectCopies(tag html.Token) {
	at := slices.IndexFunc(tag.Attr, func(attr html.Attribute) bool { return attr.Key == "srcset" })
	if at < 0 {
		return
	}
	var candidates []string
	for candidate := range strings.SplitSeq(tag.Attr[at].Val, ", ") {
		address, width, _ := strings.Cut(candidate, " ")
		if address, reachable := a.forGuest(address); reachable {
			candidates = append(candidates, address+" "+width)
		}
	}
	tag.Attr[at].Val = strings.Join(candidates, ", ")
}

func (a addresses) forGuest(address string) (_ string, reachable bool) {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return "", false
	case u.Scheme != "" || u.Host != "" || strings.HasPrefix(address, "#"):
		return address, true
	case !a.pass.Covers(strings.TrimPrefix(u.Path, "/")):
		return "", false
	}
	a.files[strings.TrimPrefix(u.Path, "/")] = true
	part := url.URL{Fragment: u.Fragment}
	address = authz.GuestAddress(a.key, path.Base(u.Path))
	if width := u.Query().Get("width"); width != "" {
		address += "&width=" + url.QueryEscape(width)
	}
	return address + part.String(), true
}
