package markdown

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/property"
)

// Outline holds the title, properties and links of a text.
type Outline struct {
	// Title is as in [Document].
	Title      string
	Properties Properties
	// Links are in the order of the text. They lead to pages and files of this wiki.
	Links []Reference
	// Addresses are those of links and images that leave the wiki, unless the text shows them.
	Addresses []string
	Headings  []Heading
	// Tables are the folders that pages blocks name.
	Tables []TableSource
	// EscapedBars says that a formula in a table has \|, which is one bar there, but two in TeX.
	EscapedBars bool

	tags   []string // in the text
	source []byte   // behind the properties
	root   ast.Node

	frontMatter     property.FrontMatter
	hasTitleHeading bool // otherwise a title is a property

	placing sync.Once
	words   map[ast.Node]string // of the blocks with links
	places  map[ast.Node]int    // of the links, in those words
}

// Reference is a link to a page or file of the wiki, or an embedded one.
type Reference struct {
	// Target is the decoded path, or what a wikilink has before "|", decoded.
	Target string
	// Wiki is set for [[Target]] and ![[Target]]. Such a target begins at the root.
	Wiki bool
	// HTML is set for the address of an <a> or <img>.
	HTML bool
	// Embed is set for ![[Target]] and for pictures.
	Embed bool
	// Label is what a wikilink has behind "|", as it was written. See [Reference.Meant].
	Label string
	// Start and End enclose the target in the text, as it was written.
	Start, End int
	labelStart int
	node       ast.Node
}

// Outline reads the properties and links of a text. A text that is too complex to be
// shown has no links. It fails only with the error of ctx.
func (r *Renderer) Outline(ctx context.Context, source []byte) (*Outline, error) {
	parts := frontmatter.Cut(source)
	body := parts.Body
	o := &Outline{frontMatter: property.Read(source), source: body}
	o.Properties = propertiesOf(o.frontMatter)
	o.Properties.addPageFields(body)
	o.Links = linksInProperties(source, parts)
	state := newState(ctx, noLinks{})
	state.outline, state.offset = o, len(source)-len(body)
	root, err := r.parse(body, state)
	if errors.Is(err, errTooComplex) {
		o.Title, o.Links = findTitleProperty(source).words, nil
		return o, nil
	}
	o.Title, o.Headings, o.root = state.doc.Title, state.doc.Headings, root
	o.hasTitleHeading = o.Title != ""
	if !o.hasTitleHeading {
		o.Title = findTitleProperty(source).words
	}
	slices.SortStableFunc(o.Links, func(a, b Reference) int { return cmp.Compare(a.Start, b.Start) })
	return o, err
}

// MayHaveLinks reports false only for a text whose [Outline] has no links. It parses nothing.
func MayHaveLinks(source []byte) bool { return bytes.ContainsAny(source, "[<") }

// noLinks resolves nothing, so that a text can be read without a wiki.
type noLinks struct{ NamesOnly }

func (noLinks) Resolve(target string, wiki bool) (string, bool)    { return target, true }
func (noLinks) Exists(string) bool                                 { return false }
func (noLinks) Page() string                                       { return "" }
func (noLinks) Read(context.Context, string) (Source, error)       { return Source{}, nil }
func (noLinks) File(target string, wiki bool) (string, bool, bool) { return target, false, true }

// note records a wikilink whose target begins at start.
func (s *renderState) note(r Reference, target string, start int) {
	if o := s.outline; o != nil {
		written := wikiReference(target, s.offset+start)
		r.Target, r.Wiki, r.Start, r.End = written.Target, true, written.Start, written.End
		o.Links = append(o.Links, r)
	}
}

func wikiReference(written string, start int) Reference {
	return Reference{Target: strings.TrimSpace(decodeTarget.Replace(written)), Wiki: true, Start: start, End: start + len(written)}
}

// noteDestination records the link of Markdown with this destination. The destination is a part of
// the source, so their capacities give its place.
func (s *renderState) noteDestination(n ast.Node, destination []byte) {
	o := s.outline
	if o == nil || len(destination) == 0 {
		return
	}
	if start := cap(o.source) - cap(destination); start >= 0 && start < len(o.source) && &o.source[start] == &destination[0] {
		s.noteAddress(Reference{node: n, Embed: n.Kind() == ast.KindImage}, string(unescape(destination)), destination, start)
	}
}

// noteAddress records an address, which the text spells as written from start on.
func (s *renderState) noteAddress(r Reference, address string, written []byte, start int) {
	o := s.outline
	path, _, ok := local(address)
	if !ok && !strings.HasPrefix(address, "data:") {
		o.Addresses = append(o.Addresses, address)
	}
	if path == "" {
		return
	}
	for i, c := range written {
		if c == '#' && i > 0 && written[i-1] != '&' { // the "#" of an entity begins no fragment
			written = written[:i]
			break
		}
	}
	r.Target, r.Start, r.End = path, s.offset+start, s.offset+start+len(written)
	o.Links = append(o.Links, r)
}

// Meant returns the reading of a link that counts. GitHub's wikis write [[label|Page]], so the
// label is the target if only it is a page.
func (r Reference) Meant(links Links) Reference {
	if r.Label == "" {
		return r
	}
	if _, exists := r.find(links); !exists {
		if swapped, page := r.swapped(links); page != "" {
			return swapped
		}
	}
	r.Label = ""
	return r
}

// swapped returns a link that has the label as its target, and the existing page to which that leads, or "".
func (r Reference) swapped(links Links) (swapped Reference, page string) {
	if r.Label == "" || strings.HasPrefix(r.Target, "#") {
		return r, ""
	}
	swapped = wikiReference(r.Label, r.labelStart)
	swapped.node = r.node
	if name, exists := swapped.find(links); exists && !isFile(name) {
		return swapped, name
	}
	return r, ""
}

// Find returns the page or file that a link means, and whether it exists. The name is
// empty if the link can't lead to one.
func (r Reference) Find(links Links) (name string, exists bool) {
	name, exists = r.find(links)
	if exists {
		return name, true
	}
	if _, page := r.swapped(links); page != "" {
		return page, true
	}
	if page, _ := r.titled(links); page != "" {
		return page, true
	}
	return name, false
}

// find is Find by names alone.
func (r Reference) find(links Links) (name string, exists bool) {
	if found := r.shows(links); found.name != "" {
		return found.name, true
	}
	if !r.Wiki {
		return pathTarget(links, links.Exists, r.Target)
	}
	for name := range readings(r.Target) {
		if name, ok := links.Resolve(name, true); ok && links.Exists(name) {
			return name, true
		}
	}
	if file, _ := fileTarget(links, links.Exists, r.Target); file != "" {
		return file, true
	}
	name, _ = splitTarget(r.Target)
	if file, image, ok := links.File(name, true); ok && image {
		return file, false
	}
	name, _ = links.Resolve(name, true)
	return name, false
}

// Heading returns the rest of the target of a wikilink behind the name: "#" and a heading, or
// nothing.
func (r Reference) Heading(links Links) string {
	if found := r.shows(links); found.name != "" {
		return found.part
	}
	for name, heading := range readings(r.Target) {
		if name, ok := links.Resolve(name, true); ok && links.Exists(name) {
			return heading
		}
	}
	if file, part := fileTarget(links, links.Exists, r.Target); file != "" {
		return part
	}
	if page, heading := r.titled(links); page != "" {
		return heading
	}
	if _, heading := splitTarget(r.Target); heading != "#" {
		return heading
	}
	return ""
}

// Address returns where a wikilink leads, with its heading, and whether the page or file exists. It is empty if the
// link can't lead to one.
func (r Reference) Address(links Links) (address string, exists bool) {
	name, exists := r.Find(links)
	if name == "" {
		return "", false
	}
	return URL(name) + anchor(r.Heading(links)), exists
}

// contextRunes is how much text [Outline.Context] gives on each side of a link.
const contextRunes = 70

// placeLinks finds the words of each block with links, once for all its links.
func (o *Outline) placeLinks() {
	o.words, o.places = map[ast.Node]string{}, make(map[ast.Node]int, len(o.Links))
	for _, r := range o.Links {
		o.places[r.node] = 0
	}
	for _, r := range o.Links {
		block := blockOf(r.node)
		if _, done := o.words[block]; !done && block != nil {
			o.words[block] = wordsOf(block, o.source, o.places, nil)
		}
	}
}

// blockOf returns the innermost block that is or holds a node, or nil.
func blockOf(n ast.Node) ast.Node {
	for n != nil && n.Type() != ast.TypeBlock {
		n = n.Parent()
	}
	return n
}

// Context returns the text around one of the links, without markup.
func (o *Outline) Context(r Reference) string {
	o.placing.Do(o.placeLinks)
	words := o.words[blockOf(r.node)]
	at := min(o.places[r.node], len(words))
	before, after := words[:at], words[at:]
	from, to := len(before), 0
	for range contextRunes {
		_, size := utf8.DecodeLastRuneInString(before[:from])
		from -= size
		_, size = utf8.DecodeRuneInString(after[to:])
		to += size
	}
	if from > 0 { // begin with a whole word
		from += max(0, strings.IndexByte(before[from:], ' ')+1)
		before = "… " + before[from:]
	}
	if to < len(after) {
		if i := strings.LastIndexByte(after[:to], ' '); i > 0 {
			to = i
		}
		after = after[:to] + " …"
	}
	return strings.Join(strings.Fields(before+after), " ")
}

// Text returns the words below the title without markup, a line for each block.
func (o *Outline) Text() string {
	var b strings.Builder
	o.writeText(&b, &b)
	return b.String()
}

// TextAndFigures is Text, with the source of diagrams and of formulas that are blocks apart. Readers see those drawn.
func (o *Outline) TextAndFigures() (text, figures string) {
	var words, sources strings.Builder
	o.writeText(&words, &sources)
	return words.String(), sources.String()
}

func (o *Outline) isFigure(block ast.Node) bool {
	if code, isCode := block.(*ast.FencedCodeBlock); isCode {
		language := string(code.Language(o.source))
		_, isFormula := code.AttributeString("math")
		return isFormula || language == "mermaid" || language == "math" || language == pagesLanguage
	}
	return block.ChildCount() == 1 && block.FirstChild().Kind() == kindMath
}

func (o *Outline) writeText(words, figures *strings.Builder) {
	if o.root == nil {
		words.Write(o.source)
		return
	}
	err := ast.Walk(o.root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering || n.Type() != ast.TypeBlock {
			return ast.WalkContinue, nil
		}
		if o.hasTitleHeading && n == o.root.FirstChild() {
			return ast.WalkSkipChildren, nil
		}
		b := words
		if o.isFigure(n) {
			b = figures
		}
		switch n := n.(type) {
		case *ast.CodeBlock, *ast.FencedCodeBlock:
			b.Write(n.Lines().Value(o.source))
		default:
			if first := n.FirstChild(); first == nil || first.Type() != ast.TypeInline {
				return ast.WalkContinue, nil
			}
			b.WriteString(plainText(n, o.source))
		}
		b.WriteByte('\n')
		return ast.WalkSkipChildren, nil
	})
	_ = err // the function above returns none
}

// htmlText returns the text of raw HTML, without its tags.
func htmlText(source []byte) string {
	var b strings.Builder
	tokens := html.NewTokenizer(bytes.NewReader(source))
	for {
		switch tokens.Next() {
		case html.ErrorToken: // the end
			return strings.Trim(b.String(), "\n")
		case html.TextToken:
			b.Write(tokens.Text())
		default:
			if name, _ := tokens.TagName(); separatesWords(string(name)) {
				b.WriteByte('\n')
			}
		}
	}
}

// separatesWords reports whether an element begins a new line or cell.
func separatesWords(element string) bool {
	switch element {
	case "br", "hr", "p", "div", "li", "ul", "ol", "dt", "dd", "tr", "td", "th", "caption", "figcaption", "summary", "blockquote", "pre",
		"section", "center", "h1", "h2", "h3", "h4", "h5", "h6":
		return true
	}
	return false
}
