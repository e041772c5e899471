package markdown

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/microcosm-cc/bluemonday"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// Renderer renders pages. Make one with [New] and share it.
type Renderer struct {
	markdown goldmark.Markdown
	policy   *bluemonday.Policy
	part     *bluemonday.Policy // lets no id through
	embed    *bluemonday.Policy // lets only the ids of footnotes through

	lineBreaks bool
}

// Links resolves what a page links to.
type Links interface {
	// Resolve returns the page that a link written in the current page
	// means, and whether it can be a page at all. Target is a decoded path,
	// relative to the folder of the page unless it begins with a slash;
	// wiki is set for a wikilink, whose target is always absolute.
	Resolve(target string, wiki bool) (name string, ok bool)
	// Exists reports whether readers see that page.
	Exists(name string) bool
	// File returns the file that a link means: its name for Exists, which is
	// its address without the first slash, and whether it is an image. Target
	// is as in Resolve, or the address of a file.
	File(target string, wiki bool) (name string, image, ok bool)
	// Page returns the name of the current page.
	Page() string
	// Read returns the text of another page. It is called for pages that exist.
	Read(ctx context.Context, name string) (Source, error)

	// ByTitle returns the nearest page with a title, or "". wiki is as in Resolve.
	ByTitle(title string, wiki bool) (name string)
	// Folder returns the folder whose full name a link has, or "". Target and wiki are as in Resolve.
	Folder(target string, wiki bool) (name string)
	// Rival returns another page that the target of a wikilink fits as well as the one to which it
	// resolves, or "".
	Rival(target string) string
	// HasRules reports whether the wiki has any access rules.
	HasRules() bool
	// Narrow returns links that know fewer names, if an embed must not show what find returns for all of them.
	// Otherwise it returns nil. written is the embed's target without a heading.
	Narrow(written string, find func(Links) (name string)) Links
}

// NamesOnly has the methods of [Links] for a place in which links go by names alone, without titles or access rules.
type NamesOnly struct{}

// ByTitle finds nothing.
func (NamesOnly) ByTitle(string, bool) string { return "" }

// Folder finds nothing.
func (NamesOnly) Folder(string, bool) string { return "" }

// Rival finds nothing.
func (NamesOnly) Rival(string) string { return "" }

// HasRules is false.
func (NamesOnly) HasRules() bool { return false }

// Narrow returns nil.
func (NamesOnly) Narrow(string, func(Links) string) Links { return nil }

// Source is the text of a page that another one embeds.
type Source struct {
	Text    []byte
	Version string // differs after each edit
	Links   Links  // resolves the links of the text
	// IsUnresolved is whether the page is in conflict, or has a merge to check.
	IsUnresolved bool
}

// Heading is an entry of the table of contents.
type Heading struct {
	Level int
	ID    string
	Text  string
}

// Document is a rendered page.
type Document struct {
	HTML     []byte
	Headings []Heading
	// Title is the heading that begins the page, if it is the only one of level 1, or else the property "title".
	// HeadingHTML is its element, which HTML does not contain. TitleID is empty for a property.
	Title       string
	TitleID     string
	HeadingHTML []byte
	// Tags are those of the properties.
	Tags []string
	// Pages are the names of the pages and files on which the HTML depends, with
	// whether each existed.
	Pages map[string]bool
	// Embedded are the pages whose text the HTML contains, with their versions.
	Embedded map[string]string

	hasTitleProperty bool
}

// Whole returns the HTML with the heading that begins the page.
func (d *Document) Whole() []byte {
	if d.hasTitleProperty { // HTML lists it already
		return slices.Clone(d.HTML)
	}
	return slices.Concat(d.HeadingHTML, d.HTML)
}

// maxNesting bounds how deep blocks and inline markup nest; a page with deeper
// ones is shown as plain text.
const maxNesting = 100

// New returns a renderer.
func New() *Renderer {
	r := newParser()
	r.policy = newPolicy(`[^\s:"'<>&]+|fn:[0-9]+|fnref[0-9]*:[0-9]+`)
	r.part = newPolicy("")
	r.embed = newPolicy(`[0-9]+-fn(ref[0-9]*)?:[0-9]+`)
	return r
}

// newParser returns a renderer that can only parse, because it lacks the sanitizers, which are costly to make.
func newParser() *Renderer {
	options := append(meters(),
		parser.WithInlineParsers(
			util.Prioritized(commentParser{}, 110), util.Prioritized(mathParser{}, 120), util.Prioritized(embedParser{}, 140),
			util.Prioritized(wikilinkParser{}, 150), util.Prioritized(tagParser{}, 160), util.Prioritized(addressParser{}, 999),
			util.Prioritized(attributeParser{}, 170), util.Prioritized(emojiParser{}, 180),
		),
		parser.WithBlockParsers(util.Prioritized(commentBlockParser{}, 90), util.Prioritized(admonitionParser{}, 95), util.Prioritized(mathBlockParser{}, 96)),
		parser.WithParagraphTransformers(util.Prioritized(editorFields{}, 40)),
		parser.WithASTTransformers(
			util.Prioritized(textTransformer{}, 300), util.Prioritized(headingTransformer{}, 400), util.Prioritized(linkTransformer{}, 500),
			util.Prioritized(directionTransformer{}, 600), util.Prioritized(orphanNotes{}, 700),
		),
	)
	r := &Renderer{}
	r.markdown = goldmark.New(
		goldmark.WithParser(parser.NewParser(options...)),
		goldmark.WithExtensions(
			tables{}, strikethrough{}, tasks{}, callouts{}, codeBlocks{}, highlights{}, embeds{r}, footnotes(),
		),
		goldmark.WithRendererOptions(html.WithUnsafe(), renderer.WithNodeRenderers(util.Prioritized(mathParser{}, 500))),
	)
	return r
}

// newPolicy is the allow-list of elements and attributes. The pattern matches the ids that
// it lets through.
func newPolicy(ids string) *bluemonday.Policy {
	p := bluemonday.NewPolicy()
	elements := strings.Fields(pairedElements + " " + unpairedElements)
	p.AllowElements(elements...)
	p.AllowNoAttrs().OnElements(elements...)
	if ids != "" {
		p.AllowAttrs("id").Matching(regexp.MustCompile("^(" + ids + ")$")).Globally()
	}
	p.AllowAttrs("class").Matching(regexp.MustCompile(
		`^(callout( good| warn| bad)?|embed|file|wikilink( from)?|properties|math|tag|wikilink missing|missing|external-image|k|s|m|c|gi|gd|footnotes|footnote-ref|footnote-backref|task-list-item|contains-task-list|language-[A-Za-z0-9_+#.\-]{1,40})$`)).Globally()
	p.AllowAttrs("data-language").Matching(regexp.MustCompile(`^[A-Za-z0-9_+#. \-]{1,40}$`)).OnElements("pre")
	p.AllowAttrs("data-page").OnElements("pre")
	p.AllowAttrs("role").Matching(regexp.MustCompile(`^doc-(noteref|backlink|endnotes)$`)).Globally()
	p.AllowAttrs("lang").Matching(regexp.MustCompile(`^[A-Za-z0-9\-]{1,35}$`)).Globally()
	p.AllowAttrs("dir").Matching(regexp.MustCompile(`^(ltr|rtl|auto)$`)).Globally()
	p.AllowAttrs("title").Matching(regexp.MustCompile(`^[^<>]{1,300}$`)).OnElements("a", "img", "abbr", "dfn")
	p.AllowAttrs("align").Matching(regexp.MustCompile(`^(left|right|center)$`)).OnElements("td", "th", "p", "div", "h1", "h2", "h3", "h4", "h5", "h6", "img")
	p.AllowAttrs("colspan", "rowspan").Matching(regexp.MustCompile(`^[0-9]{1,2}$`)).OnElements("td", "th")
	p.AllowAttrs("start").Matching(regexp.MustCompile(`^[0-9]{1,9}$`)).OnElements("ol")
	p.AllowAttrs("open").Matching(regexp.MustCompile(`^(|open)$`)).OnElements("details")
	p.AllowAttrs("type").Matching(regexp.MustCompile(`^checkbox$`)).OnElements("input")
	p.AllowAttrs("aria-label").Matching(regexp.MustCompile(`^Done$`)).OnElements("input")
	p.AllowAttrs("value").Matching(regexp.MustCompile(`^[0-9]{1,7}$`)).OnElements("input")
	p.AllowAttrs("checked", "disabled").Matching(regexp.MustCompile(`^$`)).OnElements("input")
	p.AllowAttrs("datetime").Matching(regexp.MustCompile(`^[0-9]{4}-[0-9]{2}-[0-9]{2}$`)).OnElements("time")
	p.AllowAttrs("data-due").Matching(regexp.MustCompile(`^$`)).OnElements("time")
	p.AllowAttrs("href").OnElements("a")
	p.AllowAttrs("data-width").Matching(pixelWidth.Compiled()).OnElements("a")
	p.AllowURLSchemes(linkSchemes...)
	p.AllowRelativeURLs(true)
	p.RequireParseableURLs(true)
	p.RequireNoFollowOnFullyQualifiedLinks(true)
	p.RequireNoReferrerOnFullyQualifiedLinks(true)
	p.AllowAttrs("src").Matching(regexp.MustCompile(`^/-/files/`)).OnElements("img")
	p.AllowAttrs("alt").OnElements("img")
	p.AllowAttrs("width", "height").Matching(regexp.MustCompile(`^[0-9]{1,4}(px|%)?$`)).OnElements("img")
	return p
}

// WithLineBreaks returns a renderer that shows a single line break in a paragraph as a break, or does not. It is cheap.
func (r *Renderer) WithLineBreaks(on bool) *Renderer {
	changed := *r
	changed.lineBreaks = on
	return &changed
}

// Render renders a page. It fails only with the error of ctx or of Links.Read.
func (r *Renderer) Render(ctx context.Context, source []byte, links Links) (*Document, error) {
	return r.render(ctx, source, links, r.policy)
}

// RenderPart renders one of several texts on the same HTML page. Its elements have no
// ids, because ids could repeat.
func (r *Renderer) RenderPart(ctx context.Context, source []byte, links Links) (*Document, error) {
	return r.render(ctx, source, links, r.part)
}

func (r *Renderer) render(ctx context.Context, source []byte, links Links, policy *bluemonday.Policy) (*Document, error) {
	body := frontmatter.Cut(source).Body
	state := newState(ctx, links)
	state.offset, state.policy = len(source)-len(body), policy
	state.lineBreaks = r.lineBreaks
	collect(source)
	html, err := r.format(body, state)
	collect(source) // the syntax tree
	if errors.Is(err, errTooComplex) {
		doc := &Document{HTML: plain(source), Pages: state.doc.Pages}
		doc.takeTitleProperty(source)
		return doc, nil
	}
	if err != nil {
		return nil, err
	}
	out := bytes.NewBuffer(make([]byte, 0, len(html)*5/4+state.embedded.bytes))
	if err := state.sanitize(out, html); err != nil {
		return nil, err
	}
	if state.embedded.tags {
		out = bytes.NewBuffer(balance(out.Bytes()))
	}
	strip, folded, err := state.showProperties(source, out.Len() > 0)
	if err != nil {
		return nil, err
	}
	out.Write(folded)
	state.doc.HTML = out.Bytes()
	if end := bytes.Index(state.doc.HTML, []byte("</h1>")); state.doc.Title != "" && end >= 0 {
		end += len("</h1>")
		state.doc.HeadingHTML, state.doc.HTML = state.doc.HTML[:end:end], state.doc.HTML[end:]
	}
	if strip != nil {
		state.doc.HTML = slices.Concat(strip, state.doc.HTML)
	}
	state.doc.takeTitleProperty(source)
	return state.doc, nil
}

func newState(ctx context.Context, links Links) *renderState {
	return &renderState{
		doc: &Document{Pages: map[string]bool{}, Embedded: map[string]string{}}, links: links, budget: newBudget(ctx),
		ids: headingIDs{taken: map[string]bool{}, next: map[string]int{}}, embedded: &embedCount{steps: embedSteps},
	}
}

// sanitize writes the HTML that the policy allows, with the embedded pages at their places.
func (s *renderState) sanitize(out *bytes.Buffer, html []byte) error {
	from := 0
	for _, i := range append(s.inserts, insert{at: len(html)}) {
		if err := s.policy.SanitizeReaderToWriter(bytes.NewReader(html[from:i.at]), out); err != nil {
			return fmt.Errorf("sanitize a page: %w", err)
		}
		out.Write(i.html)
		from = i.at
	}
	return nil
}

// collect frees memory at once if the text is large. Otherwise the runtime would
// let the garbage of large renders grow to several times their size.
func collect(source []byte) {
	if len(source) >= largeText {
		runtime.GC()
	}
}

// format turns Markdown, or a part of it, into HTML that is not sanitized yet.
func (r *Renderer) format(source []byte, state *renderState) (html []byte, err error) {
	root, err := r.parse(source, state)
	if err != nil {
		return nil, err
	}
	root.SetAttributeString("notes", state.notes)
	if id := anchorID(state.part); id != "" {
		if err := choose(root, id); err != nil {
			return nil, err
		}
	}
	if state.lineBreaks {
		hardenBreaks(root)
	}
	defer recoverAbort(&err)
	state.out = &boundedOutput{make([]byte, 0, 2*len(source))}
	if err := r.markdown.Renderer().Render(state.out, source, root); err != nil {
		return nil, fmt.Errorf("render markdown: %w", err)
	}
	return state.out.bytes, nil
}

// parse returns the syntax tree of Markdown, with its links resolved.
func (r *Renderer) parse(source []byte, state *renderState) (root ast.Node, err error) {
	defer recoverAbort(&err)
	lines := bytes.Count(source, []byte("\n")) - bytes.Count(source, []byte("\n\n"))
	state.budget.spendEach(int64(2*lines+bytes.Count(source, []byte("<"))), costNode)
	pc := &meteredContext{parser.NewContext(), state, source}
	pc.Set(stateKey, state)
	return r.markdown.Parser().Parse(lineMeter{text.NewReader(source), &state.budget}, parser.WithContext(pc)), nil
}

// recoverAbort turns the panic of an [abort] into an error.
func recoverAbort(err *error) {
	if caught := recover(); caught != nil {
		ended, ok := caught.(abort)
		if !ok {
			panic(caught)
		}
		*err = ended.err
	}
}

// plain shows a text as it was written.
func plain(source []byte) []byte {
	const begin = "<p class=\"notice\">This page is too complex to format, so it is shown as plain text.</p>\n<pre>"
	escape := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\x00", "\uFFFD")
	return []byte(begin + escape.Replace(string(source)) + "</pre>\n")
}
