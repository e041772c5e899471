package markdown

import (
	"bytes"
	"net/url"
	"strings"

	"github.com/microcosm-cc/bluemonday"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// stateKey is where a render keeps its state in the parser's context.
var stateKey = parser.NewContextKey()

// renderState is the state of one render.
type renderState struct {
	doc    *Document
	links  Links
	ids    headingIDs
	budget budget
	policy *bluemonday.Policy
	out    *boundedOutput
	// coloured is how many parts of the code have a colour.
	coloured   int
	offset     int  // length of the properties before the text
	lineBreaks bool // see [Renderer.WithLineBreaks]

	folders  map[Reference]string // what the links without a page have found
	embeds   []embeddedLink
	inserts  []insert // embedded pages, in the order of the output
	embedded *embedCount
	// around is the page that embeds this one, or nil. Then only a part may be shown: one
	// such as "#Heading". The ids of footnotes begin with notes.
	around      *renderState
	part, notes string
	// outline collects the links of the text. It is nil for a page that is shown.
	outline *Outline
	// blocks is nil unless [Blocks] runs the parser.
	blocks *blockRecorder
	// inLink means that the text is within a link, so it cannot hold another one.
	inLink bool
	// texParentheses is the result of usesTeXParentheses, once it is known.
	texParentheses *bool
	// forTables reads a copy of the text, once hideEnclosedBars has needed one.
	forTables text.Reader
	counts
}

func stateOf(pc parser.Context) *renderState { return pc.Get(stateKey).(*renderState) }

// exists reports whether a page or file exists, and notes that the document
// depends on it.
func (s *renderState) exists(name string) bool {
	exists, known := s.doc.Pages[name]
	if !known {
		s.budget.spend(costLookup)
		exists = s.links.Exists(name)
		s.doc.Pages[name] = exists
	}
	return exists
}

// URL returns the address of a page or file.
func URL(name string) string {
	var b strings.Builder
	b.WriteByte('/')
	for i := 0; i < len(name); i++ {
		c := name[i]
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', strings.IndexByte("-._~/!$&'()*,;=:@", c) >= 0:
			b.WriteByte(c)
		default:
			const hex = "0123456789ABCDEF"
			b.Write([]byte{'%', hex[c>>4], hex[c&15]})
		}
	}
	return b.String()
}

// linkTransformer sets the addresses of links and images, in Markdown and in raw HTML.
type linkTransformer struct{}

func (linkTransformer) Transform(root *ast.Document, reader text.Reader, pc parser.Context) {
	stateOf(pc).resolve(root, reader.Source())
}

// resolve sets the addresses of all links and images below n, in the order of the text.
// Of a link within a link, only the words remain.
func (s *renderState) resolve(n ast.Node, source []byte) {
	for child := n.FirstChild(); child != nil; {
		next := child.NextSibling() // child may be replaced
		if child.Type() == ast.TypeBlock {
			s.inLink = false
		}
		outer := s.inLink
		if child.Kind() == ast.KindLink || child.Kind() == ast.KindImage { // an image can become a link
			s.inLink = true
		}
		s.resolve(child, source)
		switch child := child.(type) {
		case *ast.Link:
			if s.inLink = outer; outer {
				replaceByWords(child)
			} else {
				s.nameEmptyLink(child, source)
				s.resolveLink(child)
			}
		case *ast.Image:
			s.inLink = outer
			s.resolveImage(child, source)
		case *ast.FencedCodeBlock:
			s.colour(child, source)
			s.notePage(child, source)
			s.noteTable(child, source)
		case *ast.AutoLink:
			s.resolveAddress(child, source)
		case *ast.RawHTML:
			s.rawHTML(child, child.Segments.Sliced(0, child.Segments.Len()), source)
		case *ast.HTMLBlock:
			if child.HasClosure() {
				child.Lines().Append(child.ClosureLine)
			}
			s.rawHTML(child, child.Lines().Sliced(0, child.Lines().Len()), source)
		}
		child = next
	}
}

// nameEmptyLink gives the link n the name of its target if it would show nothing: the last part of a path in the wiki, or
// else the whole address. Links within the page and in headings stay empty, since other programs write anchors so.
func (s *renderState) nameEmptyLink(n *ast.Link, source []byte) {
	if s.outline != nil || n.Parent().Kind() == ast.KindHeading || !showsNothing(n, source) {
		return
	}
	name := string(unescape(n.Destination))
	if path, _, isLocal := local(name); isLocal {
		name = path[strings.LastIndexByte(strings.TrimSuffix(path, "/"), '/')+1:]
	} else if !isLinkScheme(schemeOf([]byte(name))) {
		return
	}
	words := ast.NewString([]byte(name))
	words.SetRaw(true)
	n.AppendChild(n, words)
}

// showsNothing reports whether link has at most blanks in it.
func showsNothing(link *ast.Link, source []byte) bool {
	for child := link.FirstChild(); child != nil; child = child.NextSibling() {
		words, isText := child.(*ast.Text)
		if !isText || len(bytes.TrimSpace(words.Segment.Value(source))) > 0 {
			return false
		}
	}
	return true
}

func (s *renderState) resolveLink(n *ast.Link) {
	s.budget.spend(costAddress * (len(n.Destination) + len(n.Title)))
	if _, done := n.AttributeString("class"); done { // only a wikilink has a class before this
		return
	}
	destination := string(unescape(n.Destination))
	s.noteDestination(n, n.Destination)
	if scheme := schemeOf([]byte(destination)); scheme != "" && !isLinkScheme(scheme) && scheme != "data" {
		shown := ast.NewString([]byte(" (" + destination + ")")) // it cannot be a link, but readers can copy it
		shown.SetRaw(true)
		n.Parent().InsertAfter(n.Parent(), n, shown)
		replaceByWords(n)
		return
	}
	address, class := s.link(destination)
	if address != destination { // an unchanged destination keeps its escapes
		n.Destination = []byte(address)
	}
	if class != "" {
		n.SetAttributeString("class", []byte(class))
	}
}

func (s *renderState) resolveImage(n *ast.Image, source []byte) {
	s.budget.spend(costAddress * (len(n.Destination) + len(n.Title)))
	destination := string(unescape(n.Destination))
	s.noteDestination(n, n.Destination)
	setSize(n, source)
	address, class, shown := s.picture(destination)
	if shown {
		address = sized(address, widthOf(n))
	}
	if class == fileClass && !n.HasChildren() && s.outline == nil {
		nameAfterFile(n, address)
	}
	if address != destination {
		n.Destination = []byte(address)
	}
	switch {
	case shown:
	case s.outline != nil && !isDescription(descriptionOf(n, source)): // it stays a picture, which has no words
	case s.inLink:
		replaceByWords(n)
	default:
		link := linkTo(n, class)
		if width := widthOf(n); class == fileClass && width != "" {
			link.SetAttributeString("data-width", []byte(width)) // for the player of a video
		}
		n.Parent().ReplaceChild(n.Parent(), n, link)
	}
}

// resolveAddress replaces an automatic link within another link by its words. An address
// with entities such as &amp; becomes a normal link, in which goldmark decodes them.
func (s *renderState) resolveAddress(n *ast.AutoLink, source []byte) {
	words := ast.NewString(n.Label(source))
	if s.inLink {
		n.Parent().ReplaceChild(n.Parent(), n, words)
	} else if n.AutoLinkType == ast.AutoLinkURL && bytes.IndexByte(words.Value, '&') >= 0 {
		link := ast.NewLink()
		link.Destination = n.URL(source)
		link.AppendChild(link, words)
		n.Parent().ReplaceChild(n.Parent(), n, link)
	}
}

// local splits a destination that stays on this wiki into decoded path and
// fragment; ok is false for anything else.
func local(destination string) (path, fragment string, ok bool) {
	if destination == "" || destination[0] == '?' || strings.HasPrefix(destination, "//") {
		return "", "", false
	}
	u, err := url.Parse(destination)
	if err != nil || u.Scheme != "" || u.Host != "" || u.RawQuery != "" && !pictureQuery.MatchString(u.RawQuery) {
		return "", "", false
	}
	return u.Path, u.Fragment, true
}

// link returns the address that a relative link means, and its class.
func (s *renderState) link(destination string) (address, class string) {
	path, fragment, ok := local(destination)
	switch {
	case !ok:
		return destination, ""
	case path == "":
		return s.jump(destination, fragment), ""
	case strings.HasPrefix(path, "/-/") && !strings.HasPrefix(path, filesAddress):
		return destination, ""
	}
	name, exists := pathTarget(s.links, s.exists, path)
	if !exists {
		if page, _ := titleTarget(s.links, s.exists, path, false); page != "" {
			name, exists = page, true
		} else if folder := s.folder(Reference{Target: path}); folder != "" {
			name, exists = folder, true
		}
	}
	switch {
	case name == "":
		return destination, ""
	case !isFile(name) && exists:
		return URL(name) + anchor("#"+fragment), ""
	case !isFile(name):
		return URL(name) + anchor("#"+fragment), "missing"
	case !exists:
		return s.uploadURL(name), "missing"
	case fragment == "":
		return URL(name), ""
	}
	return URL(name) + "#" + url.PathEscape(fragment), ""
}

// jump returns a link within the page: to the id that equals fragment, or to the heading
// with its words.
func (s *renderState) jump(destination, fragment string) string {
	if !s.ids.taken[fragment] {
		if fragment = slug(fragment); !s.ids.taken[fragment] {
			return s.here(destination)
		}
	}
	return s.here("#" + url.PathEscape(fragment))
}

// here returns the address of a fragment of the page. An embedded page has no anchors, so
// its own address stands before.
func (s *renderState) here(fragment string) string {
	if s.around != nil {
		return URL(s.links.Page()) + fragment
	}
	return fragment
}

// replaceByWords replaces a link or an image by its words.
func replaceByWords(n ast.Node) {
	parent := n.Parent()
	for child := n.FirstChild(); child != nil; child = n.FirstChild() {
		parent.InsertBefore(parent, n, child)
	}
	parent.RemoveChild(parent, n)
}

// linkTo returns a link with the address and the words of an image.
func linkTo(image *ast.Image, class string) *ast.Link {
	link := ast.NewLink()
	link.Destination = image.Destination
	link.Title = image.Title
	link.SetAttributeString("class", []byte(class))
	for child := image.FirstChild(); child != nil; child = image.FirstChild() {
		link.AppendChild(link, child)
	}
	if link.ChildCount() == 0 {
		link.AppendChild(link, ast.NewString([]byte("image")))
	}
	return link
}
