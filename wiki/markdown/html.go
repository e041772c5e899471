package markdown

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// linkTag finds the tags that rawHTML looks for.
var linkTag = lazyregexp.New(`(?i)<(img|/?a)\b`)

// rawHTML resolves the links and pictures in a node of raw HTML as those of Markdown are, and turns
// what is no markup into text. lines are the node's parts of the source.
func (s *renderState) rawHTML(n ast.Node, lines []text.Segment, source []byte) {
	s.embedded.tags = true
	f := htmlFragment{lines: lines, source: source, node: ast.NewString(nil)}
	for _, line := range lines {
		f.text = append(f.text, source[line.Start:line.Stop]...)
	}
	if n.Type() == ast.TypeInline && !linkTag.Match(f.text) {
		return
	}
	s.budget.spend(costTokens)
	f.node.Value = s.resolveHTML(&f)
	f.node.SetCode(true) // written as it is
	replacement := ast.Node(f.node)
	if n.Type() == ast.TypeBlock {
		if n.NextSibling() != nil { // a text block writes this line end itself
			f.node.Value = bytes.TrimSuffix(f.node.Value, []byte("\n"))
		}
		replacement = ast.NewTextBlock()
		replacement.AppendChild(replacement, f.node)
	}
	n.Parent().ReplaceChild(n.Parent(), n, replacement)
}

// htmlFragment is raw HTML, without the marks of the lists and quotations around it.
type htmlFragment struct {
	text   []byte
	node   *ast.String
	source []byte
	lines  []text.Segment // of source, from the one that place has reached
	passed int            // bytes of text before them
}

// place returns where an offset of the text is in the source. Offsets must not decrease.
func (f *htmlFragment) place(offset int) int {
	for len(f.lines) > 1 && offset-f.passed >= f.lines[0].Stop-f.lines[0].Start {
		f.passed += f.lines[0].Stop - f.lines[0].Start
		f.lines = f.lines[1:]
	}
	return f.lines[0].Start + offset - f.passed
}

func (s *renderState) resolveHTML(f *htmlFragment) []byte {
	var out bytes.Buffer
	tokens := html.NewTokenizer(bytes.NewReader(f.text))
	for at := 0; at < len(f.text); {
		kind := tokens.Next()
		tokens.NextIsNotRawText() // <script> and <title> become text, so they hide nothing
		raw := f.text[at:]        // an unfinished tag
		if kind != html.ErrorToken {
			raw = raw[:len(tokens.Raw())]
		}
		name, isEnd := tagName(f.text[at:])
		switch {
		case kind == html.CommentToken && bytes.HasPrefix(raw, []byte("<!--")) && bytes.HasSuffix(raw, []byte("-->")):
			s.blocks.noteHidden(f.place(at), f.place(at+len(raw)-1))
		case kind == html.TextToken:
			out.Write(bytes.ReplaceAll(raw, []byte("<"), []byte("&lt;")))
		case kind == html.ErrorToken, kind == html.CommentToken, !s.isTag(raw, f.source[f.place(at):]):
			out.WriteString(html.EscapeString(string(raw)))
		case name == "a" && !isEnd:
			s.noteAttribute(f, at, raw, "href")
			out.WriteString(s.anchorTag(tokens.Token()))
		case name == "img" && !isEnd:
			s.noteAttribute(f, at, raw, "src")
			out.WriteString(s.imageTag(tokens.Token()))
		default:
			s.inLink = s.inLink && name != "a"
			out.Write(raw)
		}
		at += len(raw)
	}
	return out.Bytes()
}

// isTag reports whether a token is markup. rest is the source from there on, in which the marks of
// a quotation may interrupt it.
func (s *renderState) isTag(raw, rest []byte) bool { return s.isMarkup(raw) || s.isMarkup(rest) }

// tagAttribute matches an attribute with a value. The tokenizer does not tell where values are.
var tagAttribute = lazyregexp.New(`([^\s"'<>/=]+)\s*=\s*("[^"]*"|'[^']*'|[^\s>]+)`)

// noteAttribute records the address in an attribute of the tag at an offset.
func (s *renderState) noteAttribute(f *htmlFragment, offset int, tag []byte, name string) {
	if s.outline == nil {
		return
	}
	for _, at := range tagAttribute.FindAllSubmatchIndex(tag, -1) {
		if !strings.EqualFold(string(tag[at[2]:at[3]]), name) {
			continue
		}
		value := tag[at[4]:at[5]]
		written := bytes.Trim(value, "\"' ")
		if start := f.place(offset + at[4] + bytes.Index(value, written)); bytes.HasPrefix(f.source[start:], written) {
			s.noteAddress(Reference{HTML: true, Embed: name == "src", node: f.node}, html.UnescapeString(string(written)), written, start)
		}
		return
	}
}

// anchorTag sets the address of a link, as that of the same link in Markdown. It replaces
// the attribute "name" by "id".
func (s *renderState) anchorTag(tag html.Token) string {
	for i := range tag.Attr {
		switch a := &tag.Attr[i]; a.Key {
		case "name":
			a.Key = "id"
		case "href":
			address, class := s.link(strings.TrimSpace(a.Val))
			a.Val, s.inLink = address, true // an anchor without an address can hold links
			if class != "" {
				tag.Attr = append(tag.Attr, html.Attribute{Key: "class", Val: class})
			}
		}
	}
	return tag.String()
}

// imageTag sets the address of an image. An image that is not shown becomes a link, or
// plain words within a link.
func (s *renderState) imageTag(tag html.Token) string {
	words, width := "image", ""
	var source *string
	for i := range tag.Attr {
		switch a := &tag.Attr[i]; a.Key {
		case "alt":
			words = cmp.Or(strings.TrimSpace(a.Val), words)
		case "width":
			width = a.Val
		case "src":
			source = &a.Val
		}
	}
	if source == nil {
		return ""
	}
	if s.outline != nil && !isDescription(words) {
		return ""
	}
	address, class, shown := s.picture(strings.TrimSpace(*source))
	words = html.EscapeString(words)
	switch {
	case shown:
		*source = sized(address, width)
		return tag.String()
	case s.inLink:
		return words
	}
	return `<a href="` + html.EscapeString(address) + `" class="` + class + `">` + words + "</a>"
}
