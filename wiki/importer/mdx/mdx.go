// Package mdx converts MDX, which is Markdown with JavaScript imports and components, to plain Markdown.
//
// It runs no script. Of a component, it keeps the title, the address and the content.
package mdx

import (
	"bytes"
	"cmp"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/markdown"
)

const (
	// maxTag is the longest tag of a component, in bytes.
	maxTag = 4 << 10
	// maxImports is how many components are looked for in a .md file.
	maxImports = 20
)

var (
	// componentImport matches how a .md file of Docusaurus shows that it is MDX.
	componentImport    = lazyregexp.New(`^import (\{ *)?([A-Z]\w*)[^\n]* from ['"]`)
	docusaurusProperty = lazyregexp.New(`(?m)^(sidebar_\w+: |hide_title: |id: [a-z]+(-\w+)*\s*$)`)
	sidebarProperty    = lazyregexp.New(`(?m)^sidebar_(label|position): `)
	docusaurusImport   = lazyregexp.New(`^import .* from ['"]@docusaurus/`)
	statement          = lazyregexp.New(`^(import\s+(['"{*]|\w+(,|\s+from\s))|export\s+(const|let|var|function|default|async|\{))`)
	partialImport      = lazyregexp.New(`import\s+(\w+)[^'"]*\sfrom\s+['"]([^'"]+\.mdx?)['"]`)
	tagStart           = lazyregexp.New(`^<(/?)([A-Z][\w.]*|iframe)(\s|/?>)`)
	endTag             = lazyregexp.New(`</([A-Z][\w.]*|iframe)\s*>`)
)

// IsFile reports whether a file is MDX, by its name.
func IsFile(file string) bool { return strings.EqualFold(path.Ext(file), ".mdx") }

// HasSidebarProperty reports whether a text says where it stands in the menu of Docusaurus.
func HasSidebarProperty(text string) bool {
	if !strings.Contains(text, "\nsidebar_") {
		return false
	}
	body := markdown.WithoutProperties([]byte(text))
	return sidebarProperty.MatchString(text[:len(text)-len(body)])
}

// UsesComponents reports whether a Markdown text is MDX: it imports a component and uses it, or it has the
// properties of Docusaurus, and an import or a frame, or it imports a part of Docusaurus.
func UsesComponents(text string) bool {
	if !strings.Contains(text, "import ") && !strings.Contains(text, "<iframe") {
		return false
	}
	body := string(markdown.WithoutProperties([]byte(text)))
	ofDocusaurus := docusaurusProperty.MatchString(text[:len(text)-len(body)])
	var code mdtext.Fence
	imports := 0
	for line := range strings.Lines(body) {
		if code.Holds(line) {
			continue
		}
		found := componentImport.FindStringSubmatch(line)
		if docusaurusImport.MatchString(line) || ofDocusaurus && (found != nil || strings.HasPrefix(line, "<iframe")) {
			return true
		}
		if found == nil || imports == maxImports {
			continue
		}
		imports++
		if strings.Contains(body, "<"+found[2]) {
			return true
		}
	}
	return false
}

// mdxPage turns MDX into Markdown. Of a component, it keeps the title, the address and the content.
type mdxPage struct {
	rest     string // of the source
	out      bytes.Buffer
	find     func(target string) (name string) // of an imported page
	partials map[string]string                 // pages, by the names of their components
	closed   map[string]bool                   // components that have an end tag
	indents  []int                             // of the content of the open components; -1 until it begins
	dropped  int
}

// Convert returns the Markdown of a page, and how many scripts and components it has lost. find returns the
// name of the page that an import statement means, or "".
func Convert(text string, find func(target string) (name string)) (converted string, dropped int) {
	body := string(markdown.WithoutProperties([]byte(text)))
	m := &mdxPage{rest: body, find: find, partials: map[string]string{}, closed: map[string]bool{}}
	for _, found := range endTag.FindAllStringSubmatch(body, -1) {
		m.closed[found[1]] = true
	}
	m.convert()
	return text[:len(text)-len(body)] + m.out.String(), m.dropped
}

func (m *mdxPage) convert() {
	var code mdtext.Fence
	afterBlank := true
	for m.rest != "" {
		m.dedent()
		line := mdtext.FirstLine(m.rest)
		switch {
		case code.Holds(line):
			m.out.WriteString(m.take(len(line)))
		case afterBlank && len(m.indents) == 0 && statement.MatchString(line):
			m.skipStatement()
			continue
		default:
			m.convertLine()
			m.dropSecondBlank()
		}
		line = strings.TrimSpace(line)
		afterBlank = line == "" || strings.HasSuffix(line, "-->") || strings.HasSuffix(line, "*/}")
	}
}

// dropSecondBlank removes a blank line after another one, as removed tags leave them.
func (m *mdxPage) dropSecondBlank() {
	before, ended := bytes.CutSuffix(m.out.Bytes(), []byte("\n"))
	before = bytes.TrimRight(before, " \t")
	if ended && bytes.HasSuffix(before, []byte("\n\n")) {
		m.out.Truncate(len(before))
	}
}

// beginBlock puts a blank line before the present one, which has only its indent so far. Markdown does not count
// directly below HTML.
func (m *mdxPage) beginBlock() {
	before := bytes.TrimRight(m.out.Bytes(), " \t")
	if len(before) == 0 || bytes.HasSuffix(before, []byte("\n\n")) {
		return
	}
	indent := string(m.out.Bytes()[len(before):])
	m.out.Truncate(len(before))
	m.out.WriteString("\n" + indent)
}

func (m *mdxPage) take(n int) string {
	taken := m.rest[:n]
	m.rest = m.rest[n:]
	return taken
}

// dedent removes the indent of a component's content, which Markdown would take for code.
func (m *mdxPage) dedent() {
	if len(m.indents) == 0 || strings.TrimSpace(mdtext.FirstLine(m.rest)) == "" {
		return
	}
	indent := len(m.rest) - len(strings.TrimLeft(m.rest, " \t"))
	open := &m.indents[len(m.indents)-1]
	if *open < 0 {
		*open = indent
	}
	m.take(min(indent, *open))
}

// skipStatement drops imports or exports, which end at a blank line outside of brackets.
func (m *mdxPage) skipStatement() {
	end, depth := 0, 0
	for line := range strings.Lines(m.rest) {
		end += len(line)
		depth += strings.Count(line, "{") + strings.Count(line, "(")
		depth -= strings.Count(line, "}") + strings.Count(line, ")")
		if depth <= 0 && strings.TrimSpace(line) == "" {
			break
		}
	}
	if depth > 0 { // its end is unknown, so it stays visible
		m.out.WriteString(m.take(end))
		return
	}
	for _, found := range partialImport.FindAllStringSubmatch(m.take(end), -1) {
		m.partials[found[1]] = m.find(found[2])
	}
	m.dropped++
}

// convertLine converts a line, and the following ones as far as its tags reach.
func (m *mdxPage) convertLine() {
	begun := false // the line has words
	for m.rest != "" {
		at := strings.IndexAny(m.rest, "\n`<{\\")
		if at < 0 {
			at = len(m.rest) - 1
		}
		words := m.take(at)
		begun = begun || strings.TrimSpace(words) != ""
		m.out.WriteString(words)
		if tag := m.takeTag(); tag != "" {
			behind := endTag.ReplaceAllString(m.near("\n"), "")
			m.writeTag(tag, !begun && strings.TrimSpace(behind) == "")
			continue
		}
		if comment := m.takeComment(); comment != "" {
			m.out.WriteString("<!--" + comment + "-->")
			continue
		}
		literal := m.take(literalLength(m.rest))
		m.out.WriteString(literal)
		if literal == "\n" {
			return
		}
		begun = true
	}
}

// takeComment returns the words of a comment at the start of the rest, or "".
func (m *mdxPage) takeComment() string {
	if !strings.HasPrefix(m.rest, "{/*") {
		return ""
	}
	words, closed := strings.CutSuffix(m.near("*/}")[len("{/*"):], "*/}")
	if !closed || words == "" {
		return ""
	}
	m.take(len("{/*" + words + "*/}"))
	return words
}

// near returns the rest of the source up to and including a mark, but at most maxTag bytes.
func (m *mdxPage) near(mark string) string {
	near := m.rest[:min(len(m.rest), maxTag)]
	if at := strings.Index(near, mark); at >= 0 {
		return near[:at+len(mark)]
	}
	return near
}

// literalLength returns the length of the escape, the code or the single byte that begins a text.
func literalLength(text string) int {
	if text[0] == '\\' && len(text) > 1 && text[1] != '\n' {
		return 2
	}
	ticks := len(text) - len(strings.TrimLeft(text, "`"))
	if ticks == 0 {
		return 1
	}
	line := mdtext.FirstLine(text[ticks:min(len(text), ticks+maxTag)])
	if end := strings.Index(line, text[:ticks]); end >= 0 {
		return end + 2*ticks
	}
	return ticks
}

// takeTag returns the tag of a component at the start of the rest, or "". A placeholder such as <Name> is none.
func (m *mdxPage) takeTag() string {
	near := m.rest[:min(len(m.rest), maxTag)]
	start := tagStart.FindStringSubmatch(near)
	if start == nil {
		return ""
	}
	depth, quote := 0, rune(0)
	for i, c := range near {
		switch {
		case c == quote:
			quote = 0
		case quote != 0:
		case depth == 0 && (c == '"' || c == '\''):
			quote = c
		case c == '{':
			depth++
		case c == '}':
			depth--
		case c == '>' && depth == 0 && (near[i-1] == '/' || m.closed[start[2]]):
			return m.take(i + 1)
		case c == '>' && depth == 0:
			return ""
		}
	}
	return ""
}

// writeTag writes what readers see of a tag. alone means that it has its lines for itself.
func (m *mdxPage) writeTag(tag string, alone bool) {
	start := tagStart.FindStringSubmatch(tag)
	if start[1] == "/" {
		m.indents = m.indents[:max(0, len(m.indents)-1)]
		return
	}
	empty := strings.HasSuffix(tag, "/>")
	if !empty {
		m.indents = append(m.indents, -1)
	}
	values := properties(PlainAttributes(tag))
	text := textOf(values)
	title := mdtext.Escape(cmp.Or(values["title"], values["label"], values["summary"], values["alt"], values["value"]))
	address := cmp.Or(values["src"], values["href"], values["url"], values["to"])
	if address != "" && title == "" {
		title, text = text, ""
	}
	shown := ""
	// A component that is another page is embedded, and one with an address becomes a link or a picture.
	switch name := m.partials[start[2]]; {
	case name != "":
		shown = "![[" + markdown.WikiTarget(name) + "]]"
	case address != "" && mdtext.IsMedia(address):
		shown = "![" + title + "](<" + address + ">)"
	case address != "":
		shown = "[" + cmp.Or(title, mdtext.Escape(address)) + "](<" + address + ">)"
	case title != "":
		shown = "**" + title + "**"
	case text == "" && (empty || strings.HasPrefix(m.rest, "</"+start[2]+">")):
		m.dropped++
		if m.inSentence() {
			// An empty component leaves its name, or the sentence would have a gap.
			m.out.WriteString(`\[` + mdtext.Escape(start[2]) + "]")
		}
	}
	shown = strings.TrimSpace(shown + " " + text)
	switch {
	case shown == "":
	case alone && (shown != text || !m.inSentence()):
		m.beginBlock()
		m.out.WriteString(shown + "\n")
	case empty, strings.HasPrefix(m.rest, "</"):
		m.out.WriteString(shown)
	default:
		m.out.WriteString(shown + " ")
	}
}
