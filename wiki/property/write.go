package property

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// maxName is the length of the longest name that can be added or is kept, in bytes.
const maxName = 100

var (
	// plainName matches the names that need no quotes in YAML, and bareName those in TOML.
	plainName = lazyregexp.New(`^[\pL\pN_][\pL\pM\pN_ ./()?-]*$`)
	bareName  = lazyregexp.New(`^[\w-]+$`)
	// itemStart matches what stands before an item of a list that has a line for each.
	itemStart = lazyregexp.New(`^[ \t]*- +`)
)

// Set returns a page in which a property has the given values. Only the bytes of that value differ: its quotes, its
// comment and the form of a list stay. A new property comes last, and a page without front matter gets some. A name that
// stood twice then stands once. The error is a refusal for the user.
func Set(text []byte, name string, values ...string) ([]byte, error) {
	name = strings.TrimSpace(name)
	before := Read(text)
	old := before.Find(name)
	if old != nil && slices.Equal(old.Values, values) {
		return text, nil
	}
	if old == nil && (name == "" || len(name) > maxName || strings.ContainsFunc(name, unicode.IsControl)) {
		return nil, api.BadRequest("name", "the name of a property is one line of 1 to %d bytes", maxName)
	}
	d := open(text)
	var data []byte
	switch {
	case before.IsCut || old != nil && (old.IsNested || old.source == span{}):
		return nil, onlyInSource(name)
	case old != nil && len(old.repeats) > 0:
		single := d.with(without(d.Data, old.repeats))
		if after := Read(single); !keepsOthers(before, after, old.Name) || after.Find(old.Name) == nil {
			return nil, onlyInSource(name)
		}
		return Set(single, old.Name, values...)
	case old == nil:
		data = d.added(name, values)
	default:
		name = old.Name
		data = d.changed(old, values)
	}
	changed := d.with(data)
	after := Read(changed)
	if p := after.Find(name); p == nil || !sameValues(p.Values, values) || !keepsOthers(before, after, name) {
		return nil, onlyInSource(name)
	}
	return changed, nil
}

// Remove returns a page without a property, and without front matter if that was all of it.
func Remove(text []byte, name string) ([]byte, error) {
	before := Read(text)
	old := before.Find(strings.TrimSpace(name))
	if old == nil && !before.IsCut {
		return text, nil
	}
	if old == nil || old.source == (span{}) || slices.Contains(old.repeats, span{}) {
		return nil, onlyInSource(name)
	}
	d := open(text)
	data := without(d.Data, append([]span{old.source}, old.repeats...))
	for line := range bytes.Lines(data) { // behind a blank line, mere comments would be a rule and a heading
		if len(bytes.TrimSpace(line)) > 0 {
			break
		}
		data = data[len(line):]
	}
	if len(data) == 0 && frontmatter.Length(d.Body) == 0 {
		return slices.Concat(d.mark, d.Body), nil
	}
	changed := d.with(data)
	if !keepsOthers(before, Read(changed), old.Name) || !bytes.Equal(frontmatter.Cut(changed).Body, d.Body) {
		return nil, onlyInSource(name)
	}
	return changed, nil
}

// without returns data without the lines of some properties, which are in their order.
func without(data []byte, spans []span) (rest []byte) {
	from := 0
	for _, s := range spans {
		rest = append(rest, data[from:s.start]...)
		from = s.end
	}
	return append(rest, data[from:]...)
}

func onlyInSource(name string) error {
	return api.BadRequest("name", "the property %.100q can only be changed in the source of the page", name)
}

// sameValues takes no value and an empty one for the same, since TOML cannot write the former.
func sameValues(a, b []string) bool {
	return slices.Equal(a, b) || strings.Join(a, "")+strings.Join(b, "") == ""
}

// keepsOthers reports whether a change of the named property has left all others as they were, and valid YAML valid.
func keepsOthers(before, after FrontMatter, name string) bool {
	others := func(f FrontMatter) []Property {
		return slices.DeleteFunc(slices.Clone(f.All), func(p Property) bool { return p.Name == name })
	}
	isSame := func(a, b Property) bool { return a.Name == b.Name && slices.Equal(a.Values, b.Values) }
	staysValid := after.isValidYAML || !before.isValidYAML || len(after.All) == 0
	return staysValid && slices.EqualFunc(others(before), others(after), isSame)
}

// document is a page whose front matter is about to change.
type document struct {
	frontmatter.Parts
	mark    []byte // a byte order mark, or nothing
	newline string
}

// open splits a page. One without front matter gets empty YAML.
func open(text []byte) document {
	d := document{Parts: frontmatter.Cut(text), newline: "\n"}
	d.mark = text[:len(text)-len(d.Open)-len(d.Data)-len(d.Close)-len(d.Body)]
	if firstLine, _, _ := bytes.Cut(text, []byte("\n")); bytes.HasSuffix(firstLine, []byte("\r")) {
		d.newline = "\r\n"
	}
	if d.Notation == frontmatter.None {
		d.Notation = frontmatter.YAML
		d.Open = []byte("---" + d.newline)
		d.Close = d.Open
	}
	return d
}

// with returns the page with other data between its fences.
func (d document) with(data []byte) []byte {
	return slices.Concat(d.mark, d.Open, data, d.Close, d.Body)
}

// added returns the data with a new property.
func (d document) added(name string, values []string) []byte {
	at, sign, isPlain := len(d.Data), ":", plainName.MatchString(name)
	if d.Notation == frontmatter.TOML {
		at, sign, isPlain = 0, " =", bareName.MatchString(name)
		if spans := spansOf(d.Parts, topLevel(d.Data)); len(spans) > 0 {
			at = spans[len(spans)-1].end
		}
	}
	if !isPlain {
		name = quote(name, '"')
	}
	line := string(d.Margin()) + strings.TrimRight(name+sign+" "+d.spell(values, false, 0), " ") + d.newline
	return slices.Concat(d.Data[:at], []byte(line), d.Data[at:])
}

// changed returns the data with other values for a property.
func (d document) changed(old *Property, values []string) []byte {
	start, end := old.source.value, old.source.end
	if lines, ok := d.changedItems(old, values); ok {
		return slices.Concat(d.Data[:start], lines, d.Data[end:])
	}
	end = d.endOfValue(old)
	written := bytes.TrimLeft(d.Data[start:end], " \t")
	space := string(d.Data[start : end-len(written)])
	var quoteMark byte
	if first := bytes.TrimPrefix(written, []byte("[")); len(first) > 0 && (first[0] == '"' || first[0] == '\'') {
		quoteMark = first[0]
	}
	value := d.spell(values, old.IsList, quoteMark)
	if value == "" {
		space = ""
	} else if space == "" && d.Notation == frontmatter.YAML {
		space = " "
	}
	return slices.Concat(d.Data[:start], []byte(space+value), d.Data[end:])
}

// endOfValue returns where the value of a property ends, before a comment. That begins at the first # without which
// the property reads the same.
func (d document) endOfValue(p *Property) int {
	const mostTried = 20
	s, tried := p.source, 0
	end := s.end
	for at := s.value; at < s.end && tried < mostTried; at++ {
		if d.Data[at] != '#' {
			continue
		}
		tried++
		shorter := Read(d.with(slices.Concat(d.Data[s.start:at], []byte(d.newline))))
		if len(shorter.All) == 1 && slices.Equal(shorter.All[0].Values, p.Values) {
			end = at
			break
		}
	}
	return s.value + len(bytes.TrimRight(d.Data[s.value:end], " \t\r\n"))
}

// changedItems returns the value of a list that has a line for each item. Items that stay keep their lines. It reports
// false for any other value, and if no item is left.
func (d document) changedItems(old *Property, values []string) (lines []byte, ok bool) {
	all := slices.Collect(bytes.Lines(d.Data[old.source.value:old.source.end]))
	if !old.IsList || len(values) == 0 || len(all) != len(old.Values)+1 || len(all) == 1 {
		return nil, false
	}
	head, items := all[0], all[1:]
	if slices.ContainsFunc(items, func(line []byte) bool { return !itemStart.Match(line) }) {
		return nil, false
	}
	lines = slices.Clone(head)
	for _, value := range values {
		if at := slices.Index(old.Values, value); at >= 0 {
			lines = append(lines, items[at]...)
		} else {
			lines = append(lines, itemStart.Find(items[0])...)
			lines = append(lines, d.spellOne(value, false, 0)+d.newline...)
		}
	}
	return lines, true
}

// spell writes values on one line. quoteMark is that of the old value, or 0.
func (d document) spell(values []string, isList bool, quoteMark byte) string {
	switch {
	case isList || len(values) > 1:
		items := make([]string, len(values))
		for i, value := range values {
			items[i] = d.spellOne(value, true, quoteMark)
		}
		return "[" + strings.Join(items, ", ") + "]"
	case len(values) == 1 && values[0] != "":
		return d.spellOne(values[0], false, quoteMark)
	case d.Notation == frontmatter.TOML:
		return `""`
	}
	return ""
}

func (d document) spellOne(value string, inBrackets bool, quoteMark byte) string {
	isPlain := bareTOML.MatchString(value)
	if d.Notation == frontmatter.YAML {
		isPlain = isPlainYAML(value, inBrackets)
	}
	if isPlain && quoteMark == 0 {
		return value
	}
	return quote(value, quoteMark)
}

// quote writes a text in a way that YAML and TOML share: in single quotes if those are asked for and need no
// escapes, and otherwise as JSON does.
func quote(text string, mark byte) string {
	if mark == '\'' && !strings.Contains(text, "'") && !strings.ContainsFunc(text, unicode.IsControl) {
		return "'" + text + "'"
	}
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // every string can be encoded
	return strings.TrimSuffix(b.String(), "\n")
}
