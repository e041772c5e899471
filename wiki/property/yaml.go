package property

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// readYAML reads all properties at once, so that one may refer to another. If that fails, it reads them one by one.
func readYAML(parts frontmatter.Parts) FrontMatter {
	spans, left := spansOf(parts, parts.Data), maxValues
	fields, isValid := frontmatter.YAMLFields(parts.Data)
	f := FrontMatter{isValidYAML: isValid}
	if isValid {
		for i := 0; i+1 < len(fields) && left > 0; i += 2 {
			p := yamlProperty(fields[i], fields[i+1], &left)
			if 2*len(spans) == len(fields) { // otherwise a line only looks like a property, and their places are unknown
				p.source = spans[i/2]
			}
			f.All = append(f.All, p)
		}
	}
	for i := 0; !isValid && i < len(spans) && left > 0; i++ {
		f.All = append(f.All, readYAMLAt(parts.Data, spans[i], &left)...)
	}
	f.IsCut = left <= 0
	return f
}

// readYAMLAt returns one property, and any stray lines behind it.
func readYAMLAt(data []byte, s span, left *int) []Property {
	if p, ok := readOneYAML(data[s.start:s.end], left); ok {
		p.source = s
		return []Property{p}
	}
	if own, strays := withoutStrays(data, s); strays != nil {
		return append(readYAMLAt(data, own, left), strays...)
	}
	p := asTyped(data, s)
	*left -= len(p.Values)
	return []Property{p}
}

func readOneYAML(lines []byte, left *int) (p Property, ok bool) {
	fields, isValid := frontmatter.YAMLFields(lines)
	if !isValid || len(fields) != 2 {
		return p, false
	}
	return yamlProperty(fields[0], fields[1], left), true
}

func yamlProperty(key, value *yaml.Node, left *int) Property {
	p := Property{Name: key.Value, Values: yamlValues(value, left)}
	p.IsList = value.Kind == yaml.SequenceNode && bareLink(value) == ""
	p.IsNested = !isSimple(value) && !p.IsList
	if p.IsList {
		for _, item := range value.Content {
			p.IsNested = p.IsNested || !isSimple(item)
		}
	}
	return p
}

// isSimple reports whether a node is one value, to which no other refers.
func isSimple(n *yaml.Node) bool {
	return n.Anchor == "" && (n.Kind == yaml.ScalarNode || bareLink(n) != "")
}

// yamlValues returns the scalars of a value, and counts them off left. Those of a nested map have their keys before them.
func yamlValues(n *yaml.Node, left *int) (all []string) {
	switch n.Kind {
	case yaml.ScalarNode:
		if *left > 0 && n.Tag != "!!null" {
			*left--
			all = append(all, n.Value)
		}
	case yaml.SequenceNode:
		if link := bareLink(n); link != "" && *left > 0 {
			*left--
			return []string{link}
		}
		for _, item := range n.Content {
			all = append(all, yamlValues(item, left)...)
		}
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			all = append(all, n.Content[i].Value+": "+strings.Join(yamlValues(n.Content[i+1], left), ", "))
		}
	case yaml.AliasNode, yaml.DocumentNode: // an alias could repeat itself
	}
	return all
}

// bareLink returns the wikilink that an author wrote without quotes. For YAML, [[Page]] is a list within a list.
func bareLink(n *yaml.Node) string {
	if n.Kind != yaml.SequenceNode || n.Style&yaml.FlowStyle == 0 || len(n.Content) != 1 {
		return ""
	}
	inner := n.Content[0]
	if inner.Style&yaml.FlowStyle == 0 || len(inner.Content) != 1 || inner.Content[0].Kind != yaml.ScalarNode {
		return ""
	}
	return "[[" + inner.Content[0].Value + "]]"
}

// isPlainYAML reports whether YAML reads a value as it stands, without quotes.
func isPlainYAML(value string, inBrackets bool) bool {
	line := "a: " + value
	if inBrackets {
		line = "a: [" + value + "]"
	}
	left := maxValues
	p, ok := readOneYAML([]byte(line), &left)
	isLink := strings.HasPrefix(value, "[") // other programs would read a list
	return ok && !isLink && !p.IsNested && p.IsList == inBrackets && len(p.Values) == 1 && p.Values[0] == value
}
