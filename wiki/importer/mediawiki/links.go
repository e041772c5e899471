package mediawiki

import (
	"cmp"
	"html"
	"path"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

var externalTarget = lazyregexp.New(`(?i)^\s*(?:[a-z]+://|mailto:)`)

// bracketedURL matches an external link, with its address and its label as groups.
var bracketedURL = lazyregexp.New(`(?i)\[((?:(?:https?|ftps?|sftp|ssh|git|svn|ircs?|news)://|//|mailto:|tel:)[^\s\[\]<>"]+)([^\]\n]*)\]`)

// bareURL matches an address in prose, which ends at a token or at the marks of a format.
const bareURL = `\b(?:[a-z]+://|mailto:)(?:'?[^\s\pZ\pC\[\]<>"'])+`

// bareLink returns the token of an address, and the punctuation after it.
func (c *conversion) bareLink(found string) string {
	punctuation := ",;.:!?"
	if !strings.Contains(found, "(") {
		punctuation += ")"
	}
	found = draft.Unescape(found)
	address := found
	if end := strings.IndexAny(found, "<>\u00a0"); end >= 0 {
		address = found[:end]
	}
	address = strings.TrimRight(address, punctuation)
	if c.inLink {
		return c.d.Text(found)
	}
	return c.d.Literal(draft.Link(address, html.EscapeString(address))+html.EscapeString(found[len(address):]), found)
}

// label is like line, for the words of a link.
func (c *conversion) label(text string) string {
	c.inLink = true
	defer func() { c.inLink = false }()
	return c.line(text)
}

func (c *conversion) externalLink(source string) string {
	found := bracketedURL.FindStringSubmatch(source)
	address := draft.Unescape(c.d.Plain(found[1]))
	if strings.HasPrefix(address, "//") {
		address = "https:" + address
	}
	label := cmp.Or(c.label(found[2]), html.EscapeString(address))
	return c.d.Inline(draft.Link(address, label), source)
}

var (
	// myLanguage matches the prefix of a link to a page or to its translation.
	myLanguage = lazyregexp.New(`(?i)^:?Special:\s*MyLanguage/`)
	titleStart = lazyregexp.New(`^[#:/]?\pL[^$]*[^:]$|^\pL$`)
)

// internalLink replaces what stands between [[ and ]].
func (c *conversion) internalLink(inside string) string {
	source := "[[" + inside + "]]"
	written, label, _ := strings.Cut(inside, "|")
	if externalTarget.MatchString(written) { // an external link in brackets
		return c.d.Text("[") + "[" + inside + "]" + c.d.Text("]")
	}
	written = myLanguage.ReplaceAllString(strings.TrimSpace(c.d.Plain(written)), ":")
	if strings.Trim(written, ":#_ ") == "" || strings.ContainsAny(written, "\n[]{}<>") {
		return c.d.Text("[[") + inside + c.d.Text("]]")
	}
	l := c.link(c.absolute(written))
	embeds := !strings.HasPrefix(written, ":")
	other, isOther := c.otherWiki(l.title)
	switch {
	case embeds && other.isLanguage && !c.page.isTalk(): // MediaWiki lists it beside the page
		c.d.Changes[lostLanguages]++
		return ""
	case isOther:
	case embeds && l.namespace == nsCategory:
		c.d.Tag(l.text)
		return ""
	case embeds && (l.namespace == nsFile || c.isPicture(l.title)):
		return c.d.Inline(c.file(c.fileTitle(written), strings.Split(label, "|")), source)
	}
	words := html.EscapeString(draft.Unescape(strings.TrimPrefix(written, ":")))
	if strings.TrimSpace(label) != "" {
		words = c.label(label)
	}
	if c.pages[l.title] == nil && !titleStart.MatchString(inside) { // within code, it is rather a test of the shell
		return c.d.Literal(c.pageLink(l, words), source)
	}
	return c.d.Inline(c.pageLink(l, words), source)
}

// absolute resolves a link to a subpage, or to a page beside this one.
func (c *conversion) absolute(written string) string {
	relative := strings.HasPrefix(written, "/") || strings.HasPrefix(written, "../")
	if !relative || c.pages[c.link(written).title] != nil {
		return written
	}
	full := path.Join(c.page.text, written)
	if c.page.namespace == nsMain {
		return full
	}
	return c.folders[c.page.namespace] + ":" + full
}

// isPicture recognizes a file by its ending, because a dump does not list the other names of its namespace.
func (s *Site) isPicture(t title) bool {
	return t.namespace == nsMain && s.pages[t] == nil && strings.Contains(t.text, ":") && page.FileName(t.text).IsImage()
}

// fileTitle returns the title of a file, with or without a namespace.
func (c *conversion) fileTitle(written string) title {
	if _, name, found := strings.Cut(strings.TrimLeft(written, ": "), ":"); found {
		written = name
	}
	return c.link(canonical[nsFile] + ":" + written).title
}

// pageLink returns the HTML of a link.
func (c *conversion) pageLink(l link, label string) string {
	if l.text == "" {
		l.title = c.page
	}
	l = c.follow(l)
	other, isOther := c.otherWiki(l.title)
	switch {
	case l.namespace == nsMedia, l.namespace == nsFile && c.pages[l.title] == nil:
		return c.d.FileLink(c.fileName(l.title), label)
	case c.pages[l.title] != nil:
		return c.d.PageLink(c.pages[l.title].Name, l.heading, label)
	case l.namespace == nsCategory:
		return draft.LocalLink(markdown.TagURL(draft.TagOf(l.text)), label)
	case l.namespace == nsSpecial:
		c.d.Changes[lostSpecials]++
		return label
	case isOther && other.pages == "":
		c.d.Changes[lostOtherWikis]++
		return label
	case isOther:
		return draft.Link(other.address(l), label)
	}
	return c.d.MissingPageLink(c.wiki.Name(c.parts(l.title)...), l.heading, label)
}

// fileName returns the name that an upload has in the wiki, or would have.
func (c *conversion) fileName(t title) string {
	t = c.follow(link{title: title{nsFile, t.text}}).title
	if name := c.files[t.text]; name != "" {
		return name
	}
	c.d.Changes[draft.MissingFiles]++
	return c.wiki.FileName(filesFolder, t.text)
}

// The options of a picture, in the languages with the most wikis.
var (
	sizeOption  = lazyregexp.New(`^(\d*)(?:x\d+)?\s*(?:px|пкс)$`)
	frameOption = lazyregexp.New(`^(?:thumb|thumbnail|frame|framed|mini|miniatur|gerahmt|vignette|cadre|miniatura|` +
		`miniaturadeimagen|miniaturadaimagem|мини|миниатюра|缩略图|縮圖|サムネイル)$`)
	layoutOption = lazyregexp.New(`^(?:|left|right|center|centre|none|border|frameless|upright|baseline|middle|sub|super|` +
		`top|text-top|bottom|text-bottom|links|rechts|zentriert|ohne|rahmenlos|rand|hochkant|gauche|droite|centré|redresse|` +
		`izquierda|derecha|centro|sinistra|destra|esquerda|direita|слева|справа|центр|左|右|居中|` +
		`(?:upright|hochkant|redresse|page|class|lang|verweis|lien)\s*=.*)$`)
)

// file returns the HTML that shows an upload, or links to it.
func (c *conversion) file(t title, options []string) string {
	var caption, alt, target string
	width, framed := 0, false
	for _, option := range options {
		option = strings.TrimSpace(option)
		size := sizeOption.FindStringSubmatch(option)
		switch {
		case size != nil:
			width, _ = strconv.Atoi(size[1]) // a height alone gives 0
		case frameOption.MatchString(option):
			framed = true
		case strings.HasPrefix(option, "alt="):
			alt = strings.TrimPrefix(option, "alt=")
		case strings.HasPrefix(option, "link="):
			target = c.d.Plain(strings.TrimPrefix(option, "link="))
		case !layoutOption.MatchString(option):
			caption = option
		}
	}
	name := c.fileName(t)
	if !page.FileName(name).IsImage() {
		return c.d.FileLink(name, cmp.Or(c.line(caption), html.EscapeString(t.text)))
	}
	if framed && width == 0 {
		width = thumbnailWidth
	}
	picture := c.d.Picture(name, c.d.Words(c.line(cmp.Or(alt, caption))), width)
	switch {
	case externalTarget.MatchString(target):
		picture = draft.Link(target, picture)
	case target != "":
		picture = c.pageLink(c.link(target), picture)
	}
	if framed && caption != "" {
		return picture + "<br>" + c.line(caption) + " "
	}
	return picture
}

// thumbnailWidth is that of a framed picture without one of its own, in pixels.
const thumbnailWidth = 300
