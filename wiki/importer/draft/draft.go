// Package draft assembles a page from foreign markup.
//
// A converter replaces what it has read, such as links, code and tables, by tokens. A token is a word that no later
// step changes. [Draft.Markdown] puts the pieces back.
package draft

import (
	"cmp"
	"errors"
	"html"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
)

// Tokens and verbatim Markdown stand between characters that Unicode reserves for a program's internal use.
const (
	tokenStart, tokenEnd       = "\uFDD0", "\uFDD1"
	verbatimStart, verbatimEnd = "\uFDD2", "\uFDD3"
)

var (
	token      = lazyregexp.New(tokenStart + `\d+` + tokenEnd)
	tokenOrTag = lazyregexp.New(`<[^>]*>|` + token.String())
	verbatim   = lazyregexp.New(verbatimStart + `\\?\$?[0-9a-f]*` + verbatimEnd)
	reference  = lazyregexp.New(`&#?\w{1,32};`)
)

// MissingFiles is the key of [Draft.Changes] for links to uploads that the source lacks.
const MissingFiles = "pictures and files that were not found"

// Draft is one page. It is used by one goroutine.
type Draft struct {
	// Changes counts what differs from the source, by description.
	Changes map[string]int
	// Anchors are the names that [Draft.Anchor] has got.
	Anchors []string

	toHTML   func(markup string) (string, error)
	err      error
	pieces   []piece
	targets  []target
	notes    []string
	tags     []string
	expanded int // bytes that have replaced tokens
}

// piece is what a token stands for.
type piece struct {
	html  string
	plain string // within code and attributes
	kind  kind
}

// kind says where a piece can stand.
type kind int

const (
	literal kind = iota // also within code, as its source
	inline              // within a line
	block
	codeBlock
)

// New returns a draft for which toHTML does the work of [Draft.Convert].
func New(toHTML func(markup string) (string, error)) *Draft {
	return &Draft{Changes: map[string]int{}, toHTML: toHTML}
}

// Clean returns a source as valid UTF-8 with line feeds, without other control characters than tabs, and without
// what could be taken for a token.
func Clean(source string) string {
	source = string(page.PlainText([]byte(source)))
	return strings.Map(func(r rune) rune {
		if r < ' ' && r != '\n' && r != '\t' || isMark(r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(source, string(utf8.RuneError)))
}

func isMark(r rune) bool { return '\uFDD0' <= r && r <= '\uFDD3' }

// Unescape decodes the character references that end with a semicolon.
func Unescape(s string) string {
	return reference.ReplaceAllStringFunc(s, func(written string) string {
		return Clean(html.UnescapeString(written))
	})
}

func (d *Draft) add(p piece) string {
	d.pieces = append(d.pieces, p)
	return tokenStart + strconv.Itoa(len(d.pieces)-1) + tokenEnd
}

// piece returns what a token stands for. It is empty if a page has forged the token by character references.
func (d *Draft) piece(token string) piece {
	n, err := strconv.Atoi(strings.Trim(token, tokenStart+tokenEnd))
	if err != nil || n >= len(d.pieces) || d.expanded > maxExpanded {
		return piece{}
	}
	return d.pieces[n]
}

// maxExpanded bounds the work for one page, in bytes. Nested pieces count once for each level.
const maxExpanded = 8 * fromhtml.MaxHTML

// Inline returns a token for HTML within a line. Attributes get its source instead. Both may hold tokens.
func (d *Draft) Inline(html, source string) string {
	return d.add(piece{html: d.expand(html), plain: d.Plain(source), kind: inline})
}

// Literal is like Inline, for HTML whose source is good enough within code.
func (d *Draft) Literal(html, source string) string {
	return d.add(piece{html: d.expand(html), plain: d.Plain(source), kind: literal})
}

// Block is like Inline, for HTML that is no part of a paragraph.
func (d *Draft) Block(html, source string) string {
	return d.add(piece{html: d.expand(html), plain: d.Plain(source), kind: block})
}

// HasBlock reports whether a text holds the token of a block.
func (d *Draft) HasBlock(text string) bool {
	for _, t := range token.FindAllString(text, -1) {
		if d.piece(t).kind >= block {
			return true
		}
	}
	return false
}

// Plain replaces the tokens in a text by their sources.
func (d *Draft) Plain(text string) string {
	return token.ReplaceAllStringFunc(text, func(t string) string {
		plain := d.piece(t).plain
		d.expanded += len(plain)
		return plain
	})
}

// Words returns the plain text of HTML with tokens, without formulas and footnotes.
func (d *Draft) Words(source string) string {
	source = strings.ReplaceAll(d.expand(source), "<br>", " ")
	return Unescape(verbatim.ReplaceAllString(tokenOrTag.ReplaceAllString(source, ""), ""))
}

// expand replaces the tokens in HTML by their pieces.
func (d *Draft) expand(source string) string {
	if !strings.Contains(source, tokenStart) {
		return source
	}
	return tokenOrTag.ReplaceAllStringFunc(source, func(found string) string {
		if found[0] == '<' {
			return token.ReplaceAllStringFunc(found, func(t string) string { return html.EscapeString(d.Plain(t)) })
		}
		piece := d.piece(found).html
		d.expanded += len(piece)
		return piece
	})
}

// Convert lets pandoc turn markup into HTML, with its tokens. It numbers them anew, so that equal parts of two
// revisions are equal for toHTML. [Draft.Markdown] reports an error.
func (d *Draft) Convert(markup string) string {
	if d.err != nil {
		return ""
	}
	original := map[string]string{}
	markup = token.ReplaceAllStringFunc(markup, func(t string) string {
		renumbered := tokenStart + strconv.Itoa(len(original)) + tokenEnd
		original[renumbered] = t
		return renumbered
	})
	converted, err := d.toHTML(markup)
	d.err = err
	return token.ReplaceAllStringFunc(converted, func(t string) string { return original[t] })
}

var paragraphTags = strings.NewReplacer("<p>", "", "</p>", " ")

// ConvertLine is like Convert, for markup within a line.
func (d *Draft) ConvertLine(markup string) string {
	// The token keeps a first sign from beginning a list.
	line := d.Text("") + strings.ReplaceAll(strings.TrimSpace(markup), "\n", " ")
	return strings.TrimSpace(paragraphTags.Replace(d.Convert(line)))
}

// MaxDepth is how deeply a converter may nest tables, links or footnotes.
const MaxDepth = 20

// ErrNested means that markup is nested more deeply than [MaxDepth].
var ErrNested = errors.New("its markup is nested too deeply")

// TooDeep reports whether a depth is beyond [MaxDepth]. [Draft.Markdown] then returns [ErrNested].
func (d *Draft) TooDeep(depth int) bool {
	if depth > MaxDepth {
		d.Fail(ErrNested)
	}
	return depth > MaxDepth
}

// Fail makes [Draft.Markdown] return an error, unless it is nil or there is an earlier one.
func (d *Draft) Fail(err error) { d.err = cmp.Or(d.err, err) }
