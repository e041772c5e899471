package fromhtml

import (
	"slices"
	"strconv"
	"strings"

	"github.com/JohannesKaufmann/html-to-markdown/v2/converter"
	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// This file has what [Document.ForEditor] changes.

var (
	tableRuler  = lazyregexp.New(`(?m)^[> ]*(?:\|:?-+:?)+\|$`)
	rulerCell   = lazyregexp.New(`:?-+:?`)
	divider     = lazyregexp.New(`(?m)^([> ]*)\* \* \*$`)
	gapAfterBox = lazyregexp.New(`(?m)^([> ]*> \[!\w+\].*\n)[> ]+\n([> ]*(?:\pL|\*+\pL|\[\[))`)
)

// spellAsEditor writes tables, dividers and callouts as the editor does.
func spellAsEditor(_ converter.Context, source []byte) []byte {
	source = tableRuler.ReplaceAllFunc(source, func(ruler []byte) []byte { return rulerCell.ReplaceAll(ruler, []byte(" $0 ")) })
	source = divider.ReplaceAll(source, []byte("$1***"))
	return gapAfterBox.ReplaceAll(source, []byte("$1$2"))
}

// maxWidth is the greatest width that a page can give a picture, in pixels.
const maxWidth = 9999

// widthOf returns what gives a picture its width behind its words, or "".
func widthOf(picture *html.Node) string {
	width := numberOr(attribute(picture, "width"), 0)
	auto := attribute(picture, "data-auto") // the measures that a page of the wiki has added itself
	if width < 1 || width > maxWidth || auto == "size" || auto == "width" {
		return ""
	}
	return escapeMark + "|" + strconv.Itoa(width)
}

// embedPicture writes an attachment as ![[name]] if it has no other words than its name, and reports whether it did.
func embedPicture(picture *html.Node, name string) bool {
	file, isFile := strings.CutPrefix(name, page.FilesFolder)
	if !isFile || !strings.HasSuffix(name, "/"+attribute(picture, "alt")) {
		return false
	}
	replace(picture, verbatim("![["+markdown.WikiTarget(file)+widthOf(picture)+"]]", "x"))
	return true
}

// restoreFiles replaces the cards and players that a page of the wiki shows for files by pictures, since Markdown embeds
// both in the same way. It removes the button below a drawing, which is no loss to report.
func restoreFiles(root *html.Node) {
	for _, card := range slices.Collect(root.Descendants()) {
		if hasClass(card, "drawing") && card.LastChild != nil && card.LastChild.DataAtom == atom.Button {
			card.RemoveChild(card.LastChild)
		}
		if !hasClass(card, "attached") || attribute(card, "data-file") == "" {
			continue
		}
		for link := range card.ChildNodes() {
			if link.DataAtom == atom.A {
				embed := element(atom.Img)
				embed.Attr = []html.Attribute{{Key: "src", Val: attribute(link, "href")}, {Key: "alt", Val: textOf(link)}}
				replace(card, embed)
				break
			}
		}
	}
}
