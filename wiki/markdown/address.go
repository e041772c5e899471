package markdown

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// addressParser makes links of bare addresses, by the extension for autolinks
// of GitHub Flavored Markdown: www., e-mail, and those with one of linkSchemes.
type addressParser struct{}

// linkSchemes are the schemes that links may have.
var linkSchemes = []string{"http", "https", "mailto", "tel", "ssh", "sftp", "smb", "ftp", "ftps"}

func isLinkScheme(scheme string) bool { return slices.Contains(linkSchemes, scheme) }

var (
	schemePattern = lazyregexp.New(`^[A-Za-z][A-Za-z0-9+.-]{0,31}:`)
	phonePattern  = lazyregexp.New(`^:\+?[0-9][0-9().-]{1,30}[0-9]\b`)
)

// schemeOf returns the scheme of an address in lower case, or "".
func schemeOf(address []byte) string {
	return string(bytes.ToLower(bytes.TrimSuffix(schemePattern.Find(address), []byte(":"))))
}

// maxDomain is the greatest length of a domain, in bytes.
const maxDomain = 255

// Trigger names the colon behind a scheme, and what may stand before an address
// without one; a blank also means the beginning of a line.
func (addressParser) Trigger() []byte { return []byte(": *_~(") }

func (p addressParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, at := block.PeekLine()
	if pc.IsInLinkLabel() || at.Padding != 0 {
		return nil
	}
	if line[0] == ':' {
		return p.parseScheme(parent, block, pc)
	}
	skip := 0
	if bytes.IndexByte(p.Trigger(), line[0]) >= 0 {
		skip = 1
	}
	kind, end := ast.AutoLinkURL, 0
	if word := line[skip:]; bytes.HasPrefix(word, []byte("www.")) {
		word = beforeMarkup(word, pc)
		if domain := domainEnd(word[4:]); domain > 0 {
			end = addressEnd(word, 4+domain)
		}
	} else {
		kind, end = ast.AutoLinkEmail, mailEnd(word, pc)
	}
	if end <= 0 {
		return nil
	}
	if skip > 0 {
		ast.MergeOrAppendTextSegment(parent, at.WithStop(at.Start+skip))
	}
	link := ast.NewAutoLink(ast.AutoLinkType(kind), ast.NewTextSegment(text.NewSegment(at.Start+skip, at.Start+skip+end)))
	if kind == ast.AutoLinkURL {
		link.Protocol = []byte("http")
	}
	stateOf(pc).budget.spend(costLink)
	block.Advance(skip + end)
	return link
}

// parseScheme reads an address at the colon behind its scheme, which is the end
// of the text before.
func (addressParser) parseScheme(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, at := block.PeekLine()
	before, ok := parent.LastChild().(*ast.Text)
	if !ok || before.Segment.Stop != at.Start {
		return nil
	}
	words := before.Segment.Value(block.Source())
	scheme := len(words)
	for scheme > 0 && len(words)-scheme < 8 && util.IsAlphaNumeric(words[scheme-1]) {
		scheme--
	}
	kind, end := ast.AutoLinkURL, 0
	switch name := string(bytes.ToLower(words[scheme:])); name {
	case "tel":
		end = len(phonePattern.Find(line[:min(len(line), 40)]))
	case "mailto":
		if mail := mailEnd(line[1:], pc); mail > 0 {
			kind, end = ast.AutoLinkEmail, 1+mail
		}
	default:
		if isLinkScheme(name) && bytes.HasPrefix(line, []byte("://")) {
			line = beforeMarkup(line, pc)
			if domain := domainEnd(line[3:]); domain > 0 {
				end = addressEnd(line, 3+domain)
			}
		}
	}
	if end == 0 {
		return nil
	}
	begin := before.Segment.Start + scheme
	if before.Segment.Stop = begin; scheme == 0 {
		parent.RemoveChild(parent, before)
	}
	stateOf(pc).budget.spend(costLink)
	block.Advance(end)
	return ast.NewAutoLink(ast.AutoLinkType(kind), ast.NewTextSegment(text.NewSegment(begin, at.Start+end)))
}

// mailEnd returns the length of the e-mail address that begins s, or 0.
func mailEnd(s []byte, pc parser.Context) int {
	if bytes.IndexByte(s[:min(len(s), maxDomain)], '@') < 0 { // as for nearly every word
		return 0
	}
	// goldmark allows all of RFC 5322 before the @, which includes the marks of code and emphasis.
	at := bytes.IndexFunc(s[:min(len(s), maxDomain)], func(r rune) bool {
		return r >= utf8.RuneSelf || !util.IsAlphaNumeric(byte(r)) && !bytes.ContainsRune([]byte(".+-_'&"), r)
	})
	if at <= 0 || s[at] != '@' || !util.IsAlphaNumeric(s[0]) {
		return 0
	}
	s = beforeMarkup(s, pc)
	end := util.FindEmailIndex(s)
	if end <= 0 {
		return 0
	}
	domain := s[bytes.IndexByte(s, '@')+1 : end]
	if bytes.IndexByte(domain, '.') < 0 || end < len(s) && (s[end] == '-' || s[end] == '_') {
		return 0
	}
	if end+1 < len(s) && s[end] == ':' { // a place for git or scp
		return 0
	}
	return end
}

// beforeMarkup returns the word that begins s, up to code, a footnote, bold text, or the mark that
// closes the emphasis around it.
func beforeMarkup(s []byte, pc parser.Context) []byte {
	open, end := openMarks(pc), 0
	for ; end < len(s); end++ {
		c, next := s[end], byte(' ')
		if end+1 < len(s) {
			next = s[end+1]
		}
		closes := bytes.IndexByte(open, c) >= 0 && (c == '*' || c == next || c != '=' && !goesOn(s[end+1:]))
		if closes || util.IsSpace(c) || c == '`' || c == '*' && next == '*' || c == '[' && next == '^' {
			break
		}
	}
	stateOf(pc).budget.spend(costStep * end)
	return s[:end]
}

// goesOn reports whether the text behind a single mark is more of an address, as in "#:~:text" and "/_/page".
func goesOn(s []byte) bool {
	const mostSigns = 3
	s = bytes.TrimLeft(s[:min(len(s), mostSigns+1)], ":/=.#?%(+-")
	return len(s) > 0 && util.IsAlphaNumeric(s[0])
}

// openMarks returns the characters of the emphasis that is probably open. goldmark matches marks only at
// the end of a paragraph, so this counts the last few.
func openMarks(pc parser.Context) (open []byte) {
	const lookBack = 8
	var closed []byte
	for d, i := pc.LastDelimiter(), 0; d != nil && i < lookBack; d, i = d.PreviousDelimiter, i+1 {
		switch at := bytes.IndexByte(closed, d.Char); {
		case d.CanOpen && at >= 0:
			closed = slices.Delete(closed, at, at+1)
		case d.CanOpen:
			open = append(open, d.Char)
		case d.CanClose:
			closed = append(closed, d.Char)
		}
	}
	return open
}

// domainEnd returns the length of the domain that begins s, or 0. Its last two
// parts have no underscore.
func domainEnd(s []byte) int {
	end, underscores, before := 0, 0, 0
	for end < min(len(s), maxDomain+1) {
		r, size := utf8.DecodeRune(s[end:])
		switch {
		case r == '.':
			before, underscores = underscores, 0
		case r == '_':
			underscores++
		case r != '-' && (r < utf8.RuneSelf && !util.IsAlphaNumeric(byte(r)) || unicode.IsSpace(r) || unicode.IsPunct(r) || r == utf8.RuneError):
			size = 0
		}
		if size == 0 {
			break
		}
		end += size
	}
	if before+underscores > 0 || end > maxDomain {
		return 0
	}
	return len(bytes.TrimRight(s[:end], "."))
}

// addressEnd returns where the address in s ends, whose domain ends at from: at
// a blank or "<", without the punctuation that belongs to the sentence.
func addressEnd(s []byte, from int) int {
	end := len(s)
	if i := bytes.IndexFunc(s[from:], func(r rune) bool { return r == '<' || unicode.IsSpace(r) }); i >= 0 {
		end = from + i
	}
	surplus := bytes.Count(s[:end], []byte(")")) - bytes.Count(s[:end], []byte("("))
	for end > from {
		switch s[end-1] {
		case '?', '!', '.', ',', ':', '*', '_', '~', '\'', '"':
			end--
		case ')':
			if surplus <= 0 {
				return end
			}
			surplus--
			end--
		case ';': // an entity is no part of the address
			name := end - 1
			for name > from && util.IsAlphaNumeric(s[name-1]) {
				name--
			}
			if end--; name < end && name > from && s[name-1] == '&' {
				end = name - 1
			}
		default:
			return end
		}
	}
	return end
}
