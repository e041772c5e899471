package fromhtml

import (
	"cmp"
	"net/url"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Names finds what an address in the HTML means: a page, or a file whose name begins with
// [page.FilesFolder]. It returns false for an address elsewhere.
type Names func(address string) (name string, ok bool)

// asWritten is an element whose attribute is written as it is. The tree of a source has no
// unknown elements, so it cannot hold this one.
const asWritten = "markdown"

// verbatim returns an element that is written as source. Its words keep the spaces around it.
func verbatim(source, words string) *html.Node {
	n := &html.Node{Type: html.ElementNode, Data: asWritten, Attr: []html.Attribute{{Key: asWritten, Val: source}}}
	n.AppendChild(text(words))
	return n
}

// prepare brings the elements below n into a form that Markdown has.
func (d *Document) prepare(n *html.Node, names Names, code bool) {
	for child := n.FirstChild; child != nil; {
		next := child.NextSibling
		if child.Type == html.TextNode && !code {
			child.Data = mark.Replace(child.Data)
		}
		if child.Type == html.ElementNode && !d.restoreEmbed(child, names) {
			d.prepare(child, names, code || isCode(child))
			d.prepareElement(child, names)
		}
		child = next
	}
}

func (d *Document) prepareElement(n *html.Node, names Names) {
	if prepareTask(n) {
		return
	}
	if kind := attribute(n, boxKey); kind != "" && n.DataAtom != atom.Details {
		callout(n, kind)
		return
	}
	switch n.DataAtom {
	case atom.A:
		d.link(n, names)
	case atom.Img:
		d.picture(n, names)
	case atom.Span, atom.Font:
		restoreSpace(n)
		unwrap(n)
	case atom.Rp:
		n.Parent.RemoveChild(n)
	case atom.Rt: // the reading above a word
		n.InsertBefore(text("("), n.FirstChild)
		n.AppendChild(text(")"))
		unwrap(n)
	case atom.Input:
		if attribute(n, "type") != "hidden" {
			d.drop(lostObjects, 1)
			d.drop(objectWords, len(strings.Fields(cmp.Or(attribute(n, "value"), attribute(n, "placeholder")))))
		}
		n.Parent.RemoveChild(n)
	case atom.Summary:
		if !isToggleTitle(n) {
			rename(n, atom.P)
		}
	case atom.Details:
		toggle(n)
	case atom.Dt:
		words := element(atom.Strong)
		for child := n.FirstChild; child != nil; child = n.FirstChild {
			n.RemoveChild(child)
			words.AppendChild(child)
		}
		rename(n, atom.P)
		n.AppendChild(words)
	case atom.Table:
		d.prepareTable(n)
	case atom.Li:
		joinTask(n)
	}
}

// restoreSpace undoes how WebKit copies an ordinary space beside a link or bold words: as a no-break space.
func restoreSpace(n *html.Node) {
	if !hasClass(n, "Apple-converted-space") {
		return
	}
	for child := range n.ChildNodes() {
		child.Data = strings.ReplaceAll(child.Data, "\u00a0", " ")
	}
}

// link gives a link the address of its page, or leaves only its words.
func (d *Document) link(n *html.Node, names Names) {
	address := attribute(n, "href")
	if n.FirstChild == nil || textOf(n) == "" && find(n, func(n *html.Node) bool { return n.DataAtom == atom.Img }) == nil {
		if file := attribute(n, "data-linked-resource-default-alias"); file != "" {
			n.AppendChild(text(mark.Replace(strings.Map(plainCharacter, file))))
		} else if name, _ := names(address); strings.HasPrefix(name, page.FilesFolder) {
			n.AppendChild(text(mark.Replace(path.Base(name))))
		}
	}
	if restoreTag(n) {
		return
	}
	name, heading, ok := d.targetOf(address, names)
	if ok && name != "" && isAddress(address) && plainWords(n) == address {
		showName(n, name, heading)
	}
	switch {
	case heading != "" && wikilink(n, name+"#"+heading):
		return
	case heading != "":
		address = "#" + url.PathEscape(heading)
		if name != "" {
			address = markdown.URL(name) + address
		}
	case ok && !strings.HasPrefix(name, page.FilesFolder) && wikilink(n, name):
		return
	case ok:
		address = markdown.URL(strings.TrimPrefix(name, page.FilesFolder))
	case !isAddress(address):
		if address != "" {
			d.drop(lostLinks, 1)
		}
		unwrap(n)
		return
	}
	n.Attr = []html.Attribute{{Key: "href", Val: strings.ReplaceAll(address, "|", "%7C")}}
	if find(n, isBlock) != nil {
		(&line{}).join(n)
		wrap(n, []atom.Atom{atom.P})
	}
}

// targetOf returns the page or file of the wiki to which an address leads, and the heading there. The name is empty
// for a heading of this page.
func (d *Document) targetOf(address string, names Names) (name, heading string, ok bool) {
	if heading, ok = d.Anchors[localID(address)]; !ok {
		name, ok = names(address)
	}
	if _, anchor, _ := strings.Cut(address, "#"); ok && anchor != "" && heading == "" {
		if d.HeadingAt != nil {
			heading = d.HeadingAt(address)
		}
		if heading == "" {
			d.drop(lostAnchors, 1)
		}
	}
	return name, strings.ReplaceAll(heading, "#", ""), ok // no anchor has that sign, and a link would end there
}

// isAddress reports whether an address works from everywhere.
func isAddress(address string) bool {
	u, err := url.Parse(address)
	return err == nil && (u.Host != "" && slices.Contains([]string{"http", "https", "ssh", "sftp", "smb", "ftp", "ftps"}, u.Scheme) ||
		(u.Scheme == "mailto" || u.Scheme == "tel") && u.Opaque != "")
}

// maxLabel is the greatest length of the words and of the name in a wikilink, in bytes.
const maxLabel = 1000

// wikilink writes a link as [[name|words]]. It returns false if its words have a form.
func wikilink(n *html.Node, name string) bool {
	words := plainWords(n)
	if words == "" || len(words) > maxLabel || len(name) > maxLabel || strings.ContainsAny(words, `[]|<>&\`) ||
		find(n, func(n *html.Node) bool { return n.DataAtom != atom.Span }) != nil {
		return false
	}
	target := markdown.WikiTarget(name)
	if words != name {
		target += escapeMark + "|" + words
	}
	n.Parent.InsertBefore(verbatim("[["+target+"]]", words), n)
	n.Parent.RemoveChild(n)
	return true
}

// plainWords returns the words of an element that prepare has seen.
func plainWords(n *html.Node) string { return unmarked.Replace(textOf(n)) }

// fullPicture is the attribute with which Confluence names the original of a small picture.
const fullPicture = "data-image-src"

// picture gives a picture the address of its file. One that cannot be found is left out.
func (d *Document) picture(n *html.Node, names Names) {
	words := cmp.Or(emojiOf(n), attribute(n, "alt"), attribute(n, "data-linked-resource-default-alias"))
	if attribute(n, "aria-roledescription") == "checkbox" { // of Google Docs; its item has the state
		n.Parent.RemoveChild(n)
		return
	}
	if pageTypeIcon.MatchString(attribute(n, "src")) {
		d.drop(lostIcons, 1)
		n.Parent.RemoveChild(n)
		return
	}
	if hasClass(n, "emoticon") {
		n.Parent.InsertBefore(text(mark.Replace(words)), n)
		n.Parent.RemoveChild(n)
		return
	}
	for _, key := range []string{fullPicture, "data-src", "src"} {
		address := attribute(n, key)
		name, ok := names(address)
		if ok && d.ForEditor && embedPicture(n, name) {
			return
		}
		if ok {
			address = markdown.URL(strings.TrimPrefix(name, page.FilesFolder))
		}
		if ok || isAddress(address) && !strings.HasPrefix(address, "mailto:") {
			words = strings.TrimSuffix(words, path.Ext(words))
			if d.ForEditor {
				words += widthOf(n)
			}
			n.Attr = []html.Attribute{{Key: "src", Val: address}, {Key: "alt", Val: words}}
			return
		}
	}
	d.drop(lostImages, 1)
	n.Parent.RemoveChild(n)
}
