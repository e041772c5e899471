package property

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// maxValues is how many values are read, of all properties together.
const maxValues = 1000

// Property is a property at the top level of front matter.
type Property struct {
	Name   string
	Values []string // as they were written, without quotes
	IsList bool
	// IsNested is set for a value with parts of its own, such as a map. Its Values are only fit to be shown.
	IsNested bool
	source   span   // zero if unknown
	repeats  []span // of the further lines with its name
}

// span is the place of a property in the data between the fences.
type span struct {
	start int // of its first line
	value int // behind the colon or the equals sign
	end   int // behind its last line; comments and blank lines that follow are not its own
	stray int // the start of its first line that looks like no part of a value, or 0
}

// FrontMatter holds the properties of a page, in their order.
type FrontMatter struct {
	All []Property
	// IsCut is set if it is too long to be read whole.
	IsCut bool

	isValidYAML bool // all of it
}

// Read returns the properties of a page. A mistake in one of them does not cost the others: its value is taken as
// it stands.
func Read(text []byte) FrontMatter {
	parts := frontmatter.Cut(text)
	switch {
	case len(parts.Data) == 0:
		return FrontMatter{}
	case len(parts.Data) > frontmatter.MaxBytes:
		return FrontMatter{IsCut: true}
	case parts.Notation == frontmatter.TOML:
		return readTOML(parts).withoutRepeats()
	}
	return readYAML(parts).withoutRepeats()
}

// withoutRepeats gives the first property of each name the values of all. A name stands twice after two offices have
// added it at the same time, and neither value may be passed over.
func (f FrontMatter) withoutRepeats() FrontMatter {
	places := make(map[string]int, len(f.All))
	kept := f.All[:0]
	for _, p := range f.All {
		at, isRepeat := places[p.Name]
		if !isRepeat {
			places[p.Name] = len(kept)
			kept = append(kept, p)
			continue
		}
		first := &kept[at]
		first.IsNested = first.IsNested || p.IsNested
		first.repeats = append(first.repeats, p.source)
		for _, value := range p.Values {
			if !slices.Contains(first.Values, value) {
				first.Values = append(first.Values, value)
			}
		}
	}
	f.All = kept
	return f
}

// spansOf finds the properties in data, which is that of parts or its start, by the lines on which they begin.
func spansOf(parts frontmatter.Parts, data []byte) (all []span) {
	at, margin := 0, parts.Margin()
	for whole := range bytes.Lines(data) {
		line := bytes.TrimPrefix(whole, margin)
		end := at + len(whole)
		if length := parts.KeyLength(line); length > 0 {
			all = append(all, span{start: at, value: end - len(line) + length, end: end})
		} else if len(all) > 0 && len(bytes.TrimSpace(line)) > 0 && line[0] != '#' {
			last := &all[len(all)-1]
			if last.stray == 0 && !bytes.ContainsAny(line[:1], " \t-]}") {
				last.stray = at
			}
			last.end = end
		}
		at = end
	}
	return all
}

// strayName stands for the name of lines that belong to no property.
const strayName = "…"

// withoutStrays cuts the lines that are no data off a property that its notation refuses, so that they do not change
// its value. They are returned as a property, so that the page still shows them.
func withoutStrays(data []byte, s span) (own span, strays []Property) {
	if s.stray == 0 {
		return s, nil
	}
	words := strings.TrimSpace(string(data[s.stray:s.end]))
	s.end, s.stray = s.stray, 0
	return s, []Property{{Name: strayName, Values: []string{words}, IsNested: true}}
}

// asTyped returns a property that its notation refuses, such as "owner: @ann", with the value that its author sees.
func asTyped(data []byte, s span) Property {
	name := strings.Trim(string(data[s.start:s.value-1]), " \t\"'")
	value := strings.TrimSpace(string(data[s.value:s.end]))
	p := Property{Name: name, Values: []string{value}, source: s}
	var items []string
	if inner, isFlow := strings.CutPrefix(value, "["); isFlow && strings.HasSuffix(inner, "]") && !strings.HasPrefix(inner, "[") {
		items = strings.Split(strings.TrimSuffix(inner, "]"), ",")
	} else if strings.HasPrefix(value, "- ") {
		for line := range strings.Lines(value) {
			items = append(items, strings.TrimPrefix(strings.TrimSpace(line), "- "))
		}
	}
	if items != nil {
		p.Values, p.IsList = nil, true
		for _, item := range items[:min(len(items), maxValues)] {
			p.Values = append(p.Values, strings.Trim(item, " \t\r\n\"'"))
		}
	}
	return p
}

// Find returns the property of a name, or else one that [SameName] takes for it. It is nil if there is none.
func (f FrontMatter) Find(name string) *Property {
	var similar *Property
	for i := range f.All {
		p := &f.All[i]
		if p.Name == name {
			return p
		}
		if similar == nil && SameName(p.Name, name) {
			similar = p
		}
	}
	return similar
}

// SameName reports whether two names differ only in capitals, or in how their words are joined: "Review date" is
// review_date.
func SameName(a, b string) bool {
	for a != "" && b != "" {
		x, xSize := utf8.DecodeRuneInString(a)
		y, ySize := utf8.DecodeRuneInString(b)
		if x != y && foldRune(x) != foldRune(y) {
			return false
		}
		a, b = a[xSize:], b[ySize:]
	}
	return a == b
}

// FoldName returns the same text for all names that [SameName] takes for one.
func FoldName(name string) string { return strings.Map(foldRune, name) }

func foldRune(r rune) rune {
	if r == ' ' || r == '-' {
		return '_'
	}
	return unicode.ToLower(r)
}

// first returns the first value, or "". A missing property has none.
func (p *Property) first() string {
	if p == nil || len(p.Values) == 0 {
		return ""
	}
	return p.Values[0]
}

// Link returns the target and the label of a value that is one wikilink.
func Link(value string) (target, label string, isLink bool) {
	inner, isLink := strings.CutPrefix(strings.TrimSpace(value), "[[")
	if !isLink || !strings.HasSuffix(inner, "]]") || strings.Index(inner, "]]") != len(inner)-len("]]") {
		return "", "", false
	}
	target, label, _ = strings.Cut(strings.TrimSuffix(inner, "]]"), "|")
	return strings.TrimSpace(target), strings.TrimSpace(label), true
}

// Plain returns a value without the marks of a mention, a tag or a link: ann for @ann, Plan for [[Plan|the plan]].
func Plain(value string) string {
	value = strings.TrimSpace(value)
	if target, _, isLink := Link(value); isLink {
		value = target
	}
	if len(value) > 1 && (value[0] == '@' || value[0] == '#') {
		return value[1:]
	}
	return value
}
