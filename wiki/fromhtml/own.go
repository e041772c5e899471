package fromhtml

import (
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// This file reads back what was copied from a page of the wiki itself.

// removePageControls removes what the wiki adds to the text of a page: links to headings, and buttons that copy or sort.
func removePageControls(root *html.Node) {
	for _, n := range slices.Collect(root.Descendants()) {
		isAnchor := n.DataAtom == atom.A && hasClass(n, "anchor") && textOf(n) == "#"
		copies := hasClass(n, "copy") && hasClass(n.Parent, "code")
		endsTable := hasClass(n, "meta") && hasClass(n.Parent, "register") // the count and the buttons of a table of pages
		sorts := hasClass(n, "sort") && n.FirstChild == nil
		if isAnchor || endsTable || n.DataAtom == atom.Button && (copies || sorts) {
			n.Parent.RemoveChild(n)
		}
	}
}

// restoreMentions writes each mention as its login. Browsers copy its look too, which would count as bold.
func restoreMentions(root *html.Node) {
	for _, n := range slices.Collect(root.Descendants()) {
		login := attribute(n, "title")
		if n.DataAtom != atom.A && hasClass(n, "mention") && strings.HasPrefix(login, "@") {
			n.Parent.InsertBefore(text(login), n)
			n.Parent.RemoveChild(n)
		}
	}
}

var tagWords = lazyregexp.New(`^#[\p{L}\p{M}\p{N}_/-]+$`)

// restoreTag writes the link of a tag as that tag. It returns false for any other link.
func restoreTag(link *html.Node) bool {
	if !hasClass(link, "tag") {
		return false
	}
	words := plainWords(link)
	address, err := url.Parse(attribute(link, "href"))
	if err != nil || !tagWords.MatchString(words) || address.RequestURI() != markdown.TagURL(words[1:]) {
		return false
	}
	link.Parent.InsertBefore(verbatim(words, words), link)
	link.Parent.RemoveChild(link)
	return true
}

// showName makes a link show the name of its page or file, because an address names one node.
func showName(link *html.Node, name, heading string) {
	words := strings.TrimPrefix(name, page.FilesFolder)
	if heading != "" {
		words += "#" + heading
	}
	for link.FirstChild != nil {
		link.RemoveChild(link.FirstChild)
	}
	link.AppendChild(text(mark.Replace(words)))
}

// restoreEmbed writes an embedded page as ![[name]], so that its text is not copied. It returns false for any other
// element, and for a page of another wiki.
func (d *Document) restoreEmbed(n *html.Node, names Names) bool {
	if !hasClass(n, "embed") || !hasClass(firstElement(n), "from") {
		return false
	}
	name, heading, ok := d.targetOf(attribute(firstElement(n), "href"), names)
	if !ok {
		return false
	}
	if heading != "" {
		name += "#" + heading
	}
	replace(n, element(atom.P, verbatim("![["+markdown.WikiTarget(name)+"]]", "x")))
	return true
}
