package mergecheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// name is something that a page may define once.
type name struct {
	kind  string // footnote, link or property
	label string // in lower case, unless it is a property's
}

func (n name) String() string {
	switch n.kind {
	case "footnote":
		return "the footnote " + Quote("[^"+n.label+"]")
	case "link":
		return "the link " + Quote("["+n.label+"]")
	}
	return "the property " + Quote(n.label)
}

// definition is the first line of a definition, with the indented lines that continue it.
type definition struct {
	span
	name name
}

var (
	labelDefinition    = lazyregexp.New(`^ {0,3}\[(\^?)([^\[\]]{1,200})\]:(.*)`)
	linkTarget         = lazyregexp.New(`^\s*(<[^>]*>|\S+)?(\s+["'(].*)?\s*$`)
	propertyDefinition = lazyregexp.New(`^("[^"]*"|'[^']*'|[^\s:=#'"\[{-][^:=]*?)\s*(:(\s|$)|=)`)
	// pageProperty is a property as Logseq writes it, at the top of a page.
	pageProperty = lazyregexp.New(`^([\w-]+):: `)
)

// cutFrontMatter splits a text into its front matter, with the fences, and the rest.
func cutFrontMatter(text string) (front, body string) {
	if !strings.HasPrefix(text, "---") && !strings.HasPrefix(text, "+++") {
		return "", text
	}
	end := frontmatter.FrozenLength([]byte(text))
	return text[:end], text[end:]
}

func definitionsOf(text string) []definition {
	front, _ := cutFrontMatter(text)
	if front == "" && !strings.Contains(text, "]:") && !strings.Contains(text, ":: ") {
		return nil
	}
	var all []definition
	table := "" // of TOML
	atTop, continues := true, false
	for _, l := range linesOf(text) {
		atTop = atTop && pageProperty.MatchString(l.text)
		var n name
		switch {
		case atTop:
			n = name{"property", pageProperty.FindStringSubmatch(l.text)[1]}
		case l.from < len(front) && strings.HasPrefix(l.text, "[["):
			table = fmt.Sprintf("%s@%d.", l.text, l.from) // each item of an array has keys of its own
		case l.from < len(front) && strings.HasPrefix(l.text, "["):
			table = strings.Trim(l.text, "[] ") + "."
		case l.from < len(front):
			n = propertyOf(l.text, table)
		case !l.inCode:
			n = labelOf(l.text)
		}
		isIndented := strings.HasPrefix(l.text, " ") || strings.HasPrefix(l.text, "\t")
		switch {
		case n != name{}:
			all, continues = append(all, definition{l.span, n}), true
		case continues && (isIndented || l.from < len(front) && strings.HasPrefix(l.text, "- ")):
			all[len(all)-1].to = l.to
		default:
			continues = false
		}
	}
	return all
}

func propertyOf(text, table string) name {
	found := propertyDefinition.FindStringSubmatch(text)
	if found == nil {
		return name{}
	}
	return name{"property", table + strings.Trim(found[1], `"'`)}
}

func labelOf(text string) name {
	if !strings.Contains(text, "]:") {
		return name{}
	}
	found := labelDefinition.FindStringSubmatch(text)
	switch {
	case found == nil:
		return name{}
	case found[1] != "":
		return name{"footnote", strings.ToLower(found[2])}
	case !linkTarget.MatchString(found[3]): // as in "[Ann]: I agree"
		return name{}
	}
	return name{"link", strings.ToLower(found[2])}
}

// withNested adds to the definitions of a text the keys directly below its properties.
func withNested(text string) []definition {
	all := definitionsOf(text)
	properties := slices.DeleteFunc(slices.Clone(all), func(d definition) bool { return d.name.kind != "property" })
	counts := groupByName(properties)
	for _, parent := range properties {
		lines := linesOf(parent.of(text))
		if len(lines) < 2 || len(counts[parent.name]) > 1 {
			continue
		}
		indentation := strings.TrimSuffix(lines[1].text, strings.TrimLeft(lines[1].text, " "))
		for _, l := range lines[1:] {
			if key := propertyOf(strings.TrimPrefix(l.text, indentation), parent.name.label+"."); key != (name{}) {
				all = append(all, definition{span{parent.from + l.from, parent.from + l.to}, key})
			}
		}
	}
	return all
}

func byName(text string) map[name][]definition { return groupByName(definitionsOf(text)) }

func groupByName(all []definition) map[name][]definition {
	named := make(map[name][]definition, len(all))
	for _, d := range all {
		named[d.name] = append(named[d.name], d)
	}
	return named
}

// clash is a name that the sides define differently, and that the result therefore defines once too often.
type clash struct {
	name name
	a, b span // in the result
}

func (m Merge) clashes() []clash {
	all := withNested(m.Result)
	if len(all) < 2 {
		return nil
	}
	inA, inB, inResult := groupByName(withNested(m.A)), groupByName(withNested(m.B)), groupByName(all)
	var found []clash
	for _, d := range all {
		same := inResult[d.name]
		if d != same[0] || len(same) <= max(len(inA[d.name]), len(inB[d.name]), 1) {
			continue
		}
		first, last := same[0].span, same[len(same)-1].span
		if first.of(m.Result) == last.of(m.Result) {
			continue
		}
		if own := inA[d.name]; len(own) > 0 && own[0].of(m.A) != first.of(m.Result) {
			first, last = last, first
		}
		found = append(found, clash{d.name, first, last})
	}
	return found
}

func (s span) of(text string) string { return text[s.from:s.to] }

func (m Merge) doubleDefinitions() []finding {
	var found []finding
	for _, c := range m.clashes() {
		found = append(found, finding{warning: "both edits define " + c.name.String(), a: c.a, b: c.b})
	}
	return found
}

// lostProperties finds front matter that is no longer at the top, or no longer valid, and so reads as text.
func (m Merge) lostProperties() []finding {
	frontA, _ := cutFrontMatter(m.A)
	frontB, _ := cutFrontMatter(m.B)
	if frontA == "" && frontB == "" {
		return nil
	}
	frontBase, _ := cutFrontMatter(m.Base)
	front, _ := cutFrontMatter(m.Result)
	before, now := byName(frontBase), byName(front)
	kept := map[string]bool{}
	for _, d := range definitionsOf(front) {
		kept[d.of(front)] = true
	}
	for _, side := range []string{frontA, frontB} {
		for _, d := range definitionsOf(side) {
			isNew := before[d.name] == nil && !strings.Contains(d.name.label, "@")
			isKept := kept[d.of(side)] || frontBase != "" && now[d.name] != nil
			if isKept || !isNew && (front != "" || frontA == "" || frontB == "") {
				continue
			}
			if frontBase == "" && frontA != "" && frontB != "" {
				return []finding{{warning: "both edits add front matter, and " + d.name.String() + " has become text"}}
			}
			return []finding{{warning: d.name.String() + " is no longer in the front matter, and has become text"}}
		}
	}
	return nil
}
