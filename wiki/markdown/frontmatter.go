package markdown

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/property"
)

// Properties are the front matter of a page.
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
	maxProperties = frontmatter.MaxBytes // longer ones are not read
	maxValues     = 1000                 // of all properties together
)

// propertiesOf returns what links and search take from front matter.
func propertiesOf(f property.FrontMatter) (p Properties) {
	for _, found := range f.All {
		p.All = append(p.All, Property{found.Name, found.Values})
		if isTags(found.Name) {
			p.Tags = append(p.Tags, tagsOf(found)...)
		} else if name := strings.ToLower(found.Name); name == "alias" || name == "aliases" {
			p.Aliases = append(p.Aliases, found.Values...)
		}
	}
	return p
}

// linksInProperties returns the wikilinks in the front matter of a page, whose parts are given.
func linksInProperties(source []byte, parts frontmatter.Parts) (links []Reference) {
	data := parts.Data
	if len(data) > maxProperties {
		return nil
	}
	offset := len(source) - len(parts.Body) - len(parts.Close) - len(data)
	for _, at := range propertyLink.FindAllSubmatchIndex(data, maxValues) {
		isWikilink := at[2] >= 0
		if isWikilink && (parts.Notation != frontmatter.TOML || property.IsInTOMLText(data[:at[0]])) {
			links = append(links, wikiReference(string(data[at[2]:at[3]]), offset+at[2]))
		}
	}
	return links
}

// FrontMatter returns the properties from which [Outline.Properties] are taken.
func (o *Outline) FrontMatter() property.FrontMatter { return o.frontMatter }

// isTags reports whether a property lists tags.
func isTags(name string) bool {
	return strings.EqualFold(name, "tag") || strings.EqualFold(name, "tags")
}

// tagsOf returns the tags that a property lists. An item of a list is one tag, also with spaces, as site generators have it.
func tagsOf(p property.Property) (tags []string) {
	for _, value := range p.Values {
		if p.IsList && !strings.Contains(value, ",") && !strings.Contains(value, " #") {
			tags = append(tags, strings.TrimPrefix(strings.Join(strings.Fields(value), " "), "#"))
		} else {
			tags = append(tags, splitTags(value)...)
		}
	}
	return tags
}

// splitTags splits a value with several tags, "a, b" or "#a #b".
func splitTags(value string) []string {
	tags := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
	for i := range tags {
		tags[i] = strings.TrimPrefix(tags[i], "#")
	}
	return tags
}
