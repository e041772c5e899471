package markdown

import (
	"bytes"
	"context"
	"errors"
	"html"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/property"
)

// WithoutProperties returns the text of a page behind its properties.
func WithoutProperties(source []byte) []byte {
	return frontmatter.Cut(source).Body
}

// showProperties returns the HTML of the properties of a page: a strip for those that readers care about, and the
// technical ones folded. Either may be empty. hasText says whether the page has more than properties.
func (s *renderState) showProperties(source []byte, hasText bool) (strip, folded []byte, err error) {
	data := bytes.TrimSpace(frontmatter.Cut(source).Data)
	if len(data) == 0 {
		return nil, nil, nil
	}
	all := property.Read(source)
	s.doc.Tags = distinct(propertiesOf(all).Tags)
	shown, technical, err := s.propertyLists(all)
	if errors.Is(err, errTooComplex) || len(all.All) == 0 {
		shown, technical, err = "", "<pre><code>"+html.EscapeString(string(data))+"</code></pre>", nil
	} else if technical != "" {
		technical = "<dl>\n" + technical + "</dl>"
	}
	if err != nil {
		return nil, nil, err
	}
	if shown != "" {
		strip = s.policy.SanitizeBytes([]byte("<dl class=\"properties\">\n" + shown + "</dl>\n"))
	}
	if technical != "" {
		open := ""
		if !hasText && shown == "" {
			open = " open=\"\""
		}
		folded = s.policy.SanitizeBytes([]byte("<details class=\"properties\"" + open + "><summary>Properties</summary>\n" + technical + "\n</details>\n"))
	}
	return strip, folded, nil
}

// maxStrip is how many properties stand below the title. Further ones are folded.
const maxStrip = 20

// propertyLists returns the properties that have values as the items of two lists of definitions.
func (s *renderState) propertyLists(all property.FrontMatter) (shown, technical string, err error) {
	defer recoverAbort(&err)
	var strip, folded strings.Builder
	inStrip := 0
	for _, p := range all.All {
		values := s.propertyValues(p)
		if values == "" {
			continue
		}
		item := "<dt>" + html.EscapeString(p.Name) + "</dt><dd>" + values + "</dd>"
		if p.IsTechnical() || inStrip == maxStrip {
			folded.WriteString(item + "\n")
			continue
		}
		strip.WriteString("<div>" + item + "</div>\n")
		inStrip++
	}
	return strip.String(), folded.String(), nil
}

// propertyValues returns the HTML of all values of a property. Tags lead to their lists.
func (s *renderState) propertyValues(p property.Property) string {
	var shown []string
	if isTags(p.Name) {
		for _, tag := range distinct(tagsOf(p)) {
			shown = append(shown, `<a href="`+html.EscapeString(TagURL(tag))+`" class="tag">#`+html.EscapeString(tag)+"</a>")
		}
		return strings.Join(shown, " ")
	}
	for _, value := range p.Values {
		if value = strings.TrimSpace(value); value != "" {
			shown = append(shown, s.propertyValue(value))
		}
	}
	return strings.Join(shown, ", ")
}

// PropertyHTML returns the value of a property as its page shows it, as safe HTML. links resolves the links of that page.
func (r *Renderer) PropertyHTML(ctx context.Context, value string, links Links) (_ string, err error) {
	if !strings.Contains(value, "[[") && !strings.Contains(value, "://") {
		return html.EscapeString(readableTime(value)), nil
	}
	defer recoverAbort(&err)
	return r.part.Sanitize(newState(ctx, links).propertyValue(value)), nil
}

// timestamp captures the day, the minute and the zone of a time as programs write it.
var timestamp = lazyregexp.New(`^(\d{4}-\d\d-\d\d)T(\d\d:\d\d)(?::\d\d(?:\.\d+)?)?(Z|[-+]\d\d:?\d\d)?$`)

// readableTime writes 2027-01-15T09:30:00.000Z as 2027-01-15 09:30 UTC. Any other value stays.
func readableTime(value string) string {
	if len(value) <= len(time.DateOnly) || value[len(time.DateOnly)] != 'T' {
		return value
	}
	found := timestamp.FindStringSubmatch(value)
	if found == nil {
		return value
	}
	return strings.TrimSpace(found[1] + " " + found[2] + " " + strings.Replace(found[3], "Z", "UTC", 1))
}

// propertyLink matches the links in a value: wikilinks and addresses.
var propertyLink = lazyregexp.New(`\[\[([^\[\]|]+)(?:\|([^\[\]]+))?\]\]|https?://[^\s<>"]+`)

// propertyValue returns the HTML of a value.
func (s *renderState) propertyValue(value string) string {
	value = readableTime(value)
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
