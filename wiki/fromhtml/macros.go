package fromhtml

import (
	"encoding/json"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Confluence exports its macros as they are before its scripts have run, with placeholders and the icons of controls.

var (
	controlIcon = lazyregexp.New(`^images/icons/(bullet_blue\.gif|grey_arrow_\w+\.\w+|wait\.gif)$`)
	// pageTypeIcon matches the icons in lists of pages. They stay among [Document.Links], where one marks the home page.
	pageTypeIcon = lazyregexp.New(`^images/icons/contenttypes/`)
)

// simplifyMacros replaces the macros of Confluence below root by plain HTML for what its readers saw.
func (d *Document) simplifyMacros(root *html.Node) {
	for _, n := range slices.Collect(root.Descendants()) {
		switch {
		case n.Parent == nil: // it was a part of an earlier macro
		case n.DataAtom == atom.Img:
			d.removeMacroPicture(n)
		case hasClass(n, "expand-container"):
			foldSection(n)
		case hasClass(n, "jira-issue"):
			d.removeIssuePlaceholders(n)
		}
	}
}

// removeMacroPicture counts the file of picture as layout if it is an icon, an emoji or the preview of a document. An
// emoji keeps its element, which has its text. The link around a preview will show the document's name.
func (d *Document) removeMacroPicture(picture *html.Node) {
	address := attribute(picture, "src")
	isPreview := picture.Parent.DataAtom == atom.A && hasClass(picture.Parent, "confluence-embedded-file")
	switch {
	case hasClass(picture, "emoticon"):
		picture.Attr = slices.DeleteFunc(picture.Attr, func(a html.Attribute) bool { return a.Key == "src" })
	case isPreview, controlIcon.MatchString(address):
		picture.Parent.RemoveChild(picture)
	default:
		return
	}
	d.Layout = append(d.Layout, address)
}

// foldSection makes <details> of the macro "Expand".
func foldSection(macro *html.Node) {
	if control := firstElement(macro); hasClass(control, "expand-control") {
		macro.DataAtom, macro.Data = atom.Details, atom.Details.String()
		rename(control, atom.Summary)
	}
}

// removeIssuePlaceholders leaves only the link of the macro for an issue of Jira, if the export lacks its summary and
// status. The placeholders are translated, so their class decides.
func (d *Document) removeIssuePlaceholders(macro *html.Node) {
	link := firstElement(macro)
	if !hasClass(link, "jira-issue-key") || find(macro, func(n *html.Node) bool { return hasClass(n, "issue-placeholder") }) == nil {
		return
	}
	for link.NextSibling != nil {
		macro.RemoveChild(link.NextSibling)
	}
	macro.AppendChild(text(" "))
	d.drop(lostIssues, 1)
}

// emojiOf returns the text that Confluence gives for the picture of an emoji, or "". Some have the escapes of JSON.
func emojiOf(picture *html.Node) string {
	written := attribute(picture, "data-emoji-fallback")
	var decoded string
	if json.Unmarshal([]byte(`"`+written+`"`), &decoded) != nil {
		return written
	}
	return strings.Map(plainCharacter, decoded)
}
