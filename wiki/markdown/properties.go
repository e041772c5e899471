package markdown

import (
	"bytes"
	"errors"
	"html"
	"regexp"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// WithoutProperties returns the text of a page behind its properties.
func WithoutProperties(source []byte) []byte {
	return frontmatter.Cut(source).Body
}

// showProperties writes the properties of a page, as they stand below its text. Those that
// cannot be read are shown as they were written.
func (s *renderState) showProperties(out *bytes.Buffer, text []byte) error {
	if text = bytes.TrimSpace(text); len(text) == 0 {
		return nil
	}
	properties := parseProperties(text)
	s.doc.Tags = distinct(properties.Tags)
	list, err := s.propertyList(properties)
	if errors.Is(err, errTooComplex) || len(properties.All) == 0 {
		list, err = "<pre><code>"+html.EscapeString(string(text))+"</code></pre>", nil
	}
	if err != nil || list == "" {
		return err
	}
	open := ""
	if out.Len() == 0 { // the page has no text
		open = " open=\"\""
	}
	s.inserts = nil
	return s.sanitize(out, []byte("<details class=\"properties\""+open+"><summary>Properties</summary>\n"+list+"\n</details>\n"))
}

// propertyList returns the properties that have values as a list of definitions.
func (s *renderState) propertyList(properties Properties) (list string, err error) {
	defer recoverAbort(&err)
	var b strings.Builder
	for _, p := range properties.All {
		var shown []string
		for _, value := range p.Values {
			if strings.TrimSpace(value) != "" {
				shown = append(shown, s.propertyValue(value))
			}
		}
		separator := ", "
		if isTags(p.Name) {
			shown, separator = nil, " "
			for _, tag := range distinct(splitTags(strings.Join(p.Values, ","))) {
				shown = append(shown, `<a href="`+html.EscapeString(TagURL(tag))+`" class="tag">#`+html.EscapeString(tag)+"</a>")
			}
		}
		if len(shown) > 0 {
			b.WriteString("<dt>" + html.EscapeString(p.Name) + "</dt><dd>" + strings.Join(shown, separator) + "</dd>\n")
		}
	}
	if b.Len() == 0 {
		return "", nil
	}
	return "<dl>\n" + b.String() + "</dl>", nil
}

// propertyLink matches the links in a value: wikilinks and addresses.
var propertyLink = regexp.MustCompile(`\[\[([^\[\]|]+)(?:\|([^\[\]]+))?\]\]|https?://[^\s<>"]+`)

// propertyValue returns the HTML of a value.
func (s *renderState) propertyValue(value string) string {
	var b strings.Builder
	last := 0
	for _, at := range propertyLink.FindAllStringSubmatchIndex(value, -1) {
		s.budget.spend(2 * costLink)
		words := value[at[0]:at[1]]
		address, class := words, ""
		if at[2] >= 0 {
			target, ok := decodeTarget.Replace(value[at[2]:at[3]]), false
			if address, class, ok = s.wikilink(target); !ok {
				continue
			}
			if words = target; at[4] >= 0 {
				words = value[at[4]:at[5]]
			}
		}
		b.WriteString(html.EscapeString(value[last:at[0]]))
		b.WriteString(`<a href="` + html.EscapeString(address) + `" class="` + class + `">` + html.EscapeString(words) + "</a>")
		last = at[1]
	}
	b.WriteString(html.EscapeString(value[last:]))
	return b.String()
}
