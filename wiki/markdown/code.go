package markdown

import (
	"bytes"
	"net/url"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// maxColoured is how many words, texts and comments of a page are coloured. Blocks beyond
// it stay plain.
const maxColoured = 10_000

// codeBlocks shows code with the name of its language, and in colours if the language is
// known.
type codeBlocks struct{}

// Extend implements goldmark.Extender.
func (c codeBlocks) Extend(m goldmark.Markdown) {
	m.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(c, 500)))
}

// RegisterFuncs implements renderer.NodeRenderer.
func (c codeBlocks) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(ast.KindFencedCodeBlock, c.render)
}

// languageName matches the names that are shown and become a class.
var languageName = lazyregexp.New(`^[A-Za-z0-9_+#.\-]{1,40}$`)

func (codeBlocks) render(w util.BufWriter, source []byte, node ast.Node, entering bool) (ast.WalkStatus, error) {
	if !entering {
		return ast.WalkContinue, nil
	}
	n := node.(*ast.FencedCodeBlock)
	begin := "<pre><code>"
	name := string(n.Language(source))
	if _, isFormula := n.AttributeString("math"); isFormula {
		name = "math"
	}
	if languageName.MatchString(name) {
		title := name
		if l := languages[strings.ToLower(name)]; l != nil {
			title = l.title
		}
		begin = `<pre data-language="` + title + `"><code class="language-` + name + `">`
	}
	if page, isEmbedded := n.AttributeString("page"); isEmbedded {
		begin = strings.Replace(begin, ">", ` data-page="`+url.QueryEscape(page.(string))+`">`, 1)
	}
	_, _ = w.WriteString(begin) // an error stays in w
	if coloured, ok := n.AttributeString("coloured"); ok {
		_, _ = w.Write(coloured.([]byte))
	} else {
		html.DefaultWriter.RawWrite(w, n.Lines().Value(source))
	}
	_, err := w.WriteString("</code></pre>\n")
	return ast.WalkContinue, err
}

// pagesLanguage is that of a block which views replace with a table of pages.
const pagesLanguage = "pages"

// notePage lets such a block in an embedded page say whose it is, because its folder may be relative.
func (s *renderState) notePage(n *ast.FencedCodeBlock, source []byte) {
	if s.around != nil && string(n.Language(source)) == pagesLanguage {
		n.SetAttributeString("page", s.links.Page())
	}
}

// colour gives a block of code its colours.
func (s *renderState) colour(n *ast.FencedCodeBlock, source []byte) {
	l := languages[strings.ToLower(string(n.Language(source)))]
	if l == nil || l.colour == nil || s.outline != nil {
		return
	}
	c := &colouring{language: l, code: n.Lines().Value(source), left: maxColoured - s.coloured}
	s.budget.spend(costStep * len(c.code))
	l.colour(c)
	s.coloured = maxColoured - max(c.left, 0)
	if c.left > 0 {
		s.budget.spend(costNode * bytes.Count(c.out.Bytes(), []byte("<span")))
		c.plain(len(c.code))
		n.SetAttributeString("coloured", c.out.Bytes())
	}
}

// colouring is the state of colouring a block. It reads each byte a few times at most.
type colouring struct {
	*language
	code []byte
	at   int // first byte that is not in out yet
	left int // coloured parts that the page may still have
	out  bytes.Buffer
}

// The classes of coloured parts.
const (
	keyword = "k"
	literal = "s"
	number  = "m"
	comment = "c"
	added   = "gi"
	removed = "gd"
)

// plain writes the code up to an offset without a colour.
func (c *colouring) plain(end int) {
	html.DefaultWriter.RawWrite(bufferWriter{&c.out}, c.code[c.at:end])
	c.at = end
}

// paint writes the code from begin to end with a class.
func (c *colouring) paint(class string, begin, end int) int {
	if c.left--; c.left > 0 {
		c.plain(begin)
		c.out.WriteString(`<span class="` + class + `">`)
		c.plain(end)
		c.out.WriteString("</span>")
	}
	return end
}

// bufferWriter is a buffer that needs no flush.
type bufferWriter struct{ *bytes.Buffer }

func (bufferWriter) Flush() error  { return nil }
func (bufferWriter) Buffered() int { return 0 }

// program colours code with words, texts, numbers and comments.
func (c *colouring) program() {
	first := true // no word stands before on the line
	for i := 0; i < len(c.code) && c.left > 0; {
		char := c.code[i]
		if end := c.commentEnd(i); end > 0 {
			i = c.paint(comment, i, end)
			continue
		}
		switch {
		case strings.IndexByte(c.quotes, char) >= 0 && c.beginsText(i):
			i = c.paint(literal, i, c.textEnd(i))
		case c.isWord(char) && char != '-' && char != '.' || char == '#' && first:
			end, digits := i+1, '0' <= char && char <= '9'
			for end < len(c.code) && (c.isWord(c.code[end]) || digits && c.code[end] == '.') {
				end++
			}
			switch word := string(c.code[i:end]); {
			case digits:
				c.paint(number, i, end)
			case char == '#' && end > i+1, c.words[word], c.fold && c.words[strings.ToLower(word)], first && c.isKey(end):
				c.paint(keyword, i, end)
			}
			i, first = end, false
		default:
			first = char == '\n' || first && (char == ' ' || char == '\t' || char == '-')
			i++
		}
	}
}

func (c *colouring) isWord(char byte) bool {
	return 'a' <= char && char <= 'z' || 'A' <= char && char <= 'Z' || '0' <= char && char <= '9' || char == '_' || char >= 0x80 ||
		c.key != 0 && (char == '-' || char == '.')
}

// isKey reports whether a word that ends at an offset is the name of a setting.
func (c *colouring) isKey(end int) bool {
	for end < len(c.code) && c.code[end] == ' ' {
		end++
	}
	return c.key != 0 && end < len(c.code) && c.code[end] == c.key
}

// commentEnd returns the end of the comment that begins at an offset, or 0. A "#" within a
// word begins none.
func (c *colouring) commentEnd(i int) int {
	for _, mark := range c.comments {
		begin, end, block := strings.Cut(mark, " ")
		if !bytes.HasPrefix(c.code[i:], []byte(begin)) || mark == "#" && i > 0 && !util.IsSpace(c.code[i-1]) {
			continue
		}
		if !block {
			end = "\n"
		}
		length := bytes.Index(c.code[i+len(begin):], []byte(end))
		switch {
		case length < 0:
			return len(c.code)
		case block:
			length += len(end)
		}
		return i + len(begin) + length
	}
	return 0
}

// textPrefixes may stand before a quotation mark. After other letters, it is an apostrophe.
var textPrefixes = lazyregexp.New(`(^|[^A-Za-z0-9])([rbfuLRsc]|br|rb|fr|rf|u8)?$`)

func (c *colouring) beginsText(i int) bool { return textPrefixes.Match(c.code[max(0, i-3):i]) }

// textEnd returns the end of the text that begins at an offset: its closing quotation mark
// or the end of the line.
func (c *colouring) textEnd(i int) int {
	mark := c.code[i : i+1]
	if bytes.HasPrefix(c.code[i:], bytes.Repeat(mark, 3)) {
		if length := bytes.Index(c.code[i+3:], c.code[i:i+3]); length >= 0 {
			return i + 3 + length + 3
		}
		return len(c.code)
	}
	for end := i + 1; end < len(c.code); end++ {
		switch char := c.code[end]; {
		case char == mark[0]:
			return end + 1
		case char == '\n' && mark[0] != '`':
			return end
		case char == '\\':
			end++
		}
	}
	return len(c.code)
}

// markup colours tags.
func (c *colouring) markup() {
	within := false // a tag
	for i := 0; i < len(c.code) && c.left > 0; {
		rest := c.code[i:]
		var tag []byte
		if rest[0] == '<' {
			tag = tagStart.Find(rest[:min(len(rest), 100)])
		}
		switch {
		case bytes.HasPrefix(rest, []byte("<!--")):
			end := len(c.code)
			if length := bytes.Index(rest, []byte("-->")); length >= 0 {
				end = i + length + 3
			}
			i = c.paint(comment, i, end)
		case tag != nil:
			i, within = c.paint(keyword, i, i+len(tag)), true
		case within && strings.IndexByte(c.quotes, rest[0]) >= 0:
			i = c.paint(literal, i, c.textEnd(i))
		case within && rest[0] == '>':
			i, within = c.paint(keyword, i, i+1), false
		default:
			i++
		}
	}
}

var tagStart = lazyregexp.New(`^<[/!?]?[A-Za-z][A-Za-z0-9:.-]*`)

// changes colours the lines of a difference.
func (c *colouring) changes() {
	i := 0
	for line := range bytes.Lines(c.code) {
		end := i + len(bytes.TrimRight(line, "\r\n"))
		switch line[0] {
		case '+':
			c.paint(added, i, end)
		case '-':
			c.paint(removed, i, end)
		case '@':
			c.paint(comment, i, end)
		}
		i += len(line)
	}
}
