// This file makes the links of a printed section lead within it, so that they work in a PDF without the wiki.
// It reads HTML that package markdown has written, in which a quotation mark stands only around an attribute.

package reading

import (
	"fmt"
	"html"
	"html/template"
	"net/url"
	"regexp"
	"strings"

	"github.com/erwik/erwik/wiki/ui/screens"
)

var (
	idAttribute = regexp.MustCompile(` id="([^"]*)"`)
	// localLink matches an address on the same page or in the wiki.
	localLink = regexp.MustCompile(` href="([#/][^"]*)"`)
)

// chapterID returns the id that the template gives the chapter at an index.
func chapterID(index int) string { return fmt.Sprint("ui:page-", index) }

// withPrefixedIDs puts the id of a chapter before each id in its HTML.
func withPrefixedIDs(markup, chapter string) string {
	return strings.ReplaceAll(markup, ` id="`, ` id="`+chapter+":")
}

// linkWithin rewrites the links in pages that lead to one of them. chapters has their indexes by their names.
// A link to a heading that does not exist leads to the top of its page, as it does in the wiki.
func linkWithin(pages []screens.SectionPage, chapters map[string]int) {
	ids := map[string]bool{}
	for _, p := range pages {
		for _, found := range idAttribute.FindAllStringSubmatch(string(p.Heading+p.Body), -1) {
			ids[html.UnescapeString(found[1])] = true
		}
	}
	for i := range pages {
		rewrite := func(attribute string) string {
			to, err := url.Parse(html.UnescapeString(localLink.FindStringSubmatch(attribute)[1]))
			if err != nil || to.Host != "" || to.RawQuery != "" {
				return attribute
			}
			chapter, isPrinted := i, true
			if to.Path != "" {
				chapter, isPrinted = chapters[strings.TrimPrefix(to.Path, "/")]
			}
			if !isPrinted {
				return attribute
			}
			id := chapterID(chapter)
			if ids[id+":"+to.Fragment] {
				id += ":" + to.Fragment
			}
			return ` href="#` + html.EscapeString(url.PathEscape(id)) + `"`
		}
		pages[i].Heading = template.HTML(localLink.ReplaceAllStringFunc(string(pages[i].Heading), rewrite))
		pages[i].Body = template.HTML(localLink.ReplaceAllStringFunc(string(pages[i].Body), rewrite))
	}
}
