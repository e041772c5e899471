package draft

import (
	"html"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Code returns a token for code within a line.
func (d *Draft) Code(code string) string {
	return d.Literal("<code>"+html.EscapeString(d.Plain(code))+"</code>", code)
}

var languageName = lazyregexp.New(`^\w[\w+#-]*$`)

// CodeBlock returns a token for lines of code. The language may be empty.
func (d *Draft) CodeBlock(language, code string) string {
	code = strings.TrimRight(strings.TrimLeft(d.Plain(code), "\n"), " \t\n")
	if code == "" {
		return d.Block("", "")
	}
	class := ""
	if languageName.MatchString(language) {
		class = ` class="language-` + strings.ToLower(language) + `"`
	}
	element := "<pre><code" + class + ">" + html.EscapeString(code) + "</code></pre>"
	return d.add(piece{html: element, plain: code, kind: codeBlock})
}

// IsLiteral reports whether code can hold all that the tokens in a text stand for.
func (d *Draft) IsLiteral(text string) bool {
	return !slices.ContainsFunc(token.FindAllString(text, -1), func(t string) bool { return d.piece(t).kind != literal })
}

// Monospace returns a token for text in a font of fixed width. Markdown's code holds no links, formulas or line
// breaks, so it is interrupted for them.
func (d *Draft) Monospace(text string) string {
	if d.IsLiteral(text) {
		return d.Code(text)
	}
	var b strings.Builder
	at := 0
	for _, found := range token.FindAllStringIndex(text, -1) {
		if t := text[found[0]:found[1]]; d.piece(t).kind != literal {
			b.WriteString(codeSpans(d.Plain(text[at:found[0]])) + t)
			at = found[1]
		}
	}
	return d.Inline(b.String()+codeSpans(d.Plain(text[at:])), text)
}

// Preformatted is like Monospace, for whole lines.
func (d *Draft) Preformatted(text string) string {
	if d.IsLiteral(text) {
		return d.CodeBlock("", text)
	}
	return d.Block("<p>"+d.Monospace(strings.Trim(text, "\n"))+"</p>", text)
}

var trimmedLine = lazyregexp.New(`\S(?:.*\S)?`)

// codeSpans returns HTML without blocks for lines of code.
func codeSpans(code string) string {
	code = strings.ReplaceAll(html.EscapeString(code), "  ", "&nbsp;&nbsp;")
	return strings.ReplaceAll(trimmedLine.ReplaceAllString(code, "<code>$0</code>"), "\n", "<br>")
}

// WithinLine replaces the blocks of code in HTML with tokens by their lines, for a place that holds no blocks.
func (d *Draft) WithinLine(source string) string {
	return token.ReplaceAllStringFunc(source, func(t string) string {
		if d.piece(t).kind != codeBlock {
			return t
		}
		return " " + codeSpans(d.Plain(t)) + " "
	})
}
