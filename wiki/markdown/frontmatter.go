package markdown

import (
	"strings"

	"github.com/erwik/erwik/wiki/property"
)

// Properties are the front matter of a page. Only YAML is read.
type Properties struct {
	Aliases []string // further names of the page, for links
	Tags    []string // without "#"
	All     []Property
}

// Property is a property of a page with its values, as they were written.
type Property struct {
	Name   string
	Values []string
}

const (
	maxProperties = 64 << 10 // bytes; longer ones are not read
	maxValues     = 1000     // of all properties together
)

// propertiesOf returns what links and search take from front matter. That is nothing unless all of it is valid YAML.
func propertiesOf(f property.FrontMatter) (p Properties) {
	if !f.IsYAML {
		return p
	}
	for _, found := range f.All {
		p.All = append(p.All, Property{found.Name, found.Values})
		if isTags(found.Name) {
			p.Tags = append(p.Tags, splitTags(strings.Join(found.Values, ","))...)
		} else if name := strings.ToLower(found.Name); name == "alias" || name == "aliases" {
			p.Aliases = append(p.Aliases, found.Values...)
		}
	}
	return p
}

// FrontMatter returns the properties as tables use them: also those in TOML, and those beside a mistake.
func (o *Outline) FrontMatter() property.FrontMatter { return o.frontMatter }

// isTags reports whether a property lists tags.
func isTags(name string) bool {
	return strings.EqualFold(name, "tag") || strings.EqualFold(name, "tags")
}

// splitTags splits a value with several tags, "a, b" or "#a #b".
func splitTags(value string) []string {
	tags := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
	for i := range tags {
		tags[i] = strings.TrimPrefix(tags[i], "#")
	}
	return tags
}
