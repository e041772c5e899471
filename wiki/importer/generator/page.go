package generator

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/property"
)

// sitePage is what a generator goes by.
type sitePage struct {
	file   string              // from the folder of the settings
	values map[string][]string // of the simple properties, by their names in lower case
	data   string              // all front matter, as it was written
	now    time.Time
}

// readPage reads front matter in YAML, TOML or JSON.
func readPage(text string, now time.Time) *sitePage {
	text = strings.TrimLeft(text, "\uFEFF \t\r\n") // Hugo finds front matter behind blank lines
	p := &sitePage{values: map[string][]string{}, now: now}
	p.readFenced(text)
	if block := looselyClosed.FindStringSubmatch(text); block != nil && strings.TrimSpace(block[2]) != "" {
		p.readFenced(block[1] + "\n")
	}
	if strings.HasPrefix(text, "{") {
		p.readJSON(text)
	}
	if block := namedFrontMatter.FindStringSubmatch(text); block != nil && draftInAnyLanguage.MatchString(block[1]) {
		p.add("draft", "true")
	}
	return p
}

// looselyClosed captures front matter as gray-matter, the reader of most generators in JavaScript, finds it, and the
// rest of its last line. Any line that begins with three dashes closes it.
var looselyClosed = regexp.MustCompile(`\A(---[ \t\r]*\n(?s:.*?)\n---)(.*)`)

// readFenced adds the front matter of text in YAML or TOML, if it has any.
func (p *sitePage) readFenced(text string) {
	parts := frontmatter.Cut([]byte(text))
	p.data += string(parts.Data)
	properties := property.Read([]byte(text))
	for _, found := range properties.All {
		if !found.IsNested {
			p.add(found.Name, found.Values...)
		}
	}
	if properties.IsCut { // the rest may say so
		p.add("draft", "true")
		p.add("published", "false")
	}
	if parts.Notation == frontmatter.YAML {
		p.readReferences(parts.Data)
	}
}

// readReferences adds the values that data, which is YAML, sets by aliases and merge keys. The wiki's properties lack them.
func (p *sitePage) readReferences(data []byte) {
	fields, isValid := frontmatter.YAMLFields(data)
	if !isValid {
		return
	}
	values := map[string]*yaml.Node{}
	collectFields(&yaml.Node{Kind: yaml.MappingNode, Content: fields}, values, map[*yaml.Node]bool{})
	for name, value := range values {
		if value.Kind == yaml.ScalarNode {
			p.add(name, value.Value)
		}
	}
}

// collectFields adds to values those fields of n, a map or a list of maps, that it lacks. So a map's own fields count
// more than merged ones, and earlier maps more than later ones. seen keeps an alias from leading in a circle.
func collectFields(n *yaml.Node, values map[string]*yaml.Node, seen map[*yaml.Node]bool) {
	n = cmp.Or(n.Alias, n)
	if seen[n] {
		return
	}
	seen[n] = true
	var merged []*yaml.Node
	if n.Kind == yaml.SequenceNode {
		merged = n.Content
	}
	for pairs := n.Content; n.Kind == yaml.MappingNode && len(pairs) > 1; pairs = pairs[2:] {
		key := cmp.Or(pairs[0].Alias, pairs[0])
		value := cmp.Or(pairs[1].Alias, pairs[1])
		if key.Tag == "!!merge" {
			merged = append(merged, value)
		} else if values[key.Value] == nil {
			values[key.Value] = value
		}
	}
	for _, other := range merged {
		collectFields(other, values, seen)
	}
}

// Eleventy also takes front matter that names its language, such as "---js". That may be a program, so the only thing
// read from it is whether it sets draft to true.
var (
	namedFrontMatter   = regexp.MustCompile(`(?s)\A\x{FEFF}?---[a-z]+\s*?\n(.*?)\n---`)
	draftInAnyLanguage = regexp.MustCompile(`\bdraft["']?\s*[:=]\s*true\b`)
)

func (p *sitePage) readJSON(text string) {
	var object map[string]json.RawMessage
	decoder := json.NewDecoder(strings.NewReader(text))
	if decoder.Decode(&object) != nil { // then it is text, such as a shortcode
		return
	}
	p.data = text[:decoder.InputOffset()]
	for name, value := range object {
		p.add(name, strings.Trim(string(value), `"`))
	}
}

func (p *sitePage) add(name string, values ...string) {
	name = strings.ToLower(name)
	p.values[name] = append(p.values[name], values...)
}

// isTrue and isFalse also know the words of YAML 1.1, which Jekyll reads. Both are false for a missing property.
func (p *sitePage) isTrue(name string) bool  { return p.isOneOf(name, "true", "yes", "on") }
func (p *sitePage) isFalse(name string) bool { return p.isOneOf(name, "false", "no", "off") }

func (p *sitePage) isOneOf(name string, words ...string) bool {
	return slices.ContainsFunc(p.values[name], func(value string) bool { return slices.Contains(words, strings.ToLower(value)) })
}

// date returns the first of the properties names that is a date.
func (p *sitePage) date(names ...string) (date time.Time, found bool) {
	for _, name := range names {
		for _, value := range p.values[name] {
			if date, found = parseDate(value); found {
				return date, true
			}
		}
	}
	return time.Time{}, false
}

// dateLayouts is never written.
var dateLayouts = []string{
	time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 -0700", "2006-01-02 15:04:05 -07:00", "2006-01-02T15:04:05-0700",
	"2006-01-02T15:04:05", time.DateTime, "2006-01-02 15:04", "2006-1-2", "2 Jan 2006",
}

// parseDate takes a time without a zone as UTC. Of a time in an unknown form, it takes the day.
func parseDate(value string) (date time.Time, found bool) {
	for _, text := range []string{value, value[:min(len(value), len(time.DateOnly))]} {
		for _, layout := range dateLayouts {
			if date, err := time.Parse(layout, text); err == nil {
				return date, true
			}
		}
	}
	return time.Time{}, false
}
