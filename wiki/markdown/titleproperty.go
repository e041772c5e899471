package markdown

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The property "title" is read by itself, so a mistake in another property does not cost a page its title.
// wiki/web/visual/markdown/title-property.js has the same rules, and testdata/titles.json tests both.

// titleProperty is the title in the properties of a page. It is zero if there is none.
type titleProperty struct {
	words      string
	start, end int                  // of the value in the page, with its quotes and without a comment
	notation   frontmatter.Notation // None for Logseq's "title:: words"
}

var (
	// The group of these patterns is the value, with the lines that continue it.
	yamlTitle   = yamlTitleBehind("")
	tomlTitle   = lazyregexp.New(`(?im)^[ \t]*["']?title["']?[ \t]*=[ \t]*("""(?s:.*?)"""|'''(?s:.*?)'''|.*)`)
	logseqTitle = lazyregexp.New(`(?i)^(?:- )?(?:\pL[\pL\pN_.-]*::.*\n[ \t]*)*?title::[ \t]+(.*)`)
	tomlTable   = lazyregexp.New(`(?m)^[ \t]*\[`)

	quotedValue  = lazyregexp.New(`(?s)^\s*(""".*"""|'''.*'''|"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')\s*(?:#.*)?$`)
	blockValue   = lazyregexp.New(`^[>|][-+\d]*[ \t]*(?:#.*)?\r?\n`)
	valueComment = lazyregexp.New(`(?s)(?:^|\s)#.*`)
	// noWords matches values that are no text: nothing, a list, a map, or the placeholder of a template.
	noWords = lazyregexp.New(`(?is)^(?:~|null|\[.*\]|\{.*\}|\r?\n\s*(?:-|[\w-]+:)\s.*)$`)
	// plainWords matches what YAML reads as the same text without quotes, except for otherTypes.
	plainWords = lazyregexp.New(`^\pL[^:#]*$`)
	otherTypes = lazyregexp.New(`(?i)^(?:true|false|yes|no|on|off|null|y|n)$`)
)

// yamlTitleBehind returns the pattern of the title in YAML whose lines all begin with some spaces.
func yamlTitleBehind(margin string) *lazyregexp.Regexp {
	return lazyregexp.New(`(?im)^` + margin + `["']?title["']?[ \t]*:(?:[ \t\xa0]+|\r?$|\b)(.*(?:\n` + margin + `[ \t]+\S.*)*)`)
}

// maxMargin is how far all properties may be indented, in bytes, for the title to be found.
const maxMargin = 100

func findTitleProperty(source []byte) titleProperty {
	parts := frontmatter.Cut(source)
	body := len(source) - len(parts.Body)
	data := parts.Data[:min(len(parts.Data), maxProperties)]
	var at []int
	switch parts.Notation {
	case frontmatter.YAML:
		pattern := yamlTitle
		if margin := parts.Margin(); len(margin) > 0 && len(margin) <= maxMargin {
			pattern = yamlTitleBehind(string(margin))
		}
		at = pattern.FindSubmatchIndex(data)
	case frontmatter.TOML:
		if table := tomlTable.FindIndex(data); table != nil {
			data = data[:table[0]]
		}
		at = tomlTitle.FindSubmatchIndex(data)
	case frontmatter.None:
		return findTitleField(parts.Body, body)
	}
	if at == nil {
		return titleProperty{}
	}
	words, length := readTitleValue(string(data[at[2]:at[3]]))
	start := body - len(parts.Close) - len(parts.Data) + at[2]
	return titleProperty{oneLine(words), start, start + length, parts.Notation}
}

// findTitleField is findTitleProperty for the fields with which a body begins at offset.
func findTitleField(body []byte, offset int) titleProperty {
	if !isField(body) {
		return titleProperty{}
	}
	at := logseqTitle.FindSubmatchIndex(body[:min(len(body), maxProperties)])
	if at == nil {
		return titleProperty{}
	}
	value := bytes.TrimRight(body[at[2]:at[3]], " \t\r")
	start := offset + at[2]
	return titleProperty{oneLine(string(value)), start, start + len(value), frontmatter.None}
}

// readTitleValue returns the text of a value of YAML or TOML, and its length without a comment. What the notation would
// refuse, such as a second colon, is taken as it stands.
func readTitleValue(value string) (words string, length int) {
	if at := quotedValue.FindStringSubmatchIndex(value); at != nil {
		return unquote(value[at[2]:at[3]]), at[3]
	}
	header := blockValue.FindString(value)
	if header == "" {
		value = valueComment.ReplaceAllString(value, "")
	}
	value = strings.TrimRight(value, " \t\r\n")
	if noWords.MatchString(value) {
		return "", len(value)
	}
	return strings.TrimPrefix(value, header), len(value)
}

// unquote reads a quoted value. The escapes of TOML are among those of YAML.
func unquote(value string) string {
	if quotes := strings.Repeat(value[:1], 3); len(value) >= 6 && strings.HasPrefix(value, quotes) && strings.HasSuffix(value, quotes) {
		value = value[2 : len(value)-2]
	}
	var node yaml.Node
	err := yaml.Unmarshal([]byte("["+value+"]"), &node)
	if err != nil || len(node.Content[0].Content) != 1 {
		return value[1 : len(value)-1]
	}
	return node.Content[0].Content[0].Value
}

// set returns the page with another title in the property. An author who quotes without need keeps the quotes.
func (p titleProperty) set(source []byte, title string) []byte {
	hadQuotes := source[p.start] == '"' || source[p.start] == '\''
	touchesComment := bytes.HasPrefix(source[p.end:], []byte("#")) // which would join words without quotes
	keepsQuotes := hadQuotes && (touchesComment || !needsQuotes(p.words))
	isPlain := p.notation == frontmatter.YAML && !needsQuotes(title) && !keepsQuotes
	if p.notation != frontmatter.None && !isPlain {
		title = strconv.QuoteToGraphic(title)
	}
	if before := source[p.start-1]; before == ':' || before == '\r' { // the value began on the next line
		p.start = bytes.LastIndexByte(source[:p.start], ':') + 1
		title = " " + title
	}
	return slices.Concat(source[:p.start], []byte(title), source[p.end:])
}

func needsQuotes(words string) bool {
	return !plainWords.MatchString(words) || otherTypes.MatchString(words)
}
